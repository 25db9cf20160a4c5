package io.mlog.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.broker.pki.Identity;
import io.mlog.client.ClientSettings;
import io.mlog.client.ConnectionConfig;
import io.mlog.fixtures.Await;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/**
 * What {@code mlog security init} makes for nodes on 127.0.0.1, with {@value #ADMIN} as the first
 * user. Nodes count from 1.
 */
public record SecureFiles(Path dir, List<Integer> ports) {
    public static final String ADMIN = "admin";
    private static final int DEFAULT_PORT = 9094;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /**
     * Runs the command for nodes with these client ports, with further flags such as {@code
     * --names}.
     */
    public static SecureFiles init(Path dir, List<Integer> ports, String... flags)
            throws Exception {
        SecureFiles files = new SecureFiles(dir, ports);
        String hosts =
                ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        Commands.run(
                        LIMIT,
                        Launch.bin(
                                        "mlog",
                                        "security",
                                        "init",
                                        "--dir",
                                        dir.toString(),
                                        "--hosts",
                                        hosts)
                                .with(flags))
                .ok();
        return files;
    }

    /** Lets every later start of the broker have TLS, logins and ACLs; its flags win over that. */
    public static SecureFiles secure(Path dir, TestBroker broker) throws Exception {
        SecureFiles files = init(dir, List.of(broker.rpcPort()));
        broker.flag("--config", files.nodeConfig(1).toString());
        return files;
    }

    /** The same for all brokers of a cluster. */
    public static SecureFiles secure(Path dir, TestCluster cluster, String... flags)
            throws Exception {
        SecureFiles files =
                init(
                        dir,
                        IntStream.rangeClosed(1, cluster.size())
                                .mapToObj(node -> cluster.node(node).rpcPort())
                                .toList(),
                        flags);
        for (int node = 1; node <= cluster.size(); node++) {
            cluster.node(node).flag("--config", files.nodeConfig(node).toString());
        }
        return files;
    }

    /** Runs another command of {@code mlog security} on them, such as {@code renew}. */
    public Ran security(String... words) throws Exception {
        return Commands.run(
                LIMIT, Launch.bin("mlog", "security").with(words).with("--dir", dir.toString()));
    }

    /** Renews all certificates, and waits until each running node shows its new one. */
    public void renewServed() throws Exception {
        Certificate before = served(1);
        security("renew").ok();
        for (int number = 1; number <= ports.size(); number++) {
            int node = number;
            Certificate renewed = Identity.read(nodePem(node)).certificate();
            assertThat(renewed).isNotEqualTo(before);
            Await.until(
                    LIMIT,
                    "the new certificate of node-" + node,
                    () -> served(node).equals(renewed));
        }
    }

    private Certificate served(int node) throws Exception {
        try (SSLSocket socket =
                (SSLSocket)
                        trust().getSocketFactory().createSocket("127.0.0.1", ports.get(node - 1))) {
            return socket.getSession().getPeerCertificates()[0];
        }
    }

    /** Runs a command of mlog as the first user. */
    public Ran mlog(String... words) throws Exception {
        return Commands.run(LIMIT, as(ADMIN).with(words));
    }

    /** {@code bin/mlog} with the client file of that name. */
    public Launch as(String client) {
        return Launch.bin("mlog")
                .env("MLOG_CLIENT_CONFIG", client(client).resolve("client.conf").toString());
    }

    public Path ca() {
        return dir.resolve("ca.pem");
    }

    public Path nodeConfig(int node) {
        int port = ports.get(node - 1);
        return dir.resolve(port == DEFAULT_PORT ? "127.0.0.1" : "127.0.0.1-" + port)
                .resolve("mlog.conf");
    }

    /** A node's certificate and key. */
    public Path nodePem(int node) {
        return nodeConfig(node).resolveSibling("node.pem");
    }

    /** The folder of a client. */
    public Path client(String name) {
        return dir.resolve("clients").resolve(name);
    }

    public String password(String client) throws IOException {
        return Files.readString(client(client).resolve("password")).strip();
    }

    public String clusterKey() throws IOException {
        return String.valueOf(properties(nodeConfig(1)).get("cluster-key"));
    }

    /** For our Java client. */
    public ConnectionConfig.Builder connection(String client) {
        return ClientSettings.read(client(client).resolve("client.conf")).builder();
    }

    /** For Kafka's Java client; may be changed. */
    public Map<String, Object> kafka(String client) throws IOException {
        return properties(client(client).resolve("kafka.properties"));
    }

    /** For sockets and HTTP clients: trusts the CA as it is now. */
    public SSLContext trust() throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        try (InputStream in = Files.newInputStream(ca())) {
            trusted.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, factory.getTrustManagers(), null);
        return context;
    }

    private static Map<String, Object> properties(Path file) throws IOException {
        Properties read = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            read.load(in);
        }
        Map<String, Object> values = new HashMap<>();
        read.forEach((name, value) -> values.put(name.toString(), value));
        return values;
    }
}
