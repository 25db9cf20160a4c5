package io.mlog.simulation;

import io.mlog.partitions.flush.FlushRound;
import io.mlog.partitions.flush.FlushTarget;
import io.mlog.partitions.flush.Flusher;
import io.mlog.storage.file.AppendBuffer;
import io.mlog.storage.journal.Journal;
import io.mlog.storage.journal.JournalCheckpointer;
import io.mlog.storage.journal.JournalRound;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The threads that flush, on virtual time. They run the real rounds and checkpoints of the journal.
 *
 * <p>A round is written when it begins and fsynced when it ends, so a crash or a truncation can
 * come in between. The flush of a segment takes effect at the end of its duration, and covers
 * everything written until then.
 */
final class SimulatedFlusher implements Flusher {
    private final SimulatedDisk disk;
    private final Lifetime process;
    private final Journal journal;
    private final int journalBytes;
    private final Counts counts;
    private final String what;

    /** The targets that wait for a round. */
    private final SequencedSet<FlushTarget> queued = new LinkedHashSet<>();

    /** The targets whose segments are being flushed. */
    private final Set<FlushTarget> separate = new HashSet<>();

    /** Work that waits until the disk is released. */
    private final List<Runnable> held = new ArrayList<>();

    private boolean roundRuns;
    private Scheduler.@Nullable Event nextStep;
    private @Nullable JournalCheckpointer checkpointer;

    /**
     * Flushes nothing yet.
     *
     * @param journalBytes 0 to flush each partition separately
     */
    SimulatedFlusher(
            SimulatedDisk disk,
            Lifetime process,
            Journal journal,
            int journalBytes,
            Counts counts) {
        this.disk = disk;
        this.process = process;
        this.journal = journal;
        this.journalBytes = journalBytes;
        this.counts = counts;
        this.what = process.name() + " flush";
        if (journal.isPresent()) {
            counts.one(Counts.Kind.JOURNAL_REPLAYS);
        }
    }

    @Override
    public void schedule(FlushTarget target) {
        if (journalBytes == 0) {
            flushSeparately(target);
        } else if (!separate.contains(target) && queued.add(target)) {
            beginRoundSoon();
        }
    }

    private void flushSeparately(FlushTarget target) {
        queued.remove(target);
        if (separate.add(target)) {
            onDisk(() -> {
                separate.remove(target);
                target.flush();
            });
        }
    }

    // ---- rounds

    private void beginRoundSoon() {
        if (!roundRuns && !queued.isEmpty()) {
            roundRuns = true;
            process.execute(() -> unlessHeld(this::beginRound));
        }
    }

    private void beginRound() {
        JournalRound begun = journal.begin(queued.size());
        if (begun == null) {
            List.copyOf(queued).forEach(this::flushSeparately);
            roundRuns = false;
            return;
        }
        FlushRound round = new FlushRound(begun, this::flushSeparately);
        while (round.hasSpace() && !queued.isEmpty()) {
            round.add(queued.removeFirst());
        }
        round.write();
        onDisk(() -> {
            if (round.commit(_ -> {}) > 0) {
                counts.one(Counts.Kind.JOURNAL_ROUNDS);
            }
            roundRuns = false;
            beginRoundSoon();
        });
    }

    // ---- checkpoints

    /** Starts the background work, as a broker does when it has entered service. */
    void beginCheckpoints() {
        checkpointer =
                new JournalCheckpointer(
                        journal,
                        Math.max(journalBytes, Journal.MIN_BYTES),
                        AppendBuffer.Memory.UNLIMITED,
                        () -> stepAfter(0));
        stepAfter(0);
    }

    private void stepAfter(long delayMs) {
        if (nextStep != null) {
            nextStep.cancel();
        }
        nextStep =
                process.afterMicros(
                        delayMs * 1000 + disk.flushMicros(),
                        process.name() + " journal",
                        () -> unlessHeld(this::step));
    }

    private void step() {
        if (checkpointer != null) {
            long before = checkpointer.checkpoints();
            long waitMs = checkpointer.step(process.nowMs());
            counts.add(Counts.Kind.JOURNAL_CHECKPOINTS, checkpointer.checkpoints() - before);
            if (waitMs != JournalCheckpointer.IDLE) {
                stepAfter(waitMs);
            }
        }
    }

    // ---- the disk

    private void onDisk(Runnable work) {
        process.afterMicros(disk.flushMicros(), what, () -> unlessHeld(work));
    }

    private void unlessHeld(Runnable work) {
        if (disk.isHeld()) {
            held.add(work);
        } else {
            work.run();
        }
    }

    /** The disk is released. */
    void resume() {
        held.forEach(this::onDisk);
        held.clear();
    }
}
