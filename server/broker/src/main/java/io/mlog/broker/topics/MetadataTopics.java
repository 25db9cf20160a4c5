package io.mlog.broker.topics;

import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicName;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.partitions.UnopenedReplica;
import io.mlog.services.topics.ConfigChange;
import io.mlog.services.topics.NewTopic;
import io.mlog.services.topics.TopicService;
import io.mlog.tiering.feature.TieringNotices;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Topic administration. Turns requests into commands for the metadata log, and responds once this
 * broker's reconciler has applied them. A validate-only request runs on the {@code previews}
 * executor, because validation may take as long as the change itself. Stateless and thread-safe.
 */
public final class MetadataTopics implements TopicService {
    /**
     * How long to wait for this broker's reconciler. Together with the wait for other brokers, it
     * is less than the clients' default timeout of 30 s.
     */
    private static final int OWN_WAIT_MS = 20_000;

    private static final int OTHERS_WAIT_MS = 5000;
    private static final int CATCH_UP_MS = 2000;

    private final MetadataLog log;
    private final Reconciled reconciled;
    private final HostedPartitions hosted;
    private final Supplier<Defaults> defaults;
    private final TieringRules tiering;
    private final Supplier<TopicId> newTopicIds;
    private final Executor previews;
    private final Others others;

    /** See {@link Reconciler#actedOn(long, boolean)}. */
    @FunctionalInterface
    public interface Reconciled {
        CompletableFuture<MetadataImage> actedOn(long index, boolean withLogs);
    }

    /** Waits for the other brokers to apply a change. */
    @FunctionalInterface
    public interface Others {
        /** There are no other brokers. */
        Others NONE = (index, timeoutMs) -> CompletableFuture.completedFuture(true);

        /**
         * Completes once every other active broker has applied the command at {@code index}, or
         * after {@code timeoutMs}. Never completes exceptionally.
         */
        CompletableFuture<?> actedOn(long index, int timeoutMs);
    }

    /** Computes a topic's configs after a change, at a metadata version. */
    private interface Reconfiguration {
        Map<String, String> after(Map<String, String> before, int metadataVersion);
    }

    /**
     * The broker settings for topic creation.
     *
     * @param autoCreate whether a request for an unknown topic creates it
     * @param partitions the partition count of a topic that is created without one
     */
    public record Defaults(boolean autoCreate, int partitions) {}

    /**
     * Creates a service that submits its commands to {@code log}.
     *
     * @param newTopicIds supplies random topic IDs
     * @param previews runs validations; bounded, and rejects tasks when full
     * @param others the other brokers, which must also have a new partition before it is announced
     */
    public MetadataTopics(
            MetadataLog log,
            Reconciled reconciled,
            HostedPartitions hosted,
            Supplier<Defaults> defaults,
            TieringRules tiering,
            Supplier<TopicId> newTopicIds,
            Executor previews,
            Others others) {
        this.log = log;
        this.reconciled = reconciled;
        this.hosted = hosted;
        this.defaults = defaults;
        this.tiering = tiering;
        this.newTopicIds = newTopicIds;
        this.previews = previews;
        this.others = others;
    }

    @Override
    public MetadataImage metadata() {
        return log.image();
    }

    @Override
    public CompletableFuture<Long> actedOn(long index, long timeoutMs) {
        return actedOn(index, true, timeoutMs);
    }

    @Override
    public CompletableFuture<Long> leadersApplied(long index, long timeoutMs) {
        return actedOn(index, false, timeoutMs);
    }

    private CompletableFuture<Long> actedOn(long index, boolean withLogs, long timeoutMs) {
        return reconciled
                .actedOn(index, withLogs)
                .orTimeout(timeoutMs, TimeUnit.MILLISECONDS)
                .handle((image, failure) -> {
                    if (image == null) {
                        throw new MlogException(
                                ErrorCode.REQUEST_TIMED_OUT,
                                "this broker did not apply metadata index %d within %d ms; it has applied index %d"
                                        .formatted(index, timeoutMs, log.appliedIndex()));
                    }
                    return image.appliedIndex();
                });
    }

    @Override
    public boolean isApplyingMetadata() {
        return log.isApplying() || hosted.rolesIndex() < log.appliedIndex();
    }

    @Override
    public boolean mayLeadSoon(TopicPartition name) {
        Partition replica = hosted.find(name);
        if (replica == null || replica.leadsNow()) {
            return false;
        }
        // The command's result is unknown until it is applied, so this is read before the image.
        boolean applying = log.isApplying();
        PartitionImage known = log.image().partition(name).orElse(null);
        int self = replica.brokerId();
        return known != null
                && (known.leader() == self || (applying && known.isr().contains(self)));
    }

