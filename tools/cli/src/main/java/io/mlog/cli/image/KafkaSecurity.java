package io.mlog.cli.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.config.ConfigRefusedException;
import io.mlog.config.IdentitySettings;
import io.mlog.config.JaasOptions;
import io.mlog.config.ListenerProtocol;
import io.mlog.config.Secret;
import io.mlog.config.SecuritySettings;
import io.mlog.config.Setting;
import io.mlog.config.SettingFile;
import io.mlog.config.Settings;
import io.mlog.model.ScramMechanism;
import io.mlog.protocol.text.Jaas;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Translates TLS, SASL and authorization. A security variable that is left over stops the start,
 * because ignoring it could leave the broker less protected than its operator believes.
 */
final class KafkaSecurity {
    /** Values that Bitnami's image has outside Kafka's configs. No variable has such a name. */
    static final String BROKER_PASSWORD = "broker password";

    static final String JAAS_FILE = "jaas file";

    private static final String ALLOW_EVERYONE = "ALLOW_EVERYONE_IF_NO_ACL_FOUND";

    private static final Pattern SECURITY =
            Pattern.compile(
                    "(.*_)?(SSL|TLS|SASL|JAAS|KERBEROS|ACL|AUTHORIZER|PRINCIPAL|SECURITY|DELEGATION|REAUTH|SUPER)(_.*)?");

    /**
     * They describe only how Kafka reads the same files, or how its brokers connect to each other
     * and to other services. Some are configs of clients, which Kafka's broker ignores too.
     */
    private static final String WITHOUT_MEANING =
            """
            (?x) SSL_(KEY|TRUST)STORE_TYPE | SSL_ENDPOINT_IDENTIFICATION_ALGORITHM | SSL_PROTOCOL
            | (CLIENT_)?SASL_MECHANISM(_.+_PROTOCOL)? | SECURITY_PROTOCOL
            | SASL_KERBEROS_(KINIT_CMD|MIN_TIME_BEFORE_RELOGIN|TICKET_RENEW_.+)
            | (ZOOKEEPER|JMX|LOG4J|CONFLUENT_METRICS_REPORTER)_.+
            """;

    private static final Pattern JAAS_OPTION =
            Pattern.compile("-Djava\\.security\\.auth\\.login\\.config=(\\S+)");

    private static final Map<String, Setting<?>> SAME =
            Map.of(
                    "CONNECTIONS_MAX_REAUTH_MS",
                    SecuritySettings.LOGIN_LIFETIME_MS,
                    "SASL_OAUTHBEARER_EXPECTED_AUDIENCE",
                    SecuritySettings.OAUTH_AUDIENCE,
                    "SASL_OAUTHBEARER_EXPECTED_ISSUER",
                    SecuritySettings.OAUTH_ISSUER,
                    "SASL_OAUTHBEARER_JWKS_ENDPOINT_URL",
                    SecuritySettings.OAUTH_KEYS,
                    "SASL_OAUTHBEARER_SUB_CLAIM_NAME",
                    SecuritySettings.OAUTH_PRINCIPAL_CLAIM,
                    "SASL_KERBEROS_PRINCIPAL_TO_LOCAL_RULES",
                    IdentitySettings.KERBEROS_RULES,
                    "SSL_PRINCIPAL_MAPPING_RULES",
                    SecuritySettings.PRINCIPAL_MAPPING_RULES,
                    "SUPER_USERS",
                    SecuritySettings.SUPER_USERS);

    private final KafkaVariables kafka;
    private final TranslatedSettings settings;
    private final Path secrets;

    KafkaSecurity(KafkaVariables kafka, TranslatedSettings settings, Path root) {
        this.kafka = kafka;
        this.settings = settings;
        this.secrets = root.resolve("etc/kafka/secrets");
    }

