package io.mlog.kafka.security;

import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.model.MlogException;
import io.mlog.services.security.Login;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/**
 * SaslHandshake: the client chooses a mechanism. A broker without logins says so, since a client
 * would connect again and again to one that hangs up.
 */
public final class SaslHandshakeHandler implements ApiHandler<SaslHandshakeRequestData> {
    private static final ApiVersionRange VERSIONS =
            ApiVersionRange.of(ApiKeys.SASL_HANDSHAKE, 0, 1);

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public SaslHandshakeRequestData parse(Readable request, short version) {
        return new SaslHandshakeRequestData(request, version);
    }

    @Override
    public void handle(SaslHandshakeRequestData request, Call call) {
        Login login = call.connection().login();
        SaslHandshakeResponseData response =
                new SaslHandshakeResponseData().setMechanisms(login.mechanisms());
        try {
            login.begin(request.mechanism());
            call.connection().bareTokens(call.version() == 0);
        } catch (MlogException refusal) {
            response.setErrorCode(refusal.code().kafkaCode());
        }
        call.reply(response);
    }
}