    @Override
    public CompletableFuture<MetadataImage> caughtUp() {
        return log.barrier()
                .thenCompose(index -> reconciled.actedOn(index, false))
                .orTimeout(CATCH_UP_MS, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> log.image());
    }

    @Override
    public CompletableFuture<TopicImage> create(NewTopic topic, boolean validateOnly) {
        boolean hasPartitionCount =
                topic.partitions() != MetadataCommand.DEFAULT || !topic.assignments().isEmpty();
        Map<String, String> configs;
        try {
            configs = tiering.ofNewTopic(topic.name(), topic.configs(), log.image().level());
        } catch (MlogException error) {
            return CompletableFuture.failedFuture(error);
        }
        return configuring(
                Map.of(),
                new MetadataCommand.CreateTopic(
                        topic.name(),
                        newTopicIds.get(),
                        hasPartitionCount ? topic.partitions() : defaults.get().partitions(),
                        topic.replicas(),
                        topic.assignments(),
                        configs),
                validateOnly);
    }

    @Override
    public CompletableFuture<TopicImage> ensureExists(String topic) {
        Optional<TopicImage> known = log.image().topic(topic);
        if (known.isPresent()) {
            return CompletableFuture.completedFuture(known.get());
        }
        if (!defaults.get().autoCreate()) {
            return CompletableFuture.failedFuture(
                    new MlogException(
                            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                            "there is no topic '"
                                    + topic
                                    + "' and --auto-create-topics is off: create it first"));
        }
        try {
            TopicName.check(topic);
        } catch (MlogException error) {
            return CompletableFuture.failedFuture(error);
        }
        return create(NewTopic.withDefaults(topic), false)
                .exceptionallyCompose(failure -> existingTopicOrFailure(topic, failure));
    }

    /** Another request may have created the topic in the meantime. */
    private CompletableFuture<TopicImage> existingTopicOrFailure(String topic, Throwable failure) {
        Throwable cause = MlogException.causeOf(failure);
        if (cause instanceof MlogException error
                && error.code() == ErrorCode.TOPIC_ALREADY_EXISTS) {
            return reconciled
                    .actedOn(log.appliedIndex(), true)
                    .thenApply(image -> image.topic(topic).orElseThrow(() -> error));
        }
        return CompletableFuture.failedFuture(cause);
    }

    @Override
    public CompletableFuture<Void> delete(String topic, TopicId expectedId) {
        return run(new MetadataCommand.DeleteTopic(topic, expectedId), false)
                .thenApply(deleted -> null);
    }

    @Override
    public CompletableFuture<TopicImage> createPartitions(
            String topic, int total, List<List<Integer>> assignments, boolean validateOnly) {
        return run(new MetadataCommand.CreatePartitions(topic, total, assignments), validateOnly);
    }

    @Override
    public CompletableFuture<TopicImage> alterConfigs(
            String topic, List<ConfigChange> changes, boolean validateOnly) {
        try {
            List<ConfigEdit> edits = changes.stream().map(MetadataTopics::edit).toList();
            return reconfigure(
                    topic,
                    (before, metadataVersion) ->
                            TopicConfigs.edited(before, edits, metadataVersion),
                    new MetadataCommand.SetTopicConfigs(topic, edits),
                    validateOnly);
        } catch (MlogException error) {
            return CompletableFuture.failedFuture(error);
        }
    }

    private static ConfigEdit edit(ConfigChange change) {
        String value = change.value();
        if (change.operation() == ConfigChange.Operation.DELETE) {
            return new ConfigEdit.Reset(change.name());
        }
        if (value == null) {
            throw new MlogException(
                    ErrorCode.INVALID_CONFIG,
                    "config " + change.name() + " needs a value for " + change.operation());
        }
        return switch (change.operation()) {
            case APPEND -> new ConfigEdit.Append(change.name(), value);
            case SUBTRACT -> new ConfigEdit.Subtract(change.name(), value);
            case SET, DELETE -> new ConfigEdit.Put(change.name(), value);
        };
    }

    @Override
    public CompletableFuture<TopicImage> replaceConfigs(
            String topic, Map<String, String> configs, boolean validateOnly) {
        return reconfigure(
                topic,
                (_, metadataVersion) -> TopicConfigs.check(configs, metadataVersion),
                new MetadataCommand.ReplaceTopicConfigs(topic, configs),
                validateOnly);
    }

