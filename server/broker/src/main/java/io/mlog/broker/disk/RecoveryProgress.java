package io.mlog.broker.disk;

import io.mlog.broker.http.Readiness;
import io.mlog.model.Plural;
import io.mlog.storage.OpenProgress;
import io.mlog.storage.OpenedLog;
import io.mlog.storage.recovery.RecoveryReport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the progress of recovery to the log and to {@code /ready}. Any thread. */
public final class RecoveryProgress implements OpenProgress {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryProgress.class);

    private final Readiness readiness;

    public RecoveryProgress(Readiness readiness) {
        this.readiness = readiness;
    }

    @Override
    public void opened(int done, int total, OpenedLog log) {
        switch (log) {
            case OpenedLog.Ready ready -> {
                RecoveryReport report = ready.report();
                LOG.debug("{} of {}: {} is open: {}", done, total, ready.partition(), report);
                if (report.cutBytes() > 0) {
                    LOG.warn(
                            "{}: truncated {} of incomplete data at the end of the log: {}",
                            ready.partition().topicPartition(),
                            Plural.of(report.cutBytes(), "byte"),
                            report.cutReason());
                }
            }
            case OpenedLog.Failed failed ->
                    LOG.error(
                            "{} is offline: {}",
                            failed.partition().topicPartition(),
                            failed.reason());
        }
        readiness.become(
                Readiness.Phase.STARTING,
                "recovered " + done + " of " + Plural.of(total, "partition"));
    }
}
