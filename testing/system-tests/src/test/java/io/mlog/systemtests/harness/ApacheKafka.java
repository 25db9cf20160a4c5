package io.mlog.systemtests.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.scale.cost.Cost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of real Apache Kafka brokers on loopback, each in a process. Brokers count from 1,
 * which is also their ID. Closing kills them. One thread configures, starts and kills brokers.
 *
 * <p>{@link #address()} is always a plaintext listener, whose clients are super users. {@link
 * #authorizer()} and {@link #tls()} add listeners for the {@link #USERS}, who are not.
 */
public final class ApacheKafka implements AutoCloseable {
    /** The users that can authenticate with {@link #password}. */
    public static final List<String> USERS = List.of("link", "app");

    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final Map<KafkaRelease, ApacheKafka> SHARED = new EnumMap<>(KafkaRelease.class);

    /** A broker's ports are consecutive, in this order. */
    private enum Listener {
        CLIENT,
        INTERNAL,
        CONTROLLER,
        SASL,
        CERTIFICATE
    }

    private final Path directory;
    private final KafkaRelease release;
    private final List<Integer> firstPorts = new ArrayList<>();
    private final StringBuilder extraSettings = new StringBuilder();
    private final String clusterId = Uuid.randomUuid().toString();
    private final Map<Integer, Child> brokers = new ConcurrentHashMap<>();
    private IntUnaryOperator advertisedPort = this::port;
    private boolean sasl;
    private boolean shared;
    private @Nullable SecureFiles certificates;
    private @Nullable Child zooKeeper;

    private ApacheKafka(Path directory, KafkaRelease release) {
        this.directory = directory;
        this.release = release;
    }

    /**
     * The one running broker of this release that all tests of the JVM share. Use topic and group
     * names of your own, and change nothing else. Closing it does nothing.
     */
    public static synchronized ApacheKafka shared(KafkaRelease release) throws Exception {
        ApacheKafka kafka = SHARED.get(release);
        if (kafka == null) {
            kafka = in(Files.createTempDirectory("kafka"), release, 1);
            Runtime.getRuntime().addShutdownHook(new Thread(kafka::discard));
            try (var _ = new Cost("(shared Kafka " + release + ")").enter()) {
                kafka.start().shared = true;
            }
            SHARED.put(release, kafka);
        }
        return kafka;
    }

    public static ApacheKafka shared() throws Exception {
        return shared(KafkaRelease.CURRENT);
    }

    /** One broker of the current release; not started. */
    public static ApacheKafka in(Path directory) throws IOException {
        return in(directory, KafkaRelease.CURRENT, 1);
    }

    /** A cluster whose topics have a replica on every broker by default; not started. */
    public static ApacheKafka in(Path directory, KafkaRelease release, int brokers)
            throws IOException {
        ApacheKafka kafka = new ApacheKafka(Files.createDirectories(directory), release);
        for (int broker = 1; broker <= brokers; broker++) {
            kafka.firstPorts.add(Ports.firstOfFree(Listener.values().length));
        }
        return kafka;
    }

    /** Another, empty cluster at the same addresses; not started. */
    public ApacheKafka replacementIn(Path other) throws IOException {
        ApacheKafka kafka = new ApacheKafka(Files.createDirectories(other), release);
        kafka.firstPorts.addAll(firstPorts);
        return kafka;
    }

    /** Adds lines of {@code server.properties} to every later start. They override the harness. */
    public ApacheKafka settings(String... lines) {
        extraSettings.append(String.join("\n", lines)).append('\n');
        return this;
    }

    /** Enforces ACLs, and adds the listener for {@link #login}. */
    public ApacheKafka authorizer() {
        sasl = true;
        return settings(
                "super.users=User:ANONYMOUS",
                "authorizer.class.name="
                        + (release == KafkaRelease.OLDEST
                                ? "kafka.security.authorizer.AclAuthorizer"
                                : "org.apache.kafka.metadata.authorizer.StandardAuthorizer"));
    }

    /** Adds the listeners for {@link #login} and {@link #certificate}, both with TLS. */
    public ApacheKafka tls() throws Exception {
        sasl = true;
        SecureFiles files = SecureFiles.init(directory.resolve("tls"), List.of(port()));
        certificates = files;
        // Kafka 2.8 accepts an unencrypted key only as a value, not as a file.
        String pem = Files.readString(files.nodePem(1)).replace("\n", "\\n");
        return settings(
                "ssl.keystore.type=PEM",
                "ssl.keystore.key=" + pem,
                "ssl.keystore.certificate.chain=" + pem,
                "ssl.truststore.type=PEM",
                "ssl.truststore.location=" + files.ca(),
                "listener.name.certificate.ssl.client.auth=required");
    }

    /** Makes each broker advertise another plaintext port, such as that of a proxy. */
    public ApacheKafka advertising(IntUnaryOperator portOfBroker) {
        advertisedPort = portOfBroker;
        return this;
    }

    /** Starts every broker that is not running, and waits until each broker knows all of them. */
    public ApacheKafka start() throws Exception {
        try {
            Launch java = release.java(directory);
            if (release == KafkaRelease.OLDEST && zooKeeper == null) {
                zooKeeper = startZooKeeper(java);
            }
            for (int broker = 1; broker <= size(); broker++) {
                if (!brokers.containsKey(broker) || !process(broker).isAlive()) {
                    brokers.put(broker, startBroker(java, broker));
                }
            }
            brokers.forEach(this::awaitServing);
            return this;
        } catch (Exception | AssertionError e) {
            close();
            throw e;
        }
    }

    /** Kills a broker as {@code kill -9} does. {@link #start} restarts it with its data. */
    public void kill9(int broker) {
        assertThat(shared).as("the broker is shared with other tests").isFalse();
        process(broker).close();
    }

    /** The plaintext addresses of all brokers, separated by commas. */
    public String address() {
        return addresses(Listener.CLIENT);
    }

    public int port() {
        return port(1);
    }

    public int port(int broker) {
        return port(broker, Listener.CLIENT);
    }

    /** A second plaintext port, which {@link #advertising} does not affect. */
    public int directPort(int broker) {
        return port(broker, Listener.INTERNAL);
    }

    public int size() {
        return firstPorts.size();
    }

    public Child process(int broker) {
        return requireNonNull(brokers.get(broker), "the broker was never started");
    }

    /** The broker's {@code log.dirs}. */
    public Path dataDir(int broker) {
        return directory.resolve("data-" + broker);
    }

    public static String password(String user) {
        return user + "-s3cret-password";
    }

    /** The client properties of one of the {@link #USERS} with PLAIN, including the addresses. */
    public Map<String, Object> login(String user) {
        return login(user, "PLAIN", "plain.PlainLoginModule");
    }

    /** The same with SCRAM, for any user name. Creates the user's credential. */
    public Map<String, Object> login(String user, ScramMechanism mechanism) throws Exception {
        try (Admin admin = KafkaClients.admin(address())) {
            ScramCredentialInfo info = new ScramCredentialInfo(mechanism, 4096);
            admin.alterUserScramCredentials(
                            List.of(new UserScramCredentialUpsertion(user, info, password(user))))
                    .all()
                    .get();
        }
        Map<String, Object> properties =
                login(user, mechanism.mechanismName(), "scram.ScramLoginModule");
        Await.until(
                LIMIT,
                "Kafka to authenticate " + user,
                () -> {
                    try (Admin admin = Admin.create(properties)) {
                        return !admin.describeCluster().nodes().get().isEmpty();
                    }
                });
        return properties;
    }

    private Map<String, Object> login(String user, String mechanism, String module) {
        Map<String, Object> properties = client(Listener.SASL, saslProtocol());
        properties.put("sasl.mechanism", mechanism);
        properties.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.%s required username=\"%s\" password=\"%s\";"
                        .formatted(module, user, password(user)));
        return properties;
    }

    /** The client properties for a new certificate, whose principal is {@code User:CN=name}. */
    public Map<String, Object> certificate(String name) throws Exception {
        SecureFiles files = requireNonNull(certificates, "the cluster has no TLS");
        files.security("add-client", "--name", name).ok();
        Map<String, Object> properties = client(Listener.CERTIFICATE, "SSL");
        properties.put("ssl.keystore.type", "PEM");
        properties.put(
                "ssl.keystore.location", files.client(name).resolve("client.pem").toString());
        return properties;
    }

    private Map<String, Object> client(Listener listener, String protocol) {
        Map<String, Object> properties = new HashMap<>();
        properties.put("bootstrap.servers", addresses(listener));
        properties.put("security.protocol", protocol);
        if (certificates != null) {
            properties.put("ssl.truststore.type", "PEM");
            properties.put("ssl.truststore.location", certificates.ca().toString());
        }
        return properties;
    }

    private String saslProtocol() {
        return certificates == null ? "SASL_PLAINTEXT" : "SASL_SSL";
    }

    private String addresses(Listener listener) {
        return IntStream.rangeClosed(1, size())
                .mapToObj(broker -> "127.0.0.1:" + port(broker, listener))
                .collect(Collectors.joining(","));
    }

    private int port(int broker, Listener listener) {
        return firstPorts.get(broker - 1) + List.of(Listener.values()).indexOf(listener);
    }

    private Child startZooKeeper(Launch java) throws IOException {
        String settings =
                """
                clientPortAddress=127.0.0.1
                clientPort=%d
                dataDir=%s
                tickTime=500
                admin.enableServer=false
                forceSync=no
                4lw.commands.whitelist=dump
                preAllocSize=1024
                """
                        .formatted(port(1, Listener.CONTROLLER), directory.resolve("zookeeper"));
        Path file = Files.writeString(directory.resolve("zookeeper.properties"), settings);
        return Child.start(
                java.with("org.apache.zookeeper.server.ZooKeeperServerMain", file.toString()));
    }

    private Child startBroker(Launch java, int broker) throws IOException {
        Cost.current().ifPresent(Cost::countProcessBroker);
        String file =
                Files.writeString(
                                directory.resolve("server-" + broker + ".properties"),
                                storage(broker)
                                        + listeners(broker)
                                        + quorum(broker)
                                        + extraSettings)
                        .toString();
        if (release == KafkaRelease.CURRENT) {
            return Child.start(java.with(KafkaMain.class.getName(), file, clusterId));
        }
        // A broker exits if ZooKeeper still has the session of its previous process.
        Await.until(
                LIMIT,
                "ZooKeeper without a registration of broker " + broker,
                () -> {
                    String nodes = ephemeralNodes();
                    return nodes.contains("Ephemerals")
                            && !nodes.contains("/brokers/ids/" + broker);
                });
        return Child.start(java.with("kafka.Kafka", file));
    }

    private String ephemeralNodes() throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port(1, Listener.CONTROLLER))) {
            socket.setSoTimeout(5_000);
            socket.getOutputStream().write("dump".getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    /** Few threads and partitions make the start quick. Compaction and retention run promptly. */
    private String storage(int broker) {
        return """
        log.dirs=%1$s
        default.replication.factor=%2$d
        min.insync.replicas=%3$d
        offsets.topic.replication.factor=%2$d
        offsets.topic.num.partitions=4
        transaction.state.log.replication.factor=%2$d
        transaction.state.log.min.isr=%3$d
        transaction.state.log.num.partitions=4
        share.coordinator.state.topic.replication.factor=%2$d
        share.coordinator.state.topic.min.isr=%3$d
        share.coordinator.state.topic.num.partitions=4
        group.initial.rebalance.delay.ms=0
        num.network.threads=1
        log.cleaner.dedupe.buffer.size=8388608
        log.cleaner.backoff.ms=500
        log.retention.check.interval.ms=1000
        log.initial.task.delay.ms=1000
        """
                .formatted(dataDir(broker), size(), size() / 2 + 1);
    }

    private String listeners(int broker) {
        String others =
                listener(broker, Listener.INTERNAL)
                        + (release == KafkaRelease.CURRENT
                                ? listener(broker, Listener.CONTROLLER)
                                : "")
                        + (sasl ? listener(broker, Listener.SASL) : "")
                        + (certificates != null ? listener(broker, Listener.CERTIFICATE) : "");
        String passwords =
                USERS.stream()
                        .map(user -> "user_%s=\"%s\"".formatted(user, password(user)))
                        .collect(Collectors.joining(" "));
        return """
        listeners=CLIENT://127.0.0.1:%1$d%3$s
        advertised.listeners=CLIENT://127.0.0.1:%2$d%3$s
        inter.broker.listener.name=INTERNAL
        listener.security.protocol.map=CLIENT:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL:%4$s,CERTIFICATE:SSL
        sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512
        listener.name.sasl.plain.sasl.jaas.config=%5$s.plain.PlainLoginModule required %6$s;
        listener.name.sasl.scram-sha-256.sasl.jaas.config=%5$s.scram.ScramLoginModule required;
        listener.name.sasl.scram-sha-512.sasl.jaas.config=%5$s.scram.ScramLoginModule required;
        """
                .formatted(
                        port(broker),
                        advertisedPort.applyAsInt(broker),
                        others,
                        saslProtocol(),
                        "org.apache.kafka.common.security",
                        passwords);
    }

    private String listener(int broker, Listener listener) {
        return "," + listener + "://127.0.0.1:" + port(broker, listener);
    }

    private String quorum(int broker) {
        if (release == KafkaRelease.OLDEST) {
            return """
            broker.id=%d
            zookeeper.connect=127.0.0.1:%d
            zookeeper.session.timeout.ms=10000
            zookeeper.connection.timeout.ms=120000
            """
                    .formatted(broker, port(1, Listener.CONTROLLER));
        }
        return """
        process.roles=broker,controller
        node.id=%d
        controller.listener.names=CONTROLLER
        controller.quorum.voters=%s
        broker.heartbeat.interval.ms=1000
        broker.session.timeout.ms=6000
        initial.broker.registration.timeout.ms=240000
        """
                .formatted(
                        broker,
                        IntStream.rangeClosed(1, size())
                                .mapToObj(id -> id + "@127.0.0.1:" + port(id, Listener.CONTROLLER))
                                .collect(Collectors.joining(",")));
    }

    private void awaitServing(int broker, Child process) {
        Await.until(
                LIMIT,
                "Kafka broker " + broker + " to know all brokers",
                () -> {
                    assertThat(process.isAlive()).as(process::output).isTrue();
                    try (KafkaConnection connection = new KafkaConnection(port(broker))) {
                        return connection
                                        .call(
                                                new MetadataRequestData(),
                                                9,
                                                MetadataResponseData.class)
                                        .brokers()
                                        .size()
                                == size();
                    }
                });
    }

    @Override
    public void close() {
        if (!shared) {
            killAll();
        }
    }

    private void killAll() {
        brokers.values().forEach(Child::close);
        if (zooKeeper != null) {
            zooKeeper.close();
            zooKeeper = null;
        }
    }

    private void discard() {
        killAll();
        try {
            Folders.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
