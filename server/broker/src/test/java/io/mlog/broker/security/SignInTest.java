package io.mlog.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.fixtures.TestIssuer;
import io.mlog.fixtures.TestIssuer.Started;
import io.mlog.protocol.DescribeCaller;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The console's sign-in with a provider that misbehaves. {@code /status} shows the topics of the
 * session's user.
 */
@Timeout(120)
@Tag("long")
final class SignInTest {
    private static TestIssuer issuer;
    private static SecuredBroker broker;
    private static HttpClient http;
    private static String site;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        issuer = new TestIssuer();
        broker =
                new SecuredBroker(
                        directory,
                        issuer.settings(
                                "login=required",
                                "acls=on",
                                "plain-without-tls=true",
                                "oauth-client-id=console"));
        http = HttpClient.newHttpClient();
        site = "http://" + broker.server.clientAddress();
        broker.topic("orders");
        broker.addAcls("Group:eng", List.of("ALLOW READ TOPIC orders"));
    }

    @AfterAll
    static void stop() {
        http.shutdownNow();
        broker.close();
        issuer.close();
    }

    @Test
    void theCodeIsExchangedWithItsVerifierAndTheBrowserReturnsToItsPage() throws Exception {
        Started started =
                TestIssuer.start(
                        http,
                        site.replace("127.0.0.1", "localhost")
                                + "/login/start?next=/topics/orders");
        Map<String, String> sent = new ConcurrentHashMap<>();
        issuer.grants =
                form -> {
                    sent.putAll(form);
                    return Map.of(
                            "access_token",
                            issuer.token("ann", "eng"),
                            "id_token",
                            issuer.idToken(started));
                };

        HttpResponse<String> back =
                TestIssuer.get(
                        http,
                        site.replace("127.0.0.1", "localhost")
                                + "/login/callback?code=c&state="
                                + started.parameter("state"),
                        started.cookie());

        assertThat(started.parameters())
                .as("not from the Host header")
                .containsEntry("redirect_uri", site + "/login/callback")
                .containsAllEntriesOf(
                        TestIssuer.challengeOf(sent.getOrDefault("code_verifier", "")));
        assertThat(back.headers().firstValue("location")).hasValue("../topics/orders");
        assertThat(started.cookie()).doesNotContain(sent.getOrDefault("code_verifier", ""));
    }

    @ParameterizedTest
    @CsvSource({
        "state, was not started in this browser",
        "no cookie, was not started in this browser",
        "other cookie, was not started in this browser",
        "changed cookie, was not started in this browser",
        "iss, from another issuer",
        "nonce, nonce of another sign-in",
        "no ID token, no ID token",
        "ID issuer, does not match oauth-issuer",
        "ID audience, does not match oauth-client-id",
        "ID expiry, has expired",
        "ID signature, not signed",
        "audience, does not match oauth-issuer or oauth-audience",
        "access signature, not signed",
        "blank code, no code",
        "admin, user with a password",
        "error, &lt;b&gt;no"
    })
    void aWrongPartBeginsNoSession(String wrong, String message) throws Exception {
        Started started = TestIssuer.start(http, site + "/login/start");
        Map<String, Object> claims =
                new HashMap<>(Map.of("aud", "console", "nonce", started.parameter("nonce")));
        claims.putAll(
                switch (wrong) {
                    case "nonce" -> Map.of("nonce", "other");
                    case "ID issuer" -> Map.of("iss", "https://other.invalid");
                    case "ID audience" -> Map.of("aud", "other");
                    case "ID expiry" -> Map.of("exp", 1000);
                    default -> Map.of();
                });
        String id =
                wrong.equals("ID signature")
                        ? issuer.sign(claims)
                                .replaceFirst(
                                        "\\.[^.]*$", issuer.token("x").replaceFirst(".*\\.", "."))
                        : issuer.sign(claims);
        String access =
                switch (wrong) {
                    case "audience" ->
                            issuer.sign(Map.of("aud", "account", "groups", List.of("eng")));
                    case "access signature" ->
                            issuer.token("ann")
                                    .replaceFirst("[^.]*$", id.replaceFirst(".*\\.", ""));
                    default -> issuer.sign(Map.of("sub", wrong));
                };
        issuer.grants =
                _ ->
                        Map.of(
                                "access_token",
                                access,
                                "id_token",
                                wrong.equals("no ID token") ? "" : id);
        String cookie =
                switch (wrong) {
                    case "no cookie" -> "";
                    case "other cookie" -> TestIssuer.start(http, site + "/login/start").cookie();
                    case "changed cookie" -> started.cookie() + "w";
                    default -> started.cookie();
                };
        String query =
                Map.of("error", "error=%3Cb%3Eno", "blank code", "code=+")
                                .getOrDefault(wrong, "code=secret-code")
                        + "&state="
                        + (wrong.equals("state") ? "x" : "")
                        + started.parameter("state")
                        + (wrong.equals("iss") ? "&iss=https://other.invalid" : "");

        HttpResponse<String> page = TestIssuer.get(http, site + "/login/callback?" + query, cookie);

        assertThat(page.statusCode()).isEqualTo(403);
        assertThat(page.body()).contains(message).doesNotContain("eyJ");
        assertThat(page.headers().firstValue("set-cookie")).isEmpty();
        assertThat(broker.audit.lines())
                .noneMatch(line -> line.contains("eyJ") || line.contains("secret-code"));
    }

    @Test
    void oneAddressCannotFillTheQueueOfSignIns() throws Exception {
        Started started = TestIssuer.start(http, site + "/login/start");
        String callback = site + "/login/callback?code=c&state=" + started.parameter("state");
        CompletableFuture<Boolean> provider = new CompletableFuture<>();
        issuer.grants =
                _ -> Map.of("access_token", "opaque", "id_token", provider.join().toString());
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var pages = new ExecutorCompletionService<HttpResponse<String>>(threads);
            for (int i = 0; i < 9; i++) {
                var _ = pages.submit(() -> TestIssuer.get(http, callback, started.cookie()));
            }
            try {
                assertThat(pages.take().get().body()).contains("Too many sign-ins");
            } finally {
                provider.complete(true);
            }
        }
        issuer.signIn(http, site, issuer.token("ann"));
    }

    @Test
    void withAnOpaqueAccessTokenTheIdTokenNamesTheUser() throws Exception {
        Started started = TestIssuer.start(http, site + "/login/start");
        issuer.grants =
                _ ->
                        Map.of(
                                "access_token",
                                "opaque",
                                "id_token",
                                issuer.sign(
                                        Map.of(
                                                "aud",
                                                "console",
                                                "nonce",
                                                started.parameter("nonce"),
                                                "groups",
                                                List.of("eng"))));

        String session =
                TestIssuer.cookieOf(
                        TestIssuer.get(
                                http,
                                site + "/login/callback?code=c&state=" + started.parameter("state"),
                                started.cookie()));

        assertThat(TestIssuer.get(http, site + "/status", session).body()).contains("orders");
    }

    @Test
    void whileTheProviderIsDownPasswordsSessionsAndTokensWorkAndWhyReportsIt() throws Exception {
        String session = issuer.signIn(http, site, issuer.token("ann", "eng"));
        issuer.down = true;
        try (Wire token = broker.tls().withToken(issuer.token("ann"), false);
                Wire password = broker.tls()) {
            Started started = TestIssuer.start(http, site + "/login/start");
            HttpResponse<String> page =
                    TestIssuer.get(
                            http,
                            site + "/login/callback?code=c&state=" + started.parameter("state"),
                            started.cookie());

            assertThat(page.statusCode()).isEqualTo(503);
            assertThat(page.body()).contains("provider is unavailable", "Back to the login");
            assertThat(TestIssuer.get(http, site + "/status", session).body()).contains("orders");
            assertThat(token.ask(new DescribeCaller.Request()))
                    .isInstanceOf(DescribeCaller.Response.class);
            password.logIn("admin", SecuredBroker.password("admin"));
            assertThat(findings(password)).contains("PROVIDER_UNREACHABLE", "HTTP status 503");

            issuer.down = false;
            issuer.signIn(http, site, issuer.token("ann"));
            assertThat(findings(password)).doesNotContain("PROVIDER_UNREACHABLE");
        } finally {
            issuer.down = false;
        }
    }

    @Test
    void whyReportsAProviderWithoutKeysStaleKeysAndSharedNames(@TempDir Path directory)
            throws Exception {
        try (TestIssuer own = new TestIssuer();
                TestIssuer never = new TestIssuer()) {
            never.down = true;
            try (SecuredBroker other =
                            new SecuredBroker(
                                    directory,
                                    own.settings("oauth-other-issuers=partner=" + never.url()));
                    Wire admin = other.tls()) {
                admin.logIn("admin", SecuredBroker.password("admin"));
                other.addUser("shop");
                try (Wire shop = other.tls()) {
                    String message = BearerExchange.messageWith(own.token("shop"));
                    assertThat(shop.authenticate("OAUTHBEARER", message).toString())
                            .contains("user with a password");
                }
                Await.eventually(() -> findings(admin).contains("PROVIDER_UNREACHABLE"));
                assertThat(findings(admin))
                        .contains(never.url(), "SHARED_USER_NAME", "'shop'")
                        .doesNotContain("TOKEN_KEYS_STALE");

                own.down = true;
                String newKey = never.sign(Map.of("iss", own.url(), "sub", "rotated"));
                Await.eventually(
                        "the next load, which a token with an unknown key causes",
                        () -> {
                            try (Wire wire = other.tls()) {
                                wire.authenticate(
                                        "OAUTHBEARER", BearerExchange.messageWith(newKey));
                            }
                            return findings(admin).contains("TOKEN_KEYS_STALE");
                        });
                other.tls().withToken(own.token("ann"), false).close();
            }
        }
    }

    private static String findings(Wire wire) throws IOException {
        return wire.json("{\"id\":1,\"type\":\"ListFindings\"}");
    }
}
