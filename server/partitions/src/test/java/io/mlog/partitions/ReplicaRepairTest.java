package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.records.Codec;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.storage.log.LogRepair.Loss;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rows of the table in {@link ReplicaRepair}. */
final class ReplicaRepairTest extends ThreeReplicas {
    @Test
    void aLeaderKeepsLeadingAndItsConsumersRetryUntilItIsRepaired() {
        commit("a", "b");
        leader.corruptFirstBatch();

        leader.partition.tick(0);
        assertThat(leader.proposals).isEmpty();
        assertThat(leader.consume(0, false).error()).isEqualTo(ErrorCode.STORAGE_ERROR);

        leader.consumeLater(0, false, 5000);
        assertThat(leader.fetched).as("a fetch waits for the repair").isEmpty();

        leader.repairFrom(second);
        assertThat(leader.fetched.getLast().records().sizeBytes()).isPositive();
        assertThat(leader.log()).containsExactly("0=a", "1=b");
        assertThat(leader.partition.status().problem()).isEmpty();
    }

    @Test
    void withoutAnyCopyWritesContinueAndTheProblemNamesTheOffsets() {
        commit("a", "b");
        List.of(leader, second, third).forEach(Node::corruptFirstBatch);
        second.repairFrom();
        third.repairFrom();

        leader.repairFrom(second, third);
        leader.partition.tick(0);

        assertThat(leader.proposals).isEmpty();
        assertThat(leader.consume(0, false).error()).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
        assertThat(leader.partition.status().problem())
                .contains("offset 0.", "mlog topic accept-loss orders --partition 0");
        commit("c");
        assertThat(leader.hw()).isEqualTo(3);
    }

    @Test
    void anUnreachableReplicaIsNoEvidenceOfALoss() {
        commit("a");
        leader.corruptFirstBatch();

        var silent =
                new ReplicaRepair.Peer(
                        "n2",
                        true,
                        _ -> {
                            throw new IOException("no response");
                        });
        assertThat(leader.partition.repair().attempt(List.of(silent), Loss.REPORT)).isPresent();

        assertThat(leader.consume(0, false).error()).isEqualTo(ErrorCode.STORAGE_ERROR);
        assertThat(leader.partition.status().problem()).endsWith("waits for n2 (no response)");
    }

    @Test
    void aLeaderResignsIfOnlyItHadAnUncommittedBatch() {
        commit();
        produce(leader, "uncommitted");
        leader.corruptFirstBatch();

        leader.repairFrom(second, third);
        leader.partition.tick(0);

        assertThat(leader.proposals.getLast().isr()).noneMatch(member -> member.brokerId() == 1);
    }

    @Test
    void aFollowerOutsideTheIsrKeepsItsLogAndFetchesAfterTheRepair() {
        commit("a", "b");
        third.corruptFirstBatch();
        all(2, 2, 1, 1, 2);
        assertThat(third.partition.position()).isEmpty();

        third.repairFrom(leader);

        assertThat(third.position().fetchOffset()).isEqualTo(2);
        assertThat(third.log()).containsExactly("0=a", "1=b");
    }

    @Test
    void producersThatAStartCouldNotReplayAreKnownAfterTheRepair() throws IOException {
        letThirdLeadWithoutItsProducers();

        third.repairFrom(leader);

        third.produce(Acks.LEADER, idempotent());
        assertThat(third.log()).containsExactly("0=a", "1=x");
    }

