package io.mlog.kafka;

import io.mlog.kafka.admin.AlterConfigsHandler;
import io.mlog.kafka.admin.AlterPartitionReassignmentsHandler;
import io.mlog.kafka.admin.AlterReplicaLogDirsHandler;
import io.mlog.kafka.admin.CreatePartitionsHandler;
import io.mlog.kafka.admin.CreateTopicsHandler;
import io.mlog.kafka.admin.DeleteRecordsHandler;
import io.mlog.kafka.admin.DeleteTopicsHandler;
import io.mlog.kafka.admin.DescribeConfigsHandler;
import io.mlog.kafka.admin.DescribeLogDirsHandler;
import io.mlog.kafka.admin.DescribeProducersHandler;
import io.mlog.kafka.admin.ElectLeadersHandler;
import io.mlog.kafka.admin.IncrementalAlterConfigsHandler;
import io.mlog.kafka.admin.ListConfigResourcesHandler;
import io.mlog.kafka.admin.ListPartitionReassignmentsHandler;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.BrokerAddresses;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.KafkaConnection;
import io.mlog.kafka.api.KafkaLimits;
import io.mlog.kafka.api.KafkaReply;
import io.mlog.kafka.api.RequestReader;
import io.mlog.kafka.metadata.DescribeClusterHandler;
import io.mlog.kafka.metadata.DescribeQuorumHandler;
import io.mlog.kafka.metadata.DescribeTopicPartitionsHandler;
import io.mlog.kafka.metadata.FindCoordinatorHandler;
import io.mlog.kafka.metadata.MetadataHandler;
import io.mlog.kafka.records.FetchHandler;
import io.mlog.kafka.records.FetchSessions;
import io.mlog.kafka.records.ListOffsetsHandler;
import io.mlog.kafka.records.OffsetForLeaderEpochHandler;
import io.mlog.kafka.records.ProduceHandler;
import io.mlog.kafka.security.AlterClientQuotasHandler;
import io.mlog.kafka.security.AlterUserScramCredentialsHandler;
import io.mlog.kafka.security.CreateAclsHandler;
import io.mlog.kafka.security.DeleteAclsHandler;
import io.mlog.kafka.security.DescribeAclsHandler;
import io.mlog.kafka.security.DescribeClientQuotasHandler;
import io.mlog.kafka.security.DescribeUserScramCredentialsHandler;
import io.mlog.kafka.security.SaslAuthenticateHandler;
import io.mlog.kafka.security.SaslHandshakeHandler;
import io.mlog.kafka.transactions.AddOffsetsToTxnHandler;
import io.mlog.kafka.transactions.AddPartitionsToTxnHandler;
import io.mlog.kafka.transactions.DescribeTransactionsHandler;
import io.mlog.kafka.transactions.EndTxnHandler;
import io.mlog.kafka.transactions.InitProducerIdHandler;
import io.mlog.kafka.transactions.ListTransactionsHandler;
import io.mlog.kafka.transactions.WriteTxnMarkersHandler;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.services.Services;
import io.mlog.services.cluster.BrokerService;
import io.mlog.services.cluster.PlacementService;
import io.mlog.services.groups.GroupApi;
import io.mlog.services.groups.GroupService;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.records.RecordService;
import io.mlog.services.records.WaitingFetch;
import io.mlog.services.runtime.Timer;
import io.mlog.services.security.SecurityService;
import io.mlog.services.topics.ConfigService;
import io.mlog.services.topics.TopicService;
import io.mlog.services.transactions.TransactionService;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Readable;
import org.jspecify.annotations.Nullable;

/**
 * Serves the Kafka protocol for one broker: it takes a request frame and produces one reply.
 * Thread-safe; its only state is the fetch and share sessions. It does not order replies: the
 * listener sends the responses of each connection in request order.
 */
public final class KafkaApi {
    private static final int KEY_VERSION_AND_CORRELATION_ID_BYTES = 8;
    private static final String NO_API = "Unknown";

