package io.mlog.links.source;

import io.mlog.client.ClientSettings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.SaslExtensions;
import org.apache.kafka.common.security.auth.SaslExtensionsCallback;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslClientProvider;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;

/**
 * Gives Kafka's client an OAuth token for each authentication at a source. All connections of a
 * link share the token, which is requested with the link's client credentials. Any thread; may
 * block.
 */
final class SourceTokens implements AuthenticateCallbackHandler {
    private final ClientSettings settings;
    private final SaslExtensions extensions;

    SourceTokens(SourceProperties properties) {
        OAuthBearerSaslClientProvider.initialize();
        this.settings = ClientSettings.ofLinkProperties(properties.values());
        this.extensions =
                new SaslExtensions(
                        properties.find(SourceProperties.EXTENSIONS).stream()
                                .flatMap(all -> Stream.of(all.split(",", -1)))
                                .map(each -> each.strip().split("=", 2))
                                .collect(
                                        Collectors.toMap(
                                                pair -> pair[0],
                                                pair -> pair[1],
                                                (_, last) -> last)));
    }

    @Override
    public void handle(Callback[] callbacks) throws IOException, UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            switch (callback) {
                // The client reads only the token's value.
                case OAuthBearerTokenCallback wanted ->
                        wanted.token(
                                new BasicOAuthBearerToken(
                                        token(), Set.of(), Long.MAX_VALUE, "link", null));
                case SaslExtensionsCallback wanted -> wanted.extensions(extensions);
                default -> throw new UnsupportedCallbackException(callback);
            }
        }
    }

    private String token() throws IOException {
        try {
            return Objects.requireNonNull(settings.resolved().get("token"));
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage());
        }
    }

    @Override
    public void configure(
            Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {}

    @Override
    public void close() {}
}
