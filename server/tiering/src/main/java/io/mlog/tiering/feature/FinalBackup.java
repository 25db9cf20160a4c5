package io.mlog.tiering.feature;

import io.mlog.services.remote.BackupService.Progress;
import io.mlog.services.remote.BackupService.Uploads;
import io.mlog.services.runtime.Timer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for the backup run of a clean stop, within time limits. A failure is only logged. Blocks.
 */
final class FinalBackup {
    private static final Logger LOG = LoggerFactory.getLogger(FinalBackup.class);
    private static final long SURVEY_MS = 2500;
    private static final long QUORUM_MS = 2000;
    private static final long RECORDS_MS = 7000;
    private static final long METADATA_MS = 2000;

    /**
     * After this many polls without an upload, the rest waits for a transaction, a leader or the
     * store. A time limit would mistake one slow poll on a busy machine for that.
     */
    private static final int IDLE_POLLS = 40;

    private static final long POLL_MS = 50;

    private final Timer timer;
    private final long startMs;
    private String waitingFor = "the metadata quorum";

    FinalBackup(Timer timer) {
        this.timer = timer;
        this.startMs = timer.nowMs();
    }

    /** The brokers that confirm in time that they keep uploading. */
    List<Integer> staying(UploadSurvey survey) {
        return survey.ask(List.of(), 0)
                .thenApply(Uploads::staying)
                .orTimeout(SURVEY_MS, TimeUnit.MILLISECONDS)
                .exceptionally(_ -> List.of())
                .join();
    }

    void await(CompletableFuture<BackupRun> starting) {
        try {
            if (complete(starting.get(QUORUM_MS, TimeUnit.MILLISECONDS))) {
                LOG.info("the backup in the remote store is up to date");
                return;
            }
        } catch (ExecutionException | TimeoutException failure) {
            LOG.debug("the backup before the stop failed", failure);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        LOG.warn(
                "the backup in the remote store may lack the newest data, because this broker stops without waiting longer for {}: keep its data directory",
                waitingFor);
    }

    private boolean complete(BackupRun run)
            throws ExecutionException, InterruptedException, TimeoutException {
        int idlePolls = 0;
        long deadlineMs = startMs + RECORDS_MS + METADATA_MS;
        boolean skipped = false;
        while (timer.nowMs() < deadlineMs) {
            Progress progress =
                    run.advance().get(deadlineMs - timer.nowMs(), TimeUnit.MILLISECONDS);
            if (progress.waitingFor().isEmpty()) {
                return !skipped;
            }
            long nowMs = timer.nowMs();
            idlePolls = run.isBusy() ? 0 : idlePolls + 1;
            if (!skipped) {
                waitingFor = progress.waitingFor().get();
                if (nowMs - startMs >= RECORDS_MS || idlePolls >= IDLE_POLLS) {
                    skipped = true;
                    run.skipRecords();
                    deadlineMs = Math.min(deadlineMs, nowMs + METADATA_MS);
                }
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MS); // Other brokers report only when they are asked.
        }
        return false;
    }
}
