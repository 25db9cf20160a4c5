package io.mlog.tiering.write;

import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Chooses the partitions that the {@link Uploader} visits in a tick: those with unfinished work,
 * those that have changed, and a few others in turn. The turns find what no event announces, such
 * as expired objects. Owned by the uploader's thread.
 */
final class UploadCandidates {
    /** With no more partitions than this, every tick visits all. */
    static final int MIN_IN_TURN = 100;

    /** Every partition is visited at least once in this many ticks. */
    static final int MAX_TICKS = 30;

    private final HostedPartitions hosted;

    /** Guarded by this, because partitions add themselves from any thread. */
    private Set<Partition> next = new LinkedHashSet<>();

    private Iterator<Partition> inTurn = Collections.emptyIterator();
    private long hostedChanges = -1;

    UploadCandidates(HostedPartitions hosted) {
        this.hosted = hosted;
    }

    /** Includes the partition in the next tick. Any thread. */
    synchronized void add(Partition partition) {
        next.add(partition);
    }

    /** The partitions for this tick. They may have been removed from the broker. */
    Set<Partition> take() {
        Set<Partition> taken = new LinkedHashSet<>();
        long changes = hosted.changes();
        int count = hosted.all().size();
        if (changes != hostedChanges || count <= MIN_IN_TURN) {
            hostedChanges = changes;
            inTurn = Collections.emptyIterator();
            taken.addAll(hosted.all());
        } else {
            if (!inTurn.hasNext()) {
                inTurn = List.copyOf(hosted.all()).iterator();
            }
            int turns = Math.max(MIN_IN_TURN, count / MAX_TICKS + 1);
            for (int i = 0; i < turns && inTurn.hasNext(); i++) {
                taken.add(inTurn.next());
            }
        }
        synchronized (this) {
            taken.addAll(next);
            next = new LinkedHashSet<>();
        }
        taken.forEach(each -> each.tiered().whenChanged(() -> add(each)));
        return taken;
    }
}
