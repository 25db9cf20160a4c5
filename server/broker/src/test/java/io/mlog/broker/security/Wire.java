package io.mlog.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.ScramMechanism;
import io.mlog.protocol.Authenticate;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.RequestCodec;
import io.mlog.protocol.ResponseCodec;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.mlog.protocol.ScramClient;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/** A connection on which a test writes each frame itself. */
final class Wire implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;

    Wire(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(40_000);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
    }

    void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    void send(byte[] payload) throws IOException {
        write(ByteBuffer.allocate(4 + payload.length).putInt(payload.length).put(payload).array());
    }

    byte[] receive() throws IOException {
        return in.readNBytes(in.readInt());
    }

    byte[] ask(byte[] payload) throws IOException {
        send(payload);
        return receive();
    }

    String json(String request) throws IOException {
        return new String(ask(request.getBytes(UTF_8)), UTF_8);
    }

    void send(RpcRequest<?> request) throws IOException {
        ByteArrayOutputStream payload = new ByteArrayOutputStream();
        RequestCodec.encode(1, request, payload);
        send(payload.toByteArray());
    }

    RpcResponse response() throws IOException {
        return ResponseCodec.decode(receive()).response();
    }

    RpcResponse ask(RpcRequest<?> request) throws IOException {
        send(request);
        return response();
    }

    RequestHeader send(ApiMessage request, int version) throws IOException {
        RequestHeader header =
                new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, "wire", 1);
        send(
                RequestUtils.serialize(
                                header.data(), header.headerVersion(), request, (short) version)
                        .array());
        return header;
    }

    AbstractResponse receive(RequestHeader of) throws IOException {
        return AbstractResponse.parseResponse(ByteBuffer.wrap(receive()), of);
    }

    AbstractResponse ask(ApiMessage request, int version) throws IOException {
        return receive(send(request, version));
    }

    RpcResponse authenticate(String mechanism, String token) throws IOException {
        return ask(new Authenticate.Request(mechanism, Bytes.utf8(token), Optional.empty()));
    }

    /** A whole login by SCRAM in the JSON RPC; the last answer. */
    RpcResponse logIn(String user, String password, Authenticate.OnBehalfOf... other)
            throws IOException {
        ScramClient scram = new ScramClient(ScramMechanism.SHA_512, user, _ -> password);
        var challenge =
                (Authenticate.Response)
                        ask(
                                new Authenticate.Request(
                                        "SCRAM-SHA-512",
                                        Bytes.of(scram.first()),
                                        Stream.of(other).findAny()));
        return authenticate(
                "SCRAM-SHA-512", new String(scram.proof(challenge.token().toByteArray()), UTF_8));
    }

    /** Everything until the broker closes the connection. */
    String rest() throws IOException {
        return new String(in.readAllBytes(), UTF_8);
    }

    /** Reads until the broker closes; fails when it does not. */
    void awaitClosed() throws SocketTimeoutException {
        try {
            in.transferTo(OutputStream.nullOutputStream());
        } catch (SocketTimeoutException open) {
            throw open;
        } catch (IOException reset) {
            // That is an end, too.
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    /** Authenticates with a token, or again with another one. */
    Wire withToken(String token, boolean kafka) throws IOException {
        String message = BearerExchange.messageWith(token);
        if (kafka) {
            ask(new SaslHandshakeRequestData().setMechanism("OAUTHBEARER"), 1);
            assertThat(
                            ask(
                                            new SaslAuthenticateRequestData()
                                                    .setAuthBytes(message.getBytes(UTF_8)),
                                            1)
                                    .errorCounts())
                    .containsOnlyKeys(Errors.NONE);
        } else {
            assertThat(authenticate("OAUTHBEARER", message))
                    .isInstanceOf(Authenticate.Response.class);
        }
        return this;
    }
}
