package io.mlog.services.records;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Marks the partitions of one consumer that must be read again, so that a fetch visits only the
 * partitions that have changed (decision 32). A mark is removed before the read, so a change during
 * the read is not lost. Guarded by its monitor, under which no other lock is taken.
 */
public final class FetchMarks {
    private final List<WatchedPartition> marked = new ArrayList<>();

    /** Partitions that were still waiting for the remote store when an earlier fetch ended. */
    private final Set<WatchedPartition> downloading = new LinkedHashSet<>();

    private @Nullable Visit current;
    private @Nullable Runnable wake;
    private volatile boolean closed;

    /** Removes all marks, and returns their partitions. */
    public synchronized List<WatchedPartition> take() {
        List<WatchedPartition> taken = new ArrayList<>(marked.size());
        for (WatchedPartition each : marked) {
            each.marked = false;
            if (!downloading.isEmpty()) {
                downloading.remove(each);
            }
            if (!each.isRemoved()) {
                taken.add(each);
            }
        }
        marked.clear();
        return taken;
    }

    /**
     * Begins a fetch. The previous fetch must have ended or been interrupted.
     *
     * @param partitions the partitions of the fetch command, in the command's order
     * @param size the total number of the consumer's partitions
     */
    public synchronized Visit begin(List<? extends WatchedPartition> partitions, int size) {
        Visit visit = new Visit(size);
        partitions.forEach(visit::append);
        current = closed ? null : visit;
        return visit;
    }

    /** Makes a waiting fetch respond now. The caller must hold no lock. */
    public void interrupt() {
        Runnable waiting;
        synchronized (this) {
            current = null;
            waiting = takeWake();
        }
        if (waiting != null) {
            waiting.run();
        }
    }

    /**
     * As {@link #interrupt}. Afterwards no fetch waits, and no partition starts to watch for
     * changes.
     */
    public void close() {
        closed = true;
        interrupt();
    }

    boolean isClosed() {
        return closed;
    }

    synchronized void add(WatchedPartition partition) {
        if (!partition.marked) {
            partition.marked = true;
            marked.add(partition);
        }
    }

    /** Marks the partition, and returns the callback that wakes the waiting fetch, if any. */
    synchronized @Nullable Runnable changed(WatchedPartition partition) {
        add(partition);
        return takeWake();
    }

    private @Nullable Runnable takeWake() {
        Runnable waiting = wake;
        wake = null;
        return waiting;
    }

    /**
     * The partitions that one fetch reads, by index: first those of the fetch command, and then
     * those that were marked during the fetch. Used by one thread at a time.
     */
    public final class Visit {
        private final List<WatchedPartition> partitions = new ArrayList<>();
        private final BitSet idle = new BitSet();
        private final BitSet downloads = new BitSet();
        private final int size;

        private Visit(int size) {
            this.size = size;
        }

        private void append(WatchedPartition partition) {
            partition.index = partitions.size();
            partitions.add(partition);
        }

        /** The number of partitions to which the visit can grow. */
        public int maxSize() {
            return size;
        }

        public WatchedPartition partition(int index) {
            return partitions.get(index);
        }

        /**
         * Passes each marked partition and its index to {@code changed}. A partition that is new to
         * this visit gets the next index.
         *
         * @return false if the fetch was interrupted, and must not wait
         */
        public boolean takeChanges(ObjIntConsumer<PartitionFetch> changed) {
            synchronized (FetchMarks.this) {
                if (current != this) {
                    return false;
                }
                for (WatchedPartition each : take()) {
                    PartitionFetch fetch = each.wanted();
                    if (fetch != null) {
                        if (each.index >= partitions.size()
                                || !partition(each.index).equals(each)) {
                            append(each);
                        }
                        changed.accept(fetch, each.index);
                    }
                }
                return true;
            }
        }

        /** Marks the partitions for which earlier fetches have started downloads. */
        public void markDownloads() {
            synchronized (FetchMarks.this) {
                downloading.forEach(FetchMarks.this::add);
            }
        }

        /**
         * Registers {@code wakeUp} to run at the next change.
         *
         * @return false if a partition has already changed or the fetch was interrupted; nothing is
         *     registered then
         */
        public boolean await(Runnable wakeUp) {
            synchronized (FetchMarks.this) {
                boolean waits = current == this && marked.isEmpty();
                if (waits) {
                    wake = wakeUp;
                }
                return waits;
            }
        }

        /** Notes that a read of the partition returns the same result until it is marked again. */
        public void settle(int index, boolean awaitsDownload) {
            (awaitsDownload ? downloads : idle).set(index);
        }

        /** Ends the fetch. Every partition that was not settled stays marked. */
        public void end() {
            synchronized (FetchMarks.this) {
                if (current == this) {
                    current = null;
                    wake = null;
                }
                for (int i = 0; i < partitions.size(); i++) {
                    if (downloads.get(i)) {
                        downloading.add(partitions.get(i));
                    } else if (!idle.get(i)) {
                        add(partitions.get(i));
                    }
                }
            }
        }
    }
}
