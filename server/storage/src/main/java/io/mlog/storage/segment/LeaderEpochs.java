package io.mlog.storage.segment;

import io.mlog.model.OffsetAndEpoch;
import io.mlog.model.Plural;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The start offset of each leader epoch in a log. Immutable; epoch and offset rise from entry to
 * entry.
 *
 * <p>Body of the {@code leader-epochs} file, big-endian:
 *
 * <pre>
 * 0  4 number of entries
 * 4  - entries of 12 bytes: 4 leader epoch, 8 start offset
 * </pre>
 */
public final class LeaderEpochs {
    /** Name of the file. */
    public static final String FILE = "leader-epochs";

    public static final LeaderEpochs EMPTY = new LeaderEpochs(new int[0], new long[0]);

    private static final int ENTRY_BYTES = 12;

    private final int[] epochs;
    private final long[] starts;

    private LeaderEpochs(int[] epochs, long[] starts) {
        this.epochs = epochs;
        this.starts = starts;
    }

    public int latest() {
        return epochs.length == 0 ? -1 : epochs[epochs.length - 1];
    }

    public int size() {
        return epochs.length;
    }

    public int epoch(int i) {
        return epochs[i];
    }

    public long start(int i) {
        return starts[i];
    }

    /**
     * Adds {@code epoch}, which begins at {@code offset}; returns the same object when the epoch is
     * not newer.
     */
    public LeaderEpochs with(int epoch, long offset) {
        if (epoch <= latest()) {
            return this;
        }
        LeaderEpochs base = endingAt(offset);
        int[] nextEpochs = Arrays.copyOf(base.epochs, base.epochs.length + 1);
        long[] nextStarts = Arrays.copyOf(base.starts, base.starts.length + 1);
        nextEpochs[base.epochs.length] = epoch;
        nextStarts[base.starts.length] = offset;
        return new LeaderEpochs(nextEpochs, nextStarts);
    }

    /** Removes the epochs that began at or above {@code offset}. */
    public LeaderEpochs endingAt(long offset) {
        int kept = epochs.length;
        while (kept > 0 && starts[kept - 1] >= offset) {
            kept--;
        }
        return kept == epochs.length
                ? this
                : new LeaderEpochs(Arrays.copyOf(epochs, kept), Arrays.copyOf(starts, kept));
    }

    /** Removes the epochs that ended at or below {@code offset}. */
    public LeaderEpochs startingAt(long offset) {
        int first = 0;
        while (first + 1 < epochs.length && starts[first + 1] <= offset) {
            first++;
        }
        return first == 0
                ? this
                : new LeaderEpochs(
                        Arrays.copyOfRange(epochs, first, epochs.length),
                        Arrays.copyOfRange(starts, first, starts.length));
    }

    /** Epoch of the record at {@code offset}, -1 when the record is older than all epochs. */
    public int epochAt(long offset) {
        int i = starts.length - 1;
        while (i >= 0 && starts[i] > offset) {
            i--;
        }
        return i < 0 ? -1 : epochs[i];
    }

    /** The largest epoch at or below {@code epoch} and its end, (-1, -1) when none. */
    public OffsetAndEpoch endOf(int epoch, long logEndOffset) {
        for (int i = epochs.length - 1; i >= 0; i--) {
            if (epochs[i] <= epoch) {
                long end = i + 1 < starts.length ? starts[i + 1] : logEndOffset;
                return new OffsetAndEpoch(end, epochs[i]);
            }
        }
        return new OffsetAndEpoch(-1, -1);
    }

    /** The first epoch and where it began, (-1, -1) when there is none. */
    public OffsetAndEpoch first() {
        return epochs.length == 0
                ? new OffsetAndEpoch(-1, -1)
                : new OffsetAndEpoch(starts[0], epochs[0]);
    }

    public ByteBuffer encode() {
        ByteBuffer body = ByteBuffer.allocate(4 + epochs.length * ENTRY_BYTES);
        body.putInt(epochs.length);
        for (int i = 0; i < epochs.length; i++) {
            body.putInt(epochs[i]).putLong(starts[i]);
        }
        return body.flip();
    }

    /**
     * Reads what {@link #encode} wrote.
     *
     * @throws IllegalArgumentException when the bytes are not such a body
     */
    public static LeaderEpochs decode(ByteBuffer body) {
        int count = body.remaining() < 4 ? -1 : body.getInt();
        if (count < 0 || body.remaining() != (long) count * ENTRY_BYTES) {
            throw new IllegalArgumentException(
                    "expected "
                            + Plural.of(count, "entry", "entries")
                            + " of 12 bytes, found "
                            + Plural.of(body.remaining(), "byte"));
        }
        LeaderEpochs all = EMPTY;
        int[] epochs = new int[count];
        long[] starts = new long[count];
        for (int i = 0; i < count; i++) {
            epochs[i] = body.getInt();
            starts[i] = body.getLong();
            if (i > 0 && (epochs[i] <= epochs[i - 1] || starts[i] <= starts[i - 1])) {
                throw new IllegalArgumentException(
                        "epoch "
                                + epochs[i]
                                + " at offset "
                                + starts[i]
                                + " is not in increasing order");
            }
        }
        return count == 0 ? all : new LeaderEpochs(epochs, starts);
    }

    /** Bytes of heap that the entries take. */
    public long heapBytes() {
        return (long) epochs.length * (Integer.BYTES + Long.BYTES);
    }
}
