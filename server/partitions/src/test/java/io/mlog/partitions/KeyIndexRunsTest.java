package io.mlog.partitions;

import static io.mlog.partitions.Node.ORDERS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.transaction.TransactionVersion;
import io.mlog.model.ErrorCode;
import io.mlog.model.KeyPartitioner;
import io.mlog.services.memory.MemoryKind;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How the runs of a key index follow the log. */
class KeyIndexRunsTest extends IndexedReplicas {
    @Test
    void aTopicWithoutAnIndexHasNoFilesNoTimerAndNoMemory() {
        configure(Map.of("key.partitioner", "murmur2"));
        leadAlone(1);
        write(leader, "a=1");

        assertThat(leader.index()).isFalse();
        assertThat(leader.partition.keys()).isNull();
        assertThat(time.waiting()).isZero();
        assertThat(leader.memory.usedBytes(MemoryKind.KEY_INDEX)).isZero();
    }

    @Test
    void anExistingTopicIsUnavailableAndNeverAbsentUntilItsIndexIsBuilt() {
        leadAlone(1);
        writeMany(leader, LONG_LOG, i -> "k" + i + "=v");
        configure(INDEXED);

        assertThat(errorOf(lookUp(leader, "k0"))).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
        assertThat(errorOf(lookUp(leader, "none"))).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
        assertThat(errorOf(misplaced())).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
        assertThat(status(leader).incompleteMs()).isPositive();

        leader.index();
        assertThat(status(leader).isComplete()).isTrue();
        assertThat(latest(leader, "k0")).isEqualTo("0:k0=v");
        assertThat(latest(leader, "k139999")).isEqualTo("139999:k139999=v");
    }

    @Test
    void aFollowerBuildsItsOwnRunsSoThatAFailoverReadsLittle() {
        configure(INDEXED);
        all(1, 1, 1, 1, 2);
        second.index();
        writeMany(leader, 65_000, i -> "k" + i + "=v");
        second.catchUpWith(leader);
        second.index();

        second.image(2, 2, 2, 1, 2);
        assertThat(bytesToLookUp(second, "k7", "7:k7=v")).isLessThan(100_000);
    }

    @Test
    void disablingTheIndexDeletesItsRunsAlsoOnAReplicaThatWasOffline() {
        configure(INDEXED);
        leadAlone(1);
        write(leader, "a=1");
        writeRuns(leader);
        assertThat(latest(leader, "a")).isEqualTo("0:a=1");

        configure(Map.of("key.index", "false"));
        leader.crash(Crash.PROCESS);
        assertThat(runFiles(leader)).hasSize(1);
        leader.index();

        assertThat(runFiles(leader)).isEmpty();
        assertThat(leader.keyIndexes.status()).isEmpty();
        assertThat(leader.memory.usedBytes(MemoryKind.KEY_INDEX)).isZero();
    }

    @Test
    void aRestartReusesTheRuns() {
        longIndexedLog();
        leader.crash(Crash.PROCESS);
        leadAlone(2);

        assertThat(latest(leader, "k0")).isEqualTo("0:k0=v");
    }

    @Test
    void aFlippedBitMakesLookupsFailUntilTheRunIsRebuilt() throws IOException {
        longIndexedLog();
        Path oldest = runFiles(leader).getFirst();
        for (long position = 4096; position < leader.content(oldest).limit(); position += 4096) {
            leader.disk.flipBit(oldest, position + 7, 0);
        }

        assertThat(errorOf(lookUp(leader, "k0"))).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
        leader.index();
        assertThat(latest(leader, "k0")).isEqualTo("0:k0=v");
    }

    @Test
    void aDeletedRunMakesLookupsFailUntilItIsRebuilt() throws IOException {
        longIndexedLog();
        leader.disk.delete(runFiles(leader).getFirst());
        leader.crash(Crash.PROCESS);
        leadAlone(2);

        assertThat(errorOf(lookUp(leader, "k0"))).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
        leader.index();
        assertThat(latest(leader, "k0")).isEqualTo("0:k0=v");
    }

