package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.replication.LinkView;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.memory.MemoryFileStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** All replicas give up records that the source of their link does not have (R16). */
final class LinkTruncationTest extends LinkedReplicas {
    private static final LinkView AT_DIVERGENCE = new LinkView.Truncating("old", 2, 2);
    private static final Path SAVED = Path.of("/data/orders-0/00000000000000000002-cut-1.log");

    private final Transactor producer = new Transactor(1, TransactionVersion.V1);
    private final ByteBuffer tail;

    /** Only the tail commits the transaction. */
    LinkTruncationTest() {
        elect(leader, FOLLOWING);
        produce(source, "common");
        producer.write(source, "undecided");
        copy();
        replicas.forEach(each -> each.partition.log().roll());
        elect(leader, LinkView.Writable.UNLINKED);
        producer.commit(leader);
        produce(leader, "tail");
        replicate(leader);
        tail = batches(leader, 2);
    }

    @Test
    void everyReplicaSavesItsTailAndContinuesWithTheSource() throws IOException {
        assertThat(CommittedReader.readCommitted(leader)).contains("undecided");
        assertThat(leader.partition.linked().divergence(new OffsetAndEpoch(9, 5))).isEqualTo(2);
        truncate(leader, AT_DIVERGENCE, 1, 2, 3);
        second.catchUpWith(leader);
        assertThat(isFinished()).isFalse();
        third.catchUpWith(leader);
        assertThat(isFinished()).isTrue();

        elect(leader, FOLLOWING);
        assertThat(position(leader).lastStableOffset()).isOne();
        producer.abort(source);
        produce(source, "new");
        copy();
        for (Node each : replicas) {
            assertThat(CommittedReader.readCommitted(each)).containsExactly("common", "new");
            assertThat(each.hosted.lostRecords()).isZero();
            each.crash(MemoryFileStore.Crash.POWER);
            assertThat(saved(each)).isEqualTo(tail);
        }
    }

    @Test
    void anEpochThatOnlyTheSourceHasProvesNoCommonRecord() {
        assertThat(leader.partition.linked().divergence(new OffsetAndEpoch(9, 6))).isZero();
    }

    @Test
    void theNextLeaderRepeatsAnInterruptedTruncation() throws IOException {
        truncate(leader, AT_DIVERGENCE, 1, 2, 3);
        truncate(second, AT_DIVERGENCE, 1, 2, 3);
        replicate(second);

        assertThat(isFinished()).isTrue();
        assertThat(replicas).extracting(Node::logEnd).containsOnly(2L);
        assertThat(saved(second)).isEqualTo(tail);
    }

    @Test
    void nothingIsTruncatedUntilTheTailIsSaved() throws IOException {
        leader.disk.faults().capacityBytes(leader.disk.usedBytes());
        elect(leader, AT_DIVERGENCE);
        tier.work();
        assertThat(leader.logEnd()).isEqualTo(4);
        assertThat(leader.partition.linked().truncationProblem().orElseThrow())
                .contains("cannot be truncated for link 'old'");

        leader.disk.faults().capacityBytes(Long.MAX_VALUE);
        time.pass(1000);
        tier.work();
        assertThat(leader.logEnd()).isEqualTo(2);
        assertThat(saved(leader)).isEqualTo(tail);
    }

    @Test
    void aReplicaThatWasOfflineFindsTheDivergenceByItsEpoch() throws IOException {
        truncate(leader, AT_DIVERGENCE, 1, 2);
        second.catchUpWith(leader);
        assertThat(isFinished()).isTrue();
        elect(leader, FOLLOWING, List.of(1, 2));
        produce(source, "x", "y", "z");
        copy();

        assertThat(third.log()).isEqualTo(source.log());
        assertThat(saved(third)).isEqualTo(tail);
    }

    @Test
    void aCopyFromTheStartWaitsForEveryReplica() {
        var _ = leader.deleteBefore(1);
        replicate(leader);
        truncate(leader, new LinkView.Truncating("old", 0, Long.MAX_VALUE), 1, 2);
        second.catchUpWith(leader);
        assertThat(isFinished()).isFalse();
        assertThat(leader.partition.linked().truncationProblem().orElseThrow())
                .contains("brokers [3]");

        third.catchUpWith(leader);
        assertThat(isFinished()).isTrue();
        assertThat(replicas).extracting(Node::logEnd).containsOnly(0L);
        elect(leader, FOLLOWING);
        copy();
        for (Node each : replicas) {
            each.crash(MemoryFileStore.Crash.POWER);
            assertThat(each.log()).isEqualTo(source.log());
        }
    }

    private void truncate(Node elected, LinkView truncation, Integer... isr) {
        elect(elected, truncation, List.of(isr));
        tier.work();
        assertThat(tier.changes.getLast())
                .isEqualTo(new RemoteChange.Rebuilt(elected.partition.tiered().id(), epoch));
        elect(elected, truncation, List.of(isr));
        assertThat(position(elected).copying()).isFalse();
    }

    private boolean isFinished() {
        return tier.changes.getLast() instanceof RemoteChange.Truncated;
    }

    private static ByteBuffer saved(Node node) throws IOException {
        try (StoreFile file = node.disk.open(SAVED, FileStore.Open.READ)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
            file.read(bytes, 0);
            return bytes.flip();
        }
    }
}
