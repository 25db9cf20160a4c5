package io.mlog.broker.http;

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
import io.mlog.broker.security.Peer;
import io.mlog.fixtures.Await;
import io.mlog.schemas.feature.RegistryRoutes;
import io.mlog.services.cluster.AdvertisedAddresses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Authentication on the routes for programs. */
class HttpAccessTest {
    private static final String FOREIGN_HOST = "host: schema-registry:8081";

    private ApiFixture fixture = with("--login=required");
    private boolean tls = true;
    private Optional<Peer.Certificate> certificate = Optional.empty();

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void aValidAuthorizationReplacesTheHostCheck() {
        assertThat(outcome(FOREIGN_HOST)).isEqualTo("401");
        assertThat(outcome(FOREIGN_HOST, basic("secret"))).isEqualTo("User:alice");

        fixture = with("--login=optional");
        assertThat(outcome()).isEqualTo("User:ANONYMOUS");
        assertThat(outcome(FOREIGN_HOST)).isEqualTo("421");

        fixture = with("--login=off");
        assertThat(outcome(FOREIGN_HOST, basic("secret"))).isEqualTo("421");
    }

    @Test
    void invalidCredentialsAreNotAnonymous() {
        fixture = with("--login=optional");

        assertThat(
                        Stream.of(
                                        basic("guess"),
                                        "authorization: Bearer a.b.c",
                                        "authorization: Digest x")
                                .map(this::outcome))
                .containsOnly("401");
    }

    @Test
    void credentialsDoNotHelpAForeignPage() {
        assertThat(outcome(basic("secret"), "origin: https://foreign.test")).isEqualTo("403");
    }

    @Test
    void anOldPasswordFailsAtOnceAndEndsItsStreams() {
        HttpAccess.Admitted before = (HttpAccess.Admitted) check(basic("secret"));
        assertThat(before.who().isValid().getAsBoolean()).isTrue();

        fixture.setPassword("alice", "another");

        assertThat(outcome(basic("secret"))).isEqualTo("401");
        assertThat(outcome(basic("another"))).isEqualTo("User:alice");
        assertThat(before.who().isValid().getAsBoolean()).isFalse();
    }

    @Test
    void theConsolesCookieIsIgnored() {
        RequestHead login = head("/login", "sec-fetch-site: same-origin");
        String cookie =
                ApiFixture.serve(fixture.site, login, "user=alice&password=secret")
                        .headers()
                        .getOrDefault("set-cookie", "");

        assertThat(cookie).contains("HttpOnly");
        assertThat(outcome("cookie: " + cookie.substring(0, cookie.indexOf(';')))).isEqualTo("401");
    }

    @Test
    void passwordsNeedTls() {
        tls = false;
        assertThat(outcome(basic("secret"))).isEqualTo("401");

        fixture = with("--tls-certificate=unread.pem", "--tls-key=unread.pem");
        assertThat(outcome()).isEqualTo("403");
    }

    @Test
    void theTokensOfOauthbearerAuthenticate(@TempDir Path directory) throws Exception {
        ECKey key = new ECKeyGenerator(Curve.P_256).generate();
        Path keys = Files.writeString(directory.resolve("keys.json"), new JWKSet(key).toString());
        fixture =
                with(
                        "--login=required",
                        "--oauth-keys=" + keys,
                        "--oauth-issuer=issuer",
                        "--oauth-audience=mlog");

        assertThat(outcome(bearer(key, 10), FOREIGN_HOST)).isEqualTo("User:billing");
        assertThat(outcome(bearer(key, -10))).isEqualTo("401");
        assertThat(outcome(bearer(new ECKeyGenerator(Curve.P_256).generate(), 10)))
                .isEqualTo("401");
        tls = false;
        assertThat(outcome(bearer(key, 10))).isEqualTo("401");
    }

    @Test
    void onlyAnExplicitModeRestrictsAuthenticatedUsers() {
        fixture = with("--login=optional", "--console=off");
        assertThat(outcome()).isEqualTo("403");
        assertThat(outcome(basic("secret"))).isEqualTo("User:alice");

        fixture.close();
        fixture = with("--login=optional", "--http-api=off");
        assertThat(outcome(basic("secret"))).isEqualTo("403");
    }

    @Test
    void aCertificatesIdentityEndsAfterTheLoginLifetime() throws Exception {
        fixture =
                with(
                        "--tls-certificate=unread.pem",
                        "--tls-ca=unread.pem",
                        "--tls-client-certificates=required",
                        "--login-lifetime-ms=1");
        certificate = Optional.of(new Peer.Certificate("CN=billing", true));

        HttpLogins.Identity who = ((HttpAccess.Admitted) check()).who();

        assertThat(who.caller().principal()).isEqualTo("User:CN=billing");
        Await.eventually(() -> !who.isValid().getAsBoolean());
    }

    private static String bearer(ECKey key, int minutesLeft) throws JOSEException {
        String claims =
                "{\"iss\":\"issuer\",\"aud\":\"mlog\",\"sub\":\"billing\",\"exp\":%d}"
                        .formatted(System.currentTimeMillis() / 1000 + minutesLeft * 60L);
        JWSObject token = new JWSObject(new JWSHeader(JWSAlgorithm.ES256), new Payload(claims));
        token.sign(new ECDSASigner(key));
        return "authorization: Bearer " + token.serialize();
    }

    private static ApiFixture with(String... flags) {
        ApiFixture started =
                new ApiFixture(
                        Stream.concat(
                                        Stream.of("--cluster-key=a-key-of-22-characters-or-more"),
                                        Stream.of(flags))
                                .toArray(String[]::new));
        started.setPassword("alice", "secret");
        return started;
    }

    private String outcome(String... headers) {
        return switch (check(headers)) {
            case HttpAccess.Admitted admitted -> admitted.who().caller().principal();
            case HttpAccess.Answered answered -> String.valueOf(answered.response().status());
        };
    }

    private HttpAccess.Verdict check(String... headers) {
        return fixture.site
                .access()
                .check(new RegistryRoutes(), head("/subjects/a", headers))
                .join();
    }

    private RequestHead head(String path, String... headers) {
        return ApiFixture.head(
                "POST",
                path,
                new Peer("127.0.0.1", AdvertisedAddresses.CLIENT_PORT, tls, certificate),
                headers);
    }

    private static String basic(String password) {
        return "authorization: Basic "
                + Base64.getEncoder().encodeToString(("alice:" + password).getBytes(UTF_8));
    }
}
