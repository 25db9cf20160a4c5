package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.replication.LinkView;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.model.OffsetGap;
import io.mlog.records.BatchHeader;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A failover ends the copied log with abort markers and a gap (R15). */
final class FailoverGapTest extends LinkedReplicas {
    private static final long COPIED_END = 3;
    private static final long END = COPIED_END + 2 + RemoteLog.GAP_OFFSETS;

    private final Transactor first = new Transactor(1, TransactionVersion.V1);
    private final Transactor other = new Transactor(2, TransactionVersion.V2);
    private final LinkView promoting;

    FailoverGapTest() {
        elect(leader, FOLLOWING);
        first.write(source, "open");
        other.write(source, "open too");
        source.produce(Acks.LEADER, PartitionFixture.batch(7, 0, 0, "plain"));
        copy();
        promoting = new LinkView.Promoting("old", epoch + 1);
    }

    @Test
    void theOffsetIsReportedOnceTheAbortsAndTheGapAreCommitted() {
        elect(leader, promoting);
        leader.flush();
        assertThat(position(leader).promotionOffset()).isEqualTo(LinkPosition.NOT_PROMOTED);

        assertPromotes(leader);
        assertThat(leader.partition.log().endOffsetOfEpoch(epoch - 1))
                .isEqualTo(new OffsetAndEpoch(COPIED_END, 5));
        assertThat(leader.partition.tiered().remote().gaps())
                .containsExactly(new OffsetGap(END - RemoteLog.GAP_OFFSETS, END));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void theNextLeaderAppendsOnlyWhatItLacks(int replicatedBatches) {
        elect(leader, promoting);
        for (int i = 0; i < replicatedBatches; i++) {
            ByteBuffer next = batches(leader, second.logEnd());
            second.partition.received(
                    second.position(),
                    data(COPIED_END, next.limit(BatchHeader.sizeBytes(next, 0))));
            second.flush();
        }
        elect(second, promoting);

        assertPromotes(second);
    }

    @Test
    void aFullDiskOnlyDelaysThePromotion() {
        leader.disk.faults().capacityBytes(leader.disk.usedBytes());
        elect(leader, promoting);
        assertThat(leader.logEnd()).isEqualTo(COPIED_END);

        leader.disk.faults().capacityBytes(Long.MAX_VALUE);
        time.pass(2000);
        assertPromotes(leader);
    }

    @Test
    void theGapOfAnEarlierFailoverDoesNotCount() {
        first.abort(source);
        other.abort(source);
        copy();
        assertThat(leader.partition.linked().appendGap(position(leader), END, 6)).isTrue();
        elect(leader, promoting);

        assertThat(leader.logEnd()).isEqualTo(END + RemoteLog.GAP_OFFSETS);
    }

    @Test
    void aProducerWhoseBatchesWereNotCopiedContinues() {
        elect(leader, promoting);
        replicate(leader);
        elect(second, LinkView.Writable.UNLINKED);
        second.produce(Acks.LEADER, PartitionFixture.batch(7, 0, 40, "later"));
        assertThat(second.answer().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
        second.produce(Acks.LEADER, PartitionFixture.batch(7, 0, 40, "later"));

        assertThat(second.answer().baseOffset()).isEqualTo(END);
    }

    private void assertPromotes(Node elected) {
        replicate(elected);
        assertThat(position(elected).promotionOffset()).isEqualTo(END);
        assertThat(position(elected).copiedEndOffset()).isEqualTo(COPIED_END);
        for (Node each : replicas) {
            assertThat(batches(each, 0)).isEqualTo(batches(elected, 0));
            assertThat(each.partition.lastStableOffset()).isEqualTo(END);
            assertThat(CommittedReader.readCommitted(each)).containsExactly("plain");
        }
    }
}
