package io.mlog.broker.undelete;

import io.mlog.config.SchemaSettings;
import io.mlog.core.kept.KeptHoldings;
import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.features.FeatureContext;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicId;
import io.mlog.protocol.ChangeKeptFiles;
import io.mlog.protocol.DiscardDeletedTopics;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.protocol.ReadKeptFiles;
import io.mlog.protocol.SurveyKeptFiles;
import io.mlog.protocol.UndeleteTopic;
import io.mlog.rpc.UndeleteService;
import io.mlog.services.Feature;
import io.mlog.services.runtime.Workers.OnFailure;
import io.mlog.services.security.Caller;
import io.mlog.services.text.GraceText;
import io.mlog.services.topics.KeptData;
import io.mlog.services.topics.KeptFiles;
import io.mlog.services.topics.TopicService;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Serves the requests about kept data on any broker. It has no state. Any thread; does not block.
 *
 * <p>A request that waits for other brokers occupies one of a few threads, which bounds the memory
 * of their responses. Requests from other brokers use other threads, so two brokers never wait for
 * each other.
 */
public final class Undeletions implements Feature, UndeleteService, KeptData {
    private static final int THREADS = 2;
    private static final int MAX_WAITING = 32;

    private final MetadataLog log;
    private final TopicService topics;
    private final Brokers brokers;
    private final String schemasTopic;
    private final LongSupplier clockMs;
    private final Executor blocking;

    /** Creates the service of a broker whose own kept logs are {@code files}. */
    public Undeletions(FeatureContext broker, KeptFiles files) {
        this(
                broker.log(),
                broker.clientTopics(),
                new Brokers(
                        broker.self().brokerId(),
                        new LocalFiles(
                                broker.self().brokerId(), files, broker.topics(), broker.scans()),
                        broker.client()),
                broker.config().settings().of(SchemaSettings.SCHEMAS_TOPIC),
                broker.clock()::millis,
                broker.workers().bounded("mlog-undelete-", THREADS, MAX_WAITING, OnFailure.LOG));
    }

    Undeletions(
            MetadataLog log,
            TopicService topics,
            Brokers brokers,
            String schemasTopic,
            LongSupplier clockMs,
            Executor blocking) {
        this.log = log;
        this.topics = topics;
        this.brokers = brokers;
        this.schemasTopic = schemasTopic;
        this.clockMs = clockMs;
        this.blocking = blocking;
    }

    @Override
    public CompletableFuture<ListDeletedTopics.Response> list(
            ListDeletedTopics.Request request, Caller caller) {
        if (request.metadataOnly()) {
            return withCurrentImage(
                    brokers.local().worker(),
                    image -> listing(image).page(request, Map.of(), Set.of(), caller));
        }
        return withCurrentImage(
                blocking,
                image -> {
                    Brokers.Responses<SurveyKeptFiles.Response> surveys =
                            brokers.survey(
                                    image,
                                    Brokers.all(image),
                                    new SurveyKeptFiles.Request(
                                            image.appliedIndex(),
                                            Optional.empty(),
                                            request.topic(),
                                            request.after(),
                                            listing(image).lastId(request),
                                            false));
                    return listing(image)
                            .page(request, surveys.received(), surveys.failures().keySet(), caller);
                });
    }

    @Override
    public CompletableFuture<UndeleteTopic.Response> undelete(
            UndeleteTopic.Request request, Caller caller) {
        return withCurrentImage(
                        blocking,
                        image ->
                                new Undeletion(
                                                log,
                                                brokers,
                                                topics.by(caller),
                                                schemasTopic,
                                                image,
                                                request)
                                        .run())
                .thenApply(this::withNotes);
    }

    private UndeleteTopic.Response withNotes(UndeleteTopic.Response response) {
        return response.withNotes(
                GraceText.ofUndeletion(
                                log.image(),
                                response.topicId(),
                                response.newName(),
                                clockMs.getAsLong())
                        .stream()
                        .toList());
    }

    @Override
    public CompletableFuture<DiscardDeletedTopics.Response> discard(
            DiscardDeletedTopics.Request request, Caller caller) {
        return withCurrentImage(
                blocking,
                image -> {
                    discardKept(image, request.entries(), caller);
                    Set<Integer> unreachable = discardSetAside(image, request.entries(), caller);
                    MetadataImage after = log.image();
                    return new DiscardDeletedTopics.Response(
                            request.entries().stream()
                                    .flatMap(entry ->
                                            Listing.discard(after, entry.topicId())
                                                    .filter(each ->
                                                            each.topic().equals(entry.topic()))
                                                    .stream())
                                    .toList(),
                            Brokers.names(after, unreachable));
                });
    }

    @Override
    public CompletableFuture<SurveyKeptFiles.Response> survey(SurveyKeptFiles.Request request) {
        return brokers.local().survey(request);
    }

    @Override
    public CompletableFuture<ReadKeptFiles.Response> read(ReadKeptFiles.Request request) {
        return brokers.local().read(request);
    }

