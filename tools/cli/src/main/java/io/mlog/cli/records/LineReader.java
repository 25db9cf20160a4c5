package io.mlog.cli.records;

import io.mlog.protocol.Bytes;
import io.mlog.services.text.ByteSearch;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Splits a stream of bytes into lines. A line ends with {@code \n}, which is not part of it; all
 * other bytes are, also a {@code \r} unless lines end in {@code \r\n}. The last line may have no
 * end.
 *
 * <p>Lines are slices of the blocks that were read, not copies; only the parts of a block without
 * lines are written again. Owned by one thread.
 */
final class LineReader {
    private static final int BLOCK_BYTES = 256 << 10;

    private final InputStream in;
    private final int longestBytes;
    private final boolean crlf;
    private byte[] block = new byte[BLOCK_BYTES];
    private int lineStart;
    private int searched;
    private int filled;
    private long lines;
    private long nextLine = 1;
    private boolean ended;
    private @Nullable ObjectEnds objects;

    /**
     * @param longestBytes longest line, which also limits the memory
     * @param crlf whether a {@code \r} before the line's end belongs to that
     */
    LineReader(InputStream in, int longestBytes, boolean crlf) {
        this.in = in;
        this.longestBytes = longestBytes;
        this.crlf = crlf;
    }

    /** Makes a pretty-printed JSON object count as one line. Call it before the first read. */
    LineReader joiningObjects() {
        objects = new ObjectEnds();
        return this;
    }

    /**
     * The next line; empty at the end of the stream. Blocks until there is one.
     *
     * @throws IOException when the stream fails or the line is too long
     */
    Optional<Bytes> next() throws IOException {
        while (true) {
            int end = findLineEnd();
            if (end >= 0) {
                Bytes line = slice(end);
                lineStart = end + 1;
                return Optional.of(line);
            }
            if (ended || !fill()) {
                ended = true;
                return rest();
            }
        }
    }

    /** Whether the next line has been read with its end, so that {@link #next} does not block. */
    boolean hasWholeLine() {
        int end = findLineEnd();
        if (end >= 0) {
            searched = end;
        }
        return end >= 0;
    }

    /** The number of the last line returned; for a joined object, that of its first line. */
    long lines() {
        return lines;
    }

    long nextLine() {
        return nextLine;
    }

    private int findLineEnd() {
        byte[] bytes = block;
        int from = objects == null ? ByteSearch.indexOf(bytes, searched, filled, '\n') : searched;
        for (int i = from; i < filled; i++) {
            if (objects == null || objects.endsAt(bytes[i])) {
                searched = i + 1;
                return i;
            }
        }
        searched = filled;
        return -1;
    }

    private Optional<Bytes> rest() {
        if (lineStart == filled) {
            return Optional.empty();
        }
        Bytes line = slice(filled);
        lineStart = filled;
        return Optional.of(line);
    }

    private Bytes slice(int end) {
        lines = nextLine;
        nextLine += objects == null ? 1 : objects.reset();
        boolean hasCr = crlf && end > lineStart && block[end - 1] == '\r';
        return Bytes.of(block, lineStart, end - lineStart - (hasCr ? 1 : 0));
    }

    private boolean fill() throws IOException {
        int pending = filled - lineStart;
        if (pending > longestBytes) {
            throw new IOException(
                    "line %d is longer than %d bytes".formatted(nextLine, longestBytes));
        }
        if (filled == block.length) {
            moveToNewBlock(pending);
        }
        int read = in.read(block, filled, block.length - filled);
        if (read < 0) {
            return false;
        }
        filled += read;
        return true;
    }

    /** The old block stays in memory as long as lines refer to it. */
    private void moveToNewBlock(int pending) {
        block =
                Arrays.copyOf(
                        Arrays.copyOfRange(block, lineStart, filled),
                        Math.max(BLOCK_BYTES, 2 * pending));
        lineStart = 0;
        searched = pending;
        filled = pending;
    }
}
