package io.mlog.storage.journal;

import io.mlog.storage.file.AppendBuffer;
import io.mlog.storage.file.BufferedFile;
import io.mlog.storage.file.PartitionName;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The journal entries that one write and one fsync make durable. The batches come from the {@link
 * AppendBuffer} or from the segments' page cache, so an append never waits for the journal.
 *
 * <p>Used by one thread. A round with entries must be written and fsynced before the next round
 * begins.
 */
public final class JournalRound {
    private static final Logger LOG = LoggerFactory.getLogger(JournalRound.class);

    /**
     * A separate fsync of a log costs about as much as writing this many bytes a second time. The
     * limit grows with the number of waiting logs, because their fsyncs would queue up.
     */
    public static final int BYPASS_BYTES_PER_LOG = 32 << 10;

    private final Journal journal;
    private final JournalRing ring;
    private final long address;
    private final ByteBuffer buffer;
    private final int maxEntryBytes;
    private boolean empty = true;
    private @Nullable Boolean hasSpaceForBuffer;

    JournalRound(Journal journal, JournalRing ring, long address, int waitingLogs) {
        this.journal = journal;
        this.ring = ring;
        this.address = address;
        this.buffer = ring.buffer(address);
        long limit = (long) BYPASS_BYTES_PER_LOG * Math.max(1, waitingLogs);
        this.maxEntryBytes = (int) Math.min(limit, ring.maxEntryBytes() - RoundHeader.BYTES);
    }

    /** Whether another entry of any permitted size fits. True for a new round. */
    public boolean hasSpace() {
        return buffer.remaining() >= maxEntryBytes;
    }

    public boolean isEmpty() {
        return empty;
    }

    /**
     * Copies batches from a segment into this round.
     *
     * @param position where the batches start in {@code segment}
     * @param baseOffset the offset of the first batch
     * @return false if the batches must be fsynced in their segment instead
     */
    public boolean add(
            JournaledLog log,
            BufferedFile segment,
            long segmentBase,
            int position,
            int sizeBytes,
            long baseOffset) {
        PartitionName name = log.entries().name;
        byte[] encodedName = log.entries().encodedName;
        int at = buffer.position() + encodedName.length + JournalEntry.PLACE_BYTES;
        long entryBytes = (long) at - buffer.position() + sizeBytes;
        if (entryBytes > Math.min(maxEntryBytes, buffer.remaining())
                || journal.discards(name, address)
                || (segment.hasUnwritten() && !hasSpaceForBuffer())) {
            return false;
        }
        ByteBuffer batches = buffer.slice(at, sizeBytes);
        try {
            // After a failed writeback, the page cache can return bytes that were not appended.
            // The fsync of the segment then reports the failure.
            if (!segment.readRecent(batches, position)
                    && (segment.read(batches, position) != sizeBytes
                            || JournalEntry.endOffset(batches, baseOffset)
                                    == JournalEntry.INVALID)) {
                return false;
            }
        } catch (IOException e) {
            LOG.debug("cannot read {} for the journal: {}", name.topicPartition(), e.toString());
            return false;
        }
        buffer.put(encodedName);
        buffer.putLong(segmentBase).putInt(position).putInt(sizeBytes).position(at + sizeBytes);
        journal.entries().added(log, address);
        empty = false;
        return true;
    }

    /**
     * A record for which the disk has no space must not be acknowledged. The space is measured once
     * per round.
     */
    private boolean hasSpaceForBuffer() {
        if (hasSpaceForBuffer == null) {
            hasSpaceForBuffer = journal.hasSpaceForBuffer();
        }
        return hasSpaceForBuffer;
    }

    /**
     * Writes the round, which must not be empty. Blocks.
     *
     * @return false if that failed: the logs must fsync their segments
     */
    public boolean write() {
        long before = ring.tail();
        try {
            ring.write(address);
        } catch (IOException e) {
            journal.failed(ring, e);
            return false;
        }
        journal.written(ring, before);
        return true;
    }

    /**
     * Makes the written round durable. Blocks.
     *
     * @return false if that failed: the logs must fsync their segments
     */
    public boolean fsync() {
        try {
            ring.force();
            // A journal that was abandoned meanwhile may have been removed without these entries.
            return journal.ring() == ring;
        } catch (IOException e) {
            journal.failed(ring, e);
            return false;
        }
    }
}
