package io.mlog.links.copy;

import io.mlog.core.replication.EpochEnd;
import io.mlog.links.source.Source;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetAndEpoch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NetworkClientUtils;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * One connection to a broker of the source, with its fetch session. It never reconnects, so what
 * was checked about the broker stays valid. Requests block, and throw if the connection fails.
 * Owned by the fetcher's thread.
 */
final class LeaderConnection implements AutoCloseable {
    private static final short FETCH_BY_TOPIC_ID = 13;
    private static final int POLL_MS = 250;
    private static final int MIN_PARTITION_BYTES = 1 << 20;

    /** An offset that the source has returned for a partition, unless there is an error. */
    record Offset(Errors error, OffsetAndEpoch value) {
        static final Offset MISSING = new Offset(Errors.UNKNOWN_SERVER_ERROR, EpochEnd.NONE);
    }

    /**
     * A response, whose records are valid until the memory is released.
     *
     * @param partitions lacks those that have no records and unchanged offsets
     * @param byName whether the source has ignored the topic IDs, as Kafka 2.8 and 3.0 do
     */
    record Fetched(
            Map<TopicPartition, FetchResponseData.PartitionData> partitions,
            long bytes,
            boolean byName) {}

    private final Node node;
    private final NetworkClient client;
    private final ResponseMemory memory;
    private final BooleanSupplier cancelled;
    private final FetchSessionHandler session;

    LeaderConnection(Source source, Node node, ResponseMemory memory, BooleanSupplier cancelled) {
        this.node = node;
        this.memory = memory;
        this.cancelled = cancelled;
        this.session = new FetchSessionHandler(new LogContext(), node.id());
        this.client =
                source.networkClient(new ManualMetadataUpdater(), 1, Integer.MAX_VALUE, memory);
        client.ready(node, Time.SYSTEM.milliseconds());
    }

    ResponseMemory memory() {
        return memory;
    }

    /** Empty if the source has throttled the request or has dropped the session. */
    Optional<Fetched> fetch(List<FetchCursor> cursors, int maxBytes, int maxWaitMs) {
        int partitionBytes =
                Math.max(MIN_PARTITION_BYTES, Integer.highestOneBit(maxBytes / cursors.size()));
        FetchSessionHandler.Builder next = session.newBuilder(cursors.size(), false);
        cursors.forEach(cursor -> next.add(cursor.name(), cursor.request(partitionBytes)));
        FetchSessionHandler.FetchRequestData changes = next.build();
        ClientResponse response =
                send(
                        fetchOf(changes.toSend(), maxBytes, maxWaitMs)
                                .metadata(changes.metadata())
                                .removed(changes.toForget())
                                .replaced(changes.toReplace()));
        return session.handleResponse(
                        (FetchResponse) response.responseBody(),
                        response.requestHeader().apiVersion())
                ? fetched(response, session.sessionTopicNames())
                : Optional.empty();
    }

    /** Fetches outside the session, so that no other partition can take the room of the records. */
    Optional<Fetched> fetchAlone(FetchCursor cursor, int maxBytes, int maxWaitMs) {
        return fetchAlone(cursor, cursor.request(maxBytes), maxWaitMs);
    }

    /** The same for records that were already copied. */
    Optional<Fetched> fetchAt(FetchCursor cursor, long offset, int maxBytes) {
        return fetchAlone(
                cursor,
                new FetchRequest.PartitionData(
                        cursor.partition().sourceId(),
                        offset,
                        FetchRequest.INVALID_LOG_START_OFFSET,
                        maxBytes,
                        Optional.of(cursor.sourceEpoch())),
                0);
    }

    private Optional<Fetched> fetchAlone(
            FetchCursor cursor, FetchRequest.PartitionData request, int maxWaitMs) {
        return fetched(
                        send(fetchOf(Map.of(cursor.name(), request), request.maxBytes, maxWaitMs)),
                        Map.of(request.topicId, cursor.name().topic()))
                .filter(fetched -> fetched.partitions.containsKey(cursor.name()));
    }

    /** The size of the partition on the broker's disks; empty if the broker does not report it. */
    OptionalLong logBytes(FetchCursor cursor) {
        var wanted = new DescribeLogDirsRequestData();
        wanted.topics()
                .add(
                        new DescribableLogDirTopic()
                                .setTopic(cursor.name().topic())
                                .setPartitions(List.of(cursor.name().partition())));
        try {
            return ((DescribeLogDirsResponse)
                            send(new DescribeLogDirsRequest.Builder(wanted)).responseBody())
                    .data().results().stream()
                            .flatMap(directory -> directory.topics().stream())
                            .filter(topic -> topic.name().equals(cursor.name().topic()))
                            .flatMap(topic -> topic.partitions().stream())
                            .filter(each ->
                                    each.partitionIndex() == cursor.name().partition()
                                            && !each.isFutureKey())
                            .mapToLong(each -> each.partitionSize())
                            .max();
        } catch (UnsupportedVersionException unsupported) {
            return OptionalLong.empty();
        }
    }

    private static FetchRequest.Builder fetchOf(
            Map<TopicPartition, FetchRequest.PartitionData> partitions,
            int maxBytes,
            int maxWaitMs) {
        return FetchRequest.Builder.forConsumer(
                        ApiKeys.FETCH.latestVersion(false), maxWaitMs, 1, partitions)
                .setMaxBytes(maxBytes);
    }

    private static Optional<Fetched> fetched(ClientResponse response, Map<Uuid, String> names) {
        FetchResponse body = (FetchResponse) response.responseBody();
        short version = response.requestHeader().apiVersion();
        var partitions = body.responseData(names, version);
        long bytes = partitions.values().stream().mapToLong(FetchResponse::recordsSize).sum();
        return partitions.isEmpty() && body.throttleTimeMs() > 0
                ? Optional.empty()
                : Optional.of(new Fetched(partitions, bytes, version < FETCH_BY_TOPIC_ID));
    }

