package io.mlog.groups.embed;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * For each partition the load from which its coordinator's present state comes, with the leader
 * epoch at its start. Records are written only under that epoch: a state loaded in an earlier
 * leadership may lack records that another broker has written since.
 *
 * <p>A superseded load never completes. The runtime finds the state of a load by partition alone,
 * so the end of an old load would activate a new state that is still empty. Any thread.
 */
public final class LoadEpochs {
    private final Map<Integer, Tenure> tenures = new ConcurrentHashMap<>();

    /** One load, and the leader epoch in which it began. */
    public static final class Tenure {
        private final int epoch;
        private final ShiftedLog log = new ShiftedLog();
        private boolean superseded;

        private Tenure(int epoch) {
            this.epoch = epoch;
        }

        public int epoch() {
            return epoch;
        }

        ShiftedLog log() {
            return log;
        }

        public synchronized boolean superseded() {
            return superseded;
        }

        /**
         * Runs {@code completion}, unless this load was superseded; a later one waits until it has
         * run.
         */
        public synchronized void unlessSuperseded(Runnable completion) {
            if (!superseded) {
                completion.run();
            }
        }

        private synchronized void supersede() {
            superseded = true;
        }
    }

    /** A load of the partition begins under {@code epoch}; a running one is superseded. */
    public Tenure begin(int partition, int epoch) {
        Tenure tenure = new Tenure(epoch);
        Tenure before = tenures.put(partition, tenure);
        if (before != null) {
            before.supersede();
        }
        return tenure;
    }

    /** The leadership has ended: a running load is superseded. */
    public void end(int partition) {
        Tenure before = tenures.remove(partition);
        if (before != null) {
            before.supersede();
        }
    }

    /** The coordinator has ended. */
    public void endAll() {
        tenures.keySet().forEach(this::end);
    }

    /** The present load; null when the partition is neither loaded nor being loaded. */
    public @Nullable Tenure present(int partition) {
        return tenures.get(partition);
    }
}
