package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.replication.LinkView;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.fixtures.TestSettings;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.model.OffsetGap;
import io.mlog.records.BatchHeader;
import io.mlog.records.MarkerBatch;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.services.records.PartitionFetched;
import io.mlog.storage.memory.MemoryFileStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** A leader copies the log of a link's source (R15). */
final class LinkedLogTest extends LinkedReplicas {
    private final LinkedLog linked = leader.partition.linked();

    LinkedLogTest() {
        elect(leader, FOLLOWING);
    }

    @Test
    void everyReplicaHasTheSourcesBytesAndTransactions() {
        new Transactor(1, TransactionVersion.V2).write(source, "aborted").abort(source);
        source.image(1, 6, 6, 1, 1);
        new Transactor(2, TransactionVersion.V1).write(source, "committed").commit(source);
        new Transactor(3, TransactionVersion.V2).write(source, "open");
        copy();

        for (Node each : replicas) {
            assertThat(batches(each, 0)).isEqualTo(batches(source, 0));
            assertThat(CommittedReader.readCommitted(each)).containsExactly("committed");
        }
        assertThat(position(leader))
                .isEqualTo(new LinkPosition(epoch, 0, 5, 6, 5, 4, true, true, -1, 5));
        assertThat(second.partition.linked().position()).isEmpty();
    }

    @Test
    void aResponseForAnOutdatedPositionIsDropped() {
        produce(source, "a");
        LinkPosition beforeElection = position(leader);
        elect(leader, FOLLOWING);
        assertThat(linked.append(beforeElection, batches(source, 0))).isFalse();
        assertThat(linked.sourceStartsAt(beforeElection, 1)).isFalse();

        LinkPosition beforeAppend = position(leader);
        copy();
        assertThat(linked.append(beforeAppend, batches(source, 0))).isFalse();
        assertThat(leader.log()).containsExactly("0=a");
    }

    @Test
    void nothingIsCopiedWithTooFewReplicasOrAfterThePromotion() {
        produce(source, "a");
        elect(leader, FOLLOWING, List.of(1));
        assertThat(linked.append(position(leader), batches(source, 0))).isFalse();
        elect(leader, LinkView.Writable.UNLINKED);
        assertThat(linked.append(position(leader), batches(source, 0))).isFalse();
        assertThat(leader.logEnd()).isZero();
    }

    @Test
    void aCorruptBatchEndsTheAppend() {
        produce(source, "a", "b");
        ByteBuffer response = batches(source, 0);
        response.put(response.limit() - 2, (byte) 'x');

        assertThatThrownBy(() -> linked.append(position(leader), response))
                .hasMessageContaining("the batch for offset 1 is invalid");
        assertThat(leader.log()).containsExactly("0=a");
    }

    @Test
    void aSourceEpochMustBeBelowTheLocalOne() {
        for (int impossible : List.of(-1, epoch)) {
            assertThatThrownBy(() -> linked.appendGap(position(leader), 1, impossible))
                    .hasMessageContaining("a leader epoch from 0 to " + (epoch - 1));
        }
    }

    @Test
    void aLargeHoleIsSplitAndSurvivesAPowerLoss() {
        long end = 2L * Integer.MAX_VALUE + 7;
        assertThat(linked.appendGap(position(leader), end, 3)).isTrue();
        replicate(leader);
        second.crash(MemoryFileStore.Crash.POWER);

        assertThat(leader.hw()).isEqualTo(end);
        assertThat(second.logEnd()).isEqualTo(end);
        assertThat(leader.partition.tiered().remote().gaps())
                .containsExactly(new OffsetGap(0, end));
        assertThatThrownBy(() -> linked.appendGap(position(leader), Long.MAX_VALUE, 3))
                .hasMessageContaining("cannot skip");
    }

    @Test
    void recordsBelowALogStartInsideABatchAreNeverVisible() {
        produce(source, "a", "b");
        source.produce(Acks.LEADER, "deleted", "kept");
        linked.sourceStartsAt(position(leader), 3);
        linked.appendGap(position(leader), 2, 5);
        replicate(leader);
        leader.consumeLater(2, false, 10_000);
        copy();
        leader.flush();

        assertThat(leader.fetched)
                .singleElement()
                .extracting(PartitionFetched::error)
                .isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
        for (Node each : replicas) {
            assertThat(each.partition.log().lifecycle().durableLogStartOffset()).isEqualTo(3);
            assertThat(each.hw()).isEqualTo(4);
        }
    }

