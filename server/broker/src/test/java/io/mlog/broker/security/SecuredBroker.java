package io.mlog.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.broker.BrokerServer;
import io.mlog.broker.life.LibrariesInMemory;
import io.mlog.broker.net.sockets.Sockets;
import io.mlog.config.BrokerConfig;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.fixtures.LogLines;
import io.mlog.model.Principals;
import io.mlog.storage.file.RealFileStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * A broker in this JVM with a certificate and the super user {@code admin}, and Kafka's clients for
 * it.
 */
final class SecuredBroker implements AutoCloseable {
    static final String CLUSTER_KEY = "a-key-of-22-characters-or-more";

    final LogLines audit = LogLines.of(AuditLog.class);
    final BrokerServer server;
    private final CompletableFuture<Throwable> bug = new CompletableFuture<>();
    private @Nullable Admin admin;

    /**
     * Settings are {@code name=value}; without others TLS and logins are optional. The certificate
     * {@code client} is trusted. {@code bootstrap-user=} leaves out the super user.
     */
    SecuredBroker(Path folder, String... settings) throws Exception {
        this(folder, Runtime.getRuntime().maxMemory(), settings);
    }

    SecuredBroker(Path folder, long heapBytes, String... settings) throws Exception {
        SelfSigned own = SelfSigned.named("broker");
        Map<String, Object> all =
                new HashMap<>(
                        Map.of(
                                "rpc-port",
                                0,
                                "data-dir",
                                folder.resolve("data"),
                                "flush",
                                "os",
                                "cluster-key",
                                CLUSTER_KEY,
                                "login",
                                "optional",
                                "tls",
                                "optional"));
        all.put(
                "tls-certificate",
                Files.writeString(folder.resolve("broker.pem"), own.certificatePem()));
        all.put("tls-key", Files.writeString(folder.resolve("broker.key"), own.keyPem()));
        all.put(
                "tls-ca",
                Files.writeString(
                        folder.resolve("ca.pem"), SelfSigned.named("client").certificatePem()));
        all.put(
                "bootstrap-user",
                "admin:"
                        + Files.writeString(
                                folder.resolve("password"), password("admin") + "\r\n"));
        Stream.of(settings)
                .map(each -> each.split("=", 2))
                .forEach(each -> all.put(each[0], each[1]));
        all.remove("bootstrap-user", "");
        server =
                BrokerServer.start(
                        BrokerConfig.ofFlags(
                                all.entrySet().stream()
                                        .map(each -> "--" + each)
                                        .toArray(String[]::new)),
                        new BrokerServer.Host(
                                new RealFileStore(),
                                new LibrariesInMemory(),
                                Sockets.FASTEST,
                                bug::complete,
                                heapBytes));
    }

    static String password(String user) {
        return "pässword-of-" + user;
    }

    Admin admin() throws GeneralSecurityException {
        if (admin == null) {
            admin = Admin.create(client("admin"));
        }
        return admin;
    }

    /** The settings of a client with SCRAM over TLS. */
    Map<String, Object> client(String user) throws GeneralSecurityException {
        return client("SCRAM-SHA-512", user, password(user));
    }

    Map<String, Object> client(String mechanism, String user, String password)
            throws GeneralSecurityException {
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", server.clientAddress().toString());
        settings.put("security.protocol", "SASL_SSL");
        settings.put("ssl.truststore.type", "PEM");
        settings.put("ssl.truststore.certificates", SelfSigned.named("broker").certificatePem());
        settings.put("sasl.mechanism", mechanism);
        settings.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.%sLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(
                                mechanism.equals("PLAIN") ? "plain.Plain" : "scram.Scram",
                                user,
                                password));
        return settings;
    }

    KafkaProducer<byte[], byte[]> producer(String user, Map<String, Object> more)
            throws GeneralSecurityException {
        Map<String, Object> settings = client(user);
        settings.putAll(more);
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    KafkaConsumer<byte[], byte[]> consumer(String user, Map<String, Object> more)
            throws GeneralSecurityException {
        Map<String, Object> settings = client(user);
        settings.put("auto.offset.reset", "earliest");
        settings.put("fetch.max.wait.ms", 20);
        settings.putAll(more);
        return new KafkaConsumer<>(
                settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    void addUser(String user) throws Exception {
        admin().alterUserScramCredentials(
                        List.of(
                                new UserScramCredentialUpsertion(
                                        user,
                                        new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096),
                                        password(user))))
                .all()
                .get();
    }

    TopicImage topic(String name) {
        return server.topics().ensureExists(name).join();
    }

    /** Rules such as {@code ALLOW READ TOPIC orders}, for one user, group or role. */
    void addAcls(String user, List<String> rules) throws Exception {
        admin().createAcls(
                        rules.stream()
                                .map(rule -> rule.split(" "))
                                .map(words ->
                                        new AclBinding(
                                                new ResourcePattern(
                                                        ResourceType.valueOf(words[2]),
                                                        words[3],
                                                        PatternType.LITERAL),
                                                new AccessControlEntry(
                                                        Principals.isPrincipal(user)
                                                                ? user
                                                                : "User:" + user,
                                                        "*",
                                                        AclOperation.valueOf(words[1]),
                                                        AclPermissionType.valueOf(words[0]))))
                                .toList())
                .all()
                .get();
    }

    Wire plain() throws IOException {
        return new Wire(
                new Socket(InetAddress.getLoopbackAddress(), server.clientAddress().port()));
    }

    Wire tls(SelfSigned... shown) throws Exception {
        return tls(SelfSigned.named("broker").trustedBy(shown));
    }

    Wire tls(SSLContext context) throws IOException {
        return new Wire(
                context.getSocketFactory()
                        .createSocket(
                                InetAddress.getLoopbackAddress(), server.clientAddress().port()));
    }

    @Override
    public void close() {
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
        server.close();
        audit.close();
        assertThat(bug).isNotDone();
    }
}
