package io.mlog.storage.log;

import io.mlog.storage.file.DescriptorWait;
import io.mlog.storage.file.NoSpaceException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Keeps the producer state of records that are only in the remote store, which no local batch can
 * rebuild. The <em>base</em> is a durable snapshot of committed records, at or after the local log
 * start. Local retention never passes it.
 *
 * <p>Owned by the log's writer, unless a method says otherwise.
 */
public final class ProducerBase {
    private final LogState log;
    private final LogFlush flush;
    private final ProducerState producers;
    private final ProducerSnapshots snapshots;

    ProducerBase(
            LogState log, LogFlush flush, ProducerState producers, ProducerSnapshots snapshots) {
        this.log = log;
        this.flush = flush;
        this.producers = producers;
        this.snapshots = snapshots;
    }

    /** Finds the base of a log that was just opened. Call it before any append. */
    public void recover() {
        snapshots.findBase(log.startOffset());
    }

    /** Records below this offset can leave the log without a loss of producer state; -1 if none. */
    public long offset() {
        return snapshots.base();
    }

    /**
     * Whether {@link #advance} can let more closed segments leave the log. Takes a snapshot if a
     * crash has lost the one of the last roll.
     */
    public boolean prepareAdvance() {
        long closedEnd = log.segments().active().baseOffset();
        if (closedEnd <= Math.max(log.startOffset(), snapshots.base())) {
            return false;
        }
        if (!snapshots.reaches(closedEnd)) {
            snapshots.take(log.endOffset(), producers.deferredSnapshot());
        }
        return true;
    }

    /** Raises the base up to the high watermark. Blocks; called without the partition's lock. */
    public void advance(long highWatermark) {
        long durable = Math.min(highWatermark, flush.flush());
        change(() -> snapshots.advanceBase(durable));
    }

    /**
     * Makes {@code snapshot} the base of a log that {@code restart} empties at {@code offset}. The
     * snapshot is saved first, so that neither a crash nor a full disk leaves the new log without
     * it.
     */
    void replace(long offset, ByteBuffer snapshot, Runnable restart) {
        change(() -> snapshots.writeDurably(offset, snapshot));
        restart.run();
        change(() -> snapshots.rebase(offset));
    }

    private void change(LogFlush.Action change) {
        try {
            DescriptorWait.run(() ->
                    flush.exclusively(() -> {
                        log.health().check();
                        change.run();
                    }));
        } catch (NoSpaceException full) {
            throw log.disk().exhausted();
        } catch (IOException e) {
            throw log.health().fail("saving the producer state failed", e);
        }
    }
}
