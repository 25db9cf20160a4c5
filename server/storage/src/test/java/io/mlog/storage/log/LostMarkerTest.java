package io.mlog.storage.log;

import static io.mlog.storage.log.LogRepair.Loss.ACCEPT;
import static io.mlog.storage.log.Repairing.assertIntact;
import static io.mlog.storage.log.Repairing.flip;
import static io.mlog.storage.log.Repairing.repair;
import static io.mlog.storage.log.Repairing.zero;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.records.BatchHeader;
import io.mlog.records.Codec;
import io.mlog.records.GapBatch;
import io.mlog.records.MarkerBatch;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.storage.Disk;
import io.mlog.storage.KeyedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator accepts the loss of a batch among transactions. Each batch has one offset. */
final class LostMarkerTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theNextCommitDoesNotExposeATransactionWhoseMarkerIsLost(boolean nextSegment)
            throws IOException {
        try (Disk disk = Disk.small()) {
            data(disk, 7);
            if (nextSegment) {
                disk.log.roll();
            }
            marker(disk, 7, false);
            data(disk, 7);
            marker(disk, 7, true);
            zero(disk, 1);

            repair(disk, ACCEPT);

            assertThat(committed(disk)).containsExactly(2L);
            assertThat(MarkerBatch.read(KeyedDisk.bytes(disk.log.read(1, 1, 2, true)), 0))
                    .isPresent();
            assertIntact(disk);
        }
    }

    @Test
    void aMarkerWithOneFlippedBitKeepsItsOutcome() throws IOException {
        for (int index = 0; index < 78; index++) {
            try (Disk disk = twoTransactions()) {
                flip(disk, 2, index);

                repair(disk, ACCEPT);

                assertThat(committed(disk)).as("byte %d", index).containsExactly(0L);
            }
        }
    }

    @Test
    void aLostDataBatchAbortsNoTransaction() throws IOException {
        try (Disk disk = twoTransactions()) {
            flip(disk, 1, 66);

            repair(disk, ACCEPT);

            assertThat(committed(disk)).containsExactly(0L);
        }
    }

    @Test
    void aLossIsRejectedIfItCannotEndAllOpenTransactions() throws IOException {
        try (Disk disk = twoTransactions()) {
            zero(disk, 2);

            assertThat(repair(disk, ACCEPT).obstacle()).contains("any of 2 open transactions");
            assertThat(disk.log.isCorrupt()).isTrue();
        }
    }

    private static Disk twoTransactions() throws IOException {
        Disk disk = Disk.small();
        data(disk, 4);
        data(disk, 5);
        marker(disk, 4, true);
        marker(disk, 5, false);
        return disk;
    }

    private static void data(Disk disk, long producer) {
        RecordBatchBuilder builder = new RecordBatchBuilder(256, 256);
        builder.reset(Codec.NONE);
        builder.producer(producer, (short) 0, 0);
        builder.transactional();
        builder.appendValue(1, new byte[10], 0, 10);
        disk.log.append(builder.build(), 0, disk.nowMs.get());
    }

    private static void marker(Disk disk, long producer, boolean commit) {
        disk.log.append(
                new MarkerBatch(producer, (short) 0, commit, 0).encode(1), 0, disk.nowMs.get());
    }

    /** The offsets that a consumer with read_committed receives. */
    private static List<Long> committed(Disk disk) throws IOException {
        List<Long> offsets = new ArrayList<>();
        long end = disk.log.logEndOffset();
        for (long offset = 0; offset < end; offset++) {
            StableReader.Read read = disk.log.stable().read(offset, 1, end, true, 0);
            ByteBuffer batch = KeyedDisk.bytes(read.records());
            if (!BatchHeader.control(batch, 0)
                    && !GapBatch.is(batch, 0)
                    && read.aborted().stream()
                            .noneMatch(each ->
                                    each.producerId() == BatchHeader.producerId(batch, 0))) {
                offsets.add(offset);
            }
        }
        return offsets;
    }
}
