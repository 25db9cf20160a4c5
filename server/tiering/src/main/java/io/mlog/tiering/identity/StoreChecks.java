package io.mlog.tiering.identity;

import io.mlog.services.runtime.Timer;
import java.util.concurrent.CompletableFuture;

/** Schedules the checks of a {@link StoreGuard}. Its state belongs to the thread of its timer. */
public final class StoreChecks {
    /** A store that does not respond delays other work, and its error reports, only this long. */
    private static final long PATIENCE_MS = 3000;

    /** {@code Retry} is not used, because {@link #tick} polls whether a check is due. */
    private static final long RETRY_MS = 5000;

    private final StoreGuard guard;
    private final Timer timer;
    private final long periodMs;
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private long startedMs;
    private long settledMs;

    public StoreChecks(StoreGuard guard, Timer timer, long periodMs) {
        this.guard = guard;
        this.timer = timer;
        this.periodMs = periodMs;
        this.startedMs = timer.nowMs() - periodMs;
        this.settledMs = timer.nowMs();
    }

    /**
     * Starts a check if one is due. Runs {@code uploads}, after the first result if that is
     * imminent.
     */
    public void tick(Runnable uploads) {
        long dueMs = guard.isConfirmed() ? periodMs : Math.min(periodMs, RETRY_MS);
        if (guard.isPending() || timer.nowMs() - startedMs >= dueMs) {
            start();
        }
        if (!guard.isPending()) {
            settledMs = timer.nowMs();
        } else if (timer.nowMs() - settledMs < PATIENCE_MS) {
            ifConfirmed(uploads);
            return;
        }
        uploads.run();
    }

    /** Runs a task after a check, or at once if a check is stalled. */
    public void thenRun(Runnable task) {
        if (start()) {
            var _ = last.thenRun(() -> timer.after(0, task));
        } else {
            task.run();
        }
    }

    /** Runs a task only if a check confirms the store now. */
    public void ifConfirmed(Runnable task) {
        if (start()) {
            var _ =
                    last.thenRun(() -> {
                        if (guard.isConfirmed()) {
                            timer.after(0, task);
                        }
                    });
        }
    }

    /** False if the check in progress is stalled. */
    private boolean start() {
        if (last.isDone()) {
            startedMs = timer.nowMs();
            last = guard.check();
        }
        return timer.nowMs() - startedMs < PATIENCE_MS;
    }
}
