package io.mlog.cli.train;

import io.mlog.model.HostPort;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/**
 * A connection that sends the usual requests of Kafka clients to a broker, one at a time, and
 * checks the error codes of the responses. Kafka's own clients would fill the broker's cache with
 * their classes. Owned by one thread.
 */
final class KafkaTrainingClient implements AutoCloseable {
    private static final int TIMEOUT_MS = 20_000;

    private final Socket socket;
    private final DataInputStream in;
    private int lastId;

    KafkaTrainingClient(HostPort broker) throws IOException {
        socket = new Socket(broker.host(), broker.port());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MS);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1 << 16));
    }

    void apiVersions() throws IOException {
        call(new ApiVersionsRequestData(), 2);
    }

    /** Creates the topic if it does not exist. */
    void metadata(String topic) throws IOException {
        call(
                new MetadataRequestData()
                        .setTopics(List.of(new MetadataRequestTopic().setName(topic))),
                8);
    }

    void initProducerId() throws IOException {
        call(
                new InitProducerIdRequestData()
                        .setTransactionalId(null)
                        .setTransactionTimeoutMs(TIMEOUT_MS),
                1);
    }

    /** Appends a batch to partition 0. */
    void produce(String topic, int acks, ByteBuffer batch) throws IOException {
        var partition = new PartitionProduceData().setRecords(MemoryRecords.readableRecords(batch));
        var request = new ProduceRequestData().setAcks((short) acks).setTimeoutMs(TIMEOUT_MS);
        request.topicData()
                .add(new TopicProduceData().setName(topic).setPartitionData(List.of(partition)));
        call(request, 7);
    }

    /** Reads partition 0 from {@code offset} on. */
    void fetch(String topic, long offset, int maxBytes) throws IOException {
        var partition = new FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(maxBytes);
        var fetched = new FetchTopic().setTopic(topic).setPartitions(List.of(partition));
        call(
                new FetchRequestData()
                        .setMaxWaitMs(TIMEOUT_MS / 2)
                        .setMinBytes(1)
                        .setTopics(List.of(fetched)),
                11);
    }

    void listOffsets(String topic) throws IOException {
        var partition =
                new ListOffsetsPartition().setTimestamp(ListOffsetsRequest.EARLIEST_TIMESTAMP);
        var listed = new ListOffsetsTopic().setName(topic).setPartitions(List.of(partition));
        call(new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(listed)), 5);
    }

    /** Sends a request, and throws if the response has an error. */
    ApiMessage call(ApiMessage request, int version) throws IOException {
        return call(request, version, Errors.NONE);
    }

    /** Sends a request, and throws if the response has another error than the expected one. */
    ApiMessage call(ApiMessage request, int version, Errors expected) throws IOException {
        ApiKeys api = ApiKeys.forId(request.apiKey());
        RequestHeader header = new RequestHeader(api, (short) version, "mlog-train", ++lastId);
        ByteBuffer bytes =
                RequestUtils.serialize(
                        header.data(), header.headerVersion(), request, header.apiVersion());
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + bytes.remaining());
        socket.getOutputStream().write(frame.putInt(bytes.remaining()).put(bytes).array());

        AbstractResponse response =
                AbstractResponse.parseResponse(
                        ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
        Set<Errors> errors = response.errorCounts().keySet();
        if (!Set.of(expected).containsAll(errors)) {
            throw new IOException(
                    api + " returned " + errors + ", but " + expected + " was expected");
        }
        return response.data();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
