package io.mlog.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.broker.BrokerServer;
import io.mlog.broker.life.ClusterInMemory;
import io.mlog.broker.net.Listener;
import io.mlog.broker.net.sockets.Sockets;
import io.mlog.broker.net.tls.Certificates;
import io.mlog.client.AdminClient;
import io.mlog.client.ClientSettings;
import io.mlog.client.ConnectionConfig;
import io.mlog.client.Tls;
import io.mlog.config.BrokerConfig;
import io.mlog.fixtures.Await;
import io.mlog.fixtures.LogLines;
import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.NewRecord;
import io.mlog.storage.file.RealFileStore;
import io.mlog.systemtests.harness.Ran;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Brokers and clients with the certificates that other tools have made. */
@Timeout(300)
final class ExistingCertificatesTest {
    private static final String P256 = "ec -pkeyopt ec_paramgen_curve:P-256";
    private static final String BOTH = "serverAuth,clientAuth";
    private static final String KEY = "--cluster-key=a-key-of-22-characters-or-more";

    private static OpenSsl openssl;

    private final Deque<BrokerServer> brokers = new ArrayDeque<>();
    private final ClusterInMemory cluster = new ClusterInMemory();

    @TempDir Path folder;

    @BeforeAll
    static void issue(@TempDir Path directory) throws Exception {
        openssl = OpenSsl.in(directory);
        openssl.issue("rsa", "rsa:2048", BOTH, "inter", 2);
        openssl.issue("ec", P256, BOTH, "inter", 2);
        openssl.issue("billing", P256, BOTH, "ca", 2);
        openssl.issue("server", P256, "serverAuth", "ca", 2);
        openssl.issue("expired", P256, BOTH, "ca", -1);
        openssl.issue("mlog-node", P256, BOTH, "ca", 2);
        openssl.run("cat rsa.pem inter.pem >rsa.chain; cat ec.pem inter.pem >ec.chain");
    }

    @AfterEach
    void stop() {
        brokers.forEach(BrokerServer::close);
    }

    /**
     * The command writes "out", which holds the key, and the certificates unless they are named.
     */
    @ParameterizedTest
    @CsvSource(
            delimiterString = " : ",
            textBlock =
                    """
                    rsa.chain : openssl rsa -in rsa.key -traditional -out out
                    ec.chain  : (openssl ecparam -name prime256v1; openssl ec -in ec.key) >out
                    rsa.chain : openssl rsa -in rsa.key -traditional -aes256 -passout env:P -out out
                    ec.chain  : openssl ec -in ec.key -des3 -passout env:P | sed 's/$/\\r/' >out
                    rsa.chain : openssl pkcs8 -topk8 -in rsa.key -passout env:P -out out
                    ec.chain  : openssl pkcs8 -topk8 -in ec.key -v2 des3 -v2prf hmacWithSHA1 -passout env:P -out out
                    ec.chain  : openssl pkcs8 -topk8 -in ec.key -v1 PBE-SHA1-3DES -passout env:P -out out
                    ec.chain  : openssl pkcs8 -topk8 -nocrypt -in ec.key -outform DER -out out
                    out       : openssl pkcs12 -export -in rsa.chain -inkey rsa.key -passout env:P -out out
                    out       : cat ca.pem billing.pem inter.pem ec.key ec.pem >out
                    out       : cat ec.key ec.chain | iconv -t UTF-16 >out
                    """)
    void brokerAndClientReadTheSameFormats(String certificate, String command) throws Exception {
        openssl.run(command);
        BrokerServer broker =
                start(
                        certificate,
                        "--tls-key=" + openssl.file("out"),
                        "--tls-key-password=" + OpenSsl.PASSWORD,
                        "--tls-client-certificates=required");

        try (AdminClient admin = client(broker, certificate, "out", OpenSsl.PASSWORD)) {
            assertThat(admin.listTopics()).isEmpty();
        }
    }

