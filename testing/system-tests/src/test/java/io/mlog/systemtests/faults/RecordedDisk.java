package io.mlog.systemtests.faults;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The writes and flushes that a {@link FaultyDisk} carried out, in their order, from a disk of
 * zeros on. After a cut of power a disk holds every write before the last flush, and any of those
 * after it.
 *
 * <p>An entry of the file, in the machine's byte order:
 *
 * <pre>
 *  0  8 when it was done, as System.nanoTime() tells it
 *  8  8 position on the disk
 * 16  4 length of what was written
 * 20  4 kind: 1 write, 2 flush
 * 24  - what was written
 * </pre>
 */
public final class RecordedDisk implements Closeable {
    private static final int HEAD_BYTES = 24;
    private static final int WRITE = 1;
    private static final int FLUSH = 2;

    private final InputStream in;

    private RecordedDisk(InputStream in) {
        this.in = in;
    }

    /** Something that was done; {@code nanos} compare with {@link System#nanoTime}. */
    public sealed interface Entry {
        long nanos();
    }

    /** Bytes reached this position; not yet for good. */
    public record Write(long nanos, long position, byte[] bytes) implements Entry {}

    /** All writes before are there for good. */
    public record Flush(long nanos) implements Entry {}

    /** Begins with the first entry. */
    public static RecordedDisk open(Path record) throws IOException {
        return new RecordedDisk(new BufferedInputStream(Files.newInputStream(record), 1 << 16));
    }

    /** The next entry; empty at the end, also where that lies within an entry. */
    public Optional<Entry> next() throws IOException {
        byte[] head = in.readNBytes(HEAD_BYTES);
        if (head.length < HEAD_BYTES) {
            return Optional.empty();
        }
        ByteBuffer fields = ByteBuffer.wrap(head).order(ByteOrder.nativeOrder());
        long nanos = fields.getLong();
        long position = fields.getLong();
        int length = fields.getInt();
        int kind = fields.getInt();
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            return Optional.empty();
        }
        return Optional.of(
                switch (kind) {
                    case WRITE -> new Write(nanos, position, bytes);
                    case FLUSH -> new Flush(nanos);
                    default -> throw new IOException("no entry is of kind " + kind);
                });
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
