package io.mlog.schemas.feature;

import io.mlog.config.SchemaSettings;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.LinksImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.SchemaIds;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.features.FeatureContext;
import io.mlog.features.FencingRecordService;
import io.mlog.features.InternalTopicCreation;
import io.mlog.features.client.Lane;
import io.mlog.features.client.Route;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.InternalTopic;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.Partition;
import io.mlog.protocol.Authenticate;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.CallSchemaRegistry;
import io.mlog.protocol.DescribeGroup;
import io.mlog.protocol.ForwardSchemaChange;
import io.mlog.protocol.NewRecord;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.schemas.log.RegistryLog;
import io.mlog.schemas.state.IdMarks;
import io.mlog.services.groups.GroupService;
import io.mlog.services.schemas.RegistryApi;
import io.mlog.services.topics.NewTopic;
import io.mlog.services.topics.RegistryAccess;
import io.mlog.services.topics.TopicService;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The registry's topic: read and written here while this broker leads it, otherwise at its leader.
 */
final class SchemasTopic implements RegistryLog {

    private static final int COMMIT_TIMEOUT_MS = 5000;

    private static final int MAX_BATCH_BYTES =
            Integer.parseInt(InternalTopic.SCHEMAS.configs().get(TopicConfigs.MAX_MESSAGE_BYTES));
    private static final Lane CHANGES =
            Lane.json("registry-changes", SchemasReader.MAX_RESPONSE_BYTES);

    private final FeatureContext broker;
    private final TopicService topics;
    private final GroupService groups;
    private final TopicPartition partition;
    private final Route leader;
    private final SchemasReader reader;
    private final InternalTopicCreation creation;

    /**
     * @param thread may wait for the disk
     */
    SchemasTopic(FeatureContext broker, TopicService topics, GroupService groups, Executor thread) {
        this.broker = broker;
        this.topics = topics;
        this.groups = groups;
        partition =
                new TopicPartition(broker.config().settings().of(SchemaSettings.SCHEMAS_TOPIC), 0);
        leader = Route.toLeader(topics::metadata, partition);
        reader = new SchemasReader(broker, topics, partition, leader, thread);

        creation =
                new InternalTopicCreation(
                        topics,
                        NewTopic.internal(
                                InternalTopic.SCHEMAS,
                                topic(),
                                broker.config().groups().offsetsReplicas()));
    }

    @Override
    public String clusterId() {
        return topics.metadata().clusterId();
    }

    @Override
    public String topic() {
        return partition.topic();
    }

    @Override
    public CompletableFuture<Page> read(long offset) {
        return reader.read(offset);
    }

    @Override
    public Optional<Bytes> valueInReplica(long offset) {
        return reader.valueInReplica(offset);
    }

    @Override
    public Optional<Bytes> valueAtLeader(long offset) {
        return reader.valueAtLeader(offset);
    }

    @Override
    public CompletableFuture<Long> startOffset() {
        return reader.startOffset();
    }

    @Override
    public boolean leads() {
        return reader.leads();
    }

    @Override
    public CompletableFuture<Void> prepareChange() {
        if (broker.config().settings().of(SchemaSettings.SCHEMA_REGISTRY)
                != SchemaSettings.Mode.AUTO) {
            return CompletableFuture.failedFuture(
                    notPermitted(
                            "the schema registry is read-only on this broker (schema-registry=read)"));
        }
        LinksImage links = topics.metadata().links();
        TopicId id = topicId();
        if (!links.isWritable(id)) {
            return CompletableFuture.failedFuture(
                    notPermitted(
                            links.fencedBy(id)
                                    .map(
                                            "the schema registry is read-only, because it was cut over to cluster %s: send changes to that cluster"
                                                    ::formatted)
                                    .orElseGet(() ->
                                            "the schema registry is read-only, because %s belongs to link %s: send changes to the registry of the link's source"
                                                    .formatted(
                                                            topic(),
                                                            links.topic(id)
                                                                    .orElseThrow()
                                                                    .link()))));
        }
        return creation.topic()
                .thenAccept(topic -> {
                    if (!isUsable(topic)) {
                        throw notPermitted(
                                "the topic %s must have one partition and cleanup.policy=compact to store schemas: correct it, or name another in the setting schemas-topic"
                                        .formatted(topic()));
                    }
                });
    }

