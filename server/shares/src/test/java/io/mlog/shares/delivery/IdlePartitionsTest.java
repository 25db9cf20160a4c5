package io.mlog.shares.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.shares.Acknowledgement;
import io.mlog.shares.state.StateKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Members fetch many partitions, of which few have records. */
class IdlePartitionsTest extends DeliveryScene {
    private static final int PARTITIONS = 500;

    private final List<TopicPartition> all = new ArrayList<>(List.of(JOBS));

    IdlePartitionsTest() {
        broker.topic("jobs", PARTITIONS + 1, 1, 0, Map.of());
        for (int index = 1; index < PARTITIONS; index++) {
            all.add(initialized(index));
        }
        Fetch first = next("a");
        log.append(1);
        steps.run();
        assertThat(first.result).isEqualTo("0-0");
        acknowledged("a", 0, 0, Acknowledgement.ACCEPT);
    }

    private TopicPartition initialized(int index) {
        store.initialize(new StateKey("g", KEY.topicId(), index), 0);
        return new TopicPartition("jobs", index);
    }

    private Fetch next(String member) {
        return next(member, exactly(1));
    }

    /** Like a share session, each fetch begins one partition later. */
    private Fetch next(String member, Fetch fetch) {
        fetch.partitions = List.copyOf(all);
        Collections.rotate(all, -1);
        return fetch.start(member);
    }

    @Test
    void aFetchNeitherReadsNorVisitsIdlePartitions() {
        for (int offset = 1; offset < 10; offset++) {
            records.fetches = 0;
            steps.clockReads = 0;
            Fetch fetch = next("a");
            log.append(1);
            steps.run();

            assertThat(fetch.result).isEqualTo(offset + "-" + offset);
            assertThat(records.fetches).as("a read at the end, a watch, the record").isEqualTo(3);
            assertThat(steps.clockReads).isLessThan(50);
        }
    }

    @Test
    void aTickDoesNotVisitIdlePartitions() {
        next("a");
        steps.pass(2 * Deliveries.TICK_MS);
        steps.clockReads = 0;

        steps.pass(100 * Deliveries.TICK_MS);

        assertThat(steps.clockReads).isLessThan(PARTITIONS);
    }

    @Test
    void aRecordIsFoundInAnyPartitionBeforeAndDuringAFetch() {
        Random random = new Random(1);
        for (int round = 0; round < 2 * PARTITIONS; round++) {
            var target =
                    records.log(
                            all.get(
                                    round % 3 == 0
                                            ? random.nextInt(PARTITIONS)
                                            : (round % 3 - 1) * (PARTITIONS - 1)));
            long offset = target.endOffset();
            Fetch early = random.nextBoolean() ? next("a") : null;
            target.append(1);
            steps.run();

            assertThat((early == null ? next("a") : early).result).isEqualTo(offset + "-" + offset);
        }
    }

    @Test
    void partitionsAreServedInTheOrderOfTheRequest() {
        Collections.rotate(all, 100);
        records.log(all.get(0)).append(1);
        records.log(all.get(50)).append(2);
        records.log(all.get(200)).append(3);
        records.log(all.getLast()).append(4);

        assertThat(next("a", waiting()).result).isEqualTo("0-0 0-1 0-2 0-3");
    }

    @Test
    void aPartitionThatALimitLeftOutIsServedNext() {
        records.log(all.get(50)).append(1);
        records.log(all.get(60)).append(1);

        assertThat(next("a").result).isEqualTo("0-0");
        assertThat(next("a").result).isEqualTo("0-0");
    }

    @Test
    void releasedAndExpiredRecordsAreDeliveredAgain() {
        log.append(1);
        assertThat(next("a").result).isEqualTo("1-1");
        next("a");
        steps.pass(LOCK_MS + Deliveries.TICK_MS);
        Fetch third = next("a");
        steps.pass(1_000);

        acknowledged("a", 1, 1, Acknowledgement.RELEASE);

        assertThat(third.result).isEqualTo("1-1#3");
    }

    @Test
    void aRecordThatAnotherFetchHasSeenFirstAndLeftIsDelivered() {
        Fetch waiting = next("a");
        Fetch greedy = waiting();
        greedy.minBytes = 10_000;
        // The fetch runs after the append, and before the news of it.
        steps.execute(() -> log.append(1));
        greedy.start("b");

        steps.pass(Deliveries.TICK_MS);

        assertThat(waiting.result).isEqualTo("1-1");
    }

    @Test
    void membersTakeTurns() {
        Fetch older = next("a");
        for (int offset = 1; offset < 7; offset++) {
            Fetch newer = next(offset % 2 == 0 ? "a" : "b");
            log.append(1);
            steps.run();

            assertThat(older.result).isEqualTo(offset + "-" + offset);
            older = newer;
        }
    }

    @Test
    void aFetchGetsNoRecordOfAPartitionThatItHasReplaced() {
        records.log(all.set(7, initialized(PARTITIONS))).append(1);
        records.log(all.get(7)).append(2);

        assertThat(next("a", waiting()).result).isEqualTo("0-1");
    }

    @Test
    void aLeaderChangeIsReportedForEveryPartition() {
        Fetch waiting = next("b");
        broker.topic("jobs", PARTITIONS, 2, 1, Map.of());
        String expected = " NOT_LEADER".repeat(PARTITIONS).strip();

        assertThat(next("a").result).isEqualTo(expected);
        deliveries.metadataChanged();
        steps.run();
        assertThat(waiting.result).isEqualTo(expected);
    }

    @Test
    void aFetchWithoutWaitReadsEveryLog() {
        records.log(all.get(7)).error = ErrorCode.STORAGE_ERROR;

        assertThat(next("a", new Fetch()).result).isEqualTo("STORAGE_ERROR");
    }

    @Test
    void theMarksOfAMemberThatStopsFetchingAreReleased() {
        assertThat(broker.memory.usedBytes(MemoryKind.WAITING_REQUESTS)).isPositive();

        steps.pass(CachedPartitions.KEEP_MS);

        assertThat(broker.memory.usedBytes(MemoryKind.WAITING_REQUESTS)).isZero();
    }
}
