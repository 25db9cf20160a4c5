package io.mlog.rpc;

import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.DeadLetterConfigs;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicName;
import io.mlog.services.Services;
import io.mlog.services.security.Caller;
import io.mlog.services.security.GrantedCaller;
import io.mlog.services.shares.QueueDefaults;
import io.mlog.services.topics.ConfigChange;
import io.mlog.services.topics.ConfigEntry;
import io.mlog.services.topics.NewTopic;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a share group the {@link QueueDefaults} before a JSON request creates it. Runs on the
 * group's coordinator; any thread; never blocks.
 *
 * <p>The dead-letter topic comes first, then all configs in one command, and the group last. After
 * a failure in between, the group is still new, so the next request completes the steps.
 */
final class NewShareGroups {
    private static final Logger LOG = LoggerFactory.getLogger(NewShareGroups.class);
    private static final String PREFIX_SETTING = "dead-letter-topic-prefix";

    private final Services services;

    /** Workers that start together share one setup, so that they agree on the configs. */
    private final Map<String, CompletableFuture<Void>> running = new ConcurrentHashMap<>();

    NewShareGroups(Services services) {
        this.services = services;
    }

    /** Completes when the group exists, or may be created. Changes no config that is set. */
    CompletableFuture<Void> prepare(Caller caller, String group, Collection<String> topics) {
        if (topics.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return services.groups()
                .describe(group)
                .thenCompose(found ->
                        found.isPresent()
                                ? CompletableFuture.completedFuture(null)
                                : setUpOnce(caller, group, topics.stream().distinct().toList()));
    }

    private CompletableFuture<Void> setUpOnce(Caller caller, String group, List<String> topics) {
        CompletableFuture<Void> mine = new CompletableFuture<>();
        CompletableFuture<Void> other = running.putIfAbsent(group, mine);
        if (other != null) {
            return other;
        }
        // Another broker may just have accepted a config for this group.
        var _ =
                services.topics()
                        .caughtUp()
                        .thenCompose(image -> setUp(caller, group, topics, image))
                        .whenComplete((_, failure) -> {
                            running.remove(group);
                            if (failure == null) {
                                mine.complete(null);
                            } else {
                                mine.completeExceptionally(notCreated(group, failure));
                            }
                        });
        return mine;
    }

    private CompletableFuture<Void> setUp(
            Caller caller, String group, List<String> topics, MetadataImage image) {
        DeadLetterConfigs present = DeadLetterConfigs.of(image, group);
        if (present.stored().containsKey(DeadLetterConfigs.TOPIC)) {
            return configure(caller, group, topics, Optional.empty());
        }
        String name = deadLetterTopic(group, topics);
        return maySetUpDeadLetters(caller, group, topics, name)
                ? provide(caller, name, topics, image)
                        .thenCompose(usable ->
                                configure(
                                        caller,
                                        group,
                                        topics,
                                        usable ? Optional.of(name) : Optional.empty()))
                : configure(caller, group, topics, Optional.empty());
    }

    /** Named after the only topic, as by {@code mlog queue create}, or else after the group. */
    private String deadLetterTopic(String group, List<String> topics) {
        String prefix =
                value(
                                services.configs()
                                        .describe(ConfigOwner.broker(services.broker().brokerId())),
                                PREFIX_SETTING)
                        .filter(text -> !text.isEmpty())
                        .orElse("dlq.");
        String name =
                prefix
                        + (topics.size() == 1 ? topics.getFirst() : group)
                                .replaceAll("[^\\w.-]", "_");
        return name.substring(0, Math.min(name.length(), TopicName.MAX_LENGTH));
    }

    /** A worker that lacks a permission has made no mistake, so this leaves no audit line. */
    private static boolean maySetUpDeadLetters(
            Caller caller, String group, List<String> topics, String deadLetterTopic) {
        return !topics.contains(deadLetterTopic)
                && caller.may(Operation.ALTER_CONFIGS, ResourceType.GROUP, group)
                && caller.may(Operation.WRITE, ResourceType.TOPIC, deadLetterTopic)
                && topics.stream()
                        .allMatch(topic -> caller.may(Operation.READ, ResourceType.TOPIC, topic));
    }

    /** Creates the topic if necessary, and returns whether it accepts dead letters. */
    private CompletableFuture<Boolean> provide(
            Caller caller, String name, List<String> topics, MetadataImage image) {
        if (image.topic(name).isPresent()) {
            return CompletableFuture.completedFuture(QueueDefaults.acceptsDeadLetters(image, name));
        }
        List<TopicImage> sources =
                topics.stream().flatMap(each -> image.topic(each).stream()).toList();
        boolean mayCreate =
                caller.isGrantedOnCluster(Operation.CREATE)
                        || caller.may(Operation.CREATE, ResourceType.TOPIC, name);
        // On a standby, a local topic would keep the link from copying the source's of that name.
        if (!mayCreate || !sources.stream().allMatch(each -> image.links().isWritable(each.id()))) {
            return CompletableFuture.completedFuture(false);
        }
        Map<String, String> configs = new HashMap<>(QueueDefaults.DEAD_LETTER_TOPIC);
        sources.stream()
                .flatMap(each ->
                        value(services.broker().topicConfigs(each), TopicConfigs.MAX_MESSAGE_BYTES)
                                .stream())
                .map(bytes -> QueueDefaults.deadLetterBytes(Long.parseLong(bytes)))
                .max(Long::compare)
                .ifPresent(bytes -> configs.put(TopicConfigs.MAX_MESSAGE_BYTES, bytes.toString()));
        return CompletableFuture.completedFuture(new NewTopic(name, 1, -1, List.of(), configs))
                .thenCompose(topic -> services.topics().by(caller).create(topic, false))
                .thenApply(_ -> true)
                .exceptionallyCompose(failure -> afterFailedCreation(name, failure));
    }

    private CompletableFuture<Boolean> afterFailedCreation(String name, Throwable failure) {
        if (!(MlogException.causeOf(failure) instanceof MlogException error)
                || error.code().retriable()) {
            return CompletableFuture.failedFuture(failure);
        }
        if (error.code() == ErrorCode.TOPIC_ALREADY_EXISTS) {
            return services.topics()
                    .caughtUp()
                    .thenApply(image -> QueueDefaults.acceptsDeadLetters(image, name));
        }
        LOG.warn(
                "the dead-letter topic {} cannot be created, so failed records will wait: {}",
                name,
                error.reason());
        return CompletableFuture.completedFuture(false);
    }

    /**
     * Only dead letters act with a user's permissions, so the other configs need none.
     *
     * @param newTopic the dead-letter topic to set
     */
    private CompletableFuture<Void> configure(
            Caller caller, String group, List<String> topics, Optional<String> newTopic) {
        DeadLetterConfigs present = DeadLetterConfigs.of(services.topics().metadata(), group);
        Map<String, String> missing = QueueDefaults.ofGroup(present.stored());
        newTopic.ifPresent(name -> missing.put(DeadLetterConfigs.TOPIC, name));
        missing.keySet().removeAll(present.stored().keySet());

        Optional<String> topic = present.topic().or(() -> newTopic);
        boolean isAuthor =
                topic.filter(name -> maySetUpDeadLetters(caller, group, topics, name)).isPresent();
        if (topic.isPresent() && !isAuthor) {
            // The readers of another user's dead-letter topic may not be meant to see the records.
            missing.keySet().removeAll(DeadLetterConfigs.NAMES);
        }
        if (missing.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        List<ConfigChange> changes = ConfigChange.setting(missing);
        return caller.audited(
                "set default configs",
                Caller.resource(ResourceType.GROUP, group),
                services.configs()
                        .change(
                                isAuthor ? caller : GrantedCaller.administrator(caller.principal()),
                                ConfigOwner.group(group),
                                changes,
                                false,
                                false));
    }

    private static Optional<String> value(List<ConfigEntry> entries, String name) {
        return entries.stream()
                .filter(entry -> entry.name().equals(name))
                .findFirst()
                .map(ConfigEntry::value)
                .map(String::strip);
    }

    /** Without its configs the group would lose records, so it is not created. */
    private static Throwable notCreated(String group, Throwable failure) {
        return MlogException.causeOf(failure) instanceof MlogException error
                ? new MlogException(
                        error.code().retriable()
                                ? ErrorCode.COORDINATOR_NOT_AVAILABLE
                                : error.code(),
                        "share group '%s' was not created, because its configs cannot be stored: %s"
                                .formatted(group, error.reason()))
                : failure;
    }
}
