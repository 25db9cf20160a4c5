package io.mlog.broker.disk;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.replication.DiskComparison;
import io.mlog.features.FeatureContext;
import io.mlog.protocol.ReportSlowDisk;
import io.mlog.services.runtime.Timer;

/** Sends the reports of a {@link DiskComparison} to the other brokers. Owned by the timer. */
final class SlowDiskReports {
    private static final long EVERY_MS = 900;
    private static final int TIMEOUT_MS = 2000;

    private final FeatureContext broker;
    private final DiskComparison comparison;
    private final Timer timer;
    private long nextMs;

    SlowDiskReports(FeatureContext broker, DiskComparison comparison, Timer timer) {
        this.broker = broker;
        this.comparison = comparison;
        this.timer = timer;
        this.nextMs = timer.nowMs();
    }

    void sendIfDue() {
        if (!comparison.reports() || timer.nowMs() < nextMs) {
            return;
        }
        nextMs = timer.nowMs() + EVERY_MS;
        for (BrokerImage other : broker.log().image().brokers().values()) {
            if (other.id() != broker.self().brokerId() && !other.fenced()) {
                send(other);
            }
        }
    }

    private void send(BrokerImage other) {
        boolean avoid = comparison.isAvoided();
        long sentMs = timer.nowMs();
        var request = new ReportSlowDisk.Request(broker.self().brokerId(), avoid);
        var _ =
                broker.client()
                        .call(other.rpcAddress(), request, TIMEOUT_MS)
                        .thenApply(ReportSlowDisk.Response::healthy)
                        .exceptionally(_ -> false)
                        .thenAccept(healthy ->
                                timer.after(
                                        0,
                                        () ->
                                                comparison.responded(
                                                        other.id(), healthy, avoid, sentMs)));
    }
}
