package io.mlog.links.source;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.oauth.ProviderUrls;
import io.mlog.protocol.tls.Pem;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.security.authenticator.DefaultLogin;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/**
 * The TLS and SASL properties of the connections to a source.
 *
 * <p>Only the listed names are accepted. A JAAS module, a class name or a file path would act with
 * the broker's privileges, so certificates and keys are PEM text, and the user has librdkafka's
 * {@code sasl.username} and {@code sasl.password}. No error message contains a value.
 */
public record SourceProperties(Map<String, String> values) {
    public static final String PROTOCOL = "security.protocol";
    public static final String MECHANISM = "sasl.mechanism";
    public static final String USER = "sasl.username";
    public static final String PASSWORD = "sasl.password";
    public static final String TRUSTED = "ssl.truststore.certificates";
    public static final String CHAIN = "ssl.keystore.certificate.chain";
    public static final String KEY = "ssl.keystore.key";
    public static final String HOST_VERIFICATION = "ssl.endpoint.identification.algorithm";

    public static final String TOKEN_ENDPOINT = "sasl.oauthbearer.token.endpoint.url";

    static final String EXTENSIONS = "sasl.oauthbearer.extensions";

    private static final String OAUTHBEARER = "OAUTHBEARER";
    private static final String CLIENT_ID = "sasl.oauthbearer.client.id";
    private static final String CLIENT_SECRET = "sasl.oauthbearer.client.secret";
    private static final String ENDPOINT_CAS = "https.ca.pem";

    private static final List<String> ALLOWED =
            List.of(
                    PROTOCOL,
                    MECHANISM,
                    USER,
                    PASSWORD,
                    TRUSTED,
                    CHAIN,
                    KEY,
                    HOST_VERIFICATION,
                    "ssl.enabled.protocols",
                    "ssl.cipher.suites",
                    TOKEN_ENDPOINT,
                    CLIENT_ID,
                    CLIENT_SECRET,
                    "sasl.oauthbearer.scope",
                    "sasl.oauthbearer.audience",
                    "sasl.oauthbearer.header.urlencode",
                    EXTENSIONS,
                    ENDPOINT_CAS);
    private static final List<String> SECRET = List.of(PASSWORD, CLIENT_SECRET, KEY);

    /**
     * @throws MlogException INVALID_CONFIG
     */
    public SourceProperties {
        values = Map.copyOf(values);
        String protocol = values.getOrDefault(PROTOCOL, "PLAINTEXT");
        requireOneOf(PROTOCOL, protocol, "PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL");
        for (String name : values.keySet()) {
            require(
                    ALLOWED.contains(name),
                    "a link does not accept the property %s: use only %s"
                            .formatted(name.split("[^\\w.-]", 2)[0], String.join(", ", ALLOWED)));
            require(
                    name.equals(PROTOCOL)
                            || (name.startsWith("ssl.")
                                    ? protocol.endsWith("SSL")
                                    : protocol.startsWith("SASL")),
                    "%s has no effect with %s=%s: correct one of them"
                            .formatted(name, PROTOCOL, protocol));
        }
        if (protocol.startsWith("SASL")) {
            requireOneOf(
                    MECHANISM,
                    values.getOrDefault(MECHANISM, ""),
                    "PLAIN",
                    "SCRAM-SHA-256",
                    "SCRAM-SHA-512",
                    OAUTHBEARER);
            boolean oauth = OAUTHBEARER.equals(values.get(MECHANISM));
            for (String name :
                    oauth
                            ? List.of(TOKEN_ENDPOINT, CLIENT_ID, CLIENT_SECRET)
                            : List.of(USER, PASSWORD)) {
                require(!values.getOrDefault(name, "").isEmpty(), protocol + " requires " + name);
            }
            for (String name : values.keySet()) {
                require(
                        oauth ? !name.equals(USER) && !name.equals(PASSWORD) : !isOfOauth(name),
                        "%s has no effect with this %s: correct one of them"
                                .formatted(name, MECHANISM));
            }
            require(
                    !oauth || ProviderUrls.isSecure(values.getOrDefault(TOKEN_ENDPOINT, "")),
                    TOKEN_ENDPOINT + " must be an https URL");
            require(
                    values.getOrDefault(EXTENSIONS, "a=b")
                            .matches("[A-Za-z]+=[ -+\\--~]+(, *[A-Za-z]+=[ -+\\--~]+){0,20}"),
                    EXTENSIONS + " must have the form NAME=VALUE,NAME=VALUE");
        }
        for (String name : List.of(TRUSTED, CHAIN, ENDPOINT_CAS)) {
            require(
                    !values.getOrDefault(name, "").contains("PRIVATE KEY"),
                    "%s contains a private key: put the key only into %s, which is stored encrypted"
                            .formatted(name, KEY));
        }
        require(
                values.containsKey(CHAIN) == values.containsKey(KEY),
                "a client certificate requires both %s and %s".formatted(CHAIN, KEY));
        require(
                values.getOrDefault(HOST_VERIFICATION, "").matches("(?i)(https)?"),
                HOST_VERIFICATION + " must be https or empty");
    }

