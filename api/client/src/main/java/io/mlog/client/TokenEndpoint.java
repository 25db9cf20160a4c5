package io.mlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.protocol.oauth.ProviderHttp;
import io.mlog.protocol.oauth.Tokens;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/**
 * Gets OAuth tokens with the client credentials grant (RFC 6749, section 4.4), as configured for
 * Kafka's Java client, librdkafka or Strimzi. Guarded by its monitor.
 */
final class TokenEndpoint implements Supplier<String> {
    private static final int TIMEOUT_MS = 10_000;
    private static final String URL_ENCODE = "sasl.oauthbearer.header.urlencode";
    private static final String EXTENSIONS = "sasl.oauthbearer.extensions";

    private final SettingValue url;
    private final KafkaProperties properties;
    private final KafkaProperties jaas;
    private final LongSupplier nanoTime;
    private String token = "";
    private long requestedNanos;
    private long lifetimeNanos;
    private long renewAfterNanos;

    TokenEndpoint(
            SettingValue url,
            KafkaProperties properties,
            KafkaProperties jaas,
            LongSupplier nanoTime) {
        this.url = url;
        this.properties = properties;
        this.jaas = jaas;
        this.nanoTime = nanoTime;
    }

    /**
     * Returns a token. Blocks to request a new one after half of the token's lifetime.
     *
     * @throws IllegalArgumentException if the request fails and the previous token has expired
     */
    @Override
    public synchronized String get() {
        long now = nanoTime.getAsLong();
        if (token.isEmpty() || now - requestedNanos >= renewAfterNanos) {
            try {
                Tokens tokens =
                        Tokens.ofClientCredentials(
                                new ProviderHttp(this::tls, TIMEOUT_MS),
                                uri(),
                                authorization(),
                                parameters());
                token = tokens.access();
                lifetimeNanos = TimeUnit.SECONDS.toNanos(tokens.lifetimeSeconds());

                requestedNanos = now;
                renewAfterNanos = lifetimeNanos / 2;
            } catch (NoClassDefFoundError e) {
                throw url.refused(
                        "a token endpoint needs an optional library: add the dependency com.nimbusds:oauth2-oidc-sdk");
            } catch (IOException e) {
                long ageNanos = nanoTime.getAsLong() - requestedNanos;
                // The other connections must not each wait for the same failure.
                renewAfterNanos =
                        Math.min(
                                lifetimeNanos,
                                ageNanos + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS));
                if (token.isEmpty() || ageNanos >= lifetimeNanos) {
                    throw url.refused(
                            "cannot get a token from %s (%s): %s"
                                    .formatted(
                                            uri().getHost(),
                                            e.getMessage(),
                                            e instanceof SSLException
                                                    ? "set https.ca.location, or ssl.truststore.location in sasl.jaas.config, to the endpoint's CA"
                                                    : "check the URL, the client ID and the client secret"));
                }
            }
        }
        return token;
    }

    /**
     * These settings as the properties of a link, with the CAs as PEM text. The result contains the
     * secret.
     */
    Map<String, String> linkProperties() {
        Map<String, String> link = new HashMap<>();
        link.put("sasl.oauthbearer.token.endpoint.url", uri().toString());
        List<SettingValue> credentials = credentials();
        link.put("sasl.oauthbearer.client.id", credentials.get(0).text());
        link.put("sasl.oauthbearer.client.secret", credentials.get(1).text());
        if (encodesCredentials()) {
            link.put(URL_ENCODE, "true");
        }
        parameters().forEach((name, value) -> link.put("sasl.oauthbearer." + name, value));
        // These are librdkafka's form and the Java client's.
        List<String> extensions = new ArrayList<>();
        properties.find(EXTENSIONS).ifPresent(all -> extensions.add(all.text()));
        jaas.matching("extension_.+")
                .forEach((name, value) ->
                        extensions.add(name.substring(name.indexOf('_') + 1) + "=" + value.text()));
        if (!extensions.isEmpty()) {
            link.put(EXTENSIONS, String.join(",", extensions));
        }
        FileContexts.asPem(ca(), Optional.empty())
                .values()
                .forEach(pem -> link.put("https.ca.pem", pem));
        return link;
    }

    private URI uri() {
        try {
            if (url.text().matches("(?i)https?://.+")) {
                return URI.create(url.text());
            }
        } catch (IllegalArgumentException e) {
            throw url.refused("the token endpoint is not a valid URL");
        }
        throw url.refused("the token endpoint must be an https, http or file URL");
    }

    /** The client ID and the client secret. */
    private List<SettingValue> credentials() {
        Optional<SettingValue> id =
                properties
                        .find(
                                "sasl.oauthbearer.client.credentials.client.id",
                                "sasl.oauthbearer.client.id")
                        .or(() -> jaas.find("clientId", "oauth.client.id"));
        Optional<SettingValue> secret =
                properties
                        .find(
                                "sasl.oauthbearer.client.credentials.client.secret",
                                "sasl.oauthbearer.client.secret")
                        .or(() -> jaas.find("clientSecret", "oauth.client.secret"));
        // Another grant would authenticate another principal.
        if (id.isEmpty()
                || secret.isEmpty()
                || !jaas.matching("oauth\\.(refresh\\.token|password\\.grant).*").isEmpty()
                || !properties.matching("sasl\\.oauthbearer\\.assertion\\..*").isEmpty()) {
            throw url.refused(
                    "a token can be requested only with a client ID and a client secret: for other grants, pass the token with --token-file");
        }
        return List.of(id.get(), secret.get());
    }

    private boolean encodesCredentials() {
        return properties
                .find(URL_ENCODE)
                .filter(value -> Boolean.parseBoolean(value.text()))
                .isPresent();
    }

    private String authorization() {
        String pair =
                credentials().stream()
                        .map(value ->
                                encodesCredentials()
                                        ? URLEncoder.encode(value.text(), UTF_8)
                                        : value.text())
                        .collect(Collectors.joining(":"));
        return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8));
    }

    private Map<String, String> parameters() {
        Map<String, String> form = new HashMap<>();
        properties
                .find("sasl.oauthbearer.scope")
                .or(() -> jaas.find("scope", "oauth.scope"))
                .ifPresent(scope -> form.put("scope", scope.text()));
        properties
                .find("sasl.oauthbearer.audience")
                .or(() -> jaas.find("oauth.audience"))
                .ifPresent(audience -> form.put("audience", audience.text()));
        return form;
    }

    private SSLContext tls() {
        return new FileContexts(ca(), Optional.empty()).get();
    }

    /** The endpoint has CAs of its own, as in Kafka's clients. */
    private Optional<FileContexts.Source> ca() {
        String password =
                jaas.find("ssl.truststore.password", "oauth.ssl.truststore.password")
                        .map(SettingValue::text)
                        .orElse("");
        Optional<SettingValue> ca =
                jaas.pem("ssl.truststore.certificates", "oauth.ssl.truststore.certificates")
                        .or(() ->
                                jaas.file(
                                        "ssl.truststore.location", "oauth.ssl.truststore.location"))
                        .or(() -> properties.pem("https.ca.pem"))
                        .or(() -> KafkaClientFile.trusted(properties.file("https.ca.location")));
        return ca.map(value -> value.source(password));
    }
}