    @Test
    void aRetryBeforeTheRepairOfTheProducerStateIsNotAppendedAgain() throws IOException {
        letThirdLeadWithoutItsProducers();

        third.produce(Acks.LEADER, idempotent());

        assertThat(third.answer().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(third.partition.log().logEndOffset()).isEqualTo(2);
    }

    @Test
    void idempotentProducersContinueIfNoCopyCanCompleteTheirState() throws IOException {
        letThirdLeadWithoutItsProducers();
        third.repairFrom();

        third.produce(Acks.LEADER, idempotent());

        assertThat(third.answer().error()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aCorruptSequenceDoesNotOutliveTheRepair() throws IOException {
        commit("a");
        int sequenceAt = leader.consume(0, false).records().sizeBytes() + 56;
        letThirdLeadWithAFlippedBit(sequenceAt);

        third.repairFrom(leader);

        third.produce(Acks.LEADER, idempotent());
        assertThat(third.answer().error()).isEqualTo(ErrorCode.NONE);
        assertThat(third.log()).containsExactly("0=a", "1=x");
    }

    @Test
    void aRepairThatDoesNotLastMovesTheLeadership() {
        commit("a", "b");
        leader.partition.log().roll();
        leader.disk.faults().failReads(file -> file.endsWith("0".repeat(20) + ".log"));

        for (int repairs = 0; repairs <= 3; repairs++) {
            assertThat(leader.proposals).isEmpty();
            assertThat(leader.partition.log().repair().replacements()).isEqualTo(repairs);
            assertThat(leader.consume(0, false).error()).isEqualTo(ErrorCode.STORAGE_ERROR);
            leader.repairFrom(second);
            leader.partition.tick(0);
        }

        assertThat(leader.proposals).isNotEmpty();
        assertThat(leader.proposals.getLast().isr()).noneMatch(member -> member.brokerId() == 1);
    }

    @Test
    void theFormerLeaderStaysOutOfTheIsrUntilItsNextRepair() {
        commit("a", "b");
        relapse(4);

        leader.image(2, 2, 2, 1, 2, 3);
        leader.repairFrom(second);
        assertThat(leader.partition.position()).isEmpty();
        assertThat(leader.logEnd()).as("the log is not discarded").isEqualTo(2);

        time.pass(60_000);
        leader.repairFrom(second);
        assertThat(leader.position().fetchOffset()).isEqualTo(2);
    }

    @Test
    void aLeaderThatCannotResignRepairsWithGrowingPausesAndSaysSo() {
        commit("a", "b");
        all(1, 2, 1, 1);
        relapse(4);

        for (int seconds = 0; seconds < 600; seconds += 10) {
            time.pass(10_000);
            relapse(1);
        }

        assertThat(leader.partition.log().repair().replacements()).isEqualTo(6);
        assertThat(leader.consume(0, false).error()).isEqualTo(ErrorCode.STORAGE_ERROR);
        assertThat(leader.partition.status().problem())
                .contains("rewritten 6 times", "Replace the disk");
    }

    @Test
    void repairsThatLastAreForgotten() {
        commit("a", "b");

        for (int i = 0; i < 5; i++) {
            relapse(2);
            time.pass(2 * 3_600_000);
        }

        assertThat(leader.partition.log().repair().replacements()).isEqualTo(10);
    }

    /** The leader's first segment is corrupt again after each repair. */
    private void relapse(int times) {
        for (int i = 0; i < times; i++) {
            if (!leader.partition.log().isCorrupt()) {
                leader.corruptFirstBatch();
            }
            leader.repairFrom(second);
        }
    }

    private void letThirdLeadWithoutItsProducers() throws IOException {
        commit("a");
        letThirdLeadWithAFlippedBit(7); // in the base offset of the first batch
    }

    private void letThirdLeadWithAFlippedBit(int position) throws IOException {
        leader.produce(Acks.LEADER, idempotent());
        leader.answer();
        commit();
        third.checkpoint();
        third.disk.flipBit(
                new SegmentFiles(third.partition.log().directory(), 0).log(), position, 3);
        third.crash(Crash.PROCESS);
        third.image(3, 2, 2, 1, 3);
    }

    private static ByteBuffer idempotent() {
        RecordBatchBuilder builder = new RecordBatchBuilder(256, 256);
        builder.reset(Codec.NONE);
        builder.producer(7, (short) 0, 0);
        builder.appendValue(1, new byte[] {'x'}, 0, 1);
        return builder.build();
    }

    private void commit(String... values) {
        lead(1, 1);
        produce(leader, values);
        second.catchUpWith(leader);
        third.catchUpWith(leader);
    }
}