    /**
     * Translates the security of these listeners.
     *
     * @param isolated whether no other broker can connect
     */
    void translate(KafkaListeners listeners, boolean isolated) {
        unprefixOnlyTlsListener(listeners);
        SAME.forEach((name, setting) ->
                kafka.find(name)
                        .ifPresent(value ->
                                settings.put(
                                        setting, value.replaceFirst("^file:(//)?", ""), name)));
        Collection<ListenerProtocol> protocols = listeners.forClients().values();
        boolean mutual =
                tls(!isolated && listeners.brokersUseTls())
                        && protocols.contains(ListenerProtocol.SSL);
        Optional<String> brokerPassword = sasl(protocols);
        boolean acls = authorization();
        boolean authenticates =
                mutual || acls || protocols.stream().anyMatch(ListenerProtocol::usesSasl);
        // An isolated client port is on loopback, where commands in the container connect to it.
        boolean open =
                isolated
                        && protocols.contains(ListenerProtocol.PLAINTEXT)
                        && kafka.isTrue(ALLOW_EVERYONE);
        if (authenticates) {
            settings.put(SecuritySettings.LOGIN, open ? "optional" : "required");
        }
        if (authenticates || (listeners.hasSecurity() && !isolated)) {
            clusterKey(brokerPassword, isolated);
        }
        allowOpenListeners(listeners, mutual);
        kafka.matching("SSL_ENABLED_PROTOCOLS")
                .forEach((name, versions) -> {
                    if (versions.contains("TLSv1.2")) { // mlog accepts no older version.
                        kafka.find(name);
                    }
                });
        for (String name : kafka.unread()) {
            if (SECURITY.matcher(name).matches() && !name.matches(WITHOUT_MEANING)) {
                throw KafkaVariables.untranslatable(
                        name,
                        "mlog has no such security setting. Remove the variable if you can do without it; docs/operations/compose.md lists the variables that are translated");
            }
        }
    }

    /** Whether the variables enable ACLs, but offer no secret with which brokers could connect. */
    static boolean lacksClusterKey(KafkaVariables kafka, TranslatedSettings settings) {
        return !kafka.matching("AUTHORIZER_CLASS_NAME").isEmpty()
                && !settings.has(Settings.CLUSTER_KEY)
                && kafka.matching(".*SASL_JAAS_CONFIG").isEmpty()
                && kafka.matching("OPTS").values().stream().noneMatch(JAAS_OPTION.asPredicate());
    }

    /** mlog has one certificate, so it can apply the TLS variables of only one listener. */
    private void unprefixOnlyTlsListener(KafkaListeners listeners) {
        Map<String, ListenerProtocol> withTls = listeners.forClients();
        withTls.values().removeIf(each -> !each.usesTls());
        if (withTls.size() != 1) {
            return;
        }
        withTls.forEach((listener, protocol) -> {
            String prefix = "LISTENER_NAME_" + listener.replaceAll("[_-]", "_+") + "_";
            kafka.matching(prefix + "SSL_.+")
                    .forEach((name, value) -> {
                        // A SASL listener of mlog cannot also require a client certificate.
                        if (!(protocol.usesSasl() && value.equalsIgnoreCase("required"))) {
                            String general = name.replaceFirst(prefix, "");
                            kafka.remove(general);
                            kafka.rename(name, general);
                        }
                    });
        });
    }

    private void allowOpenListeners(KafkaListeners listeners, boolean mutual) {
        Map<String, ListenerProtocol> open = listeners.forClients();
        open.values().removeIf(each -> each.usesTls() && (each.usesSasl() || mutual));
        if (!open.isEmpty() && !settings.has(SecuritySettings.INSECURE)) {
            settings.put(SecuritySettings.INSECURE, true);
            settings.warn(
                    "running with insecure=true, because the Kafka variables ask for listeners without TLS or authentication: "
                            + String.join(", ", open.keySet()));
        }
    }

    /** Returns whether client certificates are required. */
    private boolean tls(boolean betweenBrokers) {
        Optional<String> keystore = location("SSL_KEYSTORE");
        keystore.ifPresent(file -> {
            settings.put(SecuritySettings.TLS_CERTIFICATE, file, "SSL_KEYSTORE_LOCATION");
            settings.put(SecuritySettings.TLS, betweenBrokers ? "required" : "off");
        });
        Optional<String> storePassword = password("SSL_KEYSTORE");
        password("SSL_KEY")
                .or(() -> storePassword)
                .ifPresent(text -> settings.put(SecuritySettings.TLS_KEY_PASSWORD, text));
        password("SSL_TRUSTSTORE")
                .ifPresent(text -> settings.put(SecuritySettings.TLS_CA_PASSWORD, text));
        location("SSL_TRUSTSTORE")
                .filter(_ -> keystore.isPresent())
                .ifPresent(file ->
                        settings.put(SecuritySettings.TLS_CA, file, "SSL_TRUSTSTORE_LOCATION"));
        String wanted = kafka.find("SSL_CLIENT_AUTH").orElse("none").toLowerCase(Locale.ROOT);
        if (keystore.isPresent() || !wanted.equals("none")) {
            settings.put(
                    SecuritySettings.TLS_CLIENT_CERTIFICATES,
                    Map.of("none", "off", "requested", "optional").getOrDefault(wanted, wanted),
                    "SSL_CLIENT_AUTH");
        }
        return wanted.equals("required");
    }

