package io.mlog.systemtests.links;

import io.mlog.systemtests.harness.ApacheKafka;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.DescribeClusterResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/**
 * Makes one real Kafka broker behave like another source, by changing its responses. It listens on
 * loopback, and replaces the broker's advertised port with its own. Any thread.
 */
final class KafkaRelay implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 64, InetAddress.getLoopbackAddress());
    private final int brokerPort;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final Map<ApiKeys, BiConsumer<AbstractRequest, AbstractResponse>> edits =
            new ConcurrentHashMap<>();
    private final Map<ApiKeys, Errors> rejections = new ConcurrentHashMap<>();
    private volatile Optional<String> clusterId = Optional.empty();

    KafkaRelay(ApacheKafka kafka) throws IOException {
        brokerPort = kafka.port();
        Thread.ofVirtual().start(this::accept);
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    /** Removes the records from the response to each fetch of the topic that the test selects. */
    void withholdRecords(Uuid topicId, String topic, Predicate<FetchRequest> selected) {
        edits.put(
                ApiKeys.FETCH,
                (request, response) ->
                        ((FetchResponse) response)
                                .data().responses().stream()
                                        .filter(each ->
                                                topicId.equals(each.topicId())
                                                        || topic.equals(each.topic()))
                                        .flatMap(each -> each.partitions().stream())
                                        .filter(each -> FetchResponse.recordsSize(each) > 0)
                                        .filter(_ -> selected.test((FetchRequest) request))
                                        .forEach(each -> each.setRecords(MemoryRecords.EMPTY)));
    }

    /** Responds to every fetch as Kafka does when a quota is exceeded. */
    void throttle() {
        edits.put(
                ApiKeys.FETCH,
                (_, response) ->
                        ((FetchResponse) response)
                                .data()
                                .setThrottleTimeMs(200)
                                .setResponses(List.of()));
    }

    /** New connections no longer offer the request. */
    void lack(ApiKeys api) {
        edits.put(
                ApiKeys.API_VERSIONS,
                (_, response) -> {
                    var offered = ((ApiVersionsResponse) response).data().apiKeys();
                    offered.remove(offered.find(api.id));
                });
    }

    /** Responds with the error, and does not pass the request on. */
    void reject(ApiKeys api, Errors error) {
        rejections.put(api, error);
    }

    void reportClusterId(String id) {
        clusterId = Optional.of(id);
    }

    /** Ends the changes of requests and responses. */
    void restore() {
        edits.clear();
        rejections.clear();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                open.add(client);
                Thread.ofVirtual().start(() -> relay(client));
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    private void relay(Socket client) {
        try (client;
                Socket broker = new Socket(InetAddress.getLoopbackAddress(), brokerPort)) {
            while (true) {
                ByteBuffer frame = read(client);
                ByteBuffer body = frame.duplicate();
                RequestHeader header = RequestHeader.parse(body);
                AbstractRequest request =
                        AbstractRequest.parseRequest(
                                        header.apiKey(),
                                        header.apiVersion(),
                                        new ByteBufferAccessor(body))
                                .request;
                Errors error = rejections.get(header.apiKey());
                AbstractResponse response;
                if (error == null) {
                    write(broker, frame);
                    ByteBuffer original = read(broker);
                    response = AbstractResponse.parseResponse(original.duplicate(), header);
                    edit(request, response);
                } else {
                    response = request.getErrorResponse(error.exception());
                }
                ResponseHeader first = header.toResponseHeader();
                write(
                        client,
                        RequestUtils.serialize(
                                first.data(),
                                first.headerVersion(),
                                response.data(),
                                header.apiVersion()));
            }
        } catch (IOException closed) {
            // One side has closed its connection.
        } finally {
            open.remove(client);
        }
    }

    private void edit(AbstractRequest request, AbstractResponse response) {
        if (response instanceof MetadataResponse metadata) {
            metadata.data().brokers().forEach(broker -> broker.setPort(listener.getLocalPort()));
            clusterId.ifPresent(metadata.data()::setClusterId);
        } else if (response instanceof DescribeClusterResponse cluster) {
            cluster.data().brokers().forEach(broker -> broker.setPort(listener.getLocalPort()));
        }
        edits.getOrDefault(request.apiKey(), (_, _) -> {}).accept(request, response);
    }

    private static ByteBuffer read(Socket from) throws IOException {
        DataInputStream in = new DataInputStream(from.getInputStream());
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return ByteBuffer.wrap(frame);
    }

    private static void write(Socket to, ByteBuffer frame) throws IOException {
        to.getOutputStream()
                .write(
                        ByteBuffer.allocate(Integer.BYTES + frame.remaining())
                                .putInt(frame.remaining())
                                .put(frame)
                                .array());
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket each : open) {
            each.close();
        }
    }
}
