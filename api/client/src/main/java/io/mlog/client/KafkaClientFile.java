package io.mlog.client;

import io.mlog.protocol.text.Jaas;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates the properties of Kafka's Java client or librdkafka into {@link ClientSettings}. A
 * property that asks for more security than this client provides is an error.
 */
final class KafkaClientFile {
    // These properties have no setting in mlog's own file, and so keep their names.
    static final String PROTOCOL = "security.protocol";
    static final String MECHANISM = "sasl.mechanism";
    static final String TLS_VERSIONS = "ssl.enabled.protocols";
    static final String CIPHER_SUITES = "ssl.cipher.suites";
    static final String HOST_VERIFICATION = "ssl.endpoint.identification.algorithm";

    /** Every TLS property that is neither translated nor known to be harmless. */
    private static final String UNSUPPORTED_TLS =
            "security\\.providers|ssl\\.(?!(?:(?:key|trust)store\\.(?:location|password|type)"
                    + "|truststore\\.certificates|keystore\\.(?:key|certificate\\.chain)"
                    + "|(?:ca|certificate|key)\\.(?:location|pem)|key\\.password"
                    + "|protocol|enabled(?:\\.protocols)?|cipher\\.suites|client\\.auth"
                    + "|(?:endpoint\\.identification|keymanager|trustmanager)\\.algorithm"
                    + "|secure\\.random\\.implementation)$)[\\w.]+";

    private static final Pattern JAAS_FILE =
            Pattern.compile("-Djava\\.security\\.auth\\.login\\.config==?[\"']?([^\\s\"']+)");

    private final KafkaProperties properties;
    private final Map<String, SettingValue> settings = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();
    private Optional<TokenEndpoint> tokenEndpoint = Optional.empty();

    private KafkaClientFile(KafkaProperties properties) {
        this.properties = properties;
    }

    /** Whether a line sets one of Kafka's properties, nearly all of which have a dot. */
    static boolean isProperty(String line) {
        return line.matches("\\s*([a-z]\\w*\\.[\\w.-]+|acks|retries|debug)(\\s*[=:].*|\\s+\\S.*)");
    }

    static ClientSettings read(Path file, List<String> lines) {
        return new KafkaClientFile(KafkaProperties.parse(file, lines)).translate(file);
    }

    static ClientSettings of(Map<String, String> properties, String origin) {
        return new KafkaClientFile(
                        KafkaProperties.ofJaas(
                                properties, new SettingValue("", origin, Path.of(""))))
                .translate(Path.of(origin));
    }

    /** The credentials in the JAAS file that these JVM options name, as Kafka's tools read them. */
    static Map<String, SettingValue> credentialsOfJvm(String options) {
        Matcher name = JAAS_FILE.matcher(options);
        Map<String, SettingValue> found = new HashMap<>();
        if (name.find()) {
            addUser(
                    found,
                    KafkaProperties.ofJaas(
                            Jaas.firstModuleOf(
                                    "KafkaClient", SmallFile.text(Path.of(name.group(1)))),
                            new SettingValue("", name.group(1), Path.of(""))));
        }
        return found;
    }

    private ClientSettings translate(Path file) {
        reject(
                "username|password",
                "%s is not a Kafka property: if it belongs to sasl.jaas.config, end the previous line with a backslash and no space");
        reject(
                String.join("|", ClientSettings.NAMES).replace("-", "[-._]"),
                "%s is not a Kafka property: use either mlog's settings or Kafka's properties in one file");
        String protocol = protocol();
        put(
                "addrs",
                properties
                        .find("bootstrap.servers", "metadata.broker.list")
                        .map(value -> addresses(value, protocol)));
        if (protocol.endsWith("SSL")) {
            translateTls();
        }
        if (protocol.startsWith("SASL")) {
            translateSasl();
        }
        Set<String> ignored =
                properties
                        .matching(
                                "group\\.id|isolation\\.level|auto\\.offset\\.reset|transactional\\.id")
                        .keySet();
        if (!ignored.isEmpty()) {
            warnings.add(
                    "only the connection properties of %s are used, not %s"
                            .formatted(file, String.join(", ", ignored)));
        }
        return new ClientSettings(settings, tokenEndpoint, warnings);
    }