    private Optional<String> location(String store) {
        Optional<String> inSecrets =
                kafka.find(store + "_FILENAME").map(name -> secrets.resolve(name).toString());
        return kafka.find(store + "_LOCATION").or(() -> inSecrets);
    }

    private Optional<String> password(String of) {
        Optional<String> file = kafka.find(of + "_CREDENTIALS");
        return kafka.find(of + "_PASSWORD")
                .or(() ->
                        file.map(name ->
                                new SettingFile(
                                                KafkaVariables.PREFIX + of + "_CREDENTIALS",
                                                secrets.resolve(name))
                                        .read()));
    }

    /** Returns the password with which Kafka's brokers authenticate to each other, if any. */
    private Optional<String> sasl(Collection<ListenerProtocol> protocols) {
        Set<String> mechanisms = new TreeSet<>();
        for (String name : kafka.matching("(LISTENER_NAME_.+_)?SASL_ENABLED_MECHANISMS").keySet()) {
            for (String mechanism : kafka.list(name)) {
                mechanisms.add(checked(name, mechanism.toUpperCase(Locale.ROOT)));
            }
        }
        if (protocols.contains(ListenerProtocol.SASL_PLAINTEXT)
                && (mechanisms.contains("PLAIN") || mechanisms.contains("OAUTHBEARER"))) {
            settings.put(SecuritySettings.PLAIN_WITHOUT_TLS, true);
        }
        Map<String, String> configurations = jaasConfigurations();
        // GSSAPI is Kafka's default mechanism.
        if (protocols.stream().anyMatch(ListenerProtocol::usesSasl)
                && (mechanisms.isEmpty() || mechanisms.contains("GSSAPI"))) {
            kerberos(configurations, !mechanisms.isEmpty());
        }
        Map<String, Secret> users = new TreeMap<>();
        configurations.forEach((name, text) ->
                JaasOptions.users(text)
                        .forEach((user, password) -> {
                            if (!users.computeIfAbsent(user, _ -> password).equals(password)) {
                                throw KafkaVariables.untranslatable(
                                        name,
                                        "the user "
                                                + user
                                                + " has two passwords, but mlog has one for all listeners");
                            }
                        }));
        if (!users.isEmpty() && protocols.stream().anyMatch(ListenerProtocol::usesSasl)) {
            settings.put(SecuritySettings.JAAS_USERS, JaasOptions.format(users));
        }
        Optional<String> brokerPassword = kafka.find(BROKER_PASSWORD);
        return configurations.values().stream()
                .flatMap(text -> Stream.ofNullable(Jaas.options(text).get("password")))
                .findFirst()
                .or(() -> brokerPassword);
    }

    /** Takes the keytab and the principal from the options of Java's Krb5LoginModule. */
    private void kerberos(Map<String, String> configurations, boolean required) {
        Map<List<String>, String> found = new HashMap<>();
        configurations.forEach((name, text) -> {
            Map<String, String> options = Jaas.options(text);
            if (options.containsKey("keyTab") && options.containsKey("principal")) {
                found.put(List.of(options.get("keyTab"), options.get("principal")), name);
            }
        });
        if (found.size() > 1) {
            throw KafkaVariables.untranslatable(
                    Collections.max(found.values()),
                    "mlog has one keytab and one principal for all listeners. Put the keys of all host names into one keytab, and give every listener the same options");
        }
        if (found.isEmpty() && required && !settings.has(IdentitySettings.KERBEROS_KEYTAB)) {
            throw KafkaVariables.untranslatable(
                    "SASL_ENABLED_MECHANISMS",
                    "GSSAPI needs a JAAS configuration with the options keyTab and principal");
        }
        found.forEach((options, name) -> {
            settings.put(IdentitySettings.KERBEROS_KEYTAB, options.get(0), name);
            settings.put(IdentitySettings.KERBEROS_PRINCIPAL, options.get(1), name);
        });
        if (settings.has(IdentitySettings.KERBEROS_KEYTAB)) {
            // The principal has the service name.
            kafka.matching("(LISTENER_NAME_.+_)?SASL_KERBEROS_SERVICE_NAME")
                    .keySet()
                    .forEach(kafka::find);
        }
    }

