package io.mlog.broker;

import io.mlog.model.InternalTopic;
import io.mlog.protocol.CallSchemaRegistry;
import io.mlog.protocol.RequestCodec;
import io.mlog.protocol.ResponseCodec;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/**
 * Stores one rising number in an internal topic, through the feature that owns the topic. Each call
 * goes to one broker and is not retried, so that no client hides a wrong response.
 */
enum StoredNumber {
    GROUP_OFFSET(InternalTopic.CONSUMER_OFFSETS, "group-loader") {
        @Override
        boolean write(int port, Uuid topicId, int number) throws IOException {
            findCoordinator(port, 0, KEY);
            var partition =
                    new OffsetCommitRequestData.OffsetCommitRequestPartition()
                            .setCommittedOffset(number);
            var topic =
                    new OffsetCommitRequestData.OffsetCommitRequestTopic()
                            .setName(TOPIC)
                            .setPartitions(List.of(partition));
            var response =
                    (OffsetCommitResponseData)
                            call(
                                    port,
                                    new OffsetCommitRequestData()
                                            .setGroupId(KEY)
                                            .setTopics(List.of(topic)),
                                    8);
            return response.topics().getFirst().partitions().getFirst().errorCode() == 0;
        }

        @Override
        OptionalLong read(int port, Uuid topicId) throws IOException {
            var topic =
                    new OffsetFetchRequestData.OffsetFetchRequestTopic()
                            .setName(TOPIC)
                            .setPartitionIndexes(List.of(0));
            var response =
                    (OffsetFetchResponseData)
                            call(
                                    port,
                                    new OffsetFetchRequestData()
                                            .setGroupId(KEY)
                                            .setTopics(List.of(topic)),
                                    2);
            return unlessUnavailable(
                    response.errorCode(),
                    () -> response.topics().getFirst().partitions().getFirst().committedOffset());
        }
    },

    SHARE_START_OFFSET(InternalTopic.SHARE_GROUP_STATE, "mlog-share-state") {
        @Override
        boolean write(int port, Uuid topicId, int number) throws IOException {
            findCoordinator(port, 2, KEY + ":" + topicId + ":0");
            // The coordinator chooses the first state epoch, and a reset must exceed it.
            var partition =
                    new InitializeShareGroupStateRequestData.PartitionData()
                            .setStateEpoch(Integer.MAX_VALUE / 2 + number)
                            .setStartOffset(number);
            var topic =
                    new InitializeShareGroupStateRequestData.InitializeStateData()
                            .setTopicId(topicId)
                            .setPartitions(List.of(partition));
            var response =
                    (InitializeShareGroupStateResponseData)
                            call(
                                    port,
                                    new InitializeShareGroupStateRequestData()
                                            .setGroupId(KEY)
                                            .setTopics(List.of(topic)),
                                    0);
            return response.results().getFirst().partitions().getFirst().errorCode() == 0;
        }

        @Override
        OptionalLong read(int port, Uuid topicId) throws IOException {
            var topic =
                    new ReadShareGroupStateSummaryRequestData.ReadStateSummaryData()
                            .setTopicId(topicId)
                            .setPartitions(
                                    List.of(
                                            new ReadShareGroupStateSummaryRequestData
                                                    .PartitionData()));
            var response =
                    (ReadShareGroupStateSummaryResponseData)
                            call(
                                    port,
                                    new ReadShareGroupStateSummaryRequestData()
                                            .setGroupId(KEY)
                                            .setTopics(List.of(topic)),
                                    1);
            var result = response.results().getFirst().partitions().getFirst();
            return unlessUnavailable(result.errorCode(), result::startOffset);
        }
    },