    /**
     * A link truncates only a FOLLOWING topic, and raises the leader epoch before and after. A
     * reverse link may come and go between two reads, but leaves the epoch higher by at least its
     * margin.
     */
    @Override
    public int truncationEpoch() {
        MetadataImage image = topics.metadata();
        int epoch = image.partition(partition).map(PartitionImage::leaderEpoch).orElse(0);
        return image.links()
                .topic(topicId())
                .map(linked ->
                        linked.state() == LinkState.FOLLOWING ? epoch : linked.promotionEpoch())
                .orElse(epoch / LinkedTopic.EPOCH_MARGIN);
    }

    static boolean isUsable(TopicImage topic) {
        return topic.partitions().size() == 1 && !TopicSettings.of(topic, Map.of()).delete();
    }

    private TopicId topicId() {
        return topics.metadata().topic(topic()).map(TopicImage::id).orElse(TopicId.ZERO);
    }

    @Override
    public int highestReserved(String context) {
        return broker.log().image().schemaIds().highest(context);
    }

    @Override
    public CompletableFuture<Void> reserve(Map<String, Integer> highestIds) {
        return submit(new MetadataCommand.RaiseSchemaIds(reservation(highestIds)));
    }

    static SchemaIds reservation(Map<String, Integer> highestIds) {
        Map<String, Integer> named = new HashMap<>(highestIds);
        int floor = Objects.requireNonNullElse(named.remove(IdMarks.FLOOR), 0);
        // Merging limits the size of the command.
        return SchemaIds.NONE.with(new SchemaIds(floor, named));
    }

    @Override
    public Map<String, Integer> storedIds() {
        return broker.log().image().schemaIds().stored();
    }

    @Override
    public CompletableFuture<Void> setStoredIds(Map<String, Integer> ids) {
        Map<String, Integer> limited = SchemaIds.NONE.withStored(ids).stored();
        return limited.equals(storedIds())
                ? CompletableFuture.completedFuture(null)
                : submit(new MetadataCommand.SetStoredSchemaIds(limited));
    }

    private CompletableFuture<Void> submit(MetadataCommand command) {
        return broker.log()
                .submit(command)
                .thenAccept(result -> {
                    if (result instanceof CommandResult.Refused refused) {
                        throw refused.toException();
                    }
                });
    }

    @Override
    public boolean separatesMapEntries() {
        MetadataImage image = broker.log().image();
        return image.defaults().sinceBootstrap()
                && image.links().isWritable(topicId())
                && broker.config().settings().of(SchemaSettings.SCHEMA_REGISTRY)
                        == SchemaSettings.Mode.AUTO;
    }

    @Override
    public boolean hasTopic(String name) {
        return topics.metadata().topic(name).isPresent();
    }

    @Override
    public boolean validatesFully(String topic) {
        return topics.metadata()
                .topic(topic)
                .map(found -> found.configs().get(TopicConfigs.SCHEMA_VALIDATION))
                .filter(value -> value.trim().equals("full"))
                .isPresent();
    }

    @Override
    public List<String> subjectTopics(String topic) {
        return topics.metadata()
                .topic(topic)
                .map(found -> found.configs().get(TopicConfigs.SCHEMA_SUBJECT_TOPIC))
                .map(String::trim)
                .filter(other -> !other.isEmpty())
                .map(other -> List.of(topic, other))
                .orElseGet(() -> List.of(topic));
    }

    private HostPort addressOf(int brokerId) {
        BrokerImage other = topics.metadata().brokers().get(brokerId);
        if (other == null) {
            throw new MlogException(
                    ErrorCode.COORDINATOR_NOT_AVAILABLE,
                    "broker " + brokerId + " is not registered");
        }
        return other.rpcAddress();
    }

