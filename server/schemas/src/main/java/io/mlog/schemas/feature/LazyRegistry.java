package io.mlog.schemas.feature;

import io.mlog.config.SchemaSettings;
import io.mlog.core.access.UserGroups;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.features.FeatureContext;
import io.mlog.model.ErrorCode;
import io.mlog.model.FindingCause;
import io.mlog.model.MlogException;
import io.mlog.model.Principals;
import io.mlog.model.Remedy;
import io.mlog.records.BadRecords;
import io.mlog.records.Room;
import io.mlog.schemas.SchemaRegistry;
import io.mlog.services.Feature;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.groups.GroupService;
import io.mlog.services.http.HttpRoutes;
import io.mlog.services.records.ValueValidation;
import io.mlog.services.runtime.Retry;
import io.mlog.services.schemas.RegistryWrites;
import io.mlog.services.schemas.SchemaService;
import io.mlog.services.security.Caller;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The schema registry of a broker, which is created by its first use, or when the broker leads its
 * topic. Until then no class of the registry is loaded, and no thread runs. Any thread.
 */
public final class LazyRegistry implements SchemaService, ValueValidation, RegistryWrites, Feature {
    private static final Retry LOAD_RETRY = Retry.every(10_000);
    private static final String OFF =
            "the schema registry is off on this broker (schema-registry=off)";

    private final FeatureContext broker;

    private final GroupService groups;

    private final AtomicBoolean starting = new AtomicBoolean();
    private final AtomicBoolean leading = new AtomicBoolean();
    private final Object writes = new Object();
    private CompletableFuture<Boolean> lastWrite =
            CompletableFuture.completedFuture(true); // guarded by writes
    private volatile List<String> watched = List.of();
    private volatile boolean unreadable;
    private final CompletableFuture<RunningRegistry> running = new CompletableFuture<>();

    public LazyRegistry(FeatureContext broker, GroupService groups) {
        this.broker = broker;

        this.groups = groups;
    }

    /** The topic's leader follows it, so that its IDs are recorded even if no client uses it. */
    @Override
    public void acted(MetadataImage image) {
        boolean leads =
                SchemaSettings.topicInUse(broker.config().settings())
                        .flatMap(image::topic)
                        .filter(topic ->
                                topic.partitions().getFirst().leader() == broker.self().brokerId())
                        .isPresent();
        if (!leading.getAndSet(leads) && leads) {
            load();
        }
        List<String> names = leads ? extendingValidatedTopics(image) : List.of();
        if (!names.equals(watched)) {
            watched = names;
            var _ = started().thenAccept(registry -> registry.watch(watched));
        }
    }

    /** Topics such as {@code pay-eu}, if {@code pay} has validation. */
    private static List<String> extendingValidatedTopics(MetadataImage image) {
        Set<String> validated =
                image.topicsByName().values().stream()
                        .filter(topic ->
                                !topic.configs()
                                        .getOrDefault(TopicConfigs.SCHEMA_VALIDATION, "off")
                                        .equals("off"))
                        .map(topic -> topic.name() + "-")
                        .collect(Collectors.toSet());
        return validated.isEmpty()
                ? List.of()
                : image.topicsByName().keySet().stream()
                        .filter(name ->
                                validated.contains(name.substring(0, name.lastIndexOf('-') + 1)))
                        .sorted()
                        .toList();
    }

    private void load() {
        var _ =
                LOAD_RETRY.run(
                        broker.timer(),
                        () -> started().thenCompose(SchemaRegistry::load),
                        (_, failure, _) -> {
                            unreadable = failure != null;
                            return failure != null
                                    && leading.get()
                                    && !running.isCompletedExceptionally();
                        });
    }

    @Override
    public List<HttpRoutes> routes() {
        return List.of(RegistryRoutes.of(this, broker.workers()));
    }

    @Override
    public void report(FindingReport report) {
        String topic = SchemaSettings.topicInUse(broker.config().settings()).orElse(null);
        if (topic == null) {
            return;
        }
        if (leading.get() && unreadable) {
            report.notChecked(
                    "Lost schemas were not checked, because " + topic + " cannot be read.");
        }
        if (running.isDone() && !running.isCompletedExceptionally()) {
            running.join().registry().report(report);
        }
        broker.topics()
                .metadata()
                .topic(topic)
                .filter(found -> !SchemasTopic.isUsable(found))
                .ifPresent(found -> reportUnusable(found, report));
        Map<String, Integer> lost = lostIds(topic);
        if (!lost.isEmpty()) {
            String context = Collections.min(lost.keySet());
            report.cluster(
                    FindingReport.Level.WARNING,
                    FindingCause.SCHEMAS_LOST,
                    "The topic %s has lost the schema with ID %d in the context '%s', and possibly others, so their records cannot be decoded. Their IDs are not assigned again. Import the schemas with their old IDs, or give them up with mlog schema accept-loss."
                            .formatted(topic, lost.get(context), context));
        }
    }

    private static void reportUnusable(TopicImage topic, FindingReport report) {
        String problem =
                "No schema can be registered, because the topic %s must have one partition and cleanup.policy=compact. "
                        .formatted(topic.name());
        if (topic.partitions().size() == 1) {
            Remedy compact =
                    Remedy.of("topic alter")
                            .topic(topic.name())
                            .with("--config", "cleanup.policy=compact");
            report.topic(
                    FindingReport.Level.WARNING,
                    FindingCause.SCHEMAS_TOPIC_UNUSABLE,
                    topic.name(),
                    0,
                    problem + "To correct it, run " + compact + ".",
                    compact);
        } else {
            report.topic(
                    FindingReport.Level.WARNING,
                    FindingCause.SCHEMAS_TOPIC_UNUSABLE,
                    topic.name(),
                    0,
                    problem
                            + "If it has no records that you need, delete it. Otherwise, name another topic in the setting schemas-topic.");
        }
    }

