package io.mlog.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicId;
import io.mlog.partitions.Partition;
import io.mlog.partitions.flush.FlushTarget;
import io.mlog.storage.segment.LogConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** An idle broker does not look at its logs, and misses no offset that moves. */
class RestingLogsTest extends OneOfThreeBrokers {
    private RestingLogs resting() {
        create("orders", ORDERS_ID, List.of(List.of(1)));
        RestingLogs logs = new RestingLogs(directory, hosted);
        assertOneLook(logs);
        return logs;
    }

    private void appendAndCommit() {
        append(0);
        hosted(ORDERS).maintenance().flush();
    }

    private static void assertOneLook(RestingLogs logs) {
        assertThat(logs.moved().any()).isTrue();
        assertThat(logs.moved().any()).isFalse();
    }

    @Test
    void recordsThatCameAndWereCommittedBetweenTwoLooksAreSeen() {
        RestingLogs logs = resting();
        appendAndCommit();
        assertOneLook(logs);
    }

    @Test
    void aFlushedLogIsLookedAtUntilItIsCommitted() {
        RestingLogs logs = resting();
        append(0);
        hosted(ORDERS).log().flush();
        assertThat(logs.moved().any()).isTrue();
        assertThat(logs.moved().any()).isTrue();

        hosted(ORDERS).maintenance().flush();
        assertOneLook(logs);
    }

    @Test
    void aCommittedLogIsGivenToTheFlusherUntilItIsFlushed() {
        topicDefaults = Map.of("flush", "os");
        List<FlushTarget> scheduled = new ArrayList<>();
        Runnable flushes = new UnpromisedFlushes(resting(), scheduled::add);
        append(0);
        Partition orders = hosted(ORDERS);
        orders.update(orders.settings(), LogConfig.DEFAULT); // The leader sees the record.
        assertThat(orders.highWatermark()).isOne();

        flushes.run();
        flushes.run();
        orders.maintenance().flush();
        flushes.run();

        assertThat(scheduled).hasSize(2);
    }

    @Test
    void eachTaskVisitsOnlyTheLogThatHasMoved() {
        create("idle", new TopicId(1, 2), Collections.nCopies(50, List.of(1)));
        RestingLogs logs = resting();
        RestingLogs ofOtherTask = new RestingLogs(directory, hosted);
        assertOneLook(ofOtherTask);

        for (int i = 0; i < 3; i++) {
            appendAndCommit();
            assertThat(logs.moved().partitions()).containsExactly(hosted(ORDERS));
        }

        assertThat(ofOtherTask.moved().partitions()).containsExactly(hosted(ORDERS));
    }

    @Test
    void deletedRecordsAreSeen() {
        RestingLogs logs = resting();
        appendAndCommit();
        assertOneLook(logs);

        hosted(ORDERS).log().advanceLogStart(1);
        assertOneLook(logs);
    }

    @Test
    void aTruncationIsSeen() {
        RestingLogs logs = resting();
        appendAndCommit();
        assertOneLook(logs);

        hosted(ORDERS).log().truncateTo(0);
        assertThat(logs.moved().any()).isTrue();
    }

    @Test
    void partitionsThatComeAndGoAreSeen() {
        RestingLogs logs = resting();
        create("other", new TopicId(1, 2), List.of(List.of(1)));
        assertOneLook(logs);

        hosted.remove(hosted(ORDERS));
        assertOneLook(logs);
    }

    @Test
    void aLookThatFailedIsRepeated() {
        RestingLogs logs = resting();
        logs.forget();
        assertOneLook(logs);
    }
}