    TRANSACTION_TIMEOUT(InternalTopic.TRANSACTION_STATE, "mlog-transactions") {
        @Override
        boolean write(int port, Uuid topicId, int number) throws IOException {
            findCoordinator(port, 1, KEY);
            var request =
                    new InitProducerIdRequestData()
                            .setTransactionalId(KEY)
                            .setTransactionTimeoutMs(number);
            return ((InitProducerIdResponseData) call(port, request, 4)).errorCode() == 0;
        }

        @Override
        OptionalLong read(int port, Uuid topicId) throws IOException {
            var request = new DescribeTransactionsRequestData().setTransactionalIds(List.of(KEY));
            var state =
                    ((DescribeTransactionsResponseData) call(port, request, 0))
                            .transactionStates()
                            .getFirst();
            return unlessUnavailable(state.errorCode(), state::transactionTimeoutMs);
        }
    },

    HIGHEST_SUBJECT(InternalTopic.SCHEMAS, "mlog-schemas") {
        @Override
        boolean write(int port, Uuid topicId, int number) throws IOException {
            var response =
                    callRegistry(
                            port,
                            "POST",
                            "/subjects/s" + number + "/versions",
                            "{\"schema\":\"\\\"long\\\"\"}");
            return response.status() == 200;
        }

        @Override
        OptionalLong read(int port, Uuid topicId) throws IOException {
            var response = callRegistry(port, "GET", "/subjects", "");
            if (response.status() >= 500) {
                return OptionalLong.empty();
            }
            return OptionalLong.of(
                    Pattern.compile("\"s(\\d+)")
                            .matcher(response.body())
                            .results()
                            .mapToLong(found -> Long.parseLong(found.group(1)))
                            .max()
                            .orElse(-1));
        }
    };

    /** The topic that the offsets refer to. */
    static final String TOPIC = "orders";

    private static final String KEY = "app";

    final String internalTopic;
    final String loaderThread;

    StoredNumber(InternalTopic topic, String loaderThread) {
        this.internalTopic = topic.defaultName();
        this.loaderThread = loaderThread;
    }

    /** Returns whether the broker has acknowledged the number. */
    abstract boolean write(int port, Uuid topicId, int number) throws IOException;

    /** Empty after an error that clients retry. */
    abstract OptionalLong read(int port, Uuid topicId) throws IOException;

    private static OptionalLong unlessUnavailable(short code, LongSupplier number) {
        return switch (Errors.forCode(code)) {
            case NONE -> OptionalLong.of(number.getAsLong());
            case COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR ->
                    OptionalLong.empty();
            default -> throw new AssertionError(Errors.forCode(code));
        };
    }

    /** Creates the internal topic. */
    private static void findCoordinator(int port, int keyType, String key) throws IOException {
        call(
                port,
                new FindCoordinatorRequestData()
                        .setKeyType((byte) keyType)
                        .setCoordinatorKeys(List.of(key)),
                6);
    }

    private static ApiMessage call(int port, ApiMessage request, int version) throws IOException {
        RequestHeader header =
                new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, "test", 1);
        byte[] frame =
                RequestUtils.serialize(
                                header.data(), header.headerVersion(), request, (short) version)
                        .array();
        return AbstractResponse.parseResponse(ByteBuffer.wrap(exchange(port, frame)), header)
                .data();
    }

    private static CallSchemaRegistry.Response callRegistry(
            int port, String method, String uri, String body) throws IOException {
        return callJson(port, new CallSchemaRegistry.Request(method, uri, body, Optional.empty()));
    }

    static <R extends RpcResponse> R callJson(int port, RpcRequest<R> request) throws IOException {
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        RequestCodec.encode(1, request, frame);
        return request.responseType()
                .cast(ResponseCodec.decode(exchange(port, frame.toByteArray())).response());
    }

    private static byte[] exchange(int port, byte[] frame) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream()
                    .write(
                            ByteBuffer.allocate(Integer.BYTES + frame.length)
                                    .putInt(frame.length)
                                    .put(frame)
                                    .array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            return in.readNBytes(in.readInt());
        }
    }
}