    @Test
    void aSteadyStreamOfWritesAndFailingLookupsDoesNotDelayTheRebuildOfARun() throws IOException {
        longIndexedLog();
        leader.disk.delete(runFiles(leader).getFirst());
        leader.crash(Crash.PROCESS);
        leadAlone(2);
        write(leader, "a=1");
        AtomicInteger writes = new AtomicInteger();
        AtomicBoolean writing = new AtomicBoolean();
        leader.disk
                .faults()
                .duringForce(() -> {
                    if (!status(leader).isComplete()
                            && writes.get() < 50
                            && writing.compareAndSet(false, true)) {
                        write(leader, "a=" + writes.incrementAndGet());
                        var _ = lookUp(leader, "k0");
                        writing.set(false);
                    }
                });

        leader.index();
        assertThat(latest(leader, "k0")).isEqualTo("0:k0=v");
        assertThat(writes.get()).isBetween(1, 5);
    }

    @Test
    void aFullDiskIsReportedAndTheBuildContinuesWhenThereIsSpace() {
        leadAlone(1);
        writeMany(leader, LONG_LOG, i -> "k" + i + "=v");
        leader.disk.faults().capacityBytes(leader.disk.usedBytes() + 100_000);
        configure(INDEXED);
        leader.index();

        assertThat(status(leader).problem()).contains("no space");
        assertThat(errorOf(lookUp(leader, "k0"))).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
        write(leader, "still=writable");

        leader.disk.faults().capacityBytes(Long.MAX_VALUE);
        writeRuns(leader);
        assertThat(status(leader).problem()).isEmpty();
        assertThat(latest(leader, "k0")).isEqualTo("0:k0=v");
    }

    @Test
    void anUncleanElectionReplacesTheRunsOfTruncatedRecords() {
        configure(INDEXED);
        all(1, 1, 1, 1, 2);
        write(leader, "a=1");
        second.catchUpWith(leader);
        leadAlone(2);
        write(leader, "lost=1");
        writeRuns(leader);
        assertThat(leader.partition.log().runs().view().endOffset()).isEqualTo(2);

        nodes.forEach(node -> node.image(2, 3, 3, 1, 2));
        write(second, "b=1");
        leader.catchUpWith(second);
        leadAlone(4);

        assertThat(latest(leader, "b")).isEqualTo("1:b=1");
        assertThat(latest(leader, "lost")).isEqualTo("absent");
    }

    @Test
    void aRunOfRecordsThatAPowerFailureHasLostIsNotUsedForTheirSuccessors() throws IOException {
        configure(INDEXED);
        configure(Map.of("flush", "os"));
        leadAlone(1);
        write(leader, "a=1");
        leader.partition.log().flush();
        write(leader, "lost=1");
        leader.index();
        leader.disk.syncDirectory(leader.partition.log().directory());

        leader.crash(Crash.POWER);
        assertThat(leader.logEnd()).isEqualTo(1);
        assertThat(runFiles(leader)).hasSize(1);
        leadAlone(2);
        write(leader, "b=1");

        assertThat(latest(leader, "b")).isEqualTo("1:b=1");
    }

    @Test
    void aRepairThatBringsCompactedRecordsBackIndexesThem() {
        configure(INDEXED);
        configure(Map.of("cleanup.policy", "compact"));
        lead(1, 1);
        write(leader, "a=1", "b=1");
        write(leader, "a=2");
        second.catchUpWith(leader);
        third.catchUpWith(leader);
        compact(leader);
        writeRuns(leader);
        assertThat(history(leader, "a", false, 10)).containsExactly("2:a=2");

        leader.corruptFirstBatch();
        leader.repairFrom(second);

        assertThat(leader.log()).startsWith("0=1");
        assertThat(history(leader, "a", false, 10)).containsExactly("0:a=1", "2:a=2");
    }

