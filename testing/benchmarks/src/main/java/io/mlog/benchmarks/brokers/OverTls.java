package io.mlog.benchmarks.brokers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;

/**
 * A product whose loads come over TLS, with a certificate of its own making. For one broker; the
 * benchmark's own questions stay plain. Kafka's listener for it has the port that mlog uses for
 * gossip.
 */
public record OverTls(String name, Candidate plain) implements Candidate {
    private static final String PASSWORD = "benchmark";

    @Override
    public Kind kind() {
        return plain.kind();
    }

    @Override
    public List<String> prepare(Node node, List<Node> all)
            throws IOException, InterruptedException {
        Path pem = node.directory().resolveSibling("broker.pem");
        if (!Files.exists(pem)) {
            makeCertificate(pem);
        }
        List<String> command = new ArrayList<>(plain.prepare(node, all));
        if (plain instanceof Kafka) {
            for (String setting :
                    List.of(
                            "listeners=PLAINTEXT://%s,SSL://%s,CONTROLLER://127.0.0.1:%d"
                                    .formatted(node.address(), address(node), node.metadataPort()),
                            "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL",
                            "ssl.keystore.type=PEM",
                            "ssl.keystore.location=" + pem)) {
                command.addAll(List.of("--override", setting));
            }
        } else {
            command.addAll(
                    List.of(
                            "--tls=optional",
                            "--tls-certificate=" + pem,
                            "--tls-key=" + pem,
                            "--tls-ca=" + pem));
        }
        return command;
    }

    @Override
    public Map<String, String> loadSettings(List<Node> all) {
        return Map.of(
                "bootstrap.servers",
                address(all.getFirst()),
                "security.protocol",
                "SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                all.getFirst().directory().resolveSibling("broker.pem").toString());
    }

    @Override
    public int metadataLeader(Admin admin, Node asked) throws IOException, InterruptedException {
        return plain.metadataLeader(admin, asked);
    }

    private String address(Node node) {
        return plain instanceof Kafka ? "127.0.0.1:" + node.gossipPort() : node.address();
    }

    private static void makeCertificate(Path pem) throws IOException, InterruptedException {
        Path file = pem.resolveSibling("broker.p12");
        new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/keytool",
                        "-genkeypair",
                        "-keystore",
                        file.toString(),
                        "-storepass",
                        PASSWORD,
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=broker",
                        "-ext",
                        "san=ip:127.0.0.1")
                .start()
                .waitFor();
        try {
            KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
            String alias = store.aliases().nextElement();
            Files.writeString(
                    pem,
                    block("CERTIFICATE", store.getCertificate(alias).getEncoded())
                            + block(
                                    "PRIVATE KEY",
                                    store.getKey(alias, PASSWORD.toCharArray()).getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new IOException("keytool made no certificate", e);
        }
    }

    private static String block(String label, byte[] der) {
        return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
                .formatted(label, Base64.getMimeEncoder().encodeToString(der));
    }
}