    private Map<String, Integer> lostIds(String topic) {
        MetadataImage image = broker.topics().metadata();
        if (image.topic(topic).isEmpty()) {
            return image.schemaIds().stored();
        }
        return leading.get() && running.isDone() && !running.isCompletedExceptionally()
                ? running.join().registry().lostIds()
                : Map.of();
    }

    @Override
    public CompletableFuture<Response> call(Request request) {
        return call(request, false);
    }

    @Override
    public CompletableFuture<Response> forwarded(Request request, UserGroups user, String host) {
        if (request.caller().principal().equals(Principals.NODE)) {
            return call(
                    new Request(
                            request.method(),
                            request.uri(),
                            request.body(),
                            broker.callers().caller(user, host),
                            host),
                    true);
        }
        // Without authentication, a broker cannot be told from a client.
        return call(request, !broker.client().authenticates());
    }

    private CompletableFuture<Response> call(Request request, boolean forwarded) {
        return isOff()
                ? CompletableFuture.completedFuture(
                        new Response(501, "{\"error_code\":501,\"message\":\"" + OFF + "\"}"))
                : started().thenCompose(registry -> registry.call(request, forwarded));
    }

    @Override
    public Decoder decoder(String topic, Caller caller) {
        String name = broker.config().settings().of(SchemaSettings.SCHEMAS_TOPIC);
        if (!isOff() && broker.topics().metadata().topic(name).isPresent()) {
            return new Decoder() {
                private @Nullable Decoder real;

                @Override
                public Optional<Decoded> decode(
                        boolean isKey,
                        @Nullable ByteBuffer header,
                        ByteBuffer bytes,
                        int maxBytes) {
                    if (real == null) {
                        real = started().join().decoder(topic, caller);
                    }
                    return real.decode(isKey, header, bytes, maxBytes);
                }
            };
        }
        Decoded problem =
                new Decoded(
                        OptionalInt.empty(),
                        null,
                        isOff() ? OFF : "the schema registry has no schemas");
        return (isKey, header, bytes, _) ->
                Optional.of(problem)
                        .filter(_ ->
                                !isKey
                                        && (header != null
                                                || (bytes.remaining() > Integer.BYTES
                                                        && bytes.get(bytes.position()) == 0)));
    }

    @Override
    public Encoder encoder(
            String topic, OptionalInt schemaId, Optional<String> message, Caller caller) {
        if (isOff()) {
            throw new MlogException(ErrorCode.POLICY_VIOLATION, OFF);
        }
        return started().join().encoder(topic, schemaId, message, caller);
    }

    @Override
    public Verdict validateNow(String topic, boolean full, ByteBuffer batches, Room room) {
        if (isOff()) {
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION,
                    "topic %s has schema.validation, but %s".formatted(topic, OFF));
        }
        return running.isDone() && !running.isCompletedExceptionally()
                ? running.join().registry().validation().validateNow(topic, full, batches, room)
                : Verdict.LATER;
    }

    @Override
    public CompletableFuture<Optional<BadRecords>> validateLater(
            String principal, String topic, boolean full, ByteBuffer batches) {
        return started()
                .thenCompose(registry ->
                        registry.validation().validateLater(principal, topic, full, batches));
    }

    @Override
    public CompletableFuture<Long> authorize(
            Caller caller, ByteBuffer batches, LongSupplier logEndOffset) {
        // Batches are checked in the order of the calls, which callbacks of the start would
        // reverse.
        synchronized (writes) {
            CompletableFuture<CompletableFuture<Long>> queued =
                    lastWrite
                            .thenCompose(_ -> started())
                            .thenApply(registry ->
                                    registry.writes().authorize(caller, batches, logEndOffset));
            lastWrite = queued.handle((_, _) -> true);
            return queued.thenCompose(result -> result);
        }
    }

    /** Names a schema of the topic with which {@code schema.validation=full} cannot work. */
    public CompletableFuture<Optional<String>> validationObstacle(String topic) {
        return SchemaSettings.topicInUse(broker.config().settings())
                        .flatMap(broker.topics().metadata()::topic)
                        .isEmpty()
                ? CompletableFuture.completedFuture(Optional.empty())
                : started().thenCompose(registry -> registry.validationObstacle(topic));
    }

    private boolean isOff() {
        return broker.config().settings().of(SchemaSettings.SCHEMA_REGISTRY)
                == SchemaSettings.Mode.OFF;
    }

    /** Loading the classes would hold up a network thread. */
    private CompletableFuture<SchemaRegistry> started() {
        if (starting.compareAndSet(false, true)) {
            try {
                running.completeAsync(
                        () -> RunningRegistry.start(broker, groups),
                        task -> broker.workers().start("mlog-schemas-start", task));
            } catch (OutOfMemoryError noThread) {
                starting.set(false);
                return CompletableFuture.failedFuture(noThread);
            }
        }
        return running.thenApply(RunningRegistry::registry);
    }

    @Override
    public void close() {
        if (starting.compareAndSet(false, true)) {
            running.completeExceptionally(
                    new MlogException(ErrorCode.NOT_READY, "the broker is stopping"));
        } else {
            var _ = running.thenAccept(RunningRegistry::close);
        }
    }
}
