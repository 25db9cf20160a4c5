package io.mlog.cli.cluster;

import io.mlog.cli.terminal.Table;
import io.mlog.model.ByteSize;
import io.mlog.model.Elapsed;
import io.mlog.model.InternalTopics;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.RestoreCluster;
import io.mlog.protocol.RestoreCluster.Phase;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** The plan and the progress of a restore, for people and for scripts. */
final class RestoreText {
    private static final int MOST_NAMED = 10;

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
                                Elapsed.of(plan.backupAgeMs())));
        if (!plan.topics().isEmpty()) {
            lines.add("\n" + table(plan.topics()));
            lines.add("records written after a topic's last upload are not restored");
        }
        long empty = plan.topics().stream().filter(topic -> !topic.withRecords()).count();
        if (empty > 0) {
            lines.add(Plural.of(empty, "topic comes", "topics come") + " back empty");
        }
        List<String> withoutBackup =
                plan.topics().stream()
                        .filter(topic ->
                                topic.withRecords()
                                        ? topic.bytes() == 0
                                        : topic.uploadAgeMs().isEmpty())
                        .map(RestoreCluster.Topic::name)
                        .filter(name -> !InternalTopics.contains(name))
                        .toList();
        if (!withoutBackup.isEmpty()) {
            lines.add("the backup has no records of: " + String.join(", ", withoutBackup));
        }
        int leftOut = plan.topics().stream().mapToInt(topic -> leftOut(topic).size()).sum();
        if (leftOut > 0) {
            lines.add(
                    (empty > 0
                                    ? Plural.of(
                                            leftOut,
                                            "partition of another topic comes",
                                            "partitions of other topics come")
                                    : Plural.of(leftOut, "partition comes", "partitions come"))
                            + " back empty");
        }
        if (plan.incomplete() > 0) {
            lines.add(
                    Plural.of(plan.incomplete(), "partition has", "partitions have")
                            + " missing or unreadable objects");
        }
        if (plan.unchecked() > 0) {
            lines.add(
                    "the objects of %s were not checked"
                            .formatted(Plural.of(plan.unchecked(), "partition")));
        }
        if (takeOver && !plan.takenOver()) {
            lines.add(
                    "--take-over permanently deletes the backups of cluster %s, and its records once this cluster deletes them: never use it while that cluster may run again"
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
            return (uploaded ? "left out" : "not backed up") + ": comes back empty";
        }
        String when = uploaded ? Elapsed.of(topic.uploadAgeMs().getAsLong()) + " ago" : "never";
        return leftOut(topic).isEmpty()
                ? when
                : when
                        + "; partitions left out: "
                        + leftOut(topic).stream()
                                .map(String::valueOf)
                                .collect(Collectors.joining(", "));
    }

    /**
     * @param planned the topics of the plan, which a response with the progress does not repeat
     */
    static String progress(RestoreCluster.Response progress, List<RestoreCluster.Topic> planned) {
        String count =
                progress.completed() + " of " + Plural.of(progress.partitions(), "partition");
        return switch (progress.phase()) {
            case PLANNED, CREATING -> "creating topics: " + count;
            case LOADING -> "loading: " + count + " served";
            case DONE ->
                    "restored: %s served\n%s%s"
                            .formatted(
                                    count,
                                    progress.takenOver()
                                            ? "this cluster has taken over the objects of cluster "
                                                    + progress.source()
                                            : "this cluster reads, but never deletes, the objects of cluster %s: if that cluster is permanently lost, run this command again with --take-over"
                                                    .formatted(progress.source()),
                                    groupAdvice(planned));
        };
    }

    /** The committed offsets of an empty partition are below its log start offset. */
    private static String groupAdvice(List<RestoreCluster.Topic> planned) {
        List<RestoreCluster.Topic> emptied =
                planned.stream()
                        .filter(topic -> !topic.withRecords() || !leftOut(topic).isEmpty())
                        .filter(topic -> !InternalTopics.contains(topic.name()))
                        .toList();
        if (emptied.isEmpty()) {
            return "";
        }
        // An example with partitions keeps users from resetting the intact partitions too.
        RestoreCluster.Topic example =
                emptied.stream()
                        .filter(RestoreCluster.Topic::withRecords)
                        .findFirst()
                        .orElse(emptied.getFirst());
        return """


        restored empty: %s
        a consumer with auto.offset.reset=latest skips the records that are written there before it starts
        reset each affected group before you start its consumers, for example:
          mlog group seek GROUP --topic %s%s --start\
        """
                .formatted(
                        emptyNames(emptied),
                        example.name(),
                        leftOut(example).stream()
                                .map(each -> " --partition " + each)
                                .collect(Collectors.joining()));
    }

    private static String emptyNames(List<RestoreCluster.Topic> emptied) {
        List<String> names = new ArrayList<>();
        for (RestoreCluster.Topic topic : emptied) {
            if (!topic.withRecords()) {
                names.add(topic.name());
            }
            leftOut(topic).forEach(each -> names.add(topic.name() + ":" + each));
        }
        return String.join(", ", names.stream().limit(MOST_NAMED).toList())
                + (names.size() > MOST_NAMED
                        ? " and " + (names.size() - MOST_NAMED) + " more"
                        : "");
    }

    private static List<Integer> leftOut(RestoreCluster.Topic topic) {
        return topic.leftOut().stream().map(TopicPartition::partition).toList();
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
            "unchecked", response.unchecked(),
            "incomplete", response.incomplete(),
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
        if (!leftOut(topic).isEmpty()) {
            fields.put("leftOut", leftOut(topic));
        }
        return fields;
    }
}
