package io.mlog.cli.image;

import io.mlog.config.JaasOptions;
import io.mlog.config.ListenerProtocol;
import io.mlog.config.Secret;
import io.mlog.config.SecuritySettings;
import io.mlog.config.SettingFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Rewrites the variables and files of Bitnami's image as the variables of the other images. */
final class BitnamiVariables {
    /** The names that only Bitnami's image has. */
    static final String NAMES =
            "CFG_.+|CLIENT_(USERS|PASSWORDS)(_FILE)?|CERTIFICATE_PASSWORD(_FILE)?";

    private static final String CONFIG_PREFIX = "CFG_";

    private static final Map<String, String> ALIASES =
            Map.of(
                    "LOGS_DIRS", "LOG_DIRS",
                    "SEGMENT_BYTES", "LOG_SEGMENT_BYTES",
                    "MAX_MESSAGE_BYTES", "MESSAGE_MAX_BYTES",
                    "BROKER_USER", "CLIENT_USERS",
                    "BROKER_PASSWORD", "CLIENT_PASSWORDS");

    private final KafkaVariables kafka;
    private final Path root;
    private final String hostName;
    private final boolean allowsPlaintext;
    private final boolean present;

    BitnamiVariables(KafkaVariables kafka, Map<String, String> environment, Path root) {
        this.kafka = kafka;
        this.root = root;
        this.hostName = environment.getOrDefault("HOSTNAME", "");
        this.allowsPlaintext =
                environment
                        .getOrDefault("ALLOW_PLAINTEXT_LISTENER", "")
                        .matches("(?i)\\W*(yes|true|1)\\W*");
        this.present = allowsPlaintext || !kafka.matching(NAMES).isEmpty();
    }

    /** The variable without Kafka's prefix that enables Bitnami's defaults, if it is set. */
    List<String> unprefixed() {
        return allowsPlaintext ? List.of("ALLOW_PLAINTEXT_LISTENER") : List.of();
    }

    /** Removes the prefix. As in Bitnami's image, a variable that never had it wins. */
    void rewriteNames() {
        if (!present) {
            return;
        }
        ALIASES.forEach(kafka::rename);
        for (String name : kafka.matching(CONFIG_PREFIX + ".+").keySet()) {
            kafka.rename(name, name.substring(CONFIG_PREFIX.length()));
        }
        kafka.find("INITIAL_CONTROLLERS")
                .map(voters -> voters.replaceAll("(:\\d+):[\\w-]{22}", "$1"))
                .ifPresent(voters -> derive(KafkaQuorum.VOTERS, voters, "INITIAL_CONTROLLERS"));
    }

    /** Bitnami's image listens on port 9092 by default, whichever port it advertises. */
    void addDefaultListener() {
        List<String> advertised = kafka.list("ADVERTISED_LISTENERS");
        boolean onlyPlaintext =
                advertised.size() == 1 && advertised.getFirst().startsWith("PLAINTEXT:");
        boolean bitnamis = kafka.origin("ADVERTISED_LISTENERS").contains(CONFIG_PREFIX);
        if (advertised.isEmpty() ? allowsPlaintext : bitnamis && onlyPlaintext) {
            derive("LISTENERS", "PLAINTEXT://:9092", "LISTENERS");
        }
    }

    /** The container's host name, if Bitnami's variables define the listeners. */
    Optional<String> hostName() {
        return Optional.of(hostName)
                .filter(name ->
                        !name.isEmpty() && kafka.origin("LISTENERS").contains(CONFIG_PREFIX));
    }

    /** Adds the variables for the users and certificates that these listeners need. */
    void rewriteSecurity(KafkaListeners listeners, TranslatedSettings settings) {
        if (!present) {
            return;
        }
        Collection<ListenerProtocol> protocols = listeners.forClients().values();
        if (protocols.stream().anyMatch(ListenerProtocol::usesTls)) {
            tls(settings);
        } else {
            kafka.matching("TLS_.+").keySet().forEach(kafka::find);
        }
        if (protocols.stream().anyMatch(ListenerProtocol::usesSasl)) {
            derive("SASL_ENABLED_MECHANISMS", "PLAIN", "SASL_ENABLED_MECHANISMS");
            users(settings);
        }
        secret("CONTROLLER_PASSWORD")
                .or(() -> secret("INTER_BROKER_PASSWORD"))
                .ifPresent(text ->
                        derive(KafkaSecurity.BROKER_PASSWORD, text, "INTER_BROKER_PASSWORD"));
    }