    /** Sends ListOffsets. */
    Function<FetchCursor, Offset> offsets(List<FetchCursor> cursors, long timestamp) {
        Map<String, ListOffsetsTopic> topics = new HashMap<>();
        for (FetchCursor cursor : cursors) {
            topics.computeIfAbsent(
                            cursor.name().topic(), name -> new ListOffsetsTopic().setName(name))
                    .partitions()
                    .add(
                            new ListOffsetsPartition()
                                    .setPartitionIndex(cursor.name().partition())
                                    .setCurrentLeaderEpoch(cursor.sourceEpoch())
                                    .setTimestamp(timestamp));
        }
        var request =
                ListOffsetsRequest.Builder.forConsumer(true, IsolationLevel.READ_UNCOMMITTED)
                        .setTargetTimes(List.copyOf(topics.values()));
        Map<TopicPartition, Offset> offsets = new HashMap<>();
        for (var topic : ((ListOffsetsResponse) send(request).responseBody()).topics()) {
            for (var each : topic.partitions()) {
                offsets.put(
                        new TopicPartition(topic.name(), each.partitionIndex()),
                        new Offset(
                                Errors.forCode(each.errorCode()),
                                new OffsetAndEpoch(each.offset(), each.leaderEpoch())));
            }
        }
        return cursor -> offsets.getOrDefault(cursor.name(), Offset.MISSING);
    }

    /** Sends OffsetForLeaderEpoch. */
    Function<FetchCursor, Offset> epochEnds(
            List<FetchCursor> cursors, ToIntFunction<FetchCursor> epoch) {
        Map<String, OffsetForLeaderTopic> topics = new HashMap<>();
        for (FetchCursor cursor : cursors) {
            topics.computeIfAbsent(
                            cursor.name().topic(),
                            name -> new OffsetForLeaderTopic().setTopic(name))
                    .partitions()
                    .add(
                            new OffsetForLeaderPartition()
                                    .setPartition(cursor.name().partition())
                                    .setCurrentLeaderEpoch(cursor.sourceEpoch())
                                    .setLeaderEpoch(epoch.applyAsInt(cursor)));
        }
        OffsetForLeaderTopicCollection all = new OffsetForLeaderTopicCollection();
        all.addAll(topics.values());
        var response =
                (OffsetsForLeaderEpochResponse)
                        send(OffsetsForLeaderEpochRequest.Builder.forConsumer(all)).responseBody();
        Map<TopicPartition, Offset> ends = new HashMap<>();
        for (var topic : response.data().topics()) {
            for (var each : topic.partitions()) {
                ends.put(
                        new TopicPartition(topic.topic(), each.partition()),
                        new Offset(
                                Errors.forCode(each.errorCode()),
                                new OffsetAndEpoch(each.endOffset(), each.leaderEpoch())));
            }
        }
        return cursor -> ends.getOrDefault(cursor.name(), Offset.MISSING);
    }

    /**
     * Tells whether the topics of these names still have the linked IDs, and so whether the earlier
     * responses were about the linked topics. Throws if the broker belongs to another cluster.
     */
    Predicate<FetchCursor> sameTopics(Stream<TopicPartition> partitions, String clusterId) {
        List<String> names = partitions.map(TopicPartition::topic).distinct().toList();
        MetadataResponse response =
                (MetadataResponse) send(new MetadataRequest.Builder(names, false)).responseBody();
        if (!clusterId.equals(response.clusterId())) {
            throw new MlogException(
                    ErrorCode.INCONSISTENT_CLUSTER_ID,
                    "%s belongs to cluster %s instead of %s: check the source's advertised.listeners"
                            .formatted(this, response.clusterId(), clusterId));
        }
        return cursor -> {
            var topic = response.data().topics().find(cursor.name().topic());
            return topic != null && topic.topicId().equals(cursor.partition().sourceId());
        };
    }

    /** The client's own timeouts end both waits. */
    private ClientResponse send(AbstractRequest.Builder<?> request) {
        while (!client.isReady(node, Time.SYSTEM.milliseconds())) {
            long throttledMs = client.throttleDelayMs(node, Time.SYSTEM.milliseconds());
            poll(throttledMs > 0 ? Math.min(throttledMs, POLL_MS) : POLL_MS);
        }
        long nowMs = Time.SYSTEM.milliseconds();
        client.send(client.newClientRequest(node.idString(), request, nowMs, true), nowMs);
        while (true) {
            for (ClientResponse response : poll(POLL_MS)) {
                if (response.versionMismatch() != null) {
                    throw response.versionMismatch();
                }
                if (response.hasResponse()) {
                    return response;
                }
            }
        }
    }

    private List<ClientResponse> poll(long timeoutMs) {
        NetworkClientUtils.maybeThrowAuthFailure(client, node);
        if (client.connectionFailed(node) || cancelled.getAsBoolean()) {
            throw memory.shortage()
                    .orElseGet(() ->
                            new MlogException(
                                    ErrorCode.BROKER_NOT_AVAILABLE,
                                    this
                                            + " does not respond: check that it runs, and that every mlog broker can reach this address"));
        }
        return client.poll(timeoutMs, Time.SYSTEM.milliseconds());
    }

    @Override
    public void close() {
        try {
            client.close();
        } finally {
            memory.releaseAll();
        }
    }

    @Override
    public String toString() {
        return "the source's broker %d at %s:%d".formatted(node.id(), node.host(), node.port());
    }
}
