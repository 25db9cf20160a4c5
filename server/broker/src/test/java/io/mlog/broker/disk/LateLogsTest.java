package io.mlog.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.replication.IsrMember;
import io.mlog.core.replication.IsrProposal;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Logs that could not be opened at a start. */
class LateLogsTest extends OneOfThreeBrokers {
    private final AtomicInteger attempts = new AtomicInteger();

    /** Two records are committed, and after the restart the log's files cannot be read. */
    private void restartUnreadable(List<Integer> replicas) throws IOException {
        create("orders", ORDERS_ID, List.of(replicas));
        append(0);
        append(0);
        hosted(ORDERS).log().flush();
        directory.writeCheckpoints(Map.of(ORDERS, 2L));
        register(1, 11);
        reconciler.close();
        disk = disk.crash(Crash.PROCESS, new Random(1));
        disk.faults()
                .failReads(file -> {
                    boolean records = file.toString().endsWith("orders-0/00000000000000000000.log");
                    attempts.addAndGet(records ? 1 : 0);
                    return records;
                });
        open(11);
        unfence(1, 11, reconciler.suspects().join());
        act();
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            time.pass(1_000);
            reconciler.openAgain();
        }
    }

    @Test
    void aLogIsServedSoonAfterItCanBeOpened() throws IOException {
        restartUnreadable(List.of(1));
        assertThat(hosted.find(ORDERS)).isNull();
        assertThat(hosted.unopened())
                .singleElement()
                .satisfies(missing -> assertThat(missing.reason()).contains("orders-0"));

        disk.faults().failReads(file -> false);
        directory.writeCheckpoints(Map.of());
        passSeconds(1);
        act();

        assertThat(hosted.unopened()).isEmpty();
        assertThat(hosted(ORDERS).log().logEndOffset()).isEqualTo(2);
        assertThat(hosted(ORDERS).highWatermark()).isEqualTo(2);
        assertThat(decided().leader()).isOne();
    }

    @Test
    void thePausesBetweenAttemptsGrowAndEnd() throws IOException {
        restartUnreadable(List.of(1, 2));
        attempts.set(0);

        passSeconds(300);
        assertThat(attempts.get()).isBetween(10, 20);
        disk.faults().failReads(file -> false);
        passSeconds(30);

        assertThat(hosted(ORDERS).status().online()).isTrue();
    }

    @Test
    void anUnreadableSegmentIsLeftToTheRepairOnceAnotherReplicaLeads() throws IOException {
        restartUnreadable(List.of(1, 2, 3));
        Path directory = Path.of("/data/orders-0");
        passSeconds(10);
        assertThat(hosted.unopened()).as("while the metadata counts on the replica").hasSize(1);

        IsrProposal others =
                new IsrProposal(
                        decided().leaderEpoch(),
                        decided().partitionEpoch(),
                        List.of(new IsrMember(2, 20), new IsrMember(3, 30)));
        submit(
                new MetadataCommand.ChangePartitions(
                        2,
                        20,
                        List.of(
                                new MetadataCommand.IsrChange(
                                        new TopicIdPartition(ORDERS_ID, 0), others))));
        act();
        passSeconds(60);

        assertThat(hosted.unopened()).isEmpty();
        assertThat(hosted(ORDERS).log().isCorrupt()).isTrue();
        assertThat(
                        disk.readFirst(directory.resolve("00000000000000000000-cut-1.log"), 1000)
                                .remaining())
                .isPositive();
    }

    @Test
    void aTopicThatWasMadeAnewGetsALogOfItsOwn() throws IOException {
        restartUnreadable(List.of(1));
        submit(new MetadataCommand.DeleteTopic("orders", ORDERS_ID));
        TopicId anew = new TopicId(9, 9);
        create("orders", anew, List.of(List.of(1)));

        assertThat(hosted(ORDERS).topicId()).isEqualTo(anew);
        assertThat(hosted(ORDERS).log().logEndOffset()).isZero();
        assertThat(reconciler.suspects().join())
                .containsExactly(new TopicIdPartition(ORDERS_ID, 0));
    }
}