    @Test
    void aFollowerCatchesUpAcrossAGapWhoseEpochTheSourceHadForgotten() {
        produce(source, "a");
        linked.append(position(leader), batches(source, 0));
        // The source deletes two records before the next leader begins its own copy.
        produce(source, "b", "c");
        elect(second, FOLLOWING);
        second.partition.linked().appendGap(position(second), 2, 0);
        second.partition.linked().append(position(second), batches(source, 2));

        replicate(second);

        assertThat(leader.log()).endsWith("2=c");
        assertThat(second.hw()).isEqualTo(3);
    }

    @Test
    void retentionDeletesNothingUntilThePromotion() {
        leader.partition.update(
                new PartitionSettings(TestSettings.of(Map.of("retention.ms", "1000"))),
                leader.config);
        produce(source, "a");
        copy();
        time.pass(2000);

        assertThat(leader.partition.maintenance().clean()).isZero();
        elect(leader, LinkView.Writable.UNLINKED);
        assertThat(leader.partition.maintenance().clean()).isOne();
    }

    @Test
    void aConsumerAheadOfTheLinkIsNotToldToResetItsOffset() {
        assertThat(leader.consume(7, false).error()).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
        elect(leader, LinkView.Writable.UNLINKED);
        assertThat(leader.consume(7, false).error()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
    }

    @Test
    void anOpenTransactionOfTheSourceIsNotReportedAsHanging() {
        new Transactor(1, TransactionVersion.V2).write(source, "open");
        copy();

        assertThat(leader.partition.status().stability().orElseThrow().open()).isEmpty();
        elect(leader, LinkView.Writable.UNLINKED);
        assertThat(leader.partition.status().stability().orElseThrow().open()).hasSize(1);
    }

    @Test
    void theSourcesProducersCountAsReplayedSoThatTheBudgetCanShedThem() {
        List<Boolean> live = new ArrayList<>();
        leader.partition.maintenance().evictProducers(states -> live.add(states.isInSync()));
        elect(leader, LinkView.Writable.UNLINKED);
        leader.partition.maintenance().evictProducers(states -> live.add(states.isInSync()));

        assertThat(live).containsExactly(false, true);
    }

    /** Kafka's cleaner keeps a producer's last marker as a batch without records. */
    @Test
    void anEmptiedMarkerCanBeCopiedReadAndCompacted() {
        ByteBuffer emptied = new MarkerBatch(9, (short) 0, true, 0).encode(time.millis());
        emptied.limit(BatchHeader.SIZE)
                .putInt(8, BatchHeader.SIZE - BatchHeader.LOG_OVERHEAD)
                .putInt(57, 0);
        CRC32C checksum = new CRC32C();
        checksum.update(emptied.duplicate().position(21));
        BatchHeader.assign(emptied.putInt(17, (int) checksum.getValue()), 0, 0, 5);
        linked.append(position(leader), emptied);
        produce(source, "replaced by the marker");
        new Transactor(1, TransactionVersion.V2)
                .write(source, "k1")
                .write(source, "k2")
                .commit(source);
        copy();
        leader.compact();

        assertThat(CommittedReader.readCommitted(leader)).containsExactly("k2");
        assertThat(CommittedReader.readCommitted(second)).containsExactly("k1", "k2");
    }

    @Test
    void tombstonesAfterTheCutoverStayUntilTheLinkIsDeleted() {
        source.produce(Acks.LEADER, tombstone("before"));
        copy();
        elect(leader, new LinkView.Writable(1, epoch + 1));
        leader.produce(Acks.LEADER, tombstone("after"));
        replicate(leader);
        leader.compact();
        leader.compact();
        leader.compacted(true);
        assertThat(leader.log()).containsExactly("1=");
        assertThat(leader.partition.maintenance().wantsCompaction()).isFalse();

        elect(leader, LinkView.Writable.UNLINKED);
        time.pass(86_400_000);
        assertThat(leader.partition.maintenance().wantsCompaction()).isTrue();
        leader.compact();
        assertThat(leader.log()).isEmpty();
    }

    private ByteBuffer tombstone(String key) {
        RecordBatchBuilder builder = new RecordBatchBuilder(128, 1024);
        builder.append(time.millis(), StandardCharsets.UTF_8.encode(key), null, List.of());
        return builder.build();
    }

    @Test
    void aBatchThatTheSourceHadWrittenIsADuplicateAfterTheCutover() {
        source.produce(Acks.LEADER, PartitionFixture.batch(7, 0, 0, "a"));
        copy();
        elect(second, LinkView.Writable.UNLINKED);
        second.produce(Acks.LEADER, PartitionFixture.batch(7, 0, 0, "a"));

        assertThat(second.answer().error()).isEqualTo(ErrorCode.NONE);
        assertThat(second.log()).containsExactly("0=a");
    }
}