    private String protocol() {
        Optional<SettingValue> protocol =
                choice(
                        properties.find(PROTOCOL),
                        PROTOCOL,
                        "PLAINTEXT",
                        "SSL",
                        "SASL_PLAINTEXT",
                        "SASL_SSL");
        if (protocol.isEmpty()) {
            // The protocol may be misspelled, or have a prefix such as "consumer.".
            reject(
                    "(?i)(?!.*schema\\.registry\\.|ssl\\.endpoint\\.)(?:.*[^a-z])?(?:secur[a-z]*|ssl|sasl|tls)[._-][\\w.-]*",
                    "%s requires security.protocol: set it to SSL, SASL_SSL, SASL_PLAINTEXT or PLAINTEXT");
            properties.matching("(?!.*schema\\.registry\\.).*").values().stream()
                    .filter(value ->
                            value.text().matches("(?i)(.*=)?(SSL|SASL_SSL|SASL_PLAINTEXT)"))
                    .findFirst()
                    .ifPresent(value -> {
                        throw value.refused("the name of this property must be security.protocol");
                    });
        }
        put(PROTOCOL, protocol);
        return protocol.map(SettingValue::text).orElse("PLAINTEXT");
    }

    /** Kafka's clients accept a scheme before an address, and librdkafka has a default port. */
    private static SettingValue addresses(SettingValue list, String protocol) {
        if (list.text().contains("=")) {
            throw list.refused(
                    "the addresses run into another property: put each property on its own line");
        }
        List<String> addresses = new ArrayList<>();
        for (String item : list.text().split("[,\\s]+", -1)) {
            String[] parts = ClientSettings.unquoted(item).split("://", 2);
            String scheme = parts.length == 2 ? parts[0].toUpperCase(Locale.ROOT) : "";
            if ((scheme.matches(".*(SSL|TLS|HTTPS)") && !protocol.endsWith("SSL"))
                    || (scheme.startsWith("SASL") && !protocol.startsWith("SASL"))) {
                throw list.refused(
                        "an address has the scheme %s, but security.protocol is %s: correct one of them"
                                .formatted(scheme, protocol));
            }
            String address = parts[parts.length - 1];
            if (!address.isEmpty()) {
                addresses.add(
                        address.matches("(?!\\d+$)[\\w.-]+|\\[.+]") ? address + ":9092" : address);
            }
        }
        return list.with(String.join(",", addresses));
    }

    private void translateTls() {
        reject(
                UNSUPPORTED_TLS,
                "%s is not supported, and ignoring it could weaken TLS: correct or remove the line");
        for (String type : List.of("ssl.truststore.type", "ssl.keystore.type")) {
            choice(properties.find(type), type, "JKS", "PKCS12", "PEM");
        }
        choice(
                properties.find("ssl.trustmanager.algorithm"),
                "ssl.trustmanager.algorithm",
                "PKIX",
                "SUNX509");
        put("tls", properties.find(PROTOCOL).map(value -> value.with("true")));
        put(
                "tls-ca",
                properties
                        .pem("ssl.truststore.certificates", "ssl.ca.pem")
                        .or(() ->
                                trusted(
                                        properties.file(
                                                "ssl.truststore.location", "ssl.ca.location"))));
        put("tls-ca-password", properties.find("ssl.truststore.password"));
        put(
                "tls-certificate",
                properties
                        .pem("ssl.keystore.certificate.chain", "ssl.certificate.pem")
                        .or(() ->
                                properties.file(
                                        "ssl.certificate.location", "ssl.keystore.location")));
        put(
                "tls-key",
                properties
                        .pem("ssl.keystore.key", "ssl.key.pem")
                        .or(() -> properties.file("ssl.key.location")));
        put("tls-key-password", properties.find("ssl.key.password", "ssl.keystore.password"));
        put(TLS_VERSIONS, properties.find(TLS_VERSIONS));
        put(CIPHER_SUITES, properties.find(CIPHER_SUITES));
        put(
                HOST_VERIFICATION,
                properties.matching(Pattern.quote(HOST_VERIFICATION)).values().stream()
                        .filter(value -> value.text().matches("(?i)(none)?"))
                        .map(value -> value.with("none"))
                        .findFirst());
        properties
                .find("enable.ssl.certificate.verification")
                .filter(value -> value.text().equalsIgnoreCase("false"))
                .ifPresent(value ->
                        warnings.add(
                                value.origin()
                                        + " is ignored: the broker's certificate is always verified"));
    }

