package io.mlog.shares.delivery;

import static io.mlog.services.shares.Acknowledgement.ACCEPT;
import static io.mlog.services.shares.Acknowledgement.RENEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;
import io.mlog.shares.state.StateKey;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WaitingShareFetchTest extends DeliveryScene {
    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void newRecordsWakeFetchesInTheirOrder(int readMs) {
        records.readMs = () -> readMs;
        List<Fetch> all = Stream.of("a", "b", "c").map(id -> exactly(1).start(id)).toList();
        steps.pass(100);

        log.appendSingly(2);
        steps.pass(100);

        assertThat(all).extracting(each -> each.result).containsExactly("0-0", "1-1", null);
    }

    @Test
    void waitingFetchesDoNotReadAndEndEmpty() {
        List<Fetch> all = Stream.of("a", "b", "c").map(id -> waiting().start(id)).toList();
        int fetches = records.fetches;

        steps.pass(50_000);

        assertThat(records.fetches).isEqualTo(fetches);
        assertThat(all).extracting(each -> each.result).containsOnly("");
    }

    @Test
    void aReleaseWakesAFetch() {
        log.append(3);
        fetch("a");
        Fetch fetch = waiting().start("b");

        var released = deliveries.release("g", "a", JOBS);
        steps.run();

        assertThat(released).isCompleted();
        assertThat(fetch.result).isEqualTo("0-2#2");
    }

    @Test
    void anExpiredLockWakesAFetchAndARenewedOneDoesNot() {
        log.append(3);
        fetch("a");
        Fetch fetch = waiting().start("b");
        steps.pass(LOCK_MS - 1_000);
        acknowledged("a", 0, 0, RENEW);
        assertThat(fetch.result).isNull();

        steps.pass(1_000 + Deliveries.TICK_MS);

        assertThat(fetch.result).isEqualTo("1-2#2");
        assertThat(errorOf(acknowledge("a", 1, 1, ACCEPT)))
                .isEqualTo(ErrorCode.INVALID_RECORD_STATE);
    }

    @Test
    void aFreedWindowWakesAFetch() {
        configure("share.partition.max.record.locks", 100);
        log.append(100, 5);
        fetch("a");
        int fetches = records.fetches;
        Fetch fetch = waiting().start("b");
        acknowledged("a", 1, 99, ACCEPT);
        steps.pass(5_000);
        assertThat(records.fetches).isEqualTo(fetches);
        assertThat(status().full()).isTrue();

        acknowledged("a", 0, 0, ACCEPT);

        assertThat(fetch.result).isEqualTo("100-104");
    }

    @Test
    void aFetchWaitsForItsMinBytesOrItsDeadline() {
        Fetch fetch = waiting();
        fetch.minBytes = 10_000;
        fetch.start("a");
        log.append(1);
        steps.pass(49_999);
        assertThat(fetch.result).isNull();
        assertThat(records.fetches).isLessThan(6);

        steps.pass(1);

        assertThat(fetch.result).isEqualTo("0-0");
    }

    @Test
    void minBytesAreReachedWithLargeBatches() {
        log.valueBytes = 600_000;
        log.appendSingly(3);
        Fetch fetch = waiting();
        fetch.minBytes = 1_000_000;

        assertThat(fetch.start("a").result).startsWith("0-");
    }

    @Test
    void minBytesCountOverAllPartitions() {
        TopicPartition other = new TopicPartition("jobs", 1);
        store.initialize(new StateKey("g", KEY.topicId(), 1), 0);
        log.append(2);
        Fetch fetch = waiting();
        fetch.partitions = List.of(JOBS, other);
        fetch.minBytes = 150;
        assertThat(fetch.start("a").result).isNull();

        records.log(other).append(3);
        steps.run();

        assertThat(fetch.result).isEqualTo("0-1 0-2");
    }

    @Test
    void fetchesWithoutWaitGetRecordsWhileThePartitionLoads() {
        store.delayMs = () -> 100;
        records.readMs = () -> 10;
        log.appendSingly(2);
        List<Fetch> all = List.of(exactly(1), exactly(1));
        for (Fetch each : all) {
            each.maxWaitMs = 0;
            each.start("a");
        }

        steps.pass(300);

        assertThat(all).extracting(each -> each.result).containsExactly("0-0", "1-1");
    }

    @Test
    void aFetchThatIsCancelledDuringItsReadAcquiresNothing() {
        log.append(2);
        records.readMs = () -> 10;
        Fetch cancelled = waiting().start("a");
        Fetch next = waiting().start("b");

        cancelled.waiting.cancel();
        steps.pass(100);

        assertThat(cancelled.result).isNull();
        assertThat(next.result).isEqualTo("0-1");
    }

    @Test
    void aLeaderChangeDuringAReadReleasesIt() {
        log.append(2);
        records.readMs = () -> 10;
        Fetch fetch = waiting().start("a");

        lead(2, 1);
        steps.pass(10);

        assertThat(fetch.result).isEqualTo("NOT_LEADER");
    }

    @Test
    void aLogThatIsNotReadyIsPolledAndAFailedOneIsReported() {
        log.append(1);
        log.error = ErrorCode.UNKNOWN_LEADER_EPOCH;
        Fetch fetch = waiting().start("a");
        steps.pass(1_000);
        assertThat(records.fetches).isLessThan(15);

        log.error = ErrorCode.STORAGE_ERROR;
        steps.pass(Deliveries.TICK_MS);

        assertThat(fetch.result).isEqualTo("STORAGE_ERROR");
    }
}
