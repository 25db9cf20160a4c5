package io.mlog.storage;

import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.DamagedFileException;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.recovery.LogPosition;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code kept-state}, which replaces the checkpoints of a kept log. It is deleted when the
 * log is opened again. Its body is big-endian:
 *
 * <pre>
 * position size field
 *        0    8 log start offset
 *        8    8 high watermark
 *       16    4 exact epoch
 *       20    1 whether the replica was outside the last ISR
 *       21    8 recovery point: base offset of its segment, or -1 if there is no point
 *       29    4 its position
 *       33    8 its offset
 * </pre>
 *
 * @param durable the recovery point; null if the directory was assembled from other files
 * @param committedOffset the high watermark of the replica
 * @param exactEpoch the leader epoch in which this replica led and knew that no later record was
 *     committed; otherwise {@link #NOT_EXACT}
 * @param outsideIsr whether the records after the high watermark may be ones that no leader kept
 */
public record KeptState(
        long startOffset,
        @Nullable LogPosition durable,
        long committedOffset,
        int exactEpoch,
        boolean outsideIsr) {
    public static final String FILE = "kept-state";
    public static final int NOT_EXACT = -1;

    /** The state of a directory without the file. */
    static final KeptState NONE = new KeptState(0, null, 0, NOT_EXACT, false);

    private static final Logger LOG = LoggerFactory.getLogger(KeptState.class);
    private static final int BYTES = 41;

    /** Whether the directory was not closed as a replica, so that other brokers' may differ. */
    public boolean isAssembled() {
        return durable == null;
    }

    /** Whether the log is truncated to {@link #committedOffset} when it is opened. */
    boolean truncates() {
        return exactEpoch != NOT_EXACT || outsideIsr;
    }

    public KeptState startingAt(long offset) {
        return new KeptState(
                Math.max(startOffset, offset), durable, committedOffset, exactEpoch, outsideIsr);
    }

    public KeptState startingAtMost(long offset) {
        return new KeptState(
                Math.min(startOffset, offset), durable, committedOffset, exactEpoch, outsideIsr);
    }

    /** The state of a replica that was not in the last ISR. */
    public KeptState leftIsr() {
        return new KeptState(startOffset, durable, committedOffset, exactEpoch, true);
    }

    /** Reads the file in a directory; a missing or corrupt file gives {@link #NONE}. */
    public static KeptState read(FileStore store, Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        try {
            return decode(CheckedFile.read(store, file, FileKind.KEPT_STATE));
        } catch (NoSuchFileException _) {
            return NONE;
        } catch (DamagedFileException | BufferUnderflowException corrupt) {
            LOG.warn("ignoring {}: {}", file, corrupt.toString());
            return NONE;
        }
    }

    /** Writes the file. A log that never had a record has nothing to lose, and needs no fsync. */
    public void write(FileStore store, Path directory, boolean neverUsed) throws IOException {
        ByteBuffer body = encode();
        if (neverUsed) {
            CheckedFile.replaceLazily(store, directory.resolve(FILE), FileKind.KEPT_STATE, body);
        } else {
            CheckedFile.replace(store, directory.resolve(FILE), FileKind.KEPT_STATE, body);
        }
    }

    ByteBuffer encode() {
        LogPosition point = durable == null ? new LogPosition(-1, 0, 0) : durable;
        ByteBuffer body = ByteBuffer.allocate(BYTES).putLong(startOffset).putLong(committedOffset);
        body.putInt(exactEpoch).put((byte) (outsideIsr ? 1 : 0));
        body.putLong(point.segmentBase()).putInt(point.position()).putLong(point.offset());
        return body.flip();
    }

    /** Reads the body of the file. */
    public static KeptState decode(ByteBuffer body) {
        long startOffset = body.getLong();
        long committedOffset = body.getLong();
        int exactEpoch = body.getInt();
        boolean outsideIsr = body.get() != 0;
        LogPosition point = new LogPosition(body.getLong(), body.getInt(), body.getLong());
        return new KeptState(
                startOffset,
                point.segmentBase() < 0 ? null : point,
                committedOffset,
                exactEpoch,
                outsideIsr);
    }
}
