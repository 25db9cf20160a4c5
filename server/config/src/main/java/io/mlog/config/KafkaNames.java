package io.mlog.config;

import io.mlog.config.ConfigFile.Entry;
import io.mlog.config.KafkaBrokerConfigs.Known;
import io.mlog.core.metadata.image.ClusterDefaults;
import io.mlog.services.topics.ConfigEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Collects the lines of one file, or the flags of one command, that have the names of Kafka's
 * broker configs. Those with the meaning of a setting are applied. All others are rejected
 * together, each with what to write instead.
 */
final class KafkaNames {
    private final String prefix;
    private final Map<String, Entry> given = new HashMap<>();
    private final List<String> rejected = new ArrayList<>();

    /** The prefix is {@code --} for flags, and empty for a file. */
    KafkaNames(String prefix) {
        this.prefix = prefix;
    }

    /** Whether the name has Kafka's form. No setting has a dot. */
    static boolean hasForm(String name) {
        return name.contains(".") && name.matches("[a-z][a-z0-9]*\\.[\\w.-]+");
    }

    void add(String name, Entry entry) {
        if (applied().noneMatch(known -> known.name().equals(name))) {
            rejected.add(entry.origin() + ": " + advice(name, entry.text()));
            return;
        }
        Entry before = given.put(name, entry);
        if (before != null && !before.text().equals(entry.text())) {
            throw twice(name, before, entry);
        }
    }

    /**
     * Adds the converted values to those that were given under the settings' own names.
     *
     * @throws ConfigRefusedException if a config cannot be applied, or its setting is also given
     */
    void addTo(Map<String, Entry> entries) {
        if (!rejected.isEmpty()) {
            throw new ConfigRefusedException(
                    "these Kafka configs are not settings of mlog:\n  "
                            + String.join("\n  ", rejected));
        }
        if (given.isEmpty()) {
            return;
        }
        Map<String, Entry> own = Map.copyOf(entries);
        for (Known known : applied().toList()) {
            Entry entry = given.get(known.name());
            if (entry == null) {
                continue;
            }
            String setting = known.setting().name();
            String text = ClusterDefaults.asTyped(setting, entry.text());
            if (!text.isEmpty()) {
                Entry other = own.get(setting);
                if (other != null) {
                    throw twice(setting, other, entry);
                }
                entries.putIfAbsent(setting, new Entry(known.fromKafka(text), entry.origin()));
            }
        }
    }

    /** In Kafka's order of precedence. */
    private static Stream<Known> applied() {
        return Stream.concat(
                KafkaBrokerConfigs.startupNames().stream()
                        .filter(known -> !known.setting().equals(Settings.DATA_DIR)),
                Stream.of(
                        same("advertised.listeners", Settings.ADVERTISED_LISTENERS),
                        same("listener.security.protocol.map", SecuritySettings.LISTENER_PROTOCOLS),
                        same("super.users", SecuritySettings.SUPER_USERS),
                        same(
                                "allow.everyone.if.no.acl.found",
                                SecuritySettings.ALLOW_EVERYONE_IF_NO_ACL_FOUND)));
    }

    /** Shows the value only of configs that are known to have no secret. */
    private String advice(String name, String text) {
        return switch (name) {
            case "log.dirs", "log.dir" ->
                    write(Settings.DATA_DIR, "DIR")
                            + " with one directory that has no data of Kafka";
            case "node.id", "broker.id" ->
                    write(Settings.NODE_ID, "node-" + text)
                            + ", unless this broker already has a node ID";
            case "zookeeper.connect",
                    "controller.quorum.voters",
                    "controller.quorum.bootstrap.servers" ->
                    "remove it; in a cluster, "
                            + write(Settings.PEER, "HOST:PORT")
                            + " with the bind-addr of each other broker";
            case "controller.listener.names" ->
                    "remove it, and remove " + text + " from the listeners";
            case "authorizer.class.name" ->
                    text.isEmpty() ? "remove it" : write(SecuritySettings.ACLS, "on");
            case "ssl.keystore.location" -> write(SecuritySettings.TLS_CERTIFICATE, text);
            case "ssl.truststore.location" -> write(SecuritySettings.TLS_CA, text);
            case "ssl.client.auth" ->
                    write(
                            SecuritySettings.TLS_CLIENT_CERTIFICATES,
                            text.replace("none", "off").replace("requested", "optional"));
            case "ssl.principal.mapping.rules" ->
                    write(SecuritySettings.PRINCIPAL_MAPPING_RULES, text.replace("\\\\", "\\"));
            case "ssl.key.password", "ssl.keystore.password" ->
                    rename(SecuritySettings.TLS_KEY_PASSWORD);
            case "ssl.truststore.password" -> rename(SecuritySettings.TLS_CA_PASSWORD);
            case "sasl.oauthbearer.jwks.endpoint.url" -> rename(SecuritySettings.OAUTH_KEYS);
            case "sasl.oauthbearer.expected.issuer" -> rename(SecuritySettings.OAUTH_ISSUER);
            case "sasl.kerberos.principal.to.local.rules" ->
                    rename(IdentitySettings.KERBEROS_RULES);
            case "sasl.oauthbearer.expected.audience" -> rename(SecuritySettings.OAUTH_AUDIENCE);
            case "security.inter.broker.protocol", "inter.broker.listener.name" ->
                    "remove it; brokers connect to rpc-port, which the settings tls and login protect";
            default -> adviceByForm(name);
        };
    }

    private String adviceByForm(String name) {
        if (name.endsWith("plain.sasl.jaas.config")) {
            return rename(SecuritySettings.JAAS_USERS);
        }
        if (name.matches("(.*\\.)?(ssl|sasl|security|principal)\\..*")) {
            return "replace it with the security settings in mlog server --help";
        }
        return Settings.named(name.replace('.', '-'))
                .map(this::rename)
                .orElse("mlog has no config of this name; correct or remove it");
    }

    private String write(Setting<?> setting, String value) {
        return "write " + prefix + setting.name() + "=" + value;
    }

    private String rename(Setting<?> setting) {
        return "rename it to " + prefix + setting.name();
    }

    private static ConfigRefusedException twice(String name, Entry first, Entry second) {
        return new ConfigRefusedException(
                "%s is given twice, by %s and by %s: keep one"
                        .formatted(name, first.origin(), second.origin()));
    }

    private static Known same(String name, Setting<?> setting) {
        return new Known(name, setting, ConfigEntry.Type.STRING, "", "");
    }
}
