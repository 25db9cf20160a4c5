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

/** The SCRAM authentication of one connection to another broker. Owner: its event loop. */
final class PeerLogin {
    private enum Awaited {
        /** Only the Kafka protocol has this step. */
        MECHANISMS,
        CHALLENGE,
        SIGNATURE
    }

    private final PeerSecurity security;
    private final ScramClient scram;
    private final boolean json;
    private Awaited awaited = Awaited.MECHANISMS;

    PeerLogin(PeerSecurity security, ScramClient scram, Lane.Protocol protocol) {
        this.security = security;
        this.scram = scram;
        this.json = protocol == Lane.Protocol.JSON;
    }

    ByteBuffer first() {
        return json
                ? step(scram.first(), Awaited.CHALLENGE)
                : PeerLoginCodec.handshake(NodeLogin.MECHANISM.saslName());
    }

    /**
     * The frame to send after that response; empty when requests may be sent. Any unchecked
     * exception means that authentication has failed.
     */
    Optional<ByteBuffer> next(ByteBuffer response) {
        return switch (awaited) {
            case MECHANISMS ->
                    PeerLoginCodec.hasLogins(response)
                            ? Optional.of(step(scram.first(), Awaited.CHALLENGE))
                            : skip();
            case CHALLENGE -> prove(response);
            case SIGNATURE -> {
                scram.verify(tokenOf(response));
                yield Optional.empty();
            }
        };
    }

    private Optional<ByteBuffer> prove(ByteBuffer challenge) {
        try {
            return Optional.of(step(scram.proof(tokenOf(challenge)), Awaited.SIGNATURE));
        } catch (MlogException e) {
            if (json && e.code() == ErrorCode.ILLEGAL_SASL_STATE) {
                return skip();
            }
            throw e;
        }
    }

    /** The other broker has authentication turned off. */
    private Optional<ByteBuffer> skip() {
        security.doWithoutLogin();
        return Optional.empty();
    }

    private ByteBuffer step(byte[] token, Awaited then) {
        awaited = then;
        return json
                ? PeerJson.encode(
                        new Authenticate.Request(
                                NodeLogin.MECHANISM.saslName(), Bytes.of(token), Optional.empty()))
                : PeerLoginCodec.authenticate(token);
    }

    private byte[] tokenOf(ByteBuffer response) {
        if (!json) {
            return PeerLoginCodec.token(response);
        }
        byte[] payload = new byte[response.remaining()];
        response.get(payload);
        RpcResponse decoded = ResponseCodec.decode(payload).response();
        if (decoded instanceof ErrorResponse error) {
            throw new MlogException(error.code(), error.message());
        }
        return ((Authenticate.Response) decoded).token().toByteArray();
    }
}