    @Test
    void runsOutliveLocalRetentionAndAnAddedReplicaReadsTheRemoteRecords() {
        configure(INDEXED);
        all(1, 1, 1, 1);
        write(leader, "a=1");
        write(leader, "b=1");
        new Transactor(7, TransactionVersion.V2).write(leader, "a aborted").abort(leader);
        writeRuns(leader);
        write(leader, "c=1");
        tier.upload(leader, 4);
        leader.partition.log().advanceLogStart(4);
        writeRuns(leader);
        assertThat(tier.cached).isEmpty();
        assertThat(latest(leader, "a")).isEqualTo("0:a=1");
        assertThat(tier.cached).containsExactly(0L);

        for (int i = 0; i < 5; i++) {
            second.fetchFrom(leader);
            tier.work();
            second.flush();
        }
        second.image(2, 2, 2, 1, 2);
        assertThat(second.partition.log().logStartOffset()).isEqualTo(4);
        assertThat(errorOf(lookUp(second, "b"))).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
        writeRuns(second);
        assertThat(current(second, 10)).containsExactly("0:a=1", "1:b=1", "4:c=1");

        tier.missingFrom = 1;
        assertThat(errorOf(lookUp(second, "b"))).isEqualTo(ErrorCode.STORAGE_ERROR);
    }

    @Test
    void retentionDeletesRunsAndMergesKeepTheirNumberSmall() {
        configure(INDEXED);
        leadAlone(1);
        for (int i = 0; i < 64; i++) {
            write(leader, "k" + i + "=v");
            writeRuns(leader);
        }
        assertThat(runFiles(leader)).hasSizeLessThan(24);
        writeRuns(leader);
        assertThat(runFiles(leader)).hasSizeLessThan(7);

        leader.partition.log().advanceLogStart(63);
        assertThat(latest(leader, "k62")).isEqualTo("absent");
        assertThat(latest(leader, "k63")).isEqualTo("63:k63=v");
        leader.partition.log().advanceLogStart(64);
        writeRuns(leader);
        assertThat(runFiles(leader)).isEmpty();
    }

    @Test
    void aLookupOfAHotKeyOrAColdOneReadsLittle() {
        configure(INDEXED);
        leadAlone(1);
        writeMany(leader, 300_000, i -> (i % 100 == 0 ? "k" + i : "hot") + "=v");
        leader.index();

        assertThat(bytesToLookUp(leader, "hot", "299999:hot=v")).isLessThan(100_000);
        assertThat(bytesToLookUp(leader, "k0", "0:k0=v")).isLessThan(150_000);
    }

    @Test
    void abortedRecordsLeaveTheRunsWhenTheirTransactionHasEnded() {
        configure(INDEXED);
        leadAlone(1);
        write(leader, "a=1");
        Transactor transactor = new Transactor(7, TransactionVersion.V2);
        for (int i = 0; i < 500; i++) {
            transactor.write(leader, "a" + "x".repeat(200));
        }
        writeRuns(leader);
        writeRuns(leader);
        assertThat(leader.partition.log().runs().view().endOffset()).isEqualTo(501);
        assertThat(latest(leader, "a")).isEqualTo("0:a=1");

        transactor.abort(leader);
        writeRuns(leader);
        assertThat(bytesToLookUp(leader, "a", "0:a=1")).isLessThan(30_000);
    }

    @Test
    void compactionShrinksTheRuns() {
        configure(INDEXED);
        configure(Map.of("cleanup.policy", "compact"));
        leadAlone(1);
        writeMany(leader, 10_000, i -> "k" + i % 10 + "=" + i);
        writeRuns(leader);
        assertThat(status(leader).sizeBytes()).isGreaterThan(160_000);

        compact(leader);
        assertThat(latest(leader, "k3")).isEqualTo("9993:k3=9993");
        writeRuns(leader);
        assertThat(status(leader).sizeBytes()).isEqualTo(8192);
        assertThat(latest(leader, "k3")).isEqualTo("9993:k3=9993");
    }

