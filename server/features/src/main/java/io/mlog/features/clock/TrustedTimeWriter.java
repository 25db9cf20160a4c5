package io.mlog.features.clock;

import io.mlog.core.clock.TrustedTime;
import io.mlog.services.Feature;
import io.mlog.services.runtime.Timer;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.TrustedTimeFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the {@link TrustedTime} in the data directory: at the first tick, when a step appears or
 * ends, at {@link TrustedTime#SAVE_INTERVAL_MS}, and at the stop. A write that fails is repeated
 * after that interval. An outdated file only makes the next start find a longer gap.
 *
 * <p>The timer's thread owns the schedule, and the monitor orders the writes.
 */
public final class TrustedTimeWriter implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(TrustedTimeWriter.class);

    private final DataDirectory directory;
    private final Supplier<Optional<TrustedTime>> state;
    private final Timer timer;
    private final Executor writer;
    private long dueMs = Long.MIN_VALUE;
    private int writtenSteps;
    private boolean failed; // guarded by this
    private boolean closed; // guarded by this

    /**
     * Writes nothing before the first {@link #tick}.
     *
     * @param state returns the saved form, or nothing while there is none
     * @param writer may block
     */
    public TrustedTimeWriter(
            DataDirectory directory,
            Supplier<Optional<TrustedTime>> state,
            Timer timer,
            Executor writer) {
        this.directory = directory;
        this.state = state;
        this.timer = timer;
        this.writer = writer;
    }

    /** The state that the previous incarnation has left; empty for a new directory. */
    public static Optional<TrustedTime> stored(DataDirectory directory) {
        return directory.trustedTime().map(TrustedTimeWriter::fromFile);
    }

    /** Starts a write if one is due. Does not block. */
    public void tick() {
        int steps = state.get().map(time -> time.steps().size()).orElse(-1);
        if (timer.nowMs() >= dueMs || steps != writtenSteps) {
            dueMs = timer.nowMs() + TrustedTime.SAVE_INTERVAL_MS;
            writtenSteps = steps;
            writer.execute(this::write);
        }
    }

    private synchronized void write() {
        Optional<TrustedTime> time = state.get();
        if (closed || time.isEmpty()) {
            return;
        }
        try {
            toFile(time.get()).write(directory.files(), directory.root());
            failed = false;
        } catch (IOException e) {
            if (!failed) {
                LOG.warn(
                        "cannot write {}, so a restart can delay deletions by age: {}",
                        directory.root().resolve(TrustedTimeFile.FILE),
                        e.toString());
            }
            failed = true;
        }
    }

    @Override
    public synchronized void close() {
        write();
        closed = true;
    }

    private static TrustedTime fromFile(TrustedTimeFile file) {
        List<TrustedTime.Step> steps =
                file.steps().stream()
                        .map(it ->
                                new TrustedTime.Step(it.clockMs(), it.remainingMs(), it.atStart()))
                        .toList();
        return new TrustedTime(file.trustedMs(), file.datingMs(), steps);
    }

    private static TrustedTimeFile toFile(TrustedTime time) {
        List<TrustedTimeFile.Step> steps =
                time.steps().stream()
                        .map(it -> new TrustedTimeFile.Step(it.clockMs(), it.dueMs(), it.atStart()))
                        .toList();
        return new TrustedTimeFile(time.trustedMs(), time.datingMs(), steps);
    }
}
