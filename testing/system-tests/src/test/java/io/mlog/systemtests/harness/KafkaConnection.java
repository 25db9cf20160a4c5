package io.mlog.systemtests.harness;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/** Sends Kafka requests exactly as given, without the checks and retries of a client. */
public final class KafkaConnection implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    private final RawConnection socket;
    private int correlationId;

    public KafkaConnection(int port) throws IOException {
        socket = RawConnection.to(port, LIMIT);
    }

    public <T extends ApiMessage> T call(ApiMessage request, int version, Class<T> response)
            throws IOException {
        return response.cast(receive(send(request, version)));
    }

    public RequestHeader send(ApiMessage request, int version) throws IOException {
        RequestHeader header =
                new RequestHeader(
                        ApiKeys.forId(request.apiKey()),
                        (short) version,
                        "script",
                        ++correlationId);
        ByteBuffer buffer =
                RequestUtils.serialize(
                        header.data(), header.headerVersion(), request, (short) version);
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        socket.sendFrame(bytes);
        return header;
    }

    public ApiMessage receive(RequestHeader sent) throws IOException {
        return AbstractResponse.parseResponse(ByteBuffer.wrap(socket.readFrame()), sent).data();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
