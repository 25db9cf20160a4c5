package io.mlog.tiering.write;

import io.mlog.model.TopicIdPartition;
import io.mlog.records.BatchHeader;
import io.mlog.records.GapBatch;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.IntactBatches;
import io.mlog.storage.segment.IntactBatches.Run;
import io.mlog.tiering.objects.Keys;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A local file with the bytes of a corrupt data object, followed by the batches of its replacement.
 * One use, one thread; blocks.
 */
final class StagedObject {
    /** Appends the offsets of a hole. The epochs are those of the adjacent batches, or -1. */
    interface Filler {
        void fill(long from, long to, int epochBefore, int epochAfter) throws IOException;
    }

    private final StoreFile file;
    private final Extent object;
    private final RepairedTransactions transactions;
    private List<Run> intact = List.of();
    private int downloaded;
    private long size;
    private long end;
    private int lastEpoch = -1;

    StagedObject(StoreFile file, Extent object, RepairedTransactions transactions) {
        this.file = file;
        this.object = object;
        this.transactions = transactions;
        this.end = object.base();
    }

    StoreFile file() {
        return file;
    }

    RepairedTransactions transactions() {
        return transactions;
    }

    /** The offset after the batches of the replacement. */
    long end() {
        return end;
    }

    /** {@code maxEpoch} is the leader epoch of the last uploaded batch, or -1. */
    void download(RemoteObjects objects, TopicIdPartition id, int maxEpoch) throws IOException {
        ByteBuffer buffer = objects.buffers().take();
        try (ReadableByteChannel in = objects.store().get(Keys.of(id, object), 0, object.bytes())) {
            while (in.read(buffer.clear()) >= 0) {
                int count = buffer.flip().remaining();
                file.write(buffer, downloaded);
                downloaded += count;
            }
        } catch (NoSuchFileException _) {
            objects.confirm(); // The store may have been unmounted.
        } finally {
            objects.buffers().giveBack(buffer);
        }
        IntactBatches found =
                IntactBatches.of(
                        file,
                        new BatchBoundary(object.base(), 0),
                        new BatchBoundary(object.end(), downloaded));
        if (found.unreadable()) {
            throw new IOException("the local copy of the object cannot be read");
        }
        intact = found.runs();
        correctEpochs(maxEpoch);
    }

    /**
     * A batch's checksum does not cover its leader epoch. Epochs never fall, so the median of three
     * adjacent ones changes only an epoch that is out of order.
     */
    private void correctEpochs(int maxEpoch) throws IOException {
        int before = 0;
        int own = 0;
        BatchBoundary pending = null;
        for (Run run : intact) {
            ByteBuffer batches = read(run);
            for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
                int next = BatchHeader.leaderEpoch(batches, at);
                before = pending == null ? 0 : correct(pending, before, own, next);
                own = next;
                pending =
                        new BatchBoundary(
                                BatchHeader.baseOffset(batches, at), run.from().position() + at);
            }
        }
        if (pending != null) {
            correct(pending, before, own, maxEpoch >= 0 ? maxEpoch : own);
        }
    }

    private int correct(BatchBoundary batch, int before, int own, int after) throws IOException {
        int median = Math.max(Math.min(before, own), Math.min(Math.max(before, own), after));
        if (median != own) {
            ByteBuffer header = IntactBatches.bytes(file, batch.position(), BatchHeader.SIZE);
            BatchHeader.assign(header, 0, batch.offset(), median);
            file.write(header, batch.position());
        }
        return median;
    }

    /** Writes the replacement, and returns the parts of the object that had no intact batches. */
    List<Run> write(Filler filler) throws IOException {
        List<Run> holes = new ArrayList<>();
        BatchBoundary from = new BatchBoundary(object.base(), 0);
        for (Run run : intact) {
            ByteBuffer batches = read(run);
            if (from.offset() < run.from().offset()) {
                holes.add(new Run(from, run.from()));
                filler.fill(
                        from.offset(),
                        run.from().offset(),
                        lastEpoch,
                        BatchHeader.leaderEpoch(batches, 0));
            }
            append(batches);
            from = run.to();
        }
        if (from.offset() < object.end()) {
            holes.add(new Run(from, new BatchBoundary(object.end(), downloaded)));
            filler.fill(from.offset(), object.end(), lastEpoch, -1);
        }
        return holes;
    }

    private ByteBuffer read(Run run) throws IOException {
        return IntactBatches.bytes(file, run.from().position(), run.sizeBytes());
    }

    /** Appends batches that continue the replacement. */
    void append(ByteBuffer batches) throws IOException {
        for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
            transactions.follow(batches, at);
            end = BatchHeader.lastOffset(batches, at) + 1;
            lastEpoch = BatchHeader.leaderEpoch(batches, at);
        }
        file.write(batches.duplicate(), downloaded + size);
        size += batches.limit();
    }

    /** Covers the offsets up to {@code to} with gaps, and with the abort markers among them. */
    void appendLoss(long to, int epochAfter) throws IOException {
        int epoch = lastEpoch >= 0 ? lastEpoch : Math.max(0, epochAfter);
        for (Map.Entry<Long, ByteBuffer> marker : transactions.abortMarkers(end, to).entrySet()) {
            appendGap(marker.getKey(), epoch);
            BatchHeader.assign(marker.getValue(), 0, marker.getKey(), epoch);
            append(marker.getValue());
        }
        appendGap(to, epoch);
    }

    private void appendGap(long to, int epoch) throws IOException {
        while (end < to) {
            ByteBuffer gap = ByteBuffer.allocate(BatchHeader.SIZE);
            GapBatch.put(gap, 0, end, (int) Math.min(to - end, Integer.MAX_VALUE), epoch);
            append(gap);
        }
    }

    /** The batches of the replacement. */
    ObjectStore.Content content() {
        return content(file, downloaded, size);
    }

    /** The {@code size} bytes from {@code start} to the end of a file. */
    static ObjectStore.Content content(StoreFile file, long start, long size) {
        return new ObjectStore.Content() {
            @Override
            public long size() {
                return size;
            }

            @Override
            public void read(long position, ByteBuffer target) throws IOException {
                file.read(target, start + position);
            }
        };
    }
}