    @Override
    public CompletableFuture<Void> requireNoOtherWriter() {
        // Asking for a coordinator would create the topic of the groups.
        if (topics.metadata().topic(InternalTopics.CONSUMER_OFFSETS).isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return groups.coordinatorOf(RegistryAccess.GROUP)
                .thenCompose(this::hasMembers)
                .thenAccept(active -> {
                    if (active) {
                        throw notPermitted(
                                "another schema registry is running, since the group '%s' has members: send changes to that registry, or stop it"
                                        .formatted(RegistryAccess.GROUP));
                    }
                });
    }

    /** Anyone with READ on the group can join it as a consumer. */
    private static boolean areRegistries(String protocolType, List<?> members) {
        return protocolType.equals(RegistryAccess.PROTOCOL_TYPE) && !members.isEmpty();
    }

    private CompletableFuture<Boolean> hasMembers(int coordinator) {
        if (coordinator == broker.self().brokerId()) {
            return groups.describe(RegistryAccess.GROUP)
                    .thenApply(group ->
                            group.filter(known ->
                                            areRegistries(
                                                    known.listing().protocolType(),
                                                    known.members()))
                                    .isPresent());
        }
        return broker.client()
                .call(
                        SchemasReader.READS,
                        () -> addressOf(coordinator),
                        new DescribeGroup.Request(RegistryAccess.GROUP),
                        SchemasReader.READ_TIMEOUT_MS)
                .thenApply(group -> areRegistries(group.protocolType(), group.members()))
                .exceptionallyCompose(failure ->
                        MlogException.causeOf(failure) instanceof MlogException refusal
                                        && refusal.code() == ErrorCode.GROUP_ID_NOT_FOUND
                                ? CompletableFuture.completedFuture(false)
                                : CompletableFuture.failedFuture(failure));
    }

    @Override
    public CompletableFuture<Void> append(
            TopicId topicId, long endOffset, List<NewRecord> records) {
        requireMetadata();
        Partition hosted = broker.hosted().find(partition);
        if (hosted == null || !hosted.topicId().equals(topicId)) {
            throw new MlogException(
                    ErrorCode.NOT_LEADER, "this broker has no current replica of " + partition);
        }
        RecordBatchBuilder batch = new RecordBatchBuilder(1024, MAX_BATCH_BYTES);
        long nowMs = System.currentTimeMillis();
        for (NewRecord record : records) {
            if (!batch.append(nowMs, view(record.key()), view(record.value()), List.of())) {
                throw new MlogException(
                        ErrorCode.MESSAGE_TOO_LARGE,
                        "the change needs more than %d bytes of records: use a smaller schema, or delete versions one by one"
                                .formatted(MAX_BATCH_BYTES));
            }
        }
        return hosted.writer().appendAt(endOffset, batch.build(), COMMIT_TIMEOUT_MS);
    }

    /** An isolated broker may have been replaced as the leader. */
    private void requireMetadata() {
        if (broker.records().isFenced(FencingRecordService.Cause.METADATA)) {
            throw SchemasReader.lostContact();
        }
    }

    static @Nullable ByteBuffer view(@Nullable Bytes bytes) {
        return bytes == null ? null : bytes.asByteBuffer();
    }

    @Override
    public CompletableFuture<RegistryApi.Response> forward(RegistryApi.Request request) {
        Authenticate.OnBehalfOf caller =
                new Authenticate.OnBehalfOf(request.caller().principal(), request.host());
        // Without a leader this throws, so the caller knows that nothing was sent.
        Route current = Route.to(leader.address());
        List<String> groups = request.caller().groups();

        return groups.isEmpty()
                ? broker.client()
                        .call(
                                CHANGES,
                                current,
                                new CallSchemaRegistry.Request(
                                        request.method(),
                                        request.uri(),
                                        request.body(),
                                        Optional.of(caller)),
                                FORWARD_TIMEOUT_MS)
                        .thenApply(done -> new RegistryApi.Response(done.status(), done.body()))
                : broker.client()
                        .call(
                                CHANGES,
                                current,
                                new ForwardSchemaChange.Request(
                                        request.method(),
                                        request.uri(),
                                        request.body(),
                                        caller,
                                        groups),
                                FORWARD_TIMEOUT_MS)
                        .thenApply(done -> new RegistryApi.Response(done.status(), done.body()));
    }

    private static MlogException notPermitted(String why) {
        return new MlogException(ErrorCode.POLICY_VIOLATION, why);
    }
}
