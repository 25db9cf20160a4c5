package io.mlog.tiering.feature;

import io.mlog.config.RemoteSettings;
import io.mlog.config.StoreUrl;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.features.FeatureContext;
import io.mlog.model.FindingCause;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.Partition;
import io.mlog.services.Feature;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.cluster.FindingReport.Level;
import io.mlog.services.records.PartitionStatus;
import io.mlog.services.remote.RemoteStoreStatus;
import io.mlog.services.remote.RemoteStoreStatus.Notice;
import io.mlog.tiering.Tiering;
import io.mlog.tiering.identity.StoreGuard;
import java.util.List;

/** Reports the findings about the remote store and the replicas that use it. Thread-safe. */
final class StoreHealth implements Feature {
    private final FeatureContext broker;
    private final Tiering tiering;

    StoreHealth(FeatureContext broker, Tiering tiering) {
        this.broker = broker;
        this.tiering = tiering;
    }

    @Override
    public void report(FindingReport report) {
        MetadataImage image = broker.log().image();
        String node = broker.config().node().nodeId();
        RemoteStoreStatus store = status();
        boolean hasUploaded = image.remote().isUsed();
        List<String> tiered =
                image.topicsByName().values().stream()
                        .filter(topic -> TopicConfigs.enablesTiering(topic.configs()))
                        .map(TopicImage::name)
                        .toList();
        RemoteFindings findings = new RemoteFindings(node, store);
        tiered.stream().filter(report::covers).forEach(findings::enabled);
        if (store.configured() || hasUploaded) {
            broker.hosted().all().stream()
                    .map(Partition::name)
                    .filter(report::covers)
                    .forEach(name -> addReplica(name, image, findings));
        }
        findings.all(report.coversCluster()).forEach(report::add);
        // Advice, because the removal may be deliberate. A tiered topic has its own warning.
        if (!store.configured() && hasUploaded && tiered.isEmpty()) {
            report.broker(
                    Level.ADVICE,
                    FindingCause.STORE_REMOVED,
                    "%s has no remote store, so it no longer backs up records, group offsets, schemas and metadata. To continue the backup, restart it with its other settings and the store: mlog server --remote-store=URL."
                            .formatted(node));
        }
    }

    /** Followers use the remote store too, so this is not limited to the led partitions. */
    private void addReplica(TopicPartition name, MetadataImage image, RemoteFindings findings) {
        boolean leads =
                image.partition(name)
                        .filter(partition -> partition.leader() == broker.self().brokerId())
                        .isPresent();
        broker.records()
                .summary(name)
                .filter(summary -> !summary.unremarkable())
                .flatMap(_ -> broker.records().status(name))
                .filter(PartitionStatus::online)
                .flatMap(PartitionStatus::remote)
                .ifPresent(state -> findings.replica(name, leads, state));
    }

    /** The state of the store, with the result of its last check. */
    private RemoteStoreStatus status() {
        RemoteStoreStatus status = tiering.status();
        StoreGuard guard = tiering.guard().orElse(null);
        StoreUrl url = broker.config().settings().find(RemoteSettings.STORE).orElse(null);
        if (guard == null || url == null) {
            return status;
        }
        StoreGuard.Verdict verdict = guard.verdict();
        return switch (verdict.state()) {
            case WRONG_STORE -> status.with(Notice.WRONG_STORE, verdict.problem());
            case FOREIGN_HISTORY -> status.with(Notice.FOREIGN_HISTORY, "");
            case UNKNOWN, CONFIRMED ->
                    guard.isRestorable()
                            ? status.with(Notice.BACKUP_AVAILABLE, url.toString())
                            : status;
        };
    }
}
