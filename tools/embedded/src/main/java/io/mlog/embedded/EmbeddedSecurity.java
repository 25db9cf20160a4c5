package io.mlog.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.Credential;
import io.mlog.model.MlogException;
import io.mlog.model.Principals;
import io.mlog.model.ScramMechanism;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * TLS, users and ACLs of a test's brokers, and the settings that its clients need for them. Made
 * and called by reflection: see {@code SecurityEngine} of {@code mlog-test}. Immutable.
 */
public final class EmbeddedSecurity {
    private static final String ADMIN = "admin";

    private final Optional<TestCertificates> certificates;
    private final Map<String, String> passwords;
    private final List<AccessEdit> edits = new ArrayList<>();
    private final boolean hasAcls;
    private final String clusterKey;

    /**
     * With a user or an ACL everybody has to log in, and there is the super user {@value #ADMIN}.
     */
    public EmbeddedSecurity(boolean tls, Map<String, String> users, List<String> acls) {
        hasAcls = !acls.isEmpty();
        passwords = new TreeMap<>(users);
        if (hasAcls || !users.isEmpty()) {
            passwords.putIfAbsent(ADMIN, ScramMechanism.randomText());
        }
        clusterKey = passwords.isEmpty() ? "" : UUID.randomUUID().toString();
        try {
            acls.forEach(line ->
                    AclLine.parse(line).forEach(acl -> edits.add(new AccessEdit.AddAcl(acl))));
            passwords.forEach(this::addUser);
        } catch (MlogException e) {
            throw new IllegalArgumentException(e.reason(), e);
        }
        certificates = tls ? Optional.of(TestCertificates.ofThisJvm()) : Optional.empty();
    }

    private void addUser(String user, String password) {
        if (password.isEmpty()) {
            throw new IllegalArgumentException(
                    "user '" + user + "' has an empty password: specify a password");
        }
        for (ScramMechanism mechanism : ScramMechanism.values()) {
            byte[] salt = ScramMechanism.randomText().getBytes(UTF_8);
            edits.add(
                    new AccessEdit.SetCredential(
                            user, Credential.ofPassword(mechanism, salt, password)));
        }
    }

    /** For every broker, under those that the test has chosen. */
    public Map<String, String> brokerSettings() {
        Map<String, String> settings = new HashMap<>();
        certificates.ifPresent(files -> {
            settings.put("tls-certificate", files.node().toString());
            settings.put("tls-key", files.node().toString());
            settings.put("tls-ca", files.ca().toString());
        });
        if (!passwords.isEmpty()) {
            settings.put("login", "required");
            settings.put("cluster-key", clusterKey);
            settings.put("plain-without-tls", "true");
            settings.put("super-users", Principals.ofUser(ADMIN));
            settings.put("acls", hasAcls ? "on" : "off");
        }
        return settings;
    }

    /** Makes the users and ACLs in the cluster of a running broker. */
    public void addTo(EmbeddedBroker broker) {
        if (!edits.isEmpty()) {
            broker.changeAccess(edits);
        }
    }

    /** For Kafka's Java client, so that it may do everything. */
    public Map<String, String> adminSettings() {
        return passwords.isEmpty() ? transport("") : userSettings(ADMIN);
    }

    /** For Kafka's Java client as a user; {@code CN=NAME} gets a certificate. */
    public Map<String, String> userSettings(String user) {
        if (user.startsWith("CN=")) {
            Map<String, String> settings = transport("");
            settings.putAll(
                    certificates
                            .orElseThrow(() ->
                                    new IllegalArgumentException(
                                            "a client certificate for "
                                                    + user
                                                    + " requires TLS: start the brokers with tls"))
                            .client(user.substring("CN=".length())));
            return settings;
        }
        String password = password(user);
        Map<String, String> settings = transport("SASL_");
        settings.put("sasl.mechanism", ScramMechanism.SHA_256.saslName());
        settings.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=%s password=%s;"
                        .formatted(quoted(user), quoted(password)));
        return settings;
    }

    /**
     * For Confluent's serializers, which read Kafka's TLS settings under a prefix.
     *
     * @param user empty for a client that may do everything
     */
    public Map<String, String> schemaRegistrySettings(Optional<String> user) {
        Map<String, String> settings = new HashMap<>();
        user.map(this::userSettings)
                .orElseGet(this::adminSettings)
                .forEach((name, value) -> {
                    if (name.startsWith("ssl.")) {
                        settings.put("schema.registry." + name, value);
                    }
                });
        String name = user.orElse(ADMIN);
        if (!passwords.isEmpty() && !name.startsWith("CN=")) {
            settings.put("basic.auth.credentials.source", "USER_INFO");
            settings.put("basic.auth.user.info", name + ":" + password(name));
        }
        return settings;
    }

    private String password(String user) {
        String password = passwords.get(user);
        if (password == null) {
            throw new IllegalArgumentException(
                    "the brokers were started without the user '%s': use one of %s"
                            .formatted(user, passwords.keySet()));
        }
        return password;
    }

    private Map<String, String> transport(String prefix) {
        Map<String, String> settings = new HashMap<>();
        settings.put(
                "security.protocol", prefix + (certificates.isPresent() ? "SSL" : "PLAINTEXT"));
        certificates.ifPresent(files -> {
            settings.put("ssl.truststore.type", "PEM");
            settings.put("ssl.truststore.location", files.ca().toString());
        });
        return settings;
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