    @Test
    void aJavaKeystoreAndATruststoreAreRead() throws Exception {
        openssl.run(
                """
                openssl pkcs12 -export -in ec.chain -inkey ec.key -name it -passout env:P -out it.p12
                keytool() { '%s/bin/keytool' -J-XX:TieredStopAtLevel=1 -noprompt "$@"; }
                keytool -importkeystore -srckeystore it.p12 -srcstorepass "$P" -destkeystore it.jks -deststoretype JKS -deststorepass another -alias it -destkeypass "$P"
                keytool -importcert -file ca.pem -keystore trust.p12 -storepass "$P"
                """
                        .formatted(System.getProperty("java.home")));
        BrokerServer broker = start("it.jks", "--tls-key-password=" + OpenSsl.PASSWORD);
        Tls tls =
                Tls.mutual(
                        Path.of(openssl.file("trust.p12")),
                        Path.of(openssl.file("it.jks")),
                        Path.of(openssl.file("it.jks")),
                        OpenSsl.PASSWORD);

        try (AdminClient admin =
                AdminClient.connect(
                        ConnectionConfig.builder()
                                .addresses(broker.clientAddress().toString())
                                .tls(tls)
                                .build())) {
            assertThat(admin.listTopics()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "openssl pkcs8 -topk8 -in ec.key -passout env:P | cat - ec.chain >out",
                "openssl pkcs12 -export -in ec.chain -inkey ec.key -passout env:P -out out"
            })
    void aMissingPasswordIsNamed(String command) throws Exception {
        openssl.run(command);

        assertThatThrownBy(() -> start("out"))
                .hasMessageContainingAll("out is encrypted", "tls-key-password");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ed25519",
                "ed448",
                "ec -pkeyopt ec_paramgen_curve:P-521",
                "rsa-pss -pkeyopt rsa_keygen_bits:2048"
            })
    void brokersReplicateWithKeysThatBoringSslCannotUse(String key) throws Exception {
        openssl.issue("unusual", key, BOTH, "ca", 2);

        assertReplicates("unusual");
    }

    @ParameterizedTest
    @CsvSource({
        "optional, --login=off",
        "required, " + KEY,
        "optional, --login=required " + KEY,
        "required, --login=required " + KEY
    })
    void brokersReplicateWithServerCertificates(String clientCertificates, String flags)
            throws Exception {
        assertReplicates(
                "server",
                (flags + " --tls-client-certificates=" + clientCertificates).split(" ", -1));
    }

    @Test
    void aServerCertificateIdentifiesNoClient() {
        BrokerServer broker = start("billing", KEY, "--tls-client-certificates=required");

        assertThatThrownBy(() -> listTopics(broker, "server"))
                .hasMessageContainingAll("CN=server,O=shop", "clientAuth");
    }

    @ParameterizedTest
    @CsvSource({"rsa:512, 2, cannot be used for TLS", "rsa:2048, -1, expired at"})
    void anUnusableRenewalLeavesTheOldCertificateInUse(String key, int days, String reason)
            throws Exception {
        openssl.issue("next", key, BOTH, "ca", days);
        openssl.run("cat billing.key billing.pem >current");
        BrokerServer broker = start("current");
        try (var log = LogLines.of(Certificates.class)) {
            openssl.run("cat next.key next.pem >new; mv new current");

            Await.eventually(() -> log.lines().toString().contains("remain in use"));
            assertThat(log.lines().toString()).contains(reason);
            assertThat(listTopics(broker, "billing")).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "expired, expired at, certificate expired",
        "ec, its chain ends at the issuer, unknown ca"
    })
    void aRejectedClientCertificateIsLoggedAndGetsItsAlert(String name, String cause, String alert)
            throws Exception {
        BrokerServer broker = start("billing");
        try (var log = LogLines.of(Listener.class)) {
            Ran client =
                    openssl.run(
                            "openssl s_client -ign_eof -connect %s -cert %s.pem -key %2$s.key 2>&1 || true"
                                    .formatted(broker.clientAddress(), name));

            assertThat(client.out()).contains("alert " + alert);
            Await.eventually(() -> !log.lines().isEmpty());
            assertThat(log.lines().toString()).contains("CN=" + name + ",O=shop", cause);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"CN=billing, O=shop", "cn = billing,o = shop", "/O=shop/CN=billing"})
    void aSubjectInAnotherSpellingAppliesInAclsAndSuperUsers(String subject) {
        BrokerServer broker =
                start(
                        "billing",
                        KEY,
                        "--login=required",
                        "--acls=on",
                        "--super-users=User:" + subject.replace("billing", "ec"));
        try (AdminClient admin = client(broker, "ec.chain", "ec.key", "")) {
            admin.createTopic("orders", 1, 1, Map.of());
            admin.alterAcls(List.of(describe(Acl.ANY_USER, true)), List.of());
            assertThat(listTopics(broker, "billing")).hasSize(1);

            admin.alterAcls(List.of(describe("User:" + subject, false)), List.of());

            assertThat(listTopics(broker, "billing")).isEmpty();
        }
    }

