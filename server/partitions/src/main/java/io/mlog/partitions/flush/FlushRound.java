package io.mlog.partitions.flush;

import io.mlog.services.runtime.WakeUps;
import io.mlog.storage.journal.JournalRound;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The targets that share one round of the journal. The round has no thread of its own, so that the
 * simulation can run it too. Used by one thread.
 */
public final class FlushRound {
    private final JournalRound round;
    private final Consumer<FlushTarget> separately;
    private final List<FlushTarget> targets = new ArrayList<>();
    private final List<JournaledFlush> parts = new ArrayList<>();
    private boolean written;

    /**
     * Creates an empty round.
     *
     * @param separately receives the targets that need {@link FlushTarget#flush} instead
     */
    public FlushRound(JournalRound round, Consumer<FlushTarget> separately) {
        this.round = round;
        this.separately = separately;
    }

    /** Whether another target may be added. */
    public boolean hasSpace() {
        return round.hasSpace();
    }

    public void add(FlushTarget target) {
        JournaledFlush part = target.addTo(round);
        if (part == null) {
            separately.accept(target);
        } else {
            targets.add(target);
            parts.add(part);
        }
    }

    /** Writes the round to the page cache. No target may be added afterwards. */
    public void write() {
        written = !round.isEmpty() && round.write();
    }

    /**
     * Makes the written round durable and notifies the targets. Blocks.
     *
     * @param done receives each target whose flush has ended
     * @return how many records became durable
     */
    public long commit(Consumer<FlushTarget> done) {
        if (!round.isEmpty() && !(written && round.fsync())) {
            targets.forEach(separately);
            return 0;
        }
        long records = 0;
        for (int i = 0; i < parts.size(); i++) {
            Prefetchable.ahead(targets, i);
            records += parts.get(i).end();
        }
        // Producers get their responses first. The waiting fetches are completed afterwards.
        WakeUps.after(() -> parts.forEach(JournaledFlush::wakeRequests));
        targets.forEach(done);
        return records;
    }
}
