package io.mlog.kafka.security;

import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.KafkaReply;
import io.mlog.kafka.api.Refusal;
import io.mlog.kafka.api.ReplyPart;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.model.ErrorCode;
import io.mlog.services.security.Login;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/** SaslAuthenticate: one step of a login. */
public final class SaslAuthenticateHandler implements ApiHandler<SaslAuthenticateRequestData> {
    private static final ApiVersionRange VERSIONS =
            ApiVersionRange.of(ApiKeys.SASL_AUTHENTICATE, 0, 2);

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public SaslAuthenticateRequestData parse(Readable request, short version) {
        return new SaslAuthenticateRequestData(request, version);
    }

    @Override
    public void handle(SaslAuthenticateRequestData request, Call call) {
        ServiceFutures.<Login.Step, Runnable>settle(
                        () -> call.connection().login().step(request.authBytes()),
                        step -> () -> call.reply(response(step)),
                        refusal -> () -> reject(refusal, call))
                .thenAccept(call::guard);
    }

    private static SaslAuthenticateResponseData response(Login.Step step) {
        return new SaslAuthenticateResponseData()
                .setErrorMessage(null)
                .setAuthBytes(step.bytes())
                .setSessionLifetimeMs(step.lifetimeMs());
    }

    /**
     * Clients report every error in this response as a failed authentication. They connect again
     * without an error only when the connection closes.
     */
    private static void reject(Refusal refusal, Call call) {
        call.identify();
        call.failed("", refusal.code());
        if (refusal.code() == ErrorCode.REQUEST_TIMED_OUT.kafkaCode()) {
            call.close(refusal.message());
        } else {
            call.reply(
                    new SaslAuthenticateResponseData()
                            .setErrorCode(refusal.code())
                            .setErrorMessage(refusal.message()));
        }
    }

    /**
     * The same for a frame that is only the token; there is no way to tell a failure but to close.
     */
    public static void answerBare(ByteBuffer frame, Login login, Consumer<KafkaReply> reply) {
        byte[] token = new byte[frame.remaining()];
        frame.get(token);
        ServiceFutures.settle(
                        () -> login.step(token),
                        step ->
                                step.token() == null
                                        ? new KafkaReply.Nothing(VERSIONS.api())
                                        : bare(step.bytes()),
                        refusal ->
                                new KafkaReply.Close(
                                        VERSIONS.api(),
                                        "authentication failed: " + refusal.message()))
                .thenAccept(reply);
    }

    private static KafkaReply bare(byte[] token) {
        ByteBuffer frame =
                ByteBuffer.allocate(Integer.BYTES + token.length).putInt(token.length).put(token);
        return new KafkaReply.Send(VERSIONS.api(), List.of(new ReplyPart.Bytes(frame.flip())));
    }
}
