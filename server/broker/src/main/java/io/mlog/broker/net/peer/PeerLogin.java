package io.mlog.broker.net.peer;

import io.mlog.features.client.Lane;
import io.mlog.kafka.api.PeerLoginCodec;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.Authenticate;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.NodeLogin;
import io.mlog.protocol.ResponseCodec;
import io.mlog.protocol.RpcResponse;
import io.mlog.protocol.ScramClient;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The SCRAM authentication of one connection to another broker. Owner: its event loop.
 *
 * @param exchange sends a frame and returns the response, which is valid only in its callbacks
 */
record PeerLogin(
        PeerSecurity security,
        Lane.Protocol protocol,
        Function<ByteBuffer, CompletableFuture<ByteBuffer>> exchange) {
    private static final String MECHANISM = NodeLogin.MECHANISM.saslName();

    /** Completes when requests may be sent. */
    CompletableFuture<Boolean> run() {
        return security.login()
                .map(scram -> protocol == Lane.Protocol.JSON ? json(scram) : kafka(scram))
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    private CompletableFuture<Boolean> kafka(ScramClient scram) {
        return exchange.apply(PeerLoginCodec.handshake(MECHANISM))
                .thenCompose(mechanisms ->
                        PeerLoginCodec.hasLogins(mechanisms)
                                ? scram.run(
                                                token ->
                                                        exchange.apply(
                                                                PeerLoginCodec.authenticate(token)),
                                                PeerLoginCodec::token)
                                        .thenApply(_ -> true)
                                : skip());
    }

    private CompletableFuture<Boolean> json(ScramClient scram) {
        return scram.run(this::jsonStep, PeerLogin::jsonToken)
                .thenApply(_ -> true)
                .exceptionallyCompose(failure ->
                        MlogException.causeOf(failure) instanceof MlogException error
                                        && error.code() == ErrorCode.ILLEGAL_SASL_STATE
                                ? skip()
                                : CompletableFuture.failedFuture(failure));
    }

    /** The other broker has authentication turned off. */
    private CompletableFuture<Boolean> skip() {
        security.doWithoutLogin();
        return CompletableFuture.completedFuture(false);
    }

    private CompletableFuture<ByteBuffer> jsonStep(byte[] token) {
        return exchange.apply(
                PeerJson.encode(
                        new Authenticate.Request(MECHANISM, Bytes.of(token), Optional.empty())));
    }

    private static byte[] jsonToken(ByteBuffer response) {
        byte[] payload = new byte[response.remaining()];
        response.get(payload);
        RpcResponse decoded = ResponseCodec.decode(payload).response();
        if (decoded instanceof ErrorResponse error) {
            throw new MlogException(error.code(), error.message());
        }
        return ((Authenticate.Response) decoded).token().toByteArray();
    }
}