    @Test
    void kafkasMappingRulesGiveTheUserNameButNeverABrokers() {
        BrokerServer broker =
                start(
                        "billing",
                        KEY,
                        "--login=required",
                        "--acls=on",
                        "--super-users=User:BILLING",
                        "--principal-mapping-rules=RULE:^CN=(bill.*),O=shop$/$1/U,RULE:^CN=(m.*),O=shop$/$1/");
        try (AdminClient admin = client(broker, "billing.pem", "billing.key", "");
                AdminClient unmapped = client(broker, "ec.chain", "ec.key", "")) {
            admin.createTopic("orders", 1, 1, Map.of());

            assertThatThrownBy(unmapped::listTopics)
                    .hasMessageContaining("principal-mapping-rules");
            assertThatThrownBy(() -> listTopics(broker, "mlog-node"))
                    .hasMessageContaining("principal-mapping-rules");
        }
    }

    private static Acl describe(String principal, boolean allow) {
        return new Acl(
                ResourceType.TOPIC, "orders", false, principal, Acl.ANY, Operation.DESCRIBE, allow);
    }

    private void assertReplicates(String certificate, String... flags) {
        BrokerServer first = start(certificate, flags);
        start(certificate, flags);
        try (AdminClient admin = client(first, "billing.pem", "billing.key", "")) {
            admin.createTopic("orders", 1, 2, Map.of("min.insync.replicas", "2"));
            admin.produce(new TopicPartition("orders", 0), NewRecord.of("on both"));

            assertThat(
                            cluster.image()
                                    .partition(new TopicPartition("orders", 0))
                                    .orElseThrow()
                                    .isr())
                    .hasSize(2);
        }
    }

    /** The certificate is a file, or the name of a certificate and its key. */
    private BrokerServer start(String certificate, String... flags) {
        int number = brokers.size() + 1;
        List<String> all = new ArrayList<>(List.of(flags));
        all.addAll(
                List.of(
                        "--rpc-port=0",
                        "--flush=os",
                        "--node-id=node-" + number,
                        "--data-dir=" + folder.resolve("node-" + number),
                        "--tls-ca=" + openssl.file("ca.pem")));
        if (Files.exists(Path.of(openssl.file(certificate)))) {
            all.add("--tls-certificate=" + openssl.file(certificate));
        } else {
            all.add("--tls-certificate=" + openssl.file(certificate + ".pem"));
            all.add("--tls-key=" + openssl.file(certificate + ".key"));
        }
        if (number > 1) {
            all.add("--peer=127.0.0.1:0");
        }
        try {
            brokers.push(
                    BrokerServer.start(
                            BrokerConfig.read(all, Map.of()),
                            new BrokerServer.Host(
                                    new RealFileStore(), cluster, Sockets.FASTEST, _ -> {})));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return brokers.element();
    }

    private static List<?> listTopics(BrokerServer broker, String client) {
        try (AdminClient admin = client(broker, client + ".pem", client + ".key", "")) {
            return admin.listTopics();
        }
    }

    private static AdminClient client(
            BrokerServer broker, String certificate, String key, String password) {
        return AdminClient.connect(
                ClientSettings.none()
                        .with(
                                Map.of(
                                        "addrs", broker.clientAddress().toString(),
                                        "tls-ca", openssl.file("ca.pem"),
                                        "tls-certificate", openssl.file(certificate),
                                        "tls-key", openssl.file(key),
                                        "tls-key-password", password))
                        .builder()
                        .build());
    }
}
