package io.mlog.benchmarks.brokers;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/**
 * A blocking connection to one broker, with one Kafka request in flight. It needs far less CPU than
 * Kafka's client, and never turns to another broker. It belongs to one thread.
 */
public final class PlainConnection implements AutoCloseable {
    /** The last version of both Produce and Fetch that names topics. Metadata has it too. */
    private static final short VERSION = 12;

    private static final int TIMEOUT_MS = 60_000;

    private final Socket socket;
    private final DataInputStream in;

    public PlainConnection(Candidate.Node node) throws IOException {
        socket = new Socket("127.0.0.1", node.clientPort());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MS);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    public void send(ApiMessage request) throws IOException {
        RequestHeader header =
                new RequestHeader(ApiKeys.forId(request.apiKey()), VERSION, "benchmark", 0);
        ByteBuffer body =
                RequestUtils.serialize(header.data(), header.headerVersion(), request, VERSION);
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + body.remaining());
        socket.getOutputStream().write(frame.putInt(body.remaining()).put(body).array());
    }

    /** Waits for the next response, and reads it into the empty message. */
    public <T extends ApiMessage> T receive(T response) throws IOException {
        ByteBuffer frame = ByteBuffer.wrap(in.readNBytes(in.readInt()));
        ResponseHeader.parse(
                frame, ApiKeys.forId(response.apiKey()).responseHeaderVersion(VERSION));
        response.read(new ByteBufferAccessor(frame), VERSION);
        return response;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
