package io.mlog.cli.bench;

import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.jspecify.annotations.Nullable;

/**
 * Gives Kafka's client the OAuth token from its JAAS configuration. Kafka's own handlers accept
 * only JSON web tokens, and only from a URL. Kafka creates this class by its name.
 */
public final class FixedToken implements AuthenticateCallbackHandler, OAuthBearerToken {
    static final String OPTION = "token";

    private String token = "";

    public FixedToken() {}

    @Override
    public void configure(
            Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
        token = String.valueOf(entries.getFirst().getOptions().get(OPTION));
    }

    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (!(callback instanceof OAuthBearerTokenCallback wanted)) {
                throw new UnsupportedCallbackException(callback);
            }
            wanted.token(this);
        }
    }

    @Override
    public void close() {}

    @Override
    public String value() {
        return token;
    }

    @Override
    public Set<String> scope() {
        return Set.of();
    }

    /** Only the broker checks the expiry, so the client never tries to renew the token. */
    @Override
    public long lifetimeMs() {
        return Long.MAX_VALUE / 2;
    }

    @Override
    public String principalName() {
        return "mlog-bench";
    }

    @Override
    public @Nullable Long startTimeMs() {
        return null;
    }
}