    @Test
    void misplacedRecordsAreCountedUntilTheyAreDeletedOrCompactedAway() {
        partitions = 3;
        configure(Map.of("cleanup.policy", "compact,delete"));
        leadAlone(1);
        List<String> wrong = keysWhere(KeyPartitioner.MURMUR2, false);
        String right = keysWhere(KeyPartitioner.MURMUR2, true).getFirst();
        write(leader, wrong.get(0) + "=1", right + "=1", wrong.get(1) + "=1", wrong.get(1) + "=");
        configure(INDEXED);
        assertThat(await(misplaced())).isEqualTo(3);
        leader.index();
        assertThat(await(misplaced())).isEqualTo(3);
        assertThat(status(leader).misplacedRecords()).isEqualTo(3);
        assertThat(latest(leader, wrong.get(0))).startsWith("0:");

        leader.partition.log().advanceLogStart(1);
        assertThat(await(misplaced())).isEqualTo(2);
        compact(leader);
        writeRuns(leader);
        assertThat(await(misplaced())).isEqualTo(1);
        compact(leader); // Removes the tombstone.
        writeRuns(leader);
        assertThat(await(misplaced())).isZero();
        assertThat(status(leader).misplacedRecords()).isZero();
    }

    @Test
    void anotherPartitionerRecountsTheMisplacedRecords() {
        partitions = 3;
        configure(INDEXED);
        leadAlone(1);
        List<String> keys = keysWhere(KeyPartitioner.MURMUR2, true);
        keys.forEach(key -> write(leader, key + "=1"));
        writeRuns(leader);
        assertThat(await(misplaced())).isZero();

        configure(Map.of("key.partitioner", "crc32"));
        assertThat(await(misplaced()))
                .isPositive()
                .isEqualTo(
                        keysWhere(KeyPartitioner.CRC32, false).stream()
                                .filter(keys::contains)
                                .count());
    }

    @Test
    void recentEntriesMoveToARunWhenTheBudgetHasNothingToLend() {
        configure(INDEXED);
        leadAlone(1);
        leader.index();
        writeMany(leader, 5000, i -> "k" + i + "=v");
        assertThat(latest(leader, "k0")).isEqualTo("0:k0=v");
        assertThat(leader.memory.usedBytes(MemoryKind.KEY_INDEX)).isGreaterThan(5000 * 16);

        leader.memory.add(MemoryKind.PARTITIONS, leader.memory.totalBytes());
        leader.index();
        assertThat(leader.memory.usedBytes(MemoryKind.KEY_INDEX)).isZero();

        writeMany(leader, 5000, i -> "k" + i + "=w");
        CompletableFuture<String> waiting = lookUp(leader, "k0");
        assertThat(leader.memory.usedBytes(MemoryKind.KEY_INDEX)).isZero();
        leader.index();
        assertThat(await(waiting)).isEqualTo("5000:k0=w");
    }

    @Test
    void theRecentEntriesOfAPartitionThatNobodyReadsAreDropped() {
        configure(INDEXED);
        leadAlone(1);
        leader.index();
        write(leader, "a=1");
        assertThat(latest(leader, "a")).isEqualTo("0:a=1");
        assertThat(leader.memory.usedBytes(MemoryKind.KEY_INDEX)).isPositive();

        time.pass(60_000);
        leader.index();
        assertThat(leader.memory.usedBytes(MemoryKind.KEY_INDEX)).isZero();
    }

    private void longIndexedLog() {
        configure(INDEXED);
        leadAlone(1);
        writeMany(leader, LONG_LOG, i -> "k" + i + "=v");
        leader.index();
    }

    private CompletableFuture<Long> misplaced() {
        return leader.records.keys().misplaced(ORDERS);
    }

    private long bytesToLookUp(Node node, String key, String expected) {
        long before = node.disk.readBytes();
        assertThat(latest(node, key)).isEqualTo(expected);
        return node.disk.readBytes() - before;
    }

    private List<String> keysWhere(KeyPartitioner partitioner, boolean belongsHere) {
        return IntStream.range(0, 30)
                .mapToObj(i -> "k" + i)
                .filter(key ->
                        belongsHere
                                == (partitioner.partition(key.getBytes(UTF_8), partitions) == 0))
                .toList();
    }
}