    /** librdkafka also accepts "probe" for the system's CAs, and a directory of OpenSSL. */
    static Optional<SettingValue> trusted(Optional<SettingValue> location) {
        return location.filter(value -> !value.text().equals("probe"))
                .map(value ->
                        value.isPem()
                                ? value
                                : SmallFile.hashedCertificates(value.path())
                                        .map(value::with)
                                        .orElse(value));
    }

    private void translateSasl() {
        SettingValue mechanism =
                choice(
                                properties
                                        .find(MECHANISM, "sasl.mechanisms")
                                        .or(() ->
                                                properties
                                                        .find(PROTOCOL)
                                                        .map(value ->
                                                                value.with(
                                                                        "GSSAPI (the default)"))),
                                MECHANISM,
                                "SCRAM-SHA-256",
                                "SCRAM-SHA-512",
                                "PLAIN",
                                "OAUTHBEARER")
                        .orElseThrow();
        settings.put(MECHANISM, mechanism);
        KafkaProperties jaas =
                properties
                        .find("sasl.jaas.config")
                        .map(value -> KafkaProperties.ofJaas(Jaas.firstModule(value.text()), value))
                        .orElseGet(KafkaProperties::none);
        if (mechanism.text().equals("OAUTHBEARER")) {
            translateToken(jaas);
        } else {
            settings.put("mechanism", mechanism);
            if (jaas.find("username").isPresent()) {
                addUser(settings, jaas);
            } else {
                put("login", properties.find("sasl.username"));
                put("password", properties.find("sasl.password"));
            }
        }
    }

    private static void addUser(Map<String, SettingValue> settings, KafkaProperties jaas) {
        Optional<SettingValue> delegation =
                jaas.find("tokenauth").filter(value -> Boolean.parseBoolean(value.text()));
        if (delegation.isPresent()) {
            throw delegation
                    .get()
                    .refused("delegation tokens are not supported: use a user name and password");
        }
        jaas.find("username").ifPresent(value -> settings.put("login", value));
        jaas.find("password").ifPresent(value -> settings.put("password", value));
    }

    /** The JAAS options that begin with "oauth." are those of Strimzi's callback handler. */
    private void translateToken(KafkaProperties jaas) {
        Optional<SettingValue> url =
                properties
                        .find("sasl.oauthbearer.token.endpoint.url")
                        .or(() -> jaas.find("oauth.token.endpoint.uri"));
        Optional<SettingValue> file =
                jaas.file("oauth.access.token.location")
                        .or(() ->
                                url.filter(value -> value.text().startsWith("file:"))
                                        .map(value ->
                                                value.with(
                                                        value.text()
                                                                .replaceFirst("^file:(//)?", "")
                                                                .replace("%20", " "))));
        Optional<SettingValue> token = jaas.find("oauth.access.token");
        if (file.isPresent()) {
            put("token-file", file);
        } else if (token.isPresent()) {
            put("token", token);
        } else {
            tokenEndpoint =
                    url.map(value -> new TokenEndpoint(value, properties, jaas, System::nanoTime));
        }
    }

    /** Checks the value, and returns it in upper case. */
    private static Optional<SettingValue> choice(
            Optional<SettingValue> given, String name, String... allowed) {
        Optional<SettingValue> value =
                given.map(typed -> typed.with(typed.text().toUpperCase(Locale.ROOT)));
        if (value.isPresent() && !List.of(allowed).contains(value.get().text())) {
            // A stray backslash appends the next line, which can have a secret.
            throw value.get()
                    .refused(
                            "%s %s is not supported: use one of %s"
                                    .formatted(
                                            name,
                                            given.orElseThrow().text().split("[=:]", 2)[0],
                                            String.join(", ", allowed)));
        }
        return value;
    }

    private void reject(String names, String message) {
        properties
                .matching(names)
                .forEach((name, value) -> {
                    if (!value.text().isEmpty()) {
                        throw value.refused(message.formatted(name));
                    }
                });
    }

    private void put(String name, Optional<SettingValue> value) {
        value.ifPresent(present -> settings.put(name, present));
    }
}
