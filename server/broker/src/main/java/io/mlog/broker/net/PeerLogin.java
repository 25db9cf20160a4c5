package io.mlog.broker.net;

import io.mlog.kafka.api.PeerLoginCodec;
import io.mlog.protocol.NodeLogin;
import io.mlog.protocol.ScramClient;
import java.nio.ByteBuffer;
import java.util.Optional;

/** The login of one connection to another broker, in Kafka's protocol. Owner: its event loop. */
final class PeerLogin {
    private enum Awaited {
        MECHANISMS,
        CHALLENGE,
        SIGNATURE
    }

    private final PeerSecurity security;
    private final ScramClient scram;
    private Awaited awaited = Awaited.MECHANISMS;

    PeerLogin(PeerSecurity security, ScramClient scram) {
        this.security = security;
        this.scram = scram;
    }

    ByteBuffer first() {
        return PeerLoginCodec.handshake(NodeLogin.MECHANISM.saslName());
    }

    /**
     * The frame to send after that answer; empty when the work may begin. Any unchecked exception
     * means that it may not.
     */
    Optional<ByteBuffer> next(ByteBuffer answer) {
        return switch (awaited) {
            case MECHANISMS -> {
                if (PeerLoginCodec.hasLogins(answer)) {
                    yield step(scram.first(), Awaited.CHALLENGE);
                }
                security.doWithoutLogin();
                yield Optional.empty();
            }
            case CHALLENGE -> step(scram.proof(PeerLoginCodec.token(answer)), Awaited.SIGNATURE);
            case SIGNATURE -> {
                scram.verify(PeerLoginCodec.token(answer));
                yield Optional.empty();
            }
        };
    }

    private Optional<ByteBuffer> step(byte[] token, Awaited then) {
        awaited = then;
        return Optional.of(PeerLoginCodec.authenticate(token));
    }
}