    private final KafkaLimits limits;
    private final ApiVersionsHandler apiVersions;
    private final FetchHandler fetches;
    private final FetchSessions sessions;

    /** By API key; null for an API that is not supported. */
    private final @Nullable ApiHandler<?>[] handlers;

    public KafkaApi(Services services, KafkaLimits limits, MemoryBudget memory, Timer timer) {
        RecordService records = services.records();
        TopicService topics = services.topics();
        GroupService groups = services.groups();
        TransactionService transactions = services.transactions();
        BrokerService broker = services.broker();
        this.limits = limits;
        sessions =
                FetchSessions.within(
                        memory, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));

        BrokerAddresses addresses = new BrokerAddresses(broker);
        fetches =
                new FetchHandler(
                        records, services.replicas(), topics, broker, addresses, sessions, limits);
        List<ApiHandler<?>> others =
                handlers(records, topics, services.placement(), broker, services.configs(), limits);
        others.add(fetches);
        others.add(
                new FindCoordinatorHandler(
                        groups, transactions, services.shares(), topics, addresses));
        others.addAll(new LazyShareHandlers(services, limits, memory, timer).all());
        others.addAll(transactionHandlers(services));
        others.addAll(securityHandlers(services.security()));
        for (GroupApi api : GroupApi.values()) {
            others.add(new GroupRequestHandler(api, groups));
        }
        apiVersions =
                new ApiVersionsHandler(broker, others.stream().map(ApiHandler::versions).toList());
        handlers = new @Nullable ApiHandler<?>[lastKey(apiVersions.ranges()) + 1];
        handlers[ApiVersionsHandler.VERSIONS.key()] = apiVersions;
        others.forEach(handler -> handlers[handler.versions().key()] = handler);
    }

    private static List<ApiHandler<?>> handlers(
            RecordService records,
            TopicService topics,
            PlacementService placement,
            BrokerService broker,
            ConfigService configs,
            KafkaLimits limits) {
        BrokerAddresses addresses = new BrokerAddresses(broker);
        List<ApiHandler<?>> handlers = new ArrayList<>();
        handlers.add(new ProduceHandler(records, topics, addresses, limits));
        handlers.add(new ListOffsetsHandler(records, topics, broker));
        handlers.add(new OffsetForLeaderEpochHandler(records));
        handlers.add(new MetadataHandler(topics, broker, addresses, limits));
        handlers.add(new CreateTopicsHandler(topics, broker, limits));
        handlers.add(new DeleteTopicsHandler(topics, limits));
        handlers.add(new DeleteRecordsHandler(records));
        handlers.add(new DescribeConfigsHandler(topics, broker, configs));
        handlers.add(new AlterConfigsHandler(topics, configs, limits));
        handlers.add(new IncrementalAlterConfigsHandler(topics, configs, limits));
        handlers.add(new CreatePartitionsHandler(topics, limits));
        handlers.add(new DescribeClusterHandler(topics, broker, addresses));
        handlers.add(new DescribeTopicPartitionsHandler(topics, addresses));
        handlers.add(new ElectLeadersHandler(placement));
        handlers.add(new AlterPartitionReassignmentsHandler(placement, topics));
        handlers.add(new ListPartitionReassignmentsHandler(topics));
        handlers.add(new DescribeLogDirsHandler(records, topics, broker));
        handlers.add(new AlterReplicaLogDirsHandler(records, topics, broker));
        handlers.add(new DescribeProducersHandler(records));
        handlers.add(new ListConfigResourcesHandler(topics, broker));

        handlers.add(new DescribeQuorumHandler(broker, topics, System::currentTimeMillis));
        return handlers;
    }

    private static List<ApiHandler<?>> securityHandlers(SecurityService security) {
        return List.of(
                new SaslHandshakeHandler(),
                new SaslAuthenticateHandler(),
                new DescribeUserScramCredentialsHandler(security),
                new AlterUserScramCredentialsHandler(security),
                new DescribeAclsHandler(security),
                new CreateAclsHandler(security),
                new DeleteAclsHandler(security),
                new DescribeClientQuotasHandler(security),
                new AlterClientQuotasHandler(security));
    }

    private static List<ApiHandler<?>> transactionHandlers(Services services) {
        TransactionService transactions = services.transactions();
        return List.of(
                new InitProducerIdHandler(services.broker(), transactions),
                new AddPartitionsToTxnHandler(transactions, services.topics()),
                new AddOffsetsToTxnHandler(transactions),
                new EndTxnHandler(transactions),
                new ListTransactionsHandler(transactions, services.workers()),
                new DescribeTransactionsHandler(transactions),
                new WriteTxnMarkersHandler(transactions));
    }

    private static int lastKey(List<ApiVersionRange> ranges) {
        return ranges.getLast().key();
    }

    /**
     * Handles one request. Never throws because of a client's input.
     *
     * @param request one frame without its 4 length bytes, from position to limit, big-endian. It
     *     may be a heap or direct buffer, must be writable because base offsets are assigned in
     *     place, and is used only until this method returns.
     * @param reply called exactly once, on this thread or another, which it must not block. After
     *     {@code cancel} it is either not called, or called with a reply that must be released. It
     *     is not called for a {@linkplain KafkaConnection#postpone postponed} request.
     * @return a handle to cancel if the connection closes before the reply. The listener keeps it
     *     with the reply's slot in the response queue, and drops both together.
     */
    public WaitingFetch handle(
            ByteBuffer request, KafkaConnection connection, Consumer<KafkaReply> reply) {
        if (connection.expectsBareToken()) {
            SaslAuthenticateHandler.answerBare(request, connection.login(), reply);
            return WaitingFetch.NOT_WAITING;
        }
        return handle(request, connection, reply, this::dispatchMeasured);
    }

    /**
     * Rejects a request that is too large to be read, so that the client learns why.
     *
     * @param beginning the first bytes of the frame, as for {@link #handle}
     * @param why a human-readable reason
     * @param reply called exactly once, before this method returns
     */
    public void reject(
            ByteBuffer beginning,
            String why,
            KafkaConnection connection,
            Consumer<KafkaReply> reply) {
        handle(
                beginning,
                connection,
                reply,
                (handler, request, call) -> {
                    try {
                        readHeader(handler, new ByteBufferAccessor(request), call);
                    } catch (RuntimeException malformed) {
                        call.close(why);
                        return;
                    }
                    call.identify();
                    call.failed("", ErrorCode.MESSAGE_TOO_LARGE.kafkaCode());
                    call.guard(() -> handler.reject(request, call, why));
                });
    }

    /** The action to run for a request of a supported API and version. */
    private interface Step {
        void run(ApiHandler<?> handler, ByteBuffer request, Call call);
    }

    private WaitingFetch handle(
            ByteBuffer request, KafkaConnection connection, Consumer<KafkaReply> reply, Step step) {
        int at = request.position();
        if (request.remaining() < KEY_VERSION_AND_CORRELATION_ID_BYTES) {
            reply.accept(tooShort(request.remaining(), connection));
            return WaitingFetch.NOT_WAITING;
        }
        short key = request.getShort(at);
        short version = request.getShort(at + 2);
        ApiHandler<?> handler = key >= 0 && key < handlers.length ? handlers[key] : null;
        if (handler == null) {
            reply.accept(unsupportedApi(key, version, connection));
            return WaitingFetch.NOT_WAITING;
        }
        Call call =
                new Call(handler.versions(), version, request.getInt(at + 4), connection, reply);
        Optional<String> authenticationError =
                isPreAuthentication(key)
                        ? Optional.empty()
                        : connection.login().refusal(handler.versions().api());
        if (authenticationError.isPresent()) {
            identify(handler, request, call);
            call.failed("", ErrorCode.SASL_AUTHENTICATION_FAILED.kafkaCode());
            call.close(authenticationError.get());
        } else if (handler.versions().contains(version)) {
            step.run(handler, request, call);
        } else if (handler == apiVersions) {
            call.guard(() -> ApiVersionsHandler.answerUnknownVersion(call));
        } else {
            call.close(
                    "only versions "
                            + handler.versions().minVersion()
                            + " to "
                            + handler.versions().maxVersion()
                            + " are supported");
        }
        return call.waiting();
    }

    /**
     * The supported APIs with their versions, ordered by key, exactly as ApiVersions lists them.
     */
    public Set<ApiVersionRange> advertised() {
        return new LinkedHashSet<>(apiVersions.ranges());
    }

    /** Bytes of records that consumers have read from followers. */
    public long followerReadBytes() {
        return fetches.followerBytes();
    }

    /** Number of consumers with a fetch session. */
    public int fetchSessions() {
        return sessions.size();
    }

    /** Number of partitions in all fetch sessions. */
    public int fetchSessionPartitions() {
        return sessions.partitions();
    }

    /** Number of fetch sessions that were evicted. */
    public long fetchSessionEvictions() {
        return sessions.evictions();
    }

    private static boolean isPreAuthentication(short key) {
        return key == ApiKeys.API_VERSIONS.id
                || key == ApiKeys.SASL_HANDSHAKE.id
                || key == ApiKeys.SASL_AUTHENTICATE.id;
    }

    /**
     * Charges the time on the event loop to the request quota, except for authentication requests,
     * which must not be throttled.
     */
    private void dispatchMeasured(ApiHandler<?> handler, ByteBuffer request, Call call) {
        if (call.connection().throttle().isActive()
                && !isPreAuthentication(handler.versions().key())) {
            call.beginWork();
        }
        dispatch(handler, request, call);
        call.endWork();
    }

    private <Q> void dispatch(ApiHandler<Q> handler, ByteBuffer request, Call call) {
        int sizeBytes = request.remaining();
        ByteBuffer body = request;
        Q parsed;
        try {
            RequestReader reader =
                    new RequestReader(
                            request,
                            limits.maxStructureBytes(),
                            limits.maxElements(),
                            handler.maxOfFirstArray());
            readHeader(handler, reader, call);
            // The principal and the client software are not known before authentication.
            if (!isPreAuthentication(handler.versions().key())) {
                call.identify();
            }
            reader.beginBody();
            body = request.duplicate();
            parsed = handler.parse(reader, call.version());
        } catch (MlogException e) {
            ByteBuffer unread = body;
            String why = "request of " + sizeBytes + " bytes rejected: " + e.reason();
            call.failed("", e.code().kafkaCode());
            call.guard(() -> handler.reject(unread, call, why));
            return;
        } catch (RuntimeException e) {
            call.close("malformed request of " + sizeBytes + " bytes: " + e);
            return;
        }
        call.guard(() -> handler.handle(parsed, call));
    }

    /** For a request that is rejected without being parsed. */
    private static void identify(ApiHandler<?> handler, ByteBuffer request, Call call) {
        try {
            readHeader(handler, new ByteBufferAccessor(request.duplicate()), call);
        } catch (RuntimeException malformed) {
            // The client is listed without its ID.
        }
        call.identify();
    }

    private static void readHeader(ApiHandler<?> handler, Readable from, Call call) {
        short version =
                ApiKeys.forId(handler.versions().key()).requestHeaderVersion(call.version());
        call.clientId(new RequestHeaderData(from, version).clientId());
    }

    private static KafkaReply tooShort(int sizeBytes, KafkaConnection connection) {
        return new KafkaReply.Close(
                NO_API,
                "a frame of "
                        + Plural.of(sizeBytes, "byte")
                        + " from "
                        + connection.remoteAddress()
                        + " is shorter than a Kafka request header");
    }

    private static KafkaReply unsupportedApi(short key, short version, KafkaConnection connection) {
        String api = ApiKeys.hasId(key) ? ApiKeys.forId(key).name : NO_API;
        return new KafkaReply.Close(
                NO_API, Call.describe(api, key, version, connection) + "this API is not supported");
    }
}
