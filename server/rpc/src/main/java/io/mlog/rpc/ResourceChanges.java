package io.mlog.rpc;

import io.mlog.core.access.AccessEdit;
import io.mlog.core.metadata.DeletionProtection;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicId;
import io.mlog.protocol.AlterResources;
import io.mlog.protocol.AlterResources.Change;
import io.mlog.protocol.AlterResources.Failure;
import io.mlog.protocol.AlterTopic;
import io.mlog.services.Services;
import io.mlog.services.security.Caller;
import io.mlog.services.topics.ConfigChange;
import io.mlog.services.topics.ConfigNames;
import io.mlog.services.topics.NewTopic;
import io.mlog.services.topics.TopicChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** AlterResources. The services authorize and audit each change. */
final class ResourceChanges {
    private static final int BROKER_DEFAULT = -1;

    private final Services services;

    ResourceChanges(Services services) {
        this.services = services;
    }

    void addTo(RequestHandlers requests) {
        requests.on(
                AlterResources.Request.class,
                (request, call) -> startNext(request, new ArrayList<>(), call));
    }

    /**
     * Starts one change in each turn of the event loop, so that other connections do not wait for
     * all.
     */
    private void startNext(
            AlterResources.Request request,
            List<CompletableFuture<Optional<Failure>>> started,
            Call call) {
        int index = started.size();
        if (index == request.changes().size()) {
            call.answerWhenDone(
                    CompletableFuture.allOf(started.toArray(CompletableFuture<?>[]::new)),
                    _ ->
                            new AlterResources.Response(
                                    started.stream()
                                            .flatMap(each -> each.join().stream())
                                            .toList()));
            return;
        }
        started.add(
                CompletableFuture.completedFuture(request.changes().get(index))
                        .thenCompose(change ->
                                start(change, call.caller(), request.validateOnly())
                                        .thenApply(_ -> Optional.<Failure>empty()))
                        .exceptionallyCompose(error ->
                                MlogException.causeOf(error) instanceof MlogException rejected
                                        ? CompletableFuture.completedFuture(
                                                Optional.of(
                                                        new Failure(
                                                                index,
                                                                rejected.code().name(),
                                                                rejected.reason())))
                                        : CompletableFuture.failedFuture(error)));
        call.executeLater(() -> startNext(request, started, call));
    }

    private CompletableFuture<?> start(Change change, Caller caller, boolean validateOnly) {
        TopicChanges topics = services.topics().by(caller);
        String name = change.name();
        return switch (change.action()) {
            case CREATE_TOPIC -> topics.create(newTopic(change), validateOnly);
            case ALTER_TOPIC ->
                    TopicHandler.altered(
                            new AlterTopic.Request(name, change.partitions(), change.configs()),
                            topics,
                            validateOnly);
            case DELETE_TOPIC ->
                    validateOnly ? checkDeletion(name, caller) : topics.delete(name, TopicId.ZERO);
            case ALTER_CONFIGS ->
                    services.configs()
                            .changeBy(
                                    caller,
                                    name.isEmpty()
                                            ? ConfigOwner.ALL_BROKERS
                                            : ConfigOwner.group(name),
                                    configs(change),
                                    false,
                                    validateOnly);
            case ALTER_QUOTA -> services.security().change(caller, quotas(change), validateOnly);
            case ALTER_ACLS ->
                    services.security()
                            .change(
                                    caller,
                                    Stream.<AccessEdit>concat(
                                                    change.remove().stream()
                                                            .map(AccessEdit.RemoveAcl::new),
                                                    change.add().stream()
                                                            .map(AccessEdit.AddAcl::new))
                                            .toList(),
                                    validateOnly);
            case REQUIRE -> {
                if (name.isEmpty()) {
                    caller.requireCluster(change.operation().orElseThrow());
                } else {
                    caller.require(change.operation().orElseThrow(), ResourceType.TOPIC, name);
                }
                yield CompletableFuture.completedFuture(true);
            }
        };
    }

    private CompletableFuture<?> checkDeletion(String topic, Caller caller) {
        caller.requireClusterOrTopic(Operation.DELETE, topic);
        InternalTopics.refuse(topic, "it cannot be deleted");
        MetadataImage image = services.topics().metadata();
        DeletionProtection.requireNone(
                image,
                image.topic(topic).orElseThrow(() -> TopicHandler.unknown(topic)),
                "it cannot be deleted");
        if (!image.defaultsInEffect().deletesTopics()) {
            throw new MlogException(
                    ErrorCode.TOPIC_DELETION_DISABLED,
                    "delete-topic-enable is false: to allow deletions, run mlog config --set delete-topic-enable=true");
        }
        return CompletableFuture.completedFuture(true);
    }

    private static NewTopic newTopic(Change change) {
        change.configs().keySet().forEach(ConfigNames::requireKnown);
        return new NewTopic(
                change.name(),
                change.partitions().orElse(BROKER_DEFAULT),
                change.replicas().orElse(BROKER_DEFAULT),
                List.of(),
                ConfigChange.values(configs(change)));
    }

    private static List<ConfigChange> configs(Change change) {
        return change.configs().entrySet().stream()
                .map(each -> ConfigHandler.change(each.getKey(), each.getValue()))
                .toList();
    }

    private static List<AccessEdit> quotas(Change change) {
        QuotaEntity entity = change.entity().orElseThrow();
        List<AccessEdit> edits = new ArrayList<>();
        change.configs()
                .forEach((name, value) -> {
                    QuotaKey key = QuotaKey.ofKafkaName(name);
                    try {
                        edits.add(
                                value.isEmpty()
                                        ? new AccessEdit.RemoveQuota(entity, key)
                                        : new AccessEdit.SetQuota(
                                                entity, key, Double.parseDouble(value.get())));
                    } catch (NumberFormatException e) {
                        throw new MlogException(
                                ErrorCode.INVALID_REQUEST, name + " must be a number");
                    }
                });
        return edits;
    }
}
