package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.replication.PartitionView;
import io.mlog.model.ErrorCode;
import io.mlog.model.Principals;
import io.mlog.records.BatchHeader;
import io.mlog.records.Codec;
import io.mlog.services.records.FetchCommand;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.PartitionFetch;
import io.mlog.services.records.PartitionProduced;
import io.mlog.services.records.PartitionProduced.Duplicate;
import io.mlog.storage.memory.MemoryFileStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class DeduplicationTest extends CheckedTopic {
    private static final Put PAID = put("ann", "paid").id("p-1");

    private static void assertDuplicateOf(PartitionProduced outcome, long offset) {
        assertThat(offsetOf(outcome)).isEqualTo(offset);
        assertThat(outcome.duplicates()).extracting(Duplicate::offset).containsExactly(offset);
    }

    @Test
    void aRepeatedIdReturnsTheOriginalAndAppendsNothing() {
        write(put("bob", "b"));
        long writtenMs = write(PAID).logAppendTimeMs();
        time.pass(1000);

        PartitionProduced repeated = write(PAID.header("trace", "other"));

        assertDuplicateOf(repeated, 1);
        assertThat(repeated.logAppendTimeMs()).isEqualTo(writtenMs);
        assertThat(leader.logEnd()).isEqualTo(2);
    }

    @Test
    void anIdIsCheckedBeforeTheCondition() {
        write(PAID.ifAbsent());

        assertDuplicateOf(write(PAID.ifAbsent()), 0);
        assertThat(offsetOf(write(PAID.ifAbsent(), put("ann", "next").ifOffset(0)))).isOne();
        assertThat(leader.log()).containsExactly("0=paid", "2=next");
    }

    @Test
    void anIdAndAKeyWithTheSameBytesAreUnrelated() {
        write(put("p-1", "a").id("ann"));

        assertThat(write(PAID.ifAbsent()).duplicates()).isEmpty();
        assertThat(leader.log()).containsExactly("0=a", "1=paid");
    }

    @ParameterizedTest
    @EnumSource(Codec.class)
    void duplicatesLeaveEmptyOffsetsAndTheOtherRecordsKeepTheirs(Codec used) {
        codec = used;
        long firstMs = write(PAID).logAppendTimeMs();
        time.pass(5);
        Put fresh = put("bob", "b".repeat(200)).id("p-2");

        PartitionProduced outcome = write(leader, batch(7, 0, PAID, fresh, put(null, "c"), fresh));

        assertThat(offsetOf(outcome)).isOne();
        assertThat(outcome.duplicates())
                .containsExactly(new Duplicate(0, 0, firstMs), new Duplicate(3, 2, firstMs + 5));
        assertThat(leader.log()).containsExactly("0=paid", "2=" + fresh.value(), "3=c");
        assertThat(offsetOf(write(leader, batch(7, 4, put("cid", "d"))))).isEqualTo(5);
    }

    @Test
    void duplicatesAreDroppedFromABatchThatTheTopicRecompresses() {
        configure(Map.of("compression.type", "zstd"));
        write(PAID);

        write(leader, batch(7, 0, PAID));
        write(leader, batch(7, 1, PAID, put("bob", "b".repeat(200))));

        assertThat(leader.log()).containsExactly("0=paid", "3=" + "b".repeat(200));
        assertThat(BatchHeader.codecId(Node.bytes(leader.consume(2, false).records()), 0))
                .isEqualTo(Codec.ZSTD.id());
    }

    @Test
    void aBatchThatIsRecognizedByItsSequenceReportsTheSameDuplicates() {
        write(PAID);
        Put fresh = put("bob", "b").id("p-2").ifAbsent();
        Put[] records = {put("cid", "c").ifAbsent(), PAID, fresh, fresh};
        PartitionProduced first = write(leader, batch(7, 0, records));
        assertDuplicateOf(write(leader, batch(7, 4, PAID)), 0);

        PartitionProduced retried = write(leader, batch(7, 0, records));

        assertThat(offsetOf(retried)).isOne();
        assertThat(retried.duplicates()).hasSize(2).isEqualTo(first.duplicates());
        assertDuplicateOf(write(leader, batch(7, 4, PAID)), 0);
        assertThat(leader.logEnd()).isEqualTo(6);
    }

    @Test
    void aStrictProducerIsRejectedIfAnotherRecordHasTheId() {
        write(put("bob", "b"), PAID);
        strict = true;

        for (Put other : List.of(put("ann", "unpaid"), put("bob", "paid"), put("ann", null))) {
            PartitionProduced outcome = write(other.id("p-1"));
            assertThat(outcome.error()).isEqualTo(ErrorCode.ID_REUSED);
            assertThat(outcome.currentOffset()).hasValue(1);
        }
        assertThat(write(put("cid", "c").id("p-2"), put("cid", "d").id("p-2")).error())
                .isEqualTo(ErrorCode.ID_REUSED);
        assertThat(write(PAID, put("ann", "unpaid").id("p-1")).error())
                .isEqualTo(ErrorCode.ID_REUSED);
        assertDuplicateOf(write(PAID), 1);
        assertThat(leader.logEnd()).isEqualTo(2);
    }

    @Test
    void aKafkaProducersDifferentRecordWithTheIdIsDropped() {
        write(PAID);

        assertDuplicateOf(write(put("bob", "other").id("p-1")), 0);
    }

    @Test
    void aDuplicateIsAcknowledgedOnlyAfterTheOriginalIsCommitted() {
        lead(1, 2);
        send(leader, batch(PAID));
        send(leader, batch(PAID));
        send(leader, batch(7, 0, PAID));
        leader.flush();
        assertThat(leader.produced).isEmpty();

        replicate(leader);

        assertThat(leader.produced).extracting(CheckedTopic::offsetOf).containsExactly(0L, 0L, 0L);
    }

    @Test
    void theIdOfARecordThatAFailoverLosesIsFreeAgain() {
        lead(1, 2);
        send(leader, batch(PAID));
        send(leader, batch(PAID));
        lead(2, 3);
        assertThat(leader.produced)
                .extracting(PartitionProduced::error)
                .containsExactly(ErrorCode.NOT_LEADER, ErrorCode.NOT_LEADER);
        leader.produced.clear();
        send(second, batch(put("bob", "b")));
        replicate(second);
        lead(1, 4);

        send(leader, batch(PAID));
        replicate(leader);

        assertThat(leader.answer().duplicates()).isEmpty();
        assertThat(leader.log()).containsExactly("0=b", "1=paid");
    }

    @Test
    void theNextLeaderKnowsTheIdsAndTheSequencesOfEmptyBatches() {
        lead(1, 2);
        send(leader, batch(PAID));
        send(leader, batch(7, 0, PAID, PAID));
        replicate(leader);
        lead(2, 3);

        send(second, batch(7, 2, PAID, put("bob", "b")));
        replicate(second);

        assertThat(second.answer().duplicates()).extracting(Duplicate::offset).containsExactly(0L);
        assertThat(second.log()).containsExactly("0=paid", "4=b");
    }

    @Test
    void theWindowContinuesAfterARestartAndThenEnds() {
        write(PAID);
        write(leader, batch(7, 0, PAID));
        time.pass(WINDOW_MS - 1);
        leader.crash(MemoryFileStore.Crash.POWER);
        leader.partition.apply(
                new PartitionView(1, 2, 2, List.of(1), List.of(1), 1, Map.of(1, leader.boot)));

        assertDuplicateOf(write(leader, batch(7, 1, PAID)), 0);
        time.pass(1);
        assertThat(offsetOf(write(PAID))).isEqualTo(3);
        assertDuplicateOf(write(PAID), 3);
    }

    @Test
    void aClockThatJumpsAheadDoesNotEndTheWindow() {
        write(PAID);
        leader.confirmedMs = time.millis() + 1000;

        time.pass(100 * WINDOW_MS);

        assertDuplicateOf(write(PAID), 0);
    }

    @Test
    void aSlowClockDoesNotShortenTheWindow() {
        leader.peerAheadMs = 100 * WINDOW_MS;
        write(PAID);

        time.pass(leader.peerAheadMs);
        leader.peerAheadMs = 0;

        assertDuplicateOf(write(PAID), 0);
    }

    // ---- the empty offsets

    @Test
    void aConsumerGetsTheRecordAfterManyEmptyBatches() {
        write(PAID);
        for (int sequence = 0; sequence < 1100; sequence++) {
            write(leader, batch(7, sequence, PAID));
        }
        assertThat(fetch(1).remaining()).isZero();

        write(put("bob", "b"));

        ByteBuffer fetched = fetch(1);
        assertThat(BatchHeader.baseOffset(fetched, 0)).isEqualTo(1051);
        assertThat(BatchHeader.recordCount(fetched, 50 * BatchHeader.SIZE)).isOne();
    }

    /** Reads at most 1,050 batches without records at a time. */
    private ByteBuffer fetch(long offset) {
        int maxBytes = 1050 * BatchHeader.SIZE;
        var wanted =
                PartitionFetch.ofConsumer(Node.ORDERS, offset, maxBytes, PartitionFetch.NO_EPOCH);
        leader.records.fetch(
                new FetchCommand(
                        Isolation.READ_COMMITTED,
                        false,
                        0,
                        1,
                        maxBytes,
                        List.of(wanted),
                        FetchCommand.Gaps.NEVER_ALONE,
                        Principals.ANONYMOUS),
                leader.fetched::addAll);
        return Node.bytes(leader.fetched.removeLast().records());
    }

    @Test
    void emptyOffsetsAtTheEndAreNoLag() throws IOException {
        write(PAID);
        write(PAID, put("bob", "b"), PAID);
        write(leader, batch(7, 0, PAID));
        write(PAID, PAID);

        assertThat(leader.partition.skipHidden(1)).isOne();
        assertThat(leader.partition.skipHidden(3)).isEqualTo(leader.hw()).isEqualTo(7);
    }

    @Test
    void aSearchByTimestampFindsNoEmptyBatch() {
        write(PAID);
        time.pass(1000);
        write(leader, batch(7, 0, PAID));

        assertThat(
                        leader.records
                                .findOffset(Node.ORDERS, new OffsetWanted.MaxTimestamp())
                                .join()
                                .offset())
                .isZero();
    }

    @Test
    void compactionKeepsTheRecordsAndTheSequenceOfDeduplicatedBatches() {
        write(PAID);
        write(PAID, put("ann", "later"), put("bob", "b"));
        write(leader, batch(7, 0, PAID));
        time.pass(2 * WINDOW_MS);
        configure(Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0"));

        leader.compact();

        assertThat(leader.log()).containsExactly("2=later", "3=b");
        assertThat(offsetOf(write(leader, batch(7, 1, put("ann", "last").ifOffset(2)))))
                .isEqualTo(5);
    }
}