    private static boolean isOfOauth(String name) {
        return name.startsWith("sasl.oauthbearer.") || name.equals(ENDPOINT_CAS);
    }

    public Optional<String> find(String name) {
        return Optional.ofNullable(values.get(name));
    }

    public String protocol() {
        return values.getOrDefault(PROTOCOL, "PLAINTEXT");
    }

    /** The properties that may be stored in plaintext. */
    public Map<String, String> withoutSecrets() {
        Map<String, String> rest = new TreeMap<>(values);
        SECRET.forEach(rest::remove);
        return rest;
    }

    /** The password, the client secret and the private key, if they are set. */
    public Map<String, String> secrets() {
        Map<String, String> secrets = new TreeMap<>(values);
        secrets.keySet().retainAll(SECRET);
        return secrets;
    }

    /**
     * The same settings as Kafka's Java client takes them, in a new map.
     *
     * @param systemCas trusted unless the link has its own CAs; empty for Java's trust store
     */
    Map<String, Object> forKafka(Supplier<List<X509Certificate>> systemCas) {
        Map<String, Object> kafka = new HashMap<>(values);
        kafka.remove(USER);
        kafka.remove(PASSWORD);
        kafka.keySet().removeIf(SourceProperties::isOfOauth);
        if (values.containsKey(TOKEN_ENDPOINT)) {
            // SourceTokens supplies the token. This module and this login do nothing, and start no
            // thread.
            kafka.put("sasl.jaas.config", PlainLoginModule.class.getName() + " required;");
            kafka.put("sasl.login.class", DefaultLogin.class);
        } else if (protocol().startsWith("SASL")) {
            Class<?> module =
                    "PLAIN".equals(values.get(MECHANISM))
                            ? PlainLoginModule.class
                            : ScramLoginModule.class;
            kafka.put(
                    "sasl.jaas.config",
                    "%s required username=\"%s\" password=\"%s\";"
                            .formatted(module.getName(), escaped(USER), escaped(PASSWORD)));
        }
        String trusted =
                find(TRUSTED)
                        .orElseGet(() -> protocol().endsWith("SSL") ? Pem.of(systemCas.get()) : "");
        if (!trusted.isEmpty()) {
            kafka.put(TRUSTED, trusted);
            kafka.put("ssl.truststore.type", "PEM");
        }
        find(KEY).ifPresent(_ -> kafka.put("ssl.keystore.type", "PEM"));
        return kafka;
    }

    /** Kafka's parser of JAAS also ends a quoted value at a line break. */
    private String escaped(String name) {
        return find(name)
                .orElseThrow()
                .replace("\\", "\\\\")
                .replace("\"", "\\\"")
                .replace("\n", "\\n")
                .replace("\r", "\\r");
    }

    private static void requireOneOf(String name, String value, String... allowed) {
        require(
                List.of(allowed).contains(value),
                name + " must be one of " + String.join(", ", allowed));
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new MlogException(ErrorCode.INVALID_CONFIG, message);
        }
    }

    /** Without the values. */
    @Override
    public String toString() {
        return values.keySet().toString();
    }
}
