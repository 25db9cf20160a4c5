package io.mlog.services;

import io.mlog.services.FetchCommand.PartitionFetch;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The partitions of one consumer that have to be read again, so that a fetch visits only what has
 * changed (decision 32). A mark is taken before the read, so a change during the read is not lost.
 * Guarded by its monitor, under which no other lock is taken.
 */
public final class FetchMarks {
    private final List<WatchedPartition> marked = new ArrayList<>();

    /** Partitions that an earlier visit left waiting for the remote store. */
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
     * Begins a fetch. The previous one has ended or was interrupted.
     *
     * @param partitions those of the command, in its order
     * @param size the number of all partitions of the consumer
     */
    public synchronized Visit begin(List<? extends WatchedPartition> partitions, int size) {
        Visit visit = new Visit(size);
        partitions.forEach(visit::append);
        current = closed ? null : visit;
        return visit;
    }

    /** Has a waiting fetch respond now. No lock may be held. */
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

    /** Like {@link #interrupt}; afterwards no fetch waits, and no partition begins a watch. */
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

    /** Marks the partition, and returns the wake-up of the waiting fetch, if there is one. */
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
     * The partitions that one fetch reads, by index: those of its command, and then those that were
     * marked meanwhile. Used by one thread after the other.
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
         * Passes on each marked partition with its index. A new partition gets the next index.
         *
         * @return false if the fetch was interrupted, and must not wait
         */
        public boolean takeChanges(ObjIntConsumer<PartitionFetch> changed) {
            synchronized (FetchMarks.this) {
                if (current != this) {
                    return false;
                }
                for (WatchedPartition each : take()) {
                    PartitionFetch wanted = each.wanted();
                    if (wanted != null) {
                        if (each.index >= partitions.size()
                                || !partition(each.index).equals(each)) {
                            append(each);
                        }
                        changed.accept(wanted, each.index);
                    }
                }
                return true;
            }
        }

        /** Marks the partitions whose downloads earlier fetches have started. */
        public void markDownloads() {
            synchronized (FetchMarks.this) {
                downloading.forEach(FetchMarks.this::add);
            }
        }

        /** Has the next change run {@code wakeUp}, or returns false if there is one already. */
        public boolean await(Runnable wakeUp) {
            synchronized (FetchMarks.this) {
                boolean waits = current == this && marked.isEmpty();
                if (waits) {
                    wake = wakeUp;
                }
                return waits;
            }
        }

        /** Notes that a watched partition has the same result until it is marked. */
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
