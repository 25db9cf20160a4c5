package io.mlog.broker.undelete;

import io.mlog.core.kept.KeptReplica;
import io.mlog.core.kept.ReturnPlan;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.ChangeKeptFiles;
import io.mlog.protocol.DiscardDeletedTopics;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.protocol.ReadKeptFiles;
import io.mlog.protocol.SurveyKeptFiles;
import io.mlog.protocol.SurveyKeptFiles.Total;
import io.mlog.services.topics.KeptFiles;
import io.mlog.services.topics.TopicService;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/** This broker's responses about its own kept files. Any thread; does not block. */
record LocalFiles(int self, KeptFiles files, TopicService topics, Executor worker) {
    private static final long METADATA_WAIT_MS = 4000;

    CompletableFuture<SurveyKeptFiles.Response> survey(SurveyKeptFiles.Request request) {

        return topics.actedOn(request.index(), METADATA_WAIT_MS)
                .thenCompose(_ -> logs(request))
                .thenApplyAsync(found -> response(request, found), worker);
    }

    private CompletableFuture<List<KeptReplica>> logs(SurveyKeptFiles.Request request) {
        if (request.topicId().isPresent()) {
            TopicId id = request.topicId().get();
            return request.verify() ? files.verify(id) : files.list(Set.of(id));
        }
        return files.overview(
                Listing.entries(topics.metadata(), request.topic(), request.after())
                        .map(KeptTopic::id)
                        .takeWhile(id -> Listing.isUpTo(id, request.last()))
                        .limit(ListDeletedTopics.MAX_ENTRIES)
                        .collect(Collectors.toSet()));
    }

    CompletableFuture<ReadKeptFiles.Response> read(ReadKeptFiles.Request request) {
        var partition = new TopicIdPartition(request.topicId(), request.partition());
        return files.read(partition, request.offset(), request.position())
                .thenApply(chunk ->
                        new ReadKeptFiles.Response(
                                Bytes.of(chunk.batches().array(), 0, chunk.batches().limit()),
                                chunk.nextPosition(),
                                chunk.newestMs()));
    }

    CompletableFuture<ChangeKeptFiles.Response> change(ChangeKeptFiles.Request request) {
        List<ReturnPlan.Copy> copies =
                request.copy().stream()
                        .map(it ->
                                new ReturnPlan.Copy(
                                        it.partition(),
                                        it.holder(),
                                        it.source(),
                                        it.startOffset(),
                                        it.endOffset()))
                        .toList();
        CompletableFuture<?> prepared = topics.actedOn(request.index(), METADATA_WAIT_MS);
        for (TopicId id : request.prepare()) {
            if (!copies.isEmpty()) {
                prepared = prepared.thenCompose(_ -> files.copy(id, copies));
            }
            prepared = prepared.thenCompose(_ -> files.prepare(id));
        }
        return prepared.thenCompose(_ -> setAsideAmong(request.discard()))
                .thenCompose(this::discard)
                .thenApply(ChangeKeptFiles.Response::new);
    }

    /** Whether the metadata knows nothing about the ID, so that its files were set aside. */
    static boolean isSetAside(MetadataImage image, TopicId id) {
        return image.topic(id).isEmpty()
                && !image.kept().topics().containsKey(id)
                && !image.kept().discarded().containsKey(id);
    }

    /** The client's permission was checked for the name, so the files must have that name. */
    private CompletableFuture<List<TopicId>> setAsideAmong(
            List<DiscardDeletedTopics.Entry> entries) {
        if (entries.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        Set<DiscardDeletedTopics.Entry> wanted = Set.copyOf(entries);
        return files.list(
                        entries.stream()
                                .map(DiscardDeletedTopics.Entry::topicId)
                                .collect(Collectors.toSet()))
                .thenApply(found ->
                        found.stream()
                                .filter(log ->
                                        wanted.contains(
                                                new DiscardDeletedTopics.Entry(
                                                        log.topic(), log.id(), true)))
                                .map(KeptReplica::id)
                                .filter(id -> isSetAside(topics.metadata(), id))
                                .distinct()
                                .toList());
    }

    private CompletableFuture<List<TopicId>> discard(List<TopicId> ids) {
        CompletableFuture<?> done = CompletableFuture.completedFuture(true);
        for (TopicId id : ids) {
            done = done.thenCompose(_ -> files.discard(id));
        }
        return done.thenApply(_ -> ids);
    }

    private SurveyKeptFiles.Response response(
            SurveyKeptFiles.Request request, List<KeptReplica> found) {
        MetadataImage image = topics.metadata();
        List<KeptReplica> named =
                found.stream()
                        .filter(log -> request.topic().map(nameOf(image, log)::equals).orElse(true))
                        .toList();
        TreeMap<TopicId, List<KeptReplica>> byId = new TreeMap<>(Listing.ORDER);
        for (KeptReplica log : named) {
            if (Listing.isAfter(log.id(), request.after())) {
                byId.computeIfAbsent(log.id(), _ -> new ArrayList<>()).add(log);
            }
        }
        return new SurveyKeptFiles.Response(
                byId.values().stream()
                        .limit(ListDeletedTopics.MAX_ENTRIES)
                        .map(logs -> total(image, logs))
                        .toList(),
                request.topicId().isEmpty()
                        ? List.of()
                        : named.stream().map(LocalFiles::log).toList());
    }

    /** A broker that was offline during an earlier undeletion can have an outdated name. */
    private static String nameOf(MetadataImage image, KeptReplica log) {
        return image.kept().topic(log.id()).map(KeptTopic::name).orElse(log.topic());
    }

    private Total total(MetadataImage image, List<KeptReplica> logs) {
        KeptReplica log = logs.getFirst();
        String cause =
                log.kind() == KeptReplica.Kind.TRUNCATED
                        ? ListDeletedTopics.TRUNCATION
                        : ListDeletedTopics.UNKNOWN_DIRECTORY;
        return new Total(
                log.id(),
                nameOf(image, log),
                isSetAside(image, log.id()) ? Optional.of(cause) : Optional.empty(),
                logs.stream().mapToInt(KeptReplica::partition).max().orElseThrow() + 1,
                logs.stream().mapToLong(KeptReplica::bytes).sum(),
                image.kept()
                        .topic(log.id())
                        .filter(entry -> entry.cause() instanceof KeptTopic.Deletion)
                        .map(entry -> incomplete(entry, logs))
                        .orElse(List.of()));
    }

    private List<SurveyKeptFiles.Incomplete> incomplete(KeptTopic entry, List<KeptReplica> logs) {
        Set<Integer> complete =
                logs.stream()
                        .filter(log ->
                                log.holes().isEmpty() && log.endOffset() >= log.committedOffset())
                        .map(KeptReplica::partition)
                        .collect(Collectors.toSet());
        return entry.partitions().stream()
                .filter(last -> last.lastSet().contains(self))
                .map(PartitionImage::partition)
                .filter(partition -> !complete.contains(partition))
                .map(SurveyKeptFiles.Incomplete::new)
                .toList();
    }

    private static SurveyKeptFiles.Log log(KeptReplica log) {
        return new SurveyKeptFiles.Log(
                log.partition(),
                log.kind().name(),
                log.startOffset(),
                log.endOffset(),
                log.committedOffset(),
                log.exact(),
                log.lastEpoch(),
                log.bytes(),
                log.holes().stream()
                        .map(it -> new SurveyKeptFiles.Hole(it.from(), it.to()))
                        .toList());
    }
}