    @Override
    public CompletableFuture<ChangeKeptFiles.Response> change(ChangeKeptFiles.Request request) {
        return brokers.local().change(request);
    }

    @Override
    public KeptFiles local() {
        return brokers.local().files();
    }

    @Override
    public CompletableFuture<KeptHoldings> survey(KeptTopic entry) {
        return withCurrentImage(
                blocking,
                image -> {
                    Brokers.Responses<SurveyKeptFiles.Response> surveys =
                            brokers.survey(
                                    image,
                                    Brokers.all(image),
                                    new SurveyKeptFiles.Request(
                                            image.appliedIndex(),
                                            Optional.of(entry.id()),
                                            Optional.empty(),
                                            Optional.empty(),
                                            Optional.empty(),
                                            false));
                    // After an undeletion, the brokers no longer report the files.
                    if (log.image()
                            .kept()
                            .topic(entry.id())
                            .filter(now -> now.index() == entry.index())
                            .isEmpty()) {
                        throw new MlogException(
                                ErrorCode.UNKNOWN_TOPIC_ID,
                                "the entry with ID %s has changed during the survey"
                                        .formatted(entry.id()));
                    }
                    return listing(image)
                            .holdings(
                                    entry,
                                    Listing.byId(surveys.received())
                                            .getOrDefault(entry.id(), Map.of()),
                                    surveys.failures().keySet());
                });
    }

    private void discardKept(
            MetadataImage image, List<DiscardDeletedTopics.Entry> entries, Caller caller) {
        Map<TopicId, KeptTopic> found = new LinkedHashMap<>();
        for (DiscardDeletedTopics.Entry entry : entries) {
            TopicId id = entry.topicId();
            KeptImage.Returned returned = image.kept().returned().get(id);
            if (returned != null && returned.formerName().equals(entry.topic())) {
                throw new MlogException(
                        ErrorCode.TOPIC_ALREADY_EXISTS,
                        "nothing was discarded, because '%s' (ID %s) has been undeleted"
                                .formatted(entry.topic(), id));
            }
            Optional<KeptTopic> kept =
                    image.kept().topic(id).filter(each -> each.name().equals(entry.topic()));
            if (kept.isPresent()) {
                found.put(id, kept.get());
                // The discard of a deleted topic includes what its retention had removed.
                image.kept().retentionOf(id).ifPresent(each -> found.put(each.id(), each));
            }
        }
        if (found.isEmpty()) {
            return;
        }
        found.values().forEach(each -> caller.requireClusterOrTopic(Operation.DELETE, each.name()));
        CompletableFuture<?> submitted =
                log.submit(
                                new MetadataCommand.ChangeKept(
                                        new KeptStep.Discard(List.copyOf(found.keySet()))))
                        .thenApply(Brokers::done);
        for (KeptTopic each : found.values()) {
            submitted = caller.audited(action(each.id()), resource(each.name()), submitted);
        }
        Brokers.await(submitted);
    }

    /** Returns the brokers that may still have the data. */
    private Set<Integer> discardSetAside(
            MetadataImage image, List<DiscardDeletedTopics.Entry> entries, Caller caller) {
        List<DiscardDeletedTopics.Entry> setAside =
                entries.stream().filter(DiscardDeletedTopics.Entry::setAside).toList();
        if (setAside.isEmpty()) {
            return Set.of();
        }
        Brokers.Responses<ChangeKeptFiles.Response> responses =
                brokers.change(
                        image,
                        Brokers.all(image),
                        new ChangeKeptFiles.Request(
                                image.appliedIndex(), List.of(), List.of(), setAside));
        Set<TopicId> discarded = new HashSet<>();
        responses.received().values().forEach(each -> discarded.addAll(each.discarded()));
        for (DiscardDeletedTopics.Entry each : setAside) {
            if (discarded.contains(each.topicId())) {
                caller.changed(action(each.topicId()), resource(each.topic()));
            } else if (!responses.failures().isEmpty()) {
                caller.changed(
                        action(each.topicId()) + " (outcome unknown)", resource(each.topic()));
            }
        }
        return responses.failures().keySet();
    }

    private static String action(TopicId id) {
        return "discard kept data (ID " + id + ")";
    }

    private static String resource(String topic) {
        return Caller.resource(ResourceType.TOPIC, topic);
    }

    private Listing listing(MetadataImage image) {
        return new Listing(image, clockMs.getAsLong());
    }

    /** An outdated image could report an entry as gone that is still kept. */
    private <T> CompletableFuture<T> withCurrentImage(
            Executor executor, Function<MetadataImage, T> work) {
        return log.barrier()
                .thenCompose(_ -> {
                    try {
                        return CompletableFuture.supplyAsync(
                                () -> work.apply(log.image()), executor);
                    } catch (RejectedExecutionException full) {
                        throw new MlogException(
                                ErrorCode.NOT_READY,
                                "too many requests about deleted topics are waiting; retry later");
                    }
                });
    }
}
