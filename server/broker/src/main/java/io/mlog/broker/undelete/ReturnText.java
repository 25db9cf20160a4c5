package io.mlog.broker.undelete;

import io.mlog.core.kept.ReturnPlan;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.RetentionPolicy;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.Plural;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.services.text.GraceText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** States what an undeletion loses or risks, and what its partitions wait for. */
final class ReturnText {
    private static final int MAX_SENTENCES = 20;
    private static final int MAX_PARTITIONS = 10;

    /** The partitions to which each statement applies. */
    private final Map<String, List<Integer>> statements = new LinkedHashMap<>();

    private ReturnText() {}

    /** Empty if exactly the committed records come back, and the undeletion risks nothing. */
    static List<String> warnings(
            MetadataImage image, String cause, Optional<KeptTopic> kept, ReturnPlan plan) {
        ReturnText text = new ReturnText();
        for (int i = 0; i < plan.partitions().size(); i++) {
            ReturnPlan.Partition partition = plan.partitions().get(i);
            for (ReturnPlan.Range range : partition.missing()) {
                text.add(i, missing(range, cause));
            }
            if (!partition.unreachable().isEmpty()) {
                text.add(i, unreachable(image, partition));
            }
        }
        List<String> warnings = text.sentences();
        if (cause.equals(ListDeletedTopics.DELETION)) {
            if (plan.partitions().stream()
                    .flatMap(each -> each.missing().stream())
                    .anyMatch(range -> range.to() == ReturnPlan.UNKNOWN)) {
                warnings.add(
                        kept.filter(it -> image.kept().transactions().containsKey(it.id()))
                                        .isPresent()
                                ? "These partitions skip 2^30 offsets, so that no group skips a new record."
                                : "The offsets of groups can be beyond the end of these partitions: check them, and reset them with 'mlog group seek'.");
            }
        } else if (plan.partitions().stream()
                .allMatch(each -> each.offsets().from() >= each.offsets().to())) {
            warnings.add("No kept record was found, so the topic will be empty.");
        } else if (cause.equals(ListDeletedTopics.TRUNCATION)) {
            warnings.add(
                    "A broker truncated these records from its log. They may never have been committed, and producers may have sent them again.");
        } else if (cause.equals(ListDeletedTopics.UNKNOWN_DIRECTORY)) {
            warnings.add(
                    "The metadata does not know this topic, so partitions or records may be missing, and the last records may never have been committed.");
        }
        if (cause.equals(ListDeletedTopics.RETENTION)
                && plan.partitions().stream().anyMatch(each -> !each.missing().isEmpty())) {
            warnings.add(
                    "Records are not kept if the former retention has removed them too, or if a disk has needed their space.");
        }
        if (kept.filter(entry -> stillCollects(image, entry)).isPresent()) {
            warnings.add(
                    "The topic's retention is %s, which is still less than before. Records that it removes after this undeletion are not kept: if that limit is wrong, correct the retention first."
                            .formatted(retention(image, kept.orElseThrow())));
        }
        return warnings;
    }

    private static String retention(MetadataImage image, KeptTopic entry) {
        return GraceText.limits(
                RetentionPolicy.of(image, image.topic(entry.source()).orElseThrow()));
    }

    /** Empty if every partition has a leader. */
    static List<String> waitingFor(MetadataImage image, TopicImage topic) {
        ReturnText text = new ReturnText();
        for (PartitionImage partition : topic.partitions()) {
            if (!partition.hasLeader()) {
                text.add(
                        partition.partition(),
                        "no leader yet; waiting for the log on %s. See: mlog why topic %s"
                                .formatted(names(image, partition.lastSet()), topic.name()));
            }
        }
        return text.sentences();
    }

    private static boolean stillCollects(MetadataImage image, KeptTopic entry) {
        return entry.cause() instanceof KeptTopic.Retention retention
                && image.topic(retention.source())
                        .filter(topic ->
                                RetentionPolicy.of(image, topic).isShorterThan(retention.former()))
                        .isPresent();
    }

    private static String missing(ReturnPlan.Range range, String cause) {
        if (range.to() != ReturnPlan.UNKNOWN && cause.equals(ListDeletedTopics.DELETION)) {
            return "no reachable broker has an intact copy of the offsets %d to %d. Reading them fails until a replica repairs them, or until you run 'mlog topic accept-loss'."
                    .formatted(range.from(), range.to() - 1);
        }
        return range.to() == ReturnPlan.UNKNOWN
                ? "no in-sync replica has kept its log, so committed records from offset %d on may be missing."
                        .formatted(range.from())
                : "the offsets %d to %d do not come back.".formatted(range.from(), range.to() - 1);
    }

    private static String unreachable(MetadataImage image, ReturnPlan.Partition partition) {
        String names = names(image, partition.unreachable());
        return partition.holders().brokers().stream().anyMatch(partition.unreachable()::contains)
                ? "no response from %s, so it is unknown whether all records remain. There is no leader until the log is online there."
                        .formatted(names)
                : "no response from %s. Records that are kept only there do not come back."
                        .formatted(names);
    }

    private static String names(MetadataImage image, List<Integer> brokers) {
        return String.join(", ", Brokers.names(image, brokers));
    }

    private void add(int partition, String statement) {
        statements.computeIfAbsent(statement, _ -> new ArrayList<>()).add(partition);
    }

    private List<String> sentences() {
        List<String> sentences = new ArrayList<>();
        statements.entrySet().stream()
                .limit(MAX_SENTENCES)
                .forEach(each -> sentences.add(subject(each.getValue()) + ": " + each.getKey()));
        long others =
                statements.values().stream()
                        .skip(MAX_SENTENCES)
                        .flatMap(List::stream)
                        .distinct()
                        .count();
        if (others > 0) {
            sentences.add(
                    "Further problems of this kind affect %s."
                            .formatted(Plural.of(others, "partition")));
        }
        return sentences;
    }

    private static String subject(List<Integer> partitions) {
        return (partitions.size() == 1 ? "Partition " : "Partitions ")
                + partitions.stream()
                        .limit(MAX_PARTITIONS)
                        .map(String::valueOf)
                        .collect(Collectors.joining(", "))
                + (partitions.size() > MAX_PARTITIONS
                        ? " and %d more".formatted(partitions.size() - MAX_PARTITIONS)
                        : "");
    }
}
