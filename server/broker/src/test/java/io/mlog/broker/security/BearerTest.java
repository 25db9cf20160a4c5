package io.mlog.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.mlog.broker.config.SecurityConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** OAUTHBEARER with the tokens of an issuer that the test plays. */
final class BearerTest {

    private final PublicJsonWebKey key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
    private final String keySet = new JsonWebKeySet(key).toJson();
    private final String claims =
            "{\"iss\":\"issuer\",\"aud\":\"mlog\",\"sub\":\"ann\",\"exp\":%d}"
                    .formatted(Instant.now().plusSeconds(600).getEpochSecond());

    @TempDir Path folder;

    BearerTest() throws JoseException {}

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
                        signed(claims, EcJwkGenerator.generateJwk(EllipticCurves.P256)),
                        "a.b.c",
                        "",
                        "W1tb".repeat(4000) + "..")) {
            assertThat(step(token)).isInstanceOf(Exchange.Failed.class);
        }
    }

    @Test
    void aTokenIsNotRejectedWhileTheIssuerDoesNotAnswer() throws Exception {
        try (ServerSocket issuer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String keys = "http://127.0.0.1:" + issuer.getLocalPort() + "/keys";

            assertThat(
                            new BearerExchange(new SecurityConfig.OAuth(keys, "issuer", "mlog"))
                                    .step("n,,\1auth=Bearer " + signed(claims, key) + "\1\1"))
                    .isInstanceOf(Exchange.Undecided.class);
        }
    }

    private Exchange.Outcome step(String token) throws IOException {
        return new BearerExchange(
                        new SecurityConfig.OAuth(
                                Files.writeString(folder.resolve("keys.json"), keySet).toString(),
                                "issuer",
                                "mlog"))
                .step("n,,\1auth=Bearer " + token + "\1\1");
    }

    private static String signed(String claims, PublicJsonWebKey key) throws JoseException {
        JsonWebSignature token = new JsonWebSignature();
        token.setPayload(claims);
        token.setAlgorithmHeaderValue("ES256");
        token.setKey(key.getPrivateKey());
        return token.getCompactSerialization();
    }
}
