package io.mlog.broker.security;

import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;

/**
 * Gives Kafka's client the option {@code token} of its JAAS line, where an application would ask
 * its issuer.
 */
public final class GivenToken implements AuthenticateCallbackHandler {
    private String token = "";

    public GivenToken() {}

    @Override
    public void configure(
            Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
        token = String.valueOf(entries.getFirst().getOptions().get("token"));
    }

    @Override
    public void handle(Callback[] callbacks) {
        long nowMs = System.currentTimeMillis();
        if (callbacks[0] instanceof OAuthBearerTokenCallback wanted) {
            wanted.token(
                    new BasicOAuthBearerToken(
                            token, Set.of(), nowMs + 600_000, "unchecked", nowMs));
        }
    }

    @Override
    public void close() {}
}
