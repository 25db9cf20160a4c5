package io.mlog.cli.apply;

import static io.mlog.core.metadata.image.TopicConfigs.CLEANUP_POLICY;
import static io.mlog.core.metadata.image.TopicConfigs.REMOTE_STORAGE_ENABLE;

import io.mlog.client.AdminClient;
import io.mlog.client.ChangePreview;
import io.mlog.config.BrokerConfigs;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.AlterTopic;
import io.mlog.protocol.ListResources;
import io.mlog.protocol.PartitionOffset;
import io.mlog.protocol.PreviewChanges;
import io.mlog.services.topics.RecordLoss;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Finds the warnings for one command's changes, in which an empty value is a reset. They are the
 * brokers' preview. If the brokers are too old for one, or ACLs hide it, they are the {@link
 * RecordLoss} without any counts. A current limit that cannot be read then counts as unlimited, and
 * such a default counts as a risk.
 */
public record LossCheck(AdminClient admin) {
    private static final String NO_PREVIEW =
            "The brokers gave no preview, so the number of records is unknown. Assume that this cannot be undone.";

    /** The user may only alter, or the broker is offline. */
    private static final Set<ErrorCode> UNREADABLE =
            Set.of(
                    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                    ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
                    ErrorCode.BROKER_NOT_AVAILABLE);

    /** The warnings for a change of a topic. */
    public List<String> of(AlterTopic.Request change) {
        return previewOr(
                PreviewChanges.Request.of(change),
                "topic " + change.topic(),
                () -> ofTopic(change.topic(), change.configs()));
    }

    /** The warnings for a change of settings, under mlog's or Kafka's names. */
    public List<String> of(Optional<String> node, Map<String, Optional<String>> settings) {
        return previewOr(
                PreviewChanges.Request.ofSettings(node, settings),
                "every topic that uses the default",
                () -> ofSettings(node, settings));
    }

    /** The warnings for the deletion of topics; empty if the broker is going to reject it. */
    public List<String> ofDeletion(List<String> topics, boolean permanently) {
        return previewOr(
                new PreviewChanges.Request(
                        topics, permanently, List.of(), List.of(), Map.of(), Optional.empty()),
                "topic " + String.join(", ", topics),
                () -> List.of("all its records are deleted"));
    }

    /** The same for the deletion of the records below an offset. */
    public List<String> ofRecords(PartitionOffset before) {
        return previewOr(
                PreviewChanges.Request.ofRecords(List.of(before)),
                "topic " + before.topic(),
                () ->
                        List.of(
                                "the records of partition %d below offset %d are deleted"
                                        .formatted(before.partition(), before.offset())));
    }

    private List<String> previewOr(
            PreviewChanges.Request request, String subject, Supplier<List<String>> reasons) {
        ChangePreview preview = admin.previewChanges(request);
        if (!preview.lines().isEmpty() || (preview.isAvailable() && !preview.isRestricted())) {
            return preview.lines();
        }
        List<String> losses = reasons.get();
        return losses.isEmpty()
                ? List.of()
                : List.of("%s: %s. %s".formatted(subject, String.join("; ", losses), NO_PREVIEW));
    }

    private List<String> ofTopic(String topic, Map<String, Optional<String>> changes) {
        Map<String, String> before = new HashMap<>();
        read(() -> admin.describeTopic(topic).configs())
                .orElse(List.of())
                .forEach(each -> each.value().ifPresent(value -> before.put(each.name(), value)));
        Map<String, String> defaults = defaults(ListResources.Kind.TOPIC);
        // The listed value applies only to new topics.
        defaults.put(REMOTE_STORAGE_ENABLE, "false");
        return losses(before, changes, defaults);
    }

    private List<String> ofSettings(Optional<String> node, Map<String, Optional<String>> settings) {
        Map<String, Optional<String>> changes = new TreeMap<>();
        settings.forEach((name, value) ->
                changes.put(TopicPlanner.configOf(BrokerConfigs.storedName(name)), value));
        changes.keySet().retainAll(RecordLoss.TOPIC_CONFIGS);
        changes.keySet().removeAll(TopicPlanner.NOT_INHERITED.keySet());
        if (changes.isEmpty()) {
            return List.of();
        }
        Map<String, String> before = new HashMap<>();
        read(() -> node.map(admin::describeSettings).orElseGet(admin::describeSettings).configs())
                .orElse(List.of())
                .stream()
                // One broker's override does not show the value of the others.
                .filter(each -> node.isPresent() || !each.source().equals("node"))
                .forEach(each ->
                        each.value()
                                .ifPresent(value ->
                                        before.put(TopicPlanner.configOf(each.name()), value)));
        before.put(CLEANUP_POLICY, "compact,delete");
        return losses(
                before,
                changes,
                node.isPresent() ? Map.of() : defaults(ListResources.Kind.CLUSTER));
    }

    private static List<String> losses(
            Map<String, String> before,
            Map<String, Optional<String>> changes,
            Map<String, String> defaults) {
        List<String> losses = new ArrayList<>();
        Map<String, String> after = new HashMap<>(before);
        changes.forEach((name, value) -> {
            String next = value.orElse(defaults.get(name));
            if (next != null) {
                after.put(name, next);
            } else if (RecordLoss.TOPIC_CONFIGS.contains(name)) {
                losses.add(name + " returns to its default, which may delete records");
            }
        });
        losses.addAll(new RecordLoss(before, after).ofTopic());
        return losses;
    }

    private Map<String, String> defaults(ListResources.Kind kind) {
        Map<String, String> defaults = new HashMap<>();
        read(() ->
                        admin.listResources(new ListResources.Request(kind, Optional.empty()))
                                .defaults())
                .orElse(Map.of())
                .forEach((name, value) -> defaults.put(TopicPlanner.configOf(name), value));
        return defaults;
    }

    private static <T> Optional<T> read(Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (MlogException e) {
            if (UNREADABLE.contains(e.code())) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
