package io.mlog.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.mlog.config.SettingFile;
import io.mlog.core.access.AccessImage;
import io.mlog.fixtures.Await;
import io.mlog.fixtures.LogLines;
import io.mlog.protocol.Authenticate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** OAUTHBEARER with the tokens of an issuer that the test plays. */
@Tag("long")
final class BearerTest {

    private final ECKey key = new ECKeyGenerator(Curve.P_256).generate();
    private final String keySet = new JWKSet(key).toString();
    private final String claims =
            "{\"iss\":\"issuer\",\"aud\":\"mlog\",\"sub\":\"ann\",\"exp\":%d}"
                    .formatted(Instant.now().plusSeconds(600).getEpochSecond());

    @TempDir Path folder;

    BearerTest() throws JOSEException {}

    @Test
    void kafkasClientIsTheSubjectOfItsTokenWhoseKeysAreAtAnUrl() throws Exception {
        HttpServer issuer =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        0,
                        "/keys",
                        exchange -> {
                            exchange.sendResponseHeaders(200, 0);
                            exchange.getResponseBody().write(keySet.getBytes(UTF_8));
                            exchange.close();
                        });
        issuer.start();
        try (var broker =
                        new SecuredBroker(
                                folder,
                                "login=required",
                                "oauth-issuer=issuer",
                                "oauth-audience=mlog",
                                "oauth-keys=http://127.0.0.1:"
                                        + issuer.getAddress().getPort()
                                        + "/keys");
                var producer =
                        broker.producer(
                                "",
                                Map.of(
                                        "sasl.mechanism",
                                        "OAUTHBEARER",
                                        "sasl.login.callback.handler.class",
                                        GivenToken.class,
                                        "sasl.jaas.config",
                                        OAuthBearerLoginModule.class.getName()
                                                + " required token=\""
                                                + signed(claims, key)
                                                + "\";"))) {
            producer.send(new ProducerRecord<>("orders", new byte[1])).get();
            assertThat(broker.audit.lines())
                    .anyMatch(line -> line.contains("User:ann") && line.contains("topic orders"));
        } finally {
            issuer.stop(0);
        }
    }

    @Test
    void aLoginEndsWithItsToken() throws Exception {
        assertThat(((Exchange.Vouched) step(signed(claims, key))).lifetimeMs())
                .isBetween(500_000L, 600_000L);
    }

    @ParameterizedTest
    @CsvSource({
        "issuer, another, oauth-issuer",
        "mlog, another, oauth-audience",
        "\\d+, 1000, expired",
        "exp, other, lacks",
        "sub, other, lacks",
        "aud, other, lacks",
        "ann, mlog-node, as the requested user"
    })
    void aWrongClaimIsNamedAndTheTokenIsNot(String right, String wrong, String why)
            throws Exception {
        assertThat(step(signed(claims.replaceFirst(right, wrong), key)))
                .isInstanceOf(Exchange.Failed.class)
                .asString()
                .contains(why)
                .doesNotContain("eyJ");
    }

    @Test
    void onlyTheIssuersSignatureCounts() throws Exception {
        String unsigned =
                Stream.of("{\"alg\":\"none\"}", claims, "")
                        .map(part ->
                                Base64.getUrlEncoder()
                                        .withoutPadding()
                                        .encodeToString(part.getBytes(UTF_8)))
                        .collect(Collectors.joining("."));
        for (String token :
                List.of(
                        unsigned,
                        signed(claims, new ECKeyGenerator(Curve.P_256).generate()),
                        "a.b.c",
                        "",
                        "W1tb".repeat(4000) + "..")) {
            assertThat(step(token)).isInstanceOf(Exchange.Failed.class);
        }
    }

    @Test
    void aTokenIsNotRejectedWhileTheIssuerDoesNotAnswer() throws Exception {
        try (ServerSocket issuer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                TrustedIssuers trusted =
                        oauth("http://127.0.0.1:" + issuer.getLocalPort() + "/keys", "sub")) {

            BearerExchange exchange = new BearerExchange(trusted);

            assertThat(exchange.step(message(signed(claims, key))))
                    .isInstanceOf(Exchange.Undecided.class);
        }
    }

    @ParameterizedTest
    @CsvSource({"10, true", "40, false"})
    void aTokenIsValidForTheClockSkewAfterItsExpiry(int secondsAgo, boolean accepted)
            throws Exception {
        String expired =
                claims.replaceFirst("\\d+", "" + (Instant.now().getEpochSecond() - secondsAgo));

        assertThat(step(signed(expired, key)) instanceof Exchange.Vouched).isEqualTo(accepted);
    }

    @Test
    void theUserNameCanComeFromAnotherClaim() throws Exception {
        BearerExchange exchange = new BearerExchange(oauth(keyFile(), "client_id"));

        assertThat(exchange.step(message(signed(claims.replace("sub", "client_id"), key))))
                .isInstanceOfSatisfying(
                        Exchange.Vouched.class,
                        done -> assertThat(done.user().principal()).isEqualTo("User:ann"));
        assertThat(exchange.step(message(signed(claims, key))))
                .asString()
                .contains("lacks the claim client_id");
    }

    @ParameterizedTest
    @ValueSource(ints = {20_000, 60_000})
    void aLargeTokenIsAcceptedInBothProtocols(int groupBytes) throws Exception {
        String token =
                signed(claims.replace("{", "{\"groups\":\"" + "g".repeat(groupBytes) + "\","), key);
        try (var broker =
                        new SecuredBroker(
                                folder,
                                "login=required",
                                "oauth-issuer=issuer",
                                "oauth-audience=mlog",
                                "oauth-keys=" + keyFile());
                Wire json = broker.tls();
                Wire kafka = broker.tls()) {
            kafka.ask(new SaslHandshakeRequestData().setMechanism("OAUTHBEARER"), 1);

            assertThat(json.authenticate("OAUTHBEARER", message(token)))
                    .isInstanceOf(Authenticate.Response.class);
            assertThat(
                            kafka.ask(
                                            new SaslAuthenticateRequestData()
                                                    .setAuthBytes(message(token).getBytes(UTF_8)),
                                            1)
                                    .errorCounts())
                    .containsOnlyKeys(Errors.NONE);
        }
    }

    @Test
    void aValidTokenDoesNotWaitForAnIssuerThatHangs() throws Exception {
        Semaphore requests = new Semaphore(0);
        CountDownLatch resume = new CountDownLatch(1);
        ECKey next = new ECKeyGenerator(Curve.P_384).generate();
        AtomicInteger count = new AtomicInteger();
        HttpServer issuer =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        issuer.createContext(
                "/keys",
                exchange -> {
                    boolean first = count.getAndIncrement() == 0;
                    requests.release();
                    if (!first) {
                        Await.eventually(() -> resume.getCount() == 0);
                    }
                    respond(exchange, first ? keySet : new JWKSet(List.of(key, next)).toString());
                });
        issuer.start();
        AtomicLong nanos = new AtomicLong();
        try (var keys =
                IssuerKeys.at(
                        "http://127.0.0.1:" + issuer.getAddress().getPort() + "/keys",
                        Optional.empty(),
                        nanos::get)) {
            keys.loaded().get();
            assertThat(keys.areCurrent()).as("no second request at once").isTrue();

            nanos.set(Duration.ofMinutes(1).toNanos());
            assertThat(keys.areCurrent()).isFalse();
            requests.acquire(2);
            assertThat(keys.keys()).hasSize(1);
            assertThat(keys.loaded()).isNotDone();

            resume.countDown();
            keys.loaded().get();
            assertThat(keys.keys()).hasSize(2);
        } finally {
            resume.countDown();
            issuer.stop(0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"u:SECRET@%s/k", "%s/k?code=SECRET", "u:SECRET/1@%s/k"})
    void theLogOmitsTheCredentialsInTheUrl(String url) throws Exception {
        HttpServer issuer =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        0,
                        "/",
                        exchange -> {
                            exchange.sendResponseHeaders(403, 0);
                            exchange.getResponseBody()
                                    .write(("denied: " + exchange.getRequestURI()).getBytes(UTF_8));
                            exchange.close();
                        });
        issuer.start();
        String address = "127.0.0.1:" + issuer.getAddress().getPort();
        try (var log = LogLines.of(IssuerKeys.class);
                var keys =
                        IssuerKeys.at(
                                "http://" + url.formatted(address),
                                Optional.empty(),
                                System::nanoTime)) {
            keys.loaded().get();

            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains(address)
                    .doesNotContain("SECRET");
        } finally {
            issuer.stop(0);
        }
    }

    @Test
    void anIssuerUnderAPrivateCaNeedsOauthCaAndTheLogSaysSo() throws Exception {
        SelfSigned own = SelfSigned.named("broker");
        HttpsServer issuer =
                HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        issuer.setHttpsConfigurator(new HttpsConfigurator(own.trustedBy(own)));
        issuer.createContext("/keys", exchange -> respond(exchange, keySet));
        issuer.start();
        String url = "https://127.0.0.1:" + issuer.getAddress().getPort() + "/keys";
        SettingFile ca =
                new SettingFile(
                        "oauth-ca",
                        Files.writeString(folder.resolve("issuer.pem"), own.certificatePem()));
        try (var log = LogLines.of(IssuerKeys.class);
                var without = IssuerKeys.at(url, Optional.empty(), System::nanoTime);
                var with = IssuerKeys.at(url, Optional.of(ca), System::nanoTime)) {
            CompletableFuture.allOf(without.loaded(), with.loaded()).get();

            assertThat(with.keys()).hasSize(1);
            assertThat(without.keys()).isEmpty();
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains(url, "PKIX", "set oauth-ca");
        } finally {
            issuer.stop(0);
        }
    }

    private static void respond(HttpExchange exchange, String body) throws IOException {
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write(body.getBytes(UTF_8));
        exchange.close();
    }

    private Exchange.Outcome step(String token) throws IOException {
        return new BearerExchange(oauth(keyFile(), "sub")).step(message(token));
    }

    private String keyFile() throws IOException {
        return Files.writeString(folder.resolve("keys.json"), keySet).toString();
    }

    private static String message(String token) {
        return "n,,\1auth=Bearer " + token + "\1\1";
    }

    private static TrustedIssuers oauth(String keys, String claim) {
        return TrustedIssuersTest.trusting(
                AccessImage.EMPTY,
                "oauth-keys=" + keys,
                "oauth-issuer=issuer",
                "oauth-audience=mlog",
                "oauth-principal-claim=" + claim);
    }

    private static String signed(String claims, ECKey key) throws JOSEException {
        JWSObject token = new JWSObject(new JWSHeader(JWSAlgorithm.ES256), new Payload(claims));
        token.sign(new ECDSASigner(key));
        return token.serialize();
    }
}
