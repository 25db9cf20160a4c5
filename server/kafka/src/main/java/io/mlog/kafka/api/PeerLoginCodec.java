package io.mlog.kafka.api;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * The frames by which this broker logs in at another. Reading another frame than the one expected
 * throws any unchecked exception. No state.
 */
public final class PeerLoginCodec {
    private static final String CLIENT_ID = "mlog-node";
    private static final int CORRELATION_ID = 0;
    private static final short HANDSHAKE_VERSION = 1;
    private static final short AUTHENTICATE_VERSION = 2;

    private PeerLoginCodec() {}

    /** The first frame. */
    public static ByteBuffer handshake(String mechanism) {
        return PeerFrame.request(
                CLIENT_ID,
                CORRELATION_ID,
                new SaslHandshakeRequestData().setMechanism(mechanism),
                HANDSHAKE_VERSION);
    }

    /** Whether the answer to it is that of a broker with logins. */
    public static boolean hasLogins(ByteBuffer answer) {
        short error =
                new SaslHandshakeResponseData(
                                PeerFrame.answer(
                                        ApiKeys.SASL_HANDSHAKE,
                                        HANDSHAKE_VERSION,
                                        CORRELATION_ID,
                                        answer),
                                HANDSHAKE_VERSION)
                        .errorCode();
        return error != Errors.ILLEGAL_SASL_STATE.code();
    }

    /** A step of the login. */
    public static ByteBuffer authenticate(byte[] token) {
        return PeerFrame.request(
                CLIENT_ID,
                CORRELATION_ID,
                new SaslAuthenticateRequestData().setAuthBytes(token),
                AUTHENTICATE_VERSION);
    }

    /**
     * The other broker's step.
     *
     * @throws MlogException when it refuses
     */
    public static byte[] token(ByteBuffer answer) {
        SaslAuthenticateResponseData step =
                new SaslAuthenticateResponseData(
                        PeerFrame.answer(
                                ApiKeys.SASL_AUTHENTICATE,
                                AUTHENTICATE_VERSION,
                                CORRELATION_ID,
                                answer),
                        AUTHENTICATE_VERSION);
        if (step.errorCode() != Errors.NONE.code()) {
            throw new MlogException(
                    ErrorCode.SASL_AUTHENTICATION_FAILED, String.valueOf(step.errorMessage()));
        }
        return step.authBytes();
    }
}