    private String checked(String variable, String mechanism) {
        if (mechanism.equals("OAUTHBEARER")
                && !settings.has(SecuritySettings.OAUTH_KEYS)
                && !settings.has(SecuritySettings.OAUTH_ISSUER)) {
            throw KafkaVariables.untranslatable(
                    variable, "OAUTHBEARER needs KAFKA_SASL_OAUTHBEARER_JWKS_ENDPOINT_URL");
        }
        if (!mechanism.matches("PLAIN|SCRAM-SHA-(256|512)|OAUTHBEARER|GSSAPI")) {
            throw KafkaVariables.untranslatable(variable, "mlog does not support " + mechanism);
        }
        return mechanism;
    }

    /** The JAAS configurations of the broker, by the variable that has or names each. */
    private Map<String, String> jaasConfigurations() {
        Map<String, String> found = kafka.matching("(LISTENER_NAME_.+_)?SASL_JAAS_CONFIG");
        found.keySet().forEach(kafka::find);
        Matcher option = JAAS_OPTION.matcher(kafka.matching("OPTS").getOrDefault("OPTS", ""));
        Optional<String> mounted = kafka.find(JAAS_FILE);
        Optional<String> file = option.find() ? Optional.of(option.group(1)) : mounted;
        if (file.isPresent()) {
            kafka.find("OPTS");
            // The file's other sections, such as Client, hold the credentials for other services.
            String text = new SettingFile("KAFKA_OPTS", Path.of(file.get())).read();
            found.put(
                    "OPTS",
                    Pattern.compile("KafkaServer\\s*\\{((?:\"(?:\\\\.|[^\"\\\\])*+\"|[^\"}])*+)}")
                            .matcher(text)
                            .results()
                            .map(section -> section.group(1))
                            .collect(Collectors.joining("\n")));
        }
        return found;
    }

    /** Returns whether ACLs are enforced. */
    private boolean authorization() {
        Optional<String> authorizer = kafka.find("AUTHORIZER_CLASS_NAME");
        boolean allowsByDefault = kafka.isTrue(ALLOW_EVERYONE);
        if (authorizer.isEmpty()) {
            return false;
        }
        if (!authorizer
                .get()
                .matches("(org\\.apache\\.)?kafka\\..*\\.(Standard|Acl|SimpleAcl)Authorizer")) {
            throw KafkaVariables.untranslatable(
                    "AUTHORIZER_CLASS_NAME", "mlog has only Kafka's standard ACLs");
        }
        if (allowsByDefault) {
            settings.put(SecuritySettings.ALLOW_EVERYONE_IF_NO_ACL_FOUND, true);
        }
        settings.put(SecuritySettings.ACLS, "on");
        return true;
    }

    /** Kafka's brokers prove themselves with their password, so the key may be derived from it. */
    private void clusterKey(Optional<String> brokerPassword, boolean isolated) {
        if (settings.has(Settings.CLUSTER_KEY)) {
            return;
        }
        // Brokers that do not use SASL among themselves often have a password such as "_".
        boolean placeholder = brokerPassword.filter(text -> text.length() < 4).isPresent();
        if (!isolated && (placeholder || brokerPassword.isEmpty())) {
            throw new ConfigRefusedException(
                    "brokers with TLS, SASL or ACLs need a shared secret. Add this line to every broker's service, with the same output of 'openssl rand -base64 32':\n  MLOG_CLUSTER_KEY: SECRET");
        }
        byte[] key = new byte[32];
        if (isolated) {
            new SecureRandom().nextBytes(key);
        } else {
            key =
                    ScramMechanism.SHA_256.hash(
                            ("mlog cluster key " + brokerPassword.get()).getBytes(UTF_8));
        }
        settings.put(Settings.CLUSTER_KEY, HexFormat.of().formatHex(key));
    }
}