    private void tls(TranslatedSettings settings) {
        boolean pem = kafka.find("TLS_TYPE").filter("PEM"::equalsIgnoreCase).isPresent();
        String type = pem ? "pem" : "jks";
        kafka.rename("TLS_TRUSTSTORE_FILE", "SSL_TRUSTSTORE_LOCATION");
        kafka.rename("TLS_CLIENT_AUTH", "SSL_CLIENT_AUTH");
        for (String name : kafka.matching("TLS_.+_CLIENT_AUTH").keySet()) {
            kafka.rename(
                    name, name.replaceFirst("TLS_(.+)_(CLIENT_AUTH)", "LISTENER_NAME_$1_SSL_$2"));
        }
        configFile("certs/kafka.truststore." + type)
                .ifPresent(file -> derive("SSL_TRUSTSTORE_LOCATION", file, "TLS_TYPE"));
        configFile("certs/kafka.keystore." + type)
                .ifPresent(file -> {
                    derive("SSL_KEYSTORE_LOCATION", file, "TLS_TYPE");
                    derive("SSL_CLIENT_AUTH", "required", "TLS_CLIENT_AUTH");
                });
        configFile("certs/kafka.keystore.key")
                .filter(_ -> pem)
                .ifPresent(file -> settings.put(SecuritySettings.TLS_KEY, file));
        secret("CERTIFICATE_PASSWORD")
                .ifPresent(text -> derive("SSL_KEYSTORE_PASSWORD", text, "CERTIFICATE_PASSWORD"));
    }

    /** Bitnami's default password is public, so mlog creates no user with it. */
    private void users(TranslatedSettings settings) {
        Optional<String> jaasFile = configFile("kafka_jaas.conf");
        if (jaasFile.isPresent()) {
            derive(KafkaSecurity.JAAS_FILE, jaasFile.get(), "OPTS");
            return;
        }
        Optional<String> passwords = secret("CLIENT_PASSWORDS");
        if (passwords.isEmpty()
                && (settings.has(SecuritySettings.JAAS_USERS)
                        || !kafka.matching("OPTS|.*SASL_(JAAS|OAUTHBEARER)_.+").isEmpty())) {
            return;
        }
        List<String> names = words(secret("CLIENT_USERS").orElse("user"));
        List<String> secrets = passwords.map(BitnamiVariables::words).orElse(List.of());
        if (names.size() != secrets.size()) {
            throw KafkaVariables.untranslatable(
                    "CLIENT_PASSWORDS",
                    "a SASL listener needs one password for each user, and mlog has no default password. Use these lines:",
                    "KAFKA_CLIENT_USERS: " + String.join(",", names),
                    "KAFKA_CLIENT_PASSWORDS: " + ",PASSWORD".repeat(names.size()).substring(1));
        }
        Map<String, Secret> users = new LinkedHashMap<>();
        secret("INTER_BROKER_PASSWORD")
                .ifPresent(text ->
                        users.put(secret("INTER_BROKER_USER").orElse("user"), new Secret(text)));
        for (int i = 0; i < names.size(); i++) {
            users.put(names.get(i), new Secret(secrets.get(i)));
        }
        derive("SASL_JAAS_CONFIG", JaasOptions.format(users), "CLIENT_PASSWORDS");
    }

    private static List<String> words(String list) {
        return List.of(list.split("[,;\\s]+", -1));
    }

    /** The value of a variable, or the content of the file that NAME_FILE names. */
    private Optional<String> secret(String name) {
        Optional<String> value = kafka.find(name);
        return kafka.find(name + "_FILE")
                .map(file -> new SettingFile(kafka.origin(name + "_FILE"), Path.of(file)).read())
                .or(() -> value);
    }

    private Optional<String> configFile(String name) {
        return Stream.of(
                        "bitnami/kafka/config",
                        "opt/bitnami/kafka/config",
                        "opt/bitnami/kafka/conf")
                .map(directory -> root.resolve(directory).resolve(name))
                .filter(Files::isRegularFile)
                .map(Path::toString)
                .findFirst();
    }

    private void derive(String name, String value, String source) {
        kafka.addIfAbsent(name, value, kafka.origin(source));
    }
}
