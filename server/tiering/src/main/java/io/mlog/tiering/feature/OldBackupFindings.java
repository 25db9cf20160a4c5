package io.mlog.tiering.feature;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.tiering.Coverage;
import io.mlog.model.Elapsed;
import io.mlog.model.FindingCause;
import io.mlog.model.Remedy;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.Partition;
import io.mlog.services.cluster.FindingReport;
import io.mlog.tiering.feature.LocalUploads.Waiting;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reports what holds up an old backup. */
record OldBackupFindings(MetadataImage image, long uploadMs, FindingReport findings) {
    /** As in the alert MlogBackupOld. Upload intervals of a few seconds get less. */
    private static final long SLACK_MS = 300_000;

    private static final int SLACK_INTERVALS = 50;

    /**
     * Reports the oldest records and the oldest group state, if they have waited too long.
     *
     * @param offline the partitions that group state waits for, and that no leader uploads
     */
    void report(List<Waiting> waiting, List<TopicIdPartition> offline) {
        oldest(waiting, false).ifPresent(records -> explain(records, List.of()));
        oldest(waiting, true).ifPresent(state -> explain(state, offline));
    }

    /** Reports a paused backup that compaction has passed, once for each topic. */
    void reportPauses(Collection<Partition> replicas) {
        replicas.stream()
                .filter(each ->
                        each.log().cleanedOffset() > each.tiered().remote().end()
                                && !each.tiered().remote().isEmpty())
                .filter(each ->
                        each.tiered().policy().topic().remote().copyDisabled()
                                && !each.tiered().policy().uploads())
                .map(each -> each.name().topic())
                .distinct()
                .forEach(this::reportPause);
    }

    private void reportPause(String topic) {
        Remedy resume =
                Remedy.of("topic alter")
                        .topic(topic)
                        .with("--config", "remote.log.copy.disable=false");
        findings.topic(
                FindingReport.Level.WARNING,
                FindingCause.ERASURE_PAUSED,
                topic,
                0,
                "Uploads of the compacted topic %s are paused, so its backup keeps the keys that were deleted since, and a restore would bring them back. To rewrite the backup, run %s."
                        .formatted(topic, resume),
                resume);
    }

    private Optional<Waiting> oldest(List<Waiting> waiting, boolean groupState) {
        long limitMs = 2 * uploadMs + Math.min(SLACK_MS, SLACK_INTERVALS * uploadMs);
        return waiting.stream()
                .filter(each -> each.ageMs() > limitMs)
                .filter(each ->
                        Coverage.isGroupState(each.partition().name().topic()) == groupState)
                .max(Comparator.comparingLong(Waiting::ageMs));
    }

    private void explain(Waiting waiting, List<TopicIdPartition> offline) {
        Partition partition = waiting.partition();
        long stable = partition.lastStableOffset();
        TopicPartition unserved = offline.stream().flatMap(this::nameOf).findFirst().orElse(null);
        if (unserved != null) {
            add(
                    waiting,
                    unserved,
                    "Committed offsets and share state wait for %1$s, which has no leader that uploads. Start its brokers with remote-store set; to find them, run %2$s.",
                    whyPartition(unserved));
        } else if (stable < partition.highWatermark()
                && stable <= LocalUploads.firstWaiting(partition)) {
            add(
                    waiting,
                    partition.name(),
                    "An open transaction holds up these records, and the backup of all groups. For its producer and the command that aborts it, run %2$s.",
                    whyPartition(partition.name()));
        } else {
            add(
                    waiting,
                    partition.name(),
                    "To upload them now, or to see what they wait for, run %2$s.",
                    Remedy.of("cluster backup"));
        }
    }

    private Stream<TopicPartition> nameOf(TopicIdPartition id) {
        return image.topic(id.topicId()).stream()
                .map(topic -> new TopicPartition(topic.name(), id.partition()));
    }

    private static Remedy whyPartition(TopicPartition partition) {
        return Remedy.of(partition.topic().startsWith("-") ? "why partition --" : "why partition")
                .with(partition.toString());
    }

    private void add(Waiting waiting, TopicPartition cause, String advice, Remedy remedy) {

        findings.topic(
                FindingReport.Level.WARNING,
                FindingCause.BACKUP_OLD,
                cause.topic(),
                0,
                "Records of %s have waited %s for their backup, so a restore would lack them. %s"
                        .formatted(
                                waiting.partition().name(),
                                Elapsed.of(waiting.ageMs()),
                                advice.formatted(cause, remedy)),
                remedy);
    }
}
