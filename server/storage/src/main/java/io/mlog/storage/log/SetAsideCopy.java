package io.mlog.storage.log;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.BatchHeader;
import io.mlog.records.RecordsSlice;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.log.PartitionLog.Download;
import io.mlog.storage.segment.IntactBatches;
import io.mlog.storage.segment.LogContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * A copy of a log's last records, made before they are truncated, in the directory of its segments:
 * {@code OFFSET-cut-N.log}, where OFFSET is the first copied offset in 20 digits; batches as in a
 * segment. Only a repair reads it; it is deleted with the partition. One use, one thread; blocks.
 */
final class SetAsideCopy {
    private static final int READ_BYTES = 1 << 20;

    private final LogContext context;
    private final LogReader reader;

    SetAsideCopy(LogContext context, LogReader reader) {
        this.context = context;
        this.reader = reader;
    }

    /**
     * Copies from the batch that holds {@code from} to {@code end}, or to the first batch that
     * cannot be read, and waits for the disk.
     *
     * @return the file
     */
    Path make(long from, long end) throws IOException {
        return write(from, file -> copy(from, end, file));
    }

    /** The same for batches that the log does not have. */
    Path make(long from, Download download) throws IOException {
        return write(
                from,
                file -> {
                    try {
                        download.into(batches -> append(batches, from, file));
                    } catch (UncheckedIOException failure) {
                        throw failure.getCause();
                    }
                });
    }

    private static void append(ByteBuffer batches, long from, StoreFile file) {
        int at = batches.position();
        while (at < batches.limit() && BatchHeader.lastOffset(batches, at) < from) {
            at += BatchHeader.sizeBytes(batches, at);
        }
        try {
            file.write(batches.position(at), file.size());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /**
     * Sets aside the bytes of a hole in {@code source}, with zeros for those that cannot be read.
     */
    void setAsideCorrupt(StoreFile source, IntactBatches.Run hole) throws IOException {
        if (hole.sizeBytes() > 0) {
            write(
                    hole.from().offset(),
                    file -> {
                        for (int done = 0; done < hole.sizeBytes(); ) {
                            int size = Math.min(READ_BYTES, hole.sizeBytes() - done);
                            file.write(
                                    IntactBatches.bytes(
                                            source, hole.from().position() + done, size),
                                    done);
                            done += size;
                        }
                    });
        }
    }

    private interface Content {
        void writeTo(StoreFile file) throws IOException;
    }

    /** Writes any content durably to a new file. */
    private Path write(long from, Content content) throws IOException {
        Path path = context.files(from).unusedCutFile(context.store());
        try (StoreFile file = context.store().open(path, FileStore.Open.CREATE)) {
            content.writeTo(file);
            file.force();
        } catch (IOException | MlogException failure) {
            context.store().delete(path);
            throw failure;
        }
        context.store().syncDirectory(context.directory());
        return path;
    }

    private void copy(long from, long end, StoreFile file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(READ_BYTES);
        long position = 0;
        for (long next = from; next < end; ) {
            RecordsSlice batches = readable(next, end);
            try {
                if (batches.sizeBytes() == 0) {
                    return;
                }
                if (batches.sizeBytes() > bytes.capacity()) {
                    bytes = ByteBuffer.allocate(batches.sizeBytes());
                }
                batches.read(0, bytes.clear().limit(batches.sizeBytes()));
            } finally {
                batches.release();
            }
            next = endOffset(bytes.flip());
            int size = bytes.remaining();
            file.write(bytes, position);
            position += size;
        }
    }

    private static long endOffset(ByteBuffer batches) {
        long end = 0;
        for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
            end = BatchHeader.lastOffset(batches, at) + 1;
        }
        return end;
    }

    private RecordsSlice readable(long from, long end) {
        try {
            return reader.read(from, READ_BYTES, end, true);
        } catch (MlogException damage) {
            if (damage.code() == ErrorCode.CORRUPT_MESSAGE) {
                return RecordsSlice.EMPTY;
            }
            throw damage;
        }
    }
}
