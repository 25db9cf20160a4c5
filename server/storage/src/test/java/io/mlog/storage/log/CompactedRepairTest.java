package io.mlog.storage.log;

import static io.mlog.storage.log.BatchSource.Kind.IN_SYNC;
import static io.mlog.storage.log.LogRepair.Loss.REPORT;
import static io.mlog.storage.log.Repairing.assertIntact;
import static io.mlog.storage.log.Repairing.flip;
import static io.mlog.storage.log.Repairing.repair;
import static io.mlog.storage.log.Repairing.source;
import static io.mlog.storage.log.Repairing.zero;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.records.BatchHeader;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.records.RewrittenBatch;
import io.mlog.records.Room;
import io.mlog.storage.KeyedDisk;
import io.mlog.storage.compaction.CompactionMemory;
import io.mlog.storage.compaction.CompactionRun;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Two replicas that have compacted the same records to different degrees. */
final class CompactedRepairTest {
    @Test
    void aRecordWhoseTombstoneThisReplicaHasRemovedDoesNotReturn() throws IOException {
        try (KeyedDisk own = withDeletedKey();
                KeyedDisk peer = withDeletedKey()) {
            removeTombstones(own);
            zero(own.disk, 0);

            repair(own.disk, true, REPORT, source(IN_SYNC, peer.disk));

            assertThat(KeyedDisk.latest(own.read())).isEqualTo(own.model());
            removeTombstones(own);
            assertThat(KeyedDisk.latest(own.read())).isEqualTo(own.model());
            assertIntact(own.disk);
        }
    }

    @Test
    void aTombstoneThatThePeerHasRemovedStillDeletesItsKey() throws IOException {
        try (KeyedDisk own = withDeletedKey();
                KeyedDisk peer = withDeletedKey()) {
            removeTombstones(peer);
            zero(own.disk, 2);

            repair(own.disk, true, REPORT, source(IN_SYNC, peer.disk));

            assertThat(KeyedDisk.latest(own.read())).isEqualTo(own.model());
            assertIntact(own.disk);
        }
    }

    @Test
    void theEmptyOffsetOfADuplicateIsNoSignOfARemovedTombstone() throws IOException {
        try (KeyedDisk own = withDeletedKey();
                KeyedDisk peer = withDeletedKey()) {
            RecordBatchBuilder batch = new RecordBatchBuilder(1024, 1024);
            batch.append(0, ByteBuffer.allocate(1), ByteBuffer.allocate(1), List.of());
            batch.append(0, ByteBuffer.allocate(1), ByteBuffer.allocate(1), List.of());
            BitSet first = BitSet.valueOf(new long[] {1});
            // The peer lags, so it could not replace the whole log.
            own.disk.log.append(
                    RewrittenBatch.withoutDuplicates(batch.build(), first, Room.UNSHARED), 0, 0);
            own.rollAndFlush();
            zero(own.disk, 1);

            assertThat(repair(own.disk, true, REPORT, source(IN_SYNC, peer.disk)).missing())
                    .isEmpty();

            assertIntact(own.disk);
        }
    }

    @Test
    void aCompactionThatWasPlannedBeforeARepairChangesNothing() throws IOException {
        try (KeyedDisk own = withDeletedKey();
                KeyedDisk peer = withDeletedKey()) {
            own.append("other=1");
            peer.append("other=1");
            CompactionRun planned = own.plan().orElseThrow();
            zero(own.disk, 4);
            repair(own.disk, true, REPORT, source(IN_SYNC, peer.disk));

            planned.run(new CompactionMemory(1 << 20, Room.UNSHARED), _ -> true);

            assertThat(own.read()).isEqualTo(own.written);
        }
    }

    @Test
    void replicasWithFlippedBitsInDifferentBatchesRepairEachOther() throws IOException {
        try (KeyedDisk own = withDeletedKey();
                KeyedDisk peer = withDeletedKey()) {
            removeTombstones(own);
            removeTombstones(peer);
            flip(own.disk, 0, 30);
            flip(peer.disk, 1, 18);
            repair(peer.disk, true, REPORT);

            assertThat(repair(own.disk, true, REPORT, source(IN_SYNC, peer.disk)).missing())
                    .isEmpty();
            assertThat(KeyedDisk.latest(own.read())).isEqualTo(own.model());
        }
    }

    @Test
    void noRandomCorruptionChangesTheLatestValues() throws IOException {
        for (int seed = 0; seed < 60; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            try (KeyedDisk own = KeyedDisk.small();
                    KeyedDisk peer = KeyedDisk.small()) {
                for (int round = 0; round < 4; round++) {
                    long records = random.nextLong();
                    for (KeyedDisk each : List.of(own, peer)) {
                        each.disk.nowMs.addAndGet(2000);
                        each.appendRandom(new SplittableRandom(records), 8, 30, round);
                        each.rollAndFlush();
                        if (random.nextBoolean()) {
                            each.compact();
                        }
                    }
                }
                long offset = random.nextLong(own.disk.log.logEndOffset());
                if (random.nextBoolean()) {
                    zero(own.disk, offset);
                } else {
                    flip(own.disk, offset, random.nextInt(BatchHeader.SIZE));
                }

                repair(own.disk, true, REPORT, source(IN_SYNC, peer.disk));

                assertThat(KeyedDisk.latest(own.read())).as("seed %d", seed).isEqualTo(own.model());
                removeTombstones(own);
                assertThat(KeyedDisk.latest(own.read())).as("seed %d", seed).isEqualTo(own.model());
                assertIntact(own.disk);
            }
        }
    }

    private static KeyedDisk withDeletedKey() throws IOException {
        KeyedDisk keyed = KeyedDisk.small();
        for (String entry : List.of("deleted=1", "a=1", "deleted", "b=1")) {
            keyed.append(entry);
        }
        keyed.rollAndFlush();
        return keyed;
    }

    private static void removeTombstones(KeyedDisk keyed) {
        keyed.compact();
        keyed.disk.nowMs.addAndGet(2000);
        keyed.compact();
    }
}
