package io.mlog.systemtests.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.broker.pki.Authority;
import io.mlog.broker.pki.Identity;
import io.mlog.broker.pki.Validity;
import io.mlog.client.Acknowledged;
import io.mlog.client.AdminClient;
import io.mlog.client.ConnectionConfig;
import io.mlog.client.Login;
import io.mlog.client.ProducerClient;
import io.mlog.client.ProducerConfig;
import io.mlog.client.Tls;
import io.mlog.fixtures.Await;
import io.mlog.model.ErrorCode;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.protocol.NewRecord;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.SecureFiles;
import io.mlog.systemtests.harness.TestBroker;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Our client and commands at one broker as {@code mlog security init} sets it up, with short logins
 * and all that it can log.
 */
@Timeout(300)
class SecureCommandsTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String METRICS_TOKEN = "token-of-prometheus";

    @TempDir static Path folder;
    private static BrokerProcess broker;
    private static SecureFiles files;
    private static AdminClient admin;
    private static TokenIssuer issuer;

    @BeforeAll
    static void start() throws Exception {
        broker =
                BrokerProcess.in(folder.resolve("data"))
                        .flag("--log-level", "debug", "--login-lifetime-ms", "2000")
                        .flag("--oauth-shared-users=admin")
                        .environment("MLOG_METRICS_TOKEN", METRICS_TOKEN);
        issuer = TokenIssuer.trustedBy(broker, folder.resolve("keys.json"));
        files = SecureFiles.secure(folder.resolve("secure"), broker);
        Authority ca = new Authority(Identity.read(files.dir().resolve("ca-key.pem")));
        Identity withoutLocalhost =
                ca.issue("CN=node-1", List.of("127.0.0.1"), Validity.forDays(30));
        Files.writeString(files.nodePem(1), withoutLocalhost.pem());
        broker.logTo(folder.resolve("log"));
        broker.start();
        admin = AdminClient.connect(connection().build());
    }

    @AfterAll
    static void end() {
        broker.close();
        admin.close();
    }

    @Test
    void theHealthCheckNeedsNeitherTlsNorALogin() throws Exception {
        Commands.run(LIMIT, Launch.bin("await-ready", "60", broker.address())).ok();
    }

    @Test
    void aUserMayDoWhatItsAclsAllowUntilItIsDeleted() throws Exception {
        Path password = Files.writeString(folder.resolve("alice"), "größe = 1, \"2\"\n");
        Path line = Files.writeString(folder.resolve("line"), "two apples\n");
        Launch write =
                Launch.bin(
                                "producer",
                                "connect",
                                "--topic",
                                "shop.orders",
                                "--addrs",
                                broker.address(),
                                "--tls-ca",
                                files.ca().toString(),
                                "--login",
                                "alice",
                                "--password-file",
                                password.toString())
                        .from(line);
        Commands.run(
                        LIMIT,
                        files.as("admin")
                                .with("user", "set", "--user", "alice", "--new-password-file", "-")
                                .from(password))
                .ok();
        assertThat(mlog("user list")).containsPattern("alice +SCRAM-SHA-256,SCRAM-SHA-512");

        mlog("acl add --user alice --producer --topic shop. --prefix");
        Commands.run(LIMIT, write).ok();
        String read = "consumer connect --topic shop.orders --id me --from-beginning --max 1";
        assertThat(files.mlog(read.split(" ")).ok().out()).contains("two apples");
        assertThat(mlog("acl list --user alice --topic shop.orders --output json"))
                .hasLineCount(2)
                .contains("\"operation\":\"WRITE\"");

        mlog("acl remove --user alice --producer --topic shop. --prefix");
        assertThat(Commands.run(LIMIT, write).err()).contains("User:alice is not allowed");
        mlog("user delete --user alice");
        assertThat(Commands.run(LIMIT, write).err()).contains("authentication as 'alice'");
        assertThatThrownBy(() -> admin.deleteUser("alice")).hasMessageContaining("no user 'alice'");
    }

    @Test
    void benchConnectsWithTlsAndAPasswordOrAToken() throws Exception {
        Path password = Files.writeString(folder.resolve("bench"), "größe \\ \"2\"; =\n");
        Path token = Files.writeString(folder.resolve("bench-token"), issuer.token("admin"));
        Commands.run(
                        LIMIT,
                        files.as("admin")
                                .with(
                                        "user",
                                        "set",
                                        "bench",
                                        "--new-password-file",
                                        password.toString()))
                .ok();
        Launch bench =
                Launch.bin(
                                "mlog",
                                "bench",
                                "-b",
                                broker.address(),
                                "--tls-ca",
                                files.ca().toString())
                        .with("--rate", "50", "-p", "1", "--warmup", "0", "--duration", "300ms");

        Ran withToken = Commands.run(LIMIT, bench.with("--token-file", token.toString()));
        Ran unauthorized =
                Commands.run(
                        LIMIT,
                        bench.with("--login", "bench", "--password-file", password.toString()));
        mlog("user delete --user bench");

        assertThat(withToken.ok().out()).contains("Check passed");
        assertThat(unauthorized.exit()).isEqualTo(1);
        assertThat(unauthorized.err())
                .containsIgnoringCase("authorization")
                .doesNotContain("größe");
    }

    @Test
    void benchAuthenticatesWithAClientCertificate() throws Exception {
        Authority ca = new Authority(Identity.read(files.dir().resolve("ca-key.pem")));
        Path certificate =
                Files.writeString(
                        folder.resolve("bench.pem"),
                        ca.issue("CN=bench", List.of("127.0.0.1"), Validity.forDays(1)).pem());
        mlog("topic create measured");
        mlog("acl add --user CN=bench --producer --topic measured");

        Ran ran =
                Commands.run(
                        LIMIT,
                        Launch.bin("mlog", "bench", "measured", "-b", broker.address())
                                .with("--tls-ca", files.ca().toString())
                                .with("--tls-certificate", certificate.toString())
                                .with(
                                        "--rate 50 --consumers 0 --warmup 0 --duration 300ms"
                                                .split(" ")));
        mlog("acl remove --user CN=bench --producer --topic measured");

        assertThat(ran.ok().out()).containsPattern("Records: ([1-9]\\d*) sent, \\1 acknowledged");
    }

    @Test
    void quotasAreSetListedAndRemoved() throws Exception {
        mlog(
                "quota set --user bulk --default-client-id --producer-byte-rate 50000000 --request-percentage 12.5");
        mlog("quota remove --user bulk --default-client-id --quota request_percentage");

        assertThat(mlog("quota list --output json"))
                .isEqualTo(
                        "{\"user\":\"bulk\",\"clientId\":\"<default>\",\"quota\":\"producer_byte_rate\",\"value\":50000000}\n");
    }

    @Test
    void aNodeActsForAnotherWithThatOnesRights() throws Exception {
        Login node = Login.node(List.of("a key that the broker does not have", files.clusterKey()));
        QuotaEntity own = new QuotaEntity(Optional.of("guest"), Optional.empty());
        try (AdminClient guest =
                AdminClient.connect(
                        connection()
                                .login(node.onBehalfOf("User:guest", List.of(), "127.0.0.1"))
                                .build())) {
            List<Runnable> requests =
                    List.of(
                            guest::listUsers,
                            guest::listAcls,
                            guest::listQuotas,
                            () -> guest.setUser("guest", "x"),
                            () -> guest.deleteUser("nobody"),
                            () -> guest.alterAcls(List.of(), List.of()),
                            () -> guest.alterQuota(own, Map.of(), List.of(QuotaKey.values())));

            assertThat(requests)
                    .allSatisfy(request ->
                            assertThatThrownBy(request::run)
                                    .hasMessageContaining("User:guest is not allowed"));
        }
    }

    @Test
    void aProducerWithATokenLogsInAgainAndKeepsItsOrder() throws Exception {
        String token = issuer.token("admin");
        AtomicInteger logins = new AtomicInteger();
        Login login =
                Login.token(() -> {
                    logins.incrementAndGet();
                    return token;
                });
        List<CompletableFuture<Acknowledged>> sent = new ArrayList<>();

        try (ProducerClient producer =
                ProducerClient.connect(
                        ProducerConfig.builder()
                                .connection(connection().login(login).build())
                                .build())) {
            Await.until(
                    LIMIT,
                    "three logins",
                    () ->
                            sent.add(producer.send("steady", NewRecord.of("k", "v")))
                                    && logins.get() >= 3);
            assertThat(sent.stream().map(each -> each.join().offset()))
                    .isEqualTo(LongStream.range(0, sent.size()).boxed().toList());
        }
    }

    @Test
    void aWrongLoginIsRefusedAndNotRetried() {
        Refused.assertAtOnce(
                connection().login(Login.scram("admin", "wrong")),
                ErrorCode.SASL_AUTHENTICATION_FAILED,
                "password");
        Refused.assertAtOnce(
                connection().login(Login.token(() -> "no.such.token")),
                ErrorCode.SASL_AUTHENTICATION_FAILED,
                "with a token");
        Refused.assertAtOnce(
                plain().tls(Tls.trusting(files.ca())), ErrorCode.SASL_AUTHENTICATION_FAILED, "log");
    }

    @Test
    void aWrongHostOrCaAndAPlainConnectionAreRefusedAndNotRetried() {
        Refused.assertAtOnce(
                connection().addresses("localhost:" + broker.rpcPort()),
                ErrorCode.TLS_FAILED,
                "does not match this host");
        Refused.assertAtOnce(
                connection().tls(Tls.system()),
                ErrorCode.TLS_FAILED,
                "set tls-ca to the cluster's CA");
        Refused.assertAtOnce(plain(), ErrorCode.SASL_AUTHENTICATION_FAILED, "TLS");
        Refused.assertAtOnce(
                plain().login(Login.scram("admin", "any")),
                ErrorCode.UNSUPPORTED_SASL_MECHANISM,
                "TLS");
    }

    @Test
    void anOpenBrokerTellsThatItHasNeitherTlsNorLogins() throws Exception {
        try (TestBroker open = TestBroker.in(folder.resolve("open"))) {
            open.start();

            Refused.assertAtOnce(
                    connection().addresses(open.address()),
                    ErrorCode.TLS_FAILED,
                    "connect without TLS");
            Refused.assertAtOnce(
                    plain().addresses(open.address()).login(Login.scram("admin", "any")),
                    ErrorCode.ILLEGAL_SASL_STATE,
                    "authentication as 'admin'");
        }
    }

    @Test
    void noSecretIsInLogsProcessListsMetricsSettingsDumpsOrErrors() throws Exception {
        String password = files.password("admin");
        String wrong = "a-mistyped-password";
        String token = issuer.token("admin");
        Launch config =
                files.as("admin").with("config", "--verbose").env("MLOG_CLIENT_MECHANISM", "PLAIN");
        Path broken =
                Files.writeString(
                        folder.resolve("broken.conf"), "cluster-key: " + files.clusterKey() + "\n");
        Path padded =
                Files.writeString(
                        folder.resolve("padded.conf"), "cluster-key " + files.clusterKey() + "=\n");

        // Each text under something that it must have, so that an empty one does not pass.
        Map<String, String> shown = new LinkedHashMap<>();
        shown.put("cluster-key", Commands.run(LIMIT, config).ok().out());
        shown.put(
                "PLAIN authentication",
                Commands.run(LIMIT, config.env("MLOG_CLIENT_PASSWORD", wrong)).err());
        shown.put(
                "OAUTHBEARER authentication",
                Commands.run(LIMIT, config.env("MLOG_CLIENT_TOKEN", token + "AA")).err());
        shown.put("broken.conf", files.mlog("server", "--config", broken.toString()).err());
        shown.put("padded.conf", files.mlog("server", "--config", padded.toString()).err());
        shown.put("mlog_brokers", metrics());
        shown.put(
                "--config",
                Files.readString(Path.of("/proc/" + broker.process().pid() + "/cmdline")));
        shown.put("SCRAM-SHA-256", dump());
        shown.put("admin", Files.readString(folder.resolve("log")) + broker.process().output());

        List<String> keyLines = Files.readAllLines(files.nodePem(1));
        List<String> secrets =
                List.of(
                        password,
                        wrong,
                        token,
                        files.clusterKey(),
                        METRICS_TOKEN,
                        keyLines.get(keyLines.size() - 2),
                        Base64.getEncoder()
                                .encodeToString(("\0admin\0" + password).getBytes(UTF_8)));
        shown.forEach(
                (expected, text) -> assertThat(text).contains(expected).doesNotContain(secrets));
    }

    private static String metrics() throws Exception {
        try (HttpClient http = HttpClient.newBuilder().sslContext(files.trust()).build()) {
            return http.send(
                            HttpRequest.newBuilder(
                                            URI.create("https://" + broker.address() + "/metrics"))
                                    .header("Authorization", "Bearer " + METRICS_TOKEN)
                                    .build(),
                            BodyHandlers.ofString())
                    .body();
        }
    }

    private static String dump() throws Exception {
        try (Stream<Path> all = Files.walk(broker.dataDir().resolve("raft"))) {
            String[] logs =
                    all.filter(file -> file.getFileName().toString().startsWith("log_"))
                            .map(Path::toString)
                            .toArray(String[]::new);
            return Commands.run(LIMIT, Launch.bin("mlog", "dump", "--records").with(logs)).out();
        }
    }

    /** Runs a command as the first user. */
    private static String mlog(String words) throws Exception {
        Path config = files.client(SecureFiles.ADMIN).resolve("client.conf");
        Launch command =
                Launch.bin("mlog", words.split(" "))
                        .with("--addrs", broker.address(), "--client-config", config.toString());
        return Commands.run(LIMIT, command).ok().out();
    }

    private static ConnectionConfig.Builder connection() {
        return files.connection(SecureFiles.ADMIN);
    }

    private static ConnectionConfig.Builder plain() {
        return ConnectionConfig.builder().addresses(broker.address());
    }
}
