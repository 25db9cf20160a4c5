package io.mlog.shares.state;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.coordinator.CoordinatorLog;
import io.mlog.services.records.ProduceCommand;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;

/** A partition of the state topic. It commits at once, unless the test holds it. Any thread. */
final class MemoryStateLog implements CoordinatorLog {
    /** Runs once, during the next read. */
    volatile Runnable duringRead = () -> {};

    private final TreeMap<Long, ByteBuffer> batches = new TreeMap<>();
    private final Set<LongConsumer> listeners = new HashSet<>();
    private int epoch;
    private long start;
    private long end;
    private long highWatermark;
    private boolean held;

    /** Starts a leadership; -1 ends it. */
    synchronized void lead(int leaderEpoch) {
        epoch = leaderEpoch;
        listeners.clear();
    }

    synchronized void hold(boolean hold) {
        held = hold;
        if (!held) {
            highWatermark = end;
            listeners.forEach(listener -> listener.accept(end));
        }
    }

    /** The present listeners, to which a test can report after they were removed. */
    synchronized Set<LongConsumer> listeners() {
        return Set.copyOf(listeners);
    }

    synchronized void deleteBefore(long offset) {
        start = Math.max(start, offset);
    }

    @Override
    public synchronized long append(int leaderEpoch, ByteBuffer appended, boolean raisesEpoch) {
        if (leaderEpoch != epoch) {
            throw new MlogException(ErrorCode.NOT_LEADER, "the epoch is " + epoch);
        }
        ByteBuffer copy = ByteBuffer.allocate(appended.remaining()).put(appended).flip();
        batches.put(end, copy.putLong(0, end));
        for (MutableRecordBatch batch : MemoryRecords.readableRecords(copy).batches()) {
            end = batch.nextOffset();
        }
        hold(held);
        return end;
    }

    @Override
    public ByteBuffer read(long offset, int maxBytes) {
        Runnable action = duringRead;
        duringRead = () -> {};
        action.run();
        synchronized (this) {
            return batches.floorEntry(offset).getValue().duplicate();
        }
    }

    @Override
    public synchronized Registration onHighWatermark(int leaderEpoch, LongConsumer listener) {
        if (leaderEpoch == epoch) {
            listeners.add(listener);
            listener.accept(highWatermark);
        }
        return () -> {
            synchronized (this) {
                listeners.remove(listener);
            }
        };
    }

    @Override
    public int maxBatchBytes() {
        return 1 << 20;
    }

    @Override
    public synchronized int leaderEpoch() {
        return epoch;
    }

    @Override
    public synchronized long startOffset() {
        return start;
    }

    @Override
    public synchronized long endOffset() {
        return end;
    }

    @Override
    public synchronized long highWatermark() {
        return highWatermark;
    }

    @Override
    public CompletableFuture<Void> enlist(
            ProduceCommand.InTransaction transaction, long producerId, short producerEpoch) {
        throw new UnsupportedOperationException();
    }
}
