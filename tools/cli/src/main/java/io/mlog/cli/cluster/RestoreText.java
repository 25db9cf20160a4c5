package io.mlog.cli.cluster;

import io.mlog.cli.terminal.Table;
import io.mlog.model.Plural;
import io.mlog.protocol.RestoreCluster;
import io.mlog.protocol.RestoreCluster.Phase;
import io.mlog.services.text.ByteSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The plan and the progress of a restore, for people and for scripts. */
final class RestoreText {
    private RestoreText() {}

    static String plan(RestoreCluster.Response plan, boolean takeOver) {
        List<String> lines = new ArrayList<>();
        lines.add(
                "%s backup %d of cluster %s, written %s ago"
                        .formatted(
                                switch (plan.phase()) {
                                    case PLANNED -> "the restore uses";
                                    case CREATING -> "the unfinished restore uses";
                                    case LOADING, DONE -> "this cluster was restored from";
                                },
                                plan.backupIndex(),
                                plan.source(),
                                age(plan.backupAgeMs())));
        if (!plan.topics().isEmpty()) {
            lines.add("\n" + table(plan.topics()));
            lines.add("records written after a topic's last upload are not restored");
        }
        long empty = plan.topics().stream().filter(topic -> !topic.withRecords()).count();
        if (empty > 0) {
            lines.add(Plural.of(empty, "topic comes", "topics come") + " back empty");
        }
        if (takeOver && !plan.takenOver()) {
            lines.add(
                    "--take-over permanently deletes the backups of cluster %s, and every record that this cluster does not keep: never use it while that cluster may run again"
                            .formatted(plan.source()));
        }
        return String.join("\n", lines);
    }

    private static String table(List<RestoreCluster.Topic> topics) {
        Table table = new Table("TOPIC", "PARTITIONS", "SIZE", "LAST UPLOAD");
        for (RestoreCluster.Topic topic : topics) {
            table.row(
                    topic.name(),
                    topic.partitions(),
                    topic.withRecords() ? ByteSize.of(topic.bytes()) : "-",
                    lastUpload(topic));
        }
        return table.text();
    }

    private static String lastUpload(RestoreCluster.Topic topic) {
        boolean uploaded = topic.uploadAgeMs().isPresent();
        if (!topic.withRecords()) {
            return (uploaded ? "left out" : "not tiered") + ": comes back empty";
        }
        return uploaded ? age(topic.uploadAgeMs().getAsLong()) + " ago" : "never";
    }

    static String progress(RestoreCluster.Response progress) {
        String count =
                progress.completed() + " of " + Plural.of(progress.partitions(), "partition");
        return switch (progress.phase()) {
            case PLANNED, CREATING -> "creating topics: " + count;
            case LOADING -> "loading: " + count + " served";
            case DONE ->
                    "restored: %s served\n%s"
                            .formatted(
                                    count,
                                    progress.takenOver()
                                            ? "this cluster has taken over the objects of cluster "
                                                    + progress.source()
                                            : "this cluster reads, but never deletes, the objects of cluster %s: if that cluster is permanently lost, run this command again with --take-over"
                                                    .formatted(progress.source()));
        };
    }

    /** Names and values in turn. */
    static Object[] fields(RestoreCluster.Response response) {
        Phase phase = response.phase();
        return new Object[] {
            "source", response.source(),
            "backupIndex", response.backupIndex(),
            "backupAgeMs", response.backupAgeMs(),
            "phase", phase.name().toLowerCase(Locale.ROOT),
            "partitions", response.partitions(),
            "completed", response.completed(),
            "takenOver", response.takenOver(),
            "topics", response.topics().stream().map(RestoreText::fields).toList(),
            "warnings", response.warnings()
        };
    }

    private static Map<String, Object> fields(RestoreCluster.Topic topic) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", topic.name());
        fields.put("partitions", topic.partitions());
        fields.put("withRecords", topic.withRecords());
        fields.put("bytes", topic.bytes());
        topic.uploadAgeMs().ifPresent(ms -> fields.put("uploadAgeMs", ms));
        return fields;
    }

    private static String age(long ms) {
        Duration age = Duration.ofMillis(ms);
        if (age.toDays() > 0) {
            return age.toDays() + " d " + age.toHoursPart() + " h";
        }
        if (age.toHours() > 0) {
            return age.toHours() + " h " + age.toMinutesPart() + " min";
        }
        return (age.toMinutes() > 0 ? age.toMinutes() + " min " : "") + age.toSecondsPart() + " s";
    }
}
