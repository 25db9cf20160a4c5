package io.mlog.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.mlog.fixtures.rpc.FakeBroker;
import io.mlog.fixtures.rpc.FakeLogs;
import io.mlog.model.HostPort;
import io.mlog.protocol.Authenticate;
import io.mlog.protocol.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class KafkaClientFileTest {
    private static final String PLAIN = "security.protocol=SASL_PLAINTEXT~sasl.mechanism=PLAIN~";
    private static final String BEARER =
            "security.protocol=SASL_PLAINTEXT~sasl.mechanism=OAUTHBEARER~";

    @TempDir private Path dir;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "sasl.jaas.config=M required username='ann' password='a;b=/c #d'; | a;b=/c #d",
                "sasl.jaas.config = M required \\~  username=\"ann\" \\~\tpassword=\" x \"; | ` x `",
                "sasl.jaas.config: M required username\\=ann password\\=a{1}; | a{1}",
                "sasl.jaas.config=M required username=ann password=\"a\\\\\"\\u00e9\"; | a\"é",
                "sasl.jaas.config=M required username=ann password=new; # password=old | new",
                "sasl.username=ann # the shop~sasl.password=\"a\\b\" # c\\~acks=all | \"a\\b\" # c\\",
                "! a comment\\~sasl.username=ann~sasl.password=old~sasl.password=new | new"
            })
    void passwordsAreReadAsTheirOwnClientReadsThem(String lines, String password)
            throws IOException {
        assertThat(sent(read(PLAIN + lines))).isEqualTo("\0ann\0" + password);
    }

    @Test
    void aLinkGetsOnlyTheSecurityPropertiesOfEitherKindOfFile() throws IOException {
        for (String lines :
                List.of(
                        PLAIN
                                + "sasl.jaas.config=M required username=ann password=a;~interceptor.classes=C",
                        "login=ann~password=a~mechanism=plain")) {
            assertThat(read(lines).linkProperties())
                    .isEqualTo(
                            Map.of(
                                    "security.protocol",
                                    "SASL_PLAINTEXT",
                                    "sasl.mechanism",
                                    "PLAIN",
                                    "sasl.username",
                                    "ann",
                                    "sasl.password",
                                    "a"));
        }
        assertThat(
                        read("security.protocol=SSL~ssl.endpoint.identification.algorithm=")
                                .linkProperties())
                .isEqualTo(
                        Map.of(
                                "security.protocol",
                                "SSL",
                                "ssl.endpoint.identification.algorithm",
                                ""));
        assertThatThrownBy(read(PLAIN)::linkProperties)
                .hasMessageContaining("a user and a password");
    }

    @Test
    void valuesAreUtf8AndCommentsMayBeInAnyEncoding() throws IOException {
        String text =
                ("# für alle~" + PLAIN + "sasl.username=ann~sasl.password=ä").replace("~", "\r\n");
        Path marked = Files.writeString(dir.resolve("f"), "\uFEFF" + text);
        assertThat(sent(ClientSettings.read(marked))).isEqualTo("\0ann\0ä");

        Path commented = Files.writeString(dir.resolve("f"), text.replace("ä", "a"), ISO_8859_1);
        assertThat(sent(ClientSettings.read(commented))).isEqualTo("\0ann\0a");

        Path latin = Files.writeString(dir.resolve("f"), text, ISO_8859_1);
        assertThatThrownBy(() -> ClientSettings.read(latin))
                .hasMessageContaining("the value is not in UTF-8: save the file as UTF-8");
    }

    @Test
    void addressesMayHaveSchemesAndPropertiesThatSelectRecordsAreReported() throws IOException {
        List<String> notices = new ArrayList<>();
        ConnectionConfig config =
                read("bootstrap.servers=SSL://a\\:1, b, # two~security.protocol=ssl~ssl.ca.location=probe~linger.ms=5~group.id=g")
                        .builder()
                        .notices(notices::add)
                        .build();

        assertThat(config.addresses()).map(HostPort::toString).containsExactly("a:1", "b:9092");
        assertThat(config.tls()).isPresent();
        assertThat(notices).singleElement().asString().endsWith("are used, not group.id");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "security.protocol=TLS | security.protocol TLS is not supported",
                "security.protocl=SSL | requires security.protocol",
                "secrity.protocol=SSL | must be security.protocol",
                "consumer.security.protocol=SSL | requires security.protocol",
                "acks=1~export KAFKA_SECURITY_PROTOCOL=SSL | must be security.protocol",
                "sasl.password=hunter2 | requires security.protocol",
                "bootstrap.servers=SASL_SSL://a:1 | security.protocol is PLAINTEXT",
                "bootstrap.servers=a:1~tls=true | either mlog's settings or Kafka's",
                "bootstrap.servers=a:1,\\~sasl.password=hunter2 | run into another property",
                "bootstrap.servers=a:1 # see C:\\docs\\~security.protocol=SSL | joins the next line",
                "tls.ca=ca.pem | either mlog's settings or Kafka's",
                "security.protocol=SASL_SSL | GSSAPI (the default) is not supported",
                "security.protocol=SASL_SSL~sasl.mechanism=AWS_MSK_IAM | AWS_MSK_IAM is not supported",
                "security.protocol=SSL\\~ssl.key.password=hunter2 | is not supported",
                "security.protocol=SSL~ssl.crl.location=crl | ssl.crl.location is not supported",
                "security.protocol=SSL~ssl.truststore.locaton=ca | could weaken TLS",
                "security.protocol=SSL~ssl.truststore.type=PKCS11 | PKCS11 is not supported",
                "security.protocol=SSL~ssl.enabled.protocols=TLSv1 | none of these names",
                "security.protocol=SSL~ssl.cipher.suites=HIGH | none of these names",
                "security.protocol=SSL~ssl.keystore.key=hunter2 | expected PEM text",
                "ssl.truststore.location=C:\\users\\hunter2 | invalid Unicode escape",
                PLAIN + " | PLAIN requires a user",
                PLAIN + "sasl.jaas.config=M required username=a \\ ~password=hunter2; | no space",
                PLAIN
                        + "sasl.jaas.config=M required username=a password=hunter2 tokenauth=true; | delegation",
                PLAIN + "config.providers=env~sasl.password=${env:hunter2} | config.providers",
                BEARER + "sasl.login.callback.handler.class=Own | use --token-file"
            })
    void whatCannotBeProvidedIsRejectedWithoutTheSecret(String lines, String error) {
        assertThatThrownBy(() -> read(lines).builder().build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("line ", error)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void variablesCannotWeakenTheFile() throws IOException {
        ClientSettings tls =
                read("security.protocol=SSL").withVariables(Map.of("MLOG_CLIENT_TLS", "false"));
        ClientSettings token = read(PLAIN).withVariables(Map.of("MLOG_CLIENT_TOKEN", "t"));

        assertThatThrownBy(tls::builder).hasMessageContaining("TLS cannot be turned off");
        assertThatThrownBy(token.builder()::build).hasMessageContaining("in plaintext");
    }

    @Test
    void theFileCannotExposeASecretFromAVariable() throws IOException {
        Map<String, String> user = Map.of("MLOG_CLIENT_LOGIN", "ann", "MLOG_CLIENT_PASSWORD", "p");
        ClientSettings unverified =
                read("security.protocol=SSL~ssl.endpoint.identification.algorithm=");

        assertThatThrownBy(read(PLAIN).withVariables(user).builder()::build)
                .hasMessageContaining("in plaintext");
        assertThatThrownBy(
                        read(BEARER).withVariables(Map.of("MLOG_CLIENT_TOKEN", "t")).builder()
                                ::build)
                .hasMessageContaining("in plaintext");
        assertThat(unverified.withVariables(Map.of()).resolved())
                .containsKey(KafkaClientFile.HOST_VERIFICATION);
        assertThat(unverified.withVariables(user).resolved())
                .doesNotContainKey(KafkaClientFile.HOST_VERIFICATION);
    }

    @Test
    void onlyAFileCanHaveKafkasNames() {
        assertThatThrownBy(() ->
                        ClientSettings.none()
                                .with(Map.of(KafkaClientFile.HOST_VERIFICATION, "none")))
                .hasMessageContaining("unknown setting");
    }

    @Test
    void aMissingUserComesFromTheJaasFileOfKafkasTools() throws IOException {
        Path jaas =
                Files.writeString(
                        dir.resolve("jaas"),
                        "KafkaServer { M required username=s password=1; };\nKafkaClient{\nM required username=ann\npassword=\"}2\";};");
        Map<String, String> variables =
                Map.of("KAFKA_OPTS", "-Xmx1g -Djava.security.auth.login.config=" + jaas);

        assertThat(sent(read(PLAIN).withVariables(variables))).isEqualTo("\0ann\0}2");
        assertThat(sent(read(PLAIN + "sasl.username=bob~sasl.password=x").withVariables(variables)))
                .isEqualTo("\0bob\0x");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sasl.oauthbearer.token.endpoint.url=file://DIR/token",
                "sasl.jaas.config=M required oauth.access.token.location=token;",
                "sasl.jaas.config=M required oauth.access.token=\"abc\";"
            })
    void aTokenCanBeGiven(String line) throws IOException {
        Files.writeString(dir.resolve("token"), "abc\n");

        assertThat(sent(read(BEARER + line.replace("DIR", dir.toString()))))
                .contains("Bearer abc\1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sasl.oauthbearer.token.endpoint.url=URL~sasl.jaas.config=M required clientId=id clientSecret='s #1' scope='a b';",
                "sasl.oauthbearer.token.endpoint.url=URL~sasl.oauthbearer.client.id=id~sasl.oauthbearer.client.secret=s #1~sasl.oauthbearer.scope=a b",
                "sasl.jaas.config=M required oauth.token.endpoint.uri='URL' oauth.client.id=id oauth.client.secret='s #1' oauth.scope='a b';"
            })
    void aTokenIsRequestedWithClientCredentials(String lines) throws IOException {
        try (Issuer issuer = new Issuer()) {
            ClientSettings settings = read(BEARER + lines.replace("URL", issuer.url()));

            assertThat(sent(settings.with(Map.of("token", "own")))).contains("Bearer own");
            assertThat(sent(settings)).contains("Bearer t1");
            assertThat(issuer.requests)
                    .containsExactly("Basic aWQ6cyAjMQ== grant_type=client_credentials&scope=a+b");
        }
    }

    @Test
    void aTokenIsRenewedEarlyAndOutlastsAFailureOfItsIssuer() throws IOException {
        try (Issuer issuer = new Issuer()) {
            AtomicLong minutes = new AtomicLong();
            SettingValue url = new SettingValue(issuer.url(), "line 1", dir);
            TokenEndpoint tokens =
                    new TokenEndpoint(
                            url,
                            KafkaProperties.none(),
                            KafkaProperties.ofJaas(
                                    Map.of("clientId", "id", "clientSecret", "s"), url),
                            () -> TimeUnit.MINUTES.toNanos(minutes.get()));

            assertThat(tokens.get()).isEqualTo("t1");
            minutes.set(29);
            assertThat(tokens.get()).isEqualTo("t1");
            minutes.set(30);
            assertThat(tokens.get()).isEqualTo("t2");
            issuer.status = 503;
            minutes.set(89);
            assertThat(tokens.get()).isEqualTo("t2");
            assertThat(tokens.get()).isEqualTo("t2");
            assertThat(issuer.requests).hasSize(3);
            minutes.set(90);
            assertThatThrownBy(tokens::get).hasMessageContaining("HTTP status 503");
        }
    }

    @Test
    void theIoThreadRunsWhileATokenIsRenewed() throws Exception {
        try (Issuer issuer = new Issuer();
                FakeBroker broker = new FakeBroker(new FakeLogs())) {
            issuer.lifetimeSeconds = 0;
            broker.script(_ ->
                    new FakeBroker.Verdict.Answer(
                            new Authenticate.Response(Bytes.of(new byte[0]), true, "User:id", 0)));
            ConnectionConfig config =
                    read(BEARER
                                    + "sasl.jaas.config=M required clientId=id clientSecret=s;~sasl.oauthbearer.token.endpoint.url="
                                    + issuer.url()
                                    + "~bootstrap.servers="
                                    + broker.address())
                            .builder()
                            .build();
            try (ClusterCaller caller = new ClusterCaller("test", config)) {
                issuer.beforeResponse = () -> caller.loop().submit(() -> {}).syncUninterruptibly();

                caller.await(
                        caller.onLoop(() ->
                                caller.once(
                                        broker.address(),
                                        config.login().orElseThrow().request(new byte[0]),
                                        60_000)));
            }

            assertThat(broker.received(Authenticate.Request.class).getFirst().token().toByteArray())
                    .asString(UTF_8)
                    .contains("Bearer t2");
        }
    }

    private ClientSettings read(String lines) throws IOException {
        return ClientSettings.read(
                Files.writeString(dir.resolve("client.properties"), lines.replace('~', '\n')));
    }

    private static String sent(ClientSettings settings) {
        return ((Login.Proof.Secret) settings.builder().build().login().orElseThrow().proof())
                .message()
                .get();
    }

    /** Issues numbered tokens. */
    private static final class Issuer implements AutoCloseable {
        private final List<String> requests = new CopyOnWriteArrayList<>();
        private final HttpServer server;
        private volatile int status = 200;
        private volatile int lifetimeSeconds = 3600;
        private volatile Runnable beforeResponse = () -> {};

        Issuer() throws IOException {
            server =
                    HttpServer.create(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            server.createContext(
                    "/token",
                    exchange -> {
                        try (exchange) {
                            requests.add(
                                    exchange.getRequestHeaders().getFirst("Authorization")
                                            + " "
                                            + new String(
                                                    exchange.getRequestBody().readAllBytes(),
                                                    UTF_8));
                            beforeResponse.run();
                            exchange.sendResponseHeaders(status, 0);
                            exchange.getResponseBody()
                                    .write(
                                            "{\"access_token\":\"t%d\",\"expires_in\":%d}"
                                                    .formatted(requests.size(), lifetimeSeconds)
                                                    .getBytes(UTF_8));
                        }
                    });
            server.start();
        }

        String url() {
            return "http://127.0.0.1:" + server.getAddress().getPort() + "/token";
        }

        @Override
        public void close() {
            server.stop(0);
        }
    }
}
