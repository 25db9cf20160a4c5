package io.mlog.broker.life;

import io.mlog.broker.net.Certificates;
import io.mlog.broker.net.PeerSecurity;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.protocol.Authenticate;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.Frame;
import io.mlog.protocol.NodeLogin;
import io.mlog.protocol.RequestCodec;
import io.mlog.protocol.ResponseCodec;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.mlog.protocol.ScramClient;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * Sends JSON requests to other brokers: each on its own connection and virtual thread. For rare
 * requests; at most {@value #MOST} at a time.
 */
public final class PeerCalls {
    private static final int MOST = 256;
    private static final int CONNECT_MS = 1000;
    private static final int MAX_RESPONSE_BYTES = 1 << 20;
    private static final long ID = 1;

    private final Semaphore free = new Semaphore(MOST);
    private final PeerSecurity security;
    private final int maxResponseBytes;

    /** Calls from any thread. */
    public PeerCalls(PeerSecurity security) {
        this(security, MAX_RESPONSE_BYTES);
    }

    /** For a caller that has only a few calls at a time, with large responses. */
    public PeerCalls(PeerSecurity security, int maxResponseBytes) {
        this.maxResponseBytes = maxResponseBytes;
        this.security = security;
    }

    /**
     * Sends a request to the broker at {@code address}.
     *
     * @param timeoutMs for each answer, 1 or more
     * @return fails with {@link MlogException}: the broker's refusal, or REQUEST_TIMED_OUT when it
     *     could not be reached or did not answer in time, or NOT_READY when too many calls are
     *     under way
     */
    public <R extends RpcResponse> CompletableFuture<R> ask(
            HostPort address, RpcRequest<R> request, int timeoutMs) {
        CompletableFuture<R> answer = new CompletableFuture<>();
        if (!free.tryAcquire()) {
            answer.completeExceptionally(
                    new MlogException(
                            ErrorCode.NOT_READY,
                            MOST + " requests to other brokers are already pending"));
            return answer;
        }
        Thread.ofVirtual()
                .name("mlog-peer-call")
                .start(() -> {
                    try {
                        answer.complete(exchange(address, request, timeoutMs));
                    } catch (IOException e) {
                        answer.completeExceptionally(notAnswered(address, request, e));
                    } catch (RuntimeException e) {
                        answer.completeExceptionally(e);
                    } finally {
                        free.release();
                    }
                });
        return answer;
    }

    private <R extends RpcResponse> R exchange(
            HostPort address, RpcRequest<R> request, int timeoutMs) throws IOException {
        try (Socket socket = open(address, timeoutMs)) {
            Optional<ScramClient> login = security.login();
            if (login.isPresent()) {
                logIn(socket, address, login.get());
            }
            return answer(address, request, call(socket, request));
        }
    }

    private Socket open(HostPort address, int timeoutMs) throws IOException {
        Socket socket = connect(address, timeoutMs);
        Optional<Certificates> tls = security.certificates();
        try {
            return tls.isPresent() ? encrypted(socket, address, tls.get()) : socket;
        } catch (IOException | RuntimeException e) {
            socket.close();
            if (security.doesWithoutTls(address, e)) {
                return connect(address, timeoutMs);
            }
            throw e;
        }
    }

    private static Socket connect(HostPort address, int timeoutMs) throws IOException {
        Socket socket = new Socket();
        try {
            socket.connect(
                    new InetSocketAddress(address.host(), address.port()),
                    Math.min(CONNECT_MS, timeoutMs));
            socket.setSoTimeout(timeoutMs);
            socket.setTcpNoDelay(true);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private static Socket encrypted(Socket plain, HostPort address, Certificates ours)
            throws IOException {
        SSLSocket socket =
                (SSLSocket)
                        ours.jdkClient()
                                .getSocketFactory()
                                .createSocket(plain, address.host(), address.port(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    private void logIn(Socket socket, HostPort address, ScramClient scram) throws IOException {
        try {
            Authenticate.Request first = step(scram.first());
            RpcResponse challenge = call(socket, first);
            if (challenge instanceof ErrorResponse error
                    && (error.code() == ErrorCode.ILLEGAL_SASL_STATE
                            || error.code() == ErrorCode.UNKNOWN_TYPE)) {
                security.doWithoutLogin();
                return;
            }
            Authenticate.Request proof =
                    step(scram.proof(answer(address, first, challenge).token().toByteArray()));
            scram.verify(answer(address, proof, call(socket, proof)).token().toByteArray());
        } catch (MlogException e) {
            if (e.code() != ErrorCode.SASL_AUTHENTICATION_FAILED) {
                throw e;
            }
            // A client that waits for this call must not take it for a failure of its own login.
            throw new IOException(security.loginFailed(address, e), e);
        }
    }

    private static Authenticate.Request step(byte[] token) {
        return new Authenticate.Request(
                NodeLogin.MECHANISM.saslName(), Bytes.of(token), Optional.empty());
    }

    private RpcResponse call(Socket socket, RpcRequest<?> request) throws IOException {
        ByteArrayOutputStream payload = new ByteArrayOutputStream();
        RequestCodec.encode(ID, request, payload);
        byte[] frame =
                ByteBuffer.allocate(Frame.LENGTH_BYTES + payload.size())
                        .putInt(payload.size())
                        .put(payload.toByteArray())
                        .array();
        socket.getOutputStream().write(frame);
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] response = new byte[Frame.checkLength(in.readInt(), maxResponseBytes)];
        in.readFully(response);
        return ResponseCodec.decode(response).response();
    }

    private static <R extends RpcResponse> R answer(
            HostPort address, RpcRequest<R> request, RpcResponse response) {
        if (response instanceof ErrorResponse error) {
            throw new MlogException(error.code(), address + ": " + error.message());
        }
        if (!request.responseType().isInstance(response)) {
            throw new MlogException(
                    ErrorCode.UNKNOWN_SERVER_ERROR,
                    address + " answered " + request.type() + " with " + response.type());
        }
        return request.responseType().cast(response);
    }

    private static MlogException notAnswered(
            HostPort address, RpcRequest<?> request, IOException e) {
        return new MlogException(
                ErrorCode.REQUEST_TIMED_OUT,
                "%s request to %s failed: %s"
                        .formatted(
                                request.type(),
                                address,
                                e instanceof SocketTimeoutException
                                        ? "timed out"
                                        : String.valueOf(e.getMessage())));
    }
}