    /**
     * Submits a config change. The tiering rules need the current configs, which another broker may
     * just have changed, so a broker with a remote store first catches up with the metadata log.
     */
    private CompletableFuture<TopicImage> reconfigure(
            String topic, Reconfiguration change, MetadataCommand command, boolean validateOnly) {
        CompletableFuture<MetadataImage> current =
                tiering.hasStore() ? caughtUp() : CompletableFuture.completedFuture(log.image());
        return current.thenCompose(image -> {
            Optional<Map<String, String>> before = image.topic(topic).map(TopicImage::configs);
            if (tiering.hasStore() && before.isPresent()) {
                tiering.check(topic, before.get(), change.after(before.get(), image.level()));
            }

            return configuring(before.orElse(Map.of()), command, validateOnly);
        });
    }

    private CompletableFuture<TopicImage> configuring(
            Map<String, String> before, MetadataCommand command, boolean validateOnly) {
        return run(command, validateOnly)
                .thenApply(topic -> {
                    if (!validateOnly
                            && TopicConfigs.enablesTiering(topic.configs())
                            && !TopicConfigs.enablesTiering(before)) {
                        TieringNotices.warnIfInactive(tiering.hasStore(), List.of(topic.name()));
                    }
                    return topic;
                });
    }

    private CompletableFuture<TopicImage> run(MetadataCommand command, boolean validateOnly) {
        if (validateOnly) {
            return preview(command).thenApply(result -> topicOf(done(result)));
        }
        return log.submit(command)
                .thenApply(MetadataTopics::done)
                .thenCompose(done ->
                        reconciled
                                .actedOn(done.index(), true)
                                .thenApply(image -> requireUsable(topicOf(done), image))
                                .orTimeout(OWN_WAIT_MS, TimeUnit.MILLISECONDS)
                                .exceptionally(failure -> committedResult(done, failure))
                                .thenCompose(topic -> awaitOtherBrokers(command, done, topic)));
    }

    /**
     * Reports a committed change as successful, even if this broker stops before it has applied the
     * change, or is still creating or deleting logs. Clients retry until a partition is ready.
     */
    private static TopicImage committedResult(CommandResult.Done done, Throwable failure) {
        Throwable cause = MlogException.causeOf(failure);
        if (cause instanceof TimeoutException
                || (cause instanceof MlogException error && error.code() == ErrorCode.NOT_READY)) {
            return topicOf(done);
        }
        throw new CompletionException(cause);
    }

    /**
     * Delays the response for new partitions until every active broker has them, or the wait times
     * out.
     */
    private CompletableFuture<TopicImage> awaitOtherBrokers(
            MetadataCommand command, CommandResult.Done done, TopicImage topic) {
        boolean creates =
                command instanceof MetadataCommand.CreateTopic
                        || command instanceof MetadataCommand.CreatePartitions;
        return creates
                ? others.actedOn(done.index(), OTHERS_WAIT_MS).thenApply(all -> topic)
                : CompletableFuture.completedFuture(topic);
    }

    private CompletableFuture<CommandResult> preview(MetadataCommand command) {
        try {
            return CompletableFuture.supplyAsync(
                    () -> MetadataMachine.preview(log.image(), command, log.admission()), previews);
        } catch (RejectedExecutionException full) {
            return CompletableFuture.failedFuture(
                    new MlogException(
                            ErrorCode.REQUEST_TIMED_OUT,
                            "too many requests are waiting for validation; retry later"));
        }
    }

    private static CommandResult.Done done(CommandResult result) {
        return switch (result) {
            case CommandResult.Done done -> done;
            case CommandResult.Refused rejected -> throw rejected.toException();
        };
    }

    private static TopicImage topicOf(CommandResult.Done done) {
        if (done.outcome() instanceof CommandResult.Outcome.Topic(TopicImage topic)) {
            return topic;
        }
        throw new IllegalStateException("unexpected result of a topic command: " + done.outcome());
    }

    /**
     * Fails for a topic that exists in the metadata but cannot be used, because this broker has the
     * only replica of a partition and could not open it.
     */
    private TopicImage requireUsable(TopicImage topic, MetadataImage image) {
        if (image.topic(topic.id()).isEmpty()) {
            return topic; // deleted by this command or a later one
        }
        for (UnopenedReplica each : hosted.unopened()) {
            if (each.topicId().equals(topic.id()) && each.view().replicas().size() == 1) {
                throw new MlogException(
                        ErrorCode.STORAGE_ERROR,
                        "topic '%s' exists, but %s cannot be used yet: %s; it becomes available once this is resolved"
                                .formatted(topic.name(), each.name(), each.reason()));
            }
        }
        return topic;
    }
}
