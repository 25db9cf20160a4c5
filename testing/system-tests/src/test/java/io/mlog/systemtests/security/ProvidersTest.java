package io.mlog.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.fixtures.TestIssuer;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.SecureFiles;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.security.ImitatedProvider.Kind;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The console and {@code mlog login} with imitated providers, and the manual's settings for them.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ProvidersTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private Path directory;
    private TestBroker broker;
    private SecureFiles files;
    private HttpClient http;

    @BeforeAll
    void prepare(@TempDir Path temporary) throws Exception {
        directory = temporary;
        broker = TestBroker.in(directory.resolve("data"));
        files = SecureFiles.secure(directory.resolve("security"), broker);
        http = HttpClient.newBuilder().sslContext(files.trust()).build();
        broker.start();
        try (AdminClient admin = AdminClient.connect(files.connection(SecureFiles.ADMIN).build())) {
            admin.createTopic("invoices");
        }
        files.mlog(
                        "acl",
                        "add",
                        "--principal",
                        "User:ann",
                        "--operation",
                        "read",
                        "--topic",
                        "invoices")
                .ok();
        files.mlog(
                        "acl",
                        "add",
                        "--principal",
                        "Group:interns",
                        "--deny",
                        "--operation",
                        "all",
                        "--topic",
                        "invoices")
                .ok();
        run("context", "add", "company", "-b", broker.address(), "--tls-ca", files.ca().toString())
                .ok();
        broker.stop();
    }

    @AfterEach
    void logOut() throws Exception {
        Files.deleteIfExists(directory.resolve("config/mlog/contexts/company.login"));
        if (broker.isRunning()) {
            broker.stop();
        }
    }

    @AfterAll
    void stop() {
        http.shutdownNow();
        broker.close();
    }

    @ParameterizedTest
    @EnumSource
    void bothSignInAndRenewByTheLifetimeOfTheTokenThatTheyUse(Kind kind) throws Exception {
        try (ImitatedProvider provider = new ImitatedProvider(kind)) {
            broker.start(flagsFromManual(kind, provider).toArray(String[]::new));

            Ran login = logIn(kind);
            String session = signIn();

            assertThat(login.ok().out()).contains("logged in as User:ann");
            assertThat(login.err()).doesNotContain("no refresh token");
            assertThat(status(session)).contains("invoices");
            if (kind == Kind.GOOGLE) {
                // Google has no groups, so another name shows the renewal.
                provider.name = "bob";
                awaitWhoAmI("User:bob");
                Await.until(
                        LIMIT, "the session's end", () -> !status(session).contains("invoices"));
            } else {
                assertThat(login.out()).contains("Group:billing");
                provider.groups = List.of("billing", "interns");
                awaitWhoAmI("Group:interns");
                Await.until(LIMIT, "the denial", () -> !status(session).contains("invoices"));
                provider.groups = List.of("billing");
                Await.until(LIMIT, "a second renewal", () -> status(session).contains("invoices"));
            }
        }
    }

    @Test
    void withoutTheSettingForIdTokensOnlyTheConsoleSignsInAndTheCommandNamesTheSetting()
            throws Exception {
        try (ImitatedProvider provider = new ImitatedProvider(Kind.OKTA)) {
            broker.start(
                    "--oauth-issuer=" + provider.issuer(),
                    "--oauth-audience=mlog",
                    "--oauth-client-id=" + ImitatedProvider.CLIENT_ID);

            assertThat(status(signIn())).contains("invoices");
            Ran login = logIn(Kind.OKTA);
            assertThat(login.exit()).isNotZero();
            assertThat(login.err()).contains("oauth-audience=app and oauth-accept-id-tokens=true");
        }
    }

    @Test
    void aBrokerAndACommandWithoutOAuthLoadNoClassOfItsLibrary() throws Exception {
        Path ofBroker = directory.resolve("classes-of-broker");
        Path ofCommand = directory.resolve("classes-of-command");
        try (BrokerProcess plain = BrokerProcess.in(directory.resolve("plain"))) {
            plain.jvmOptions("-Xlog:class+load:file=" + ofBroker).start();
            run("context", "add", "plain", "-b", plain.address()).ok();
            Commands.run(
                            LIMIT,
                            mlog("whoami", "--context", "plain")
                                    .env("MLOG_JVM_OPTS", "-Xlog:class+load:file=" + ofCommand))
                    .ok();
        }

        assertThat(Files.readString(ofBroker))
                .contains("io.mlog.broker.security.Security ")
                .doesNotContain("com.nimbusds.", "net.minidev.");
        assertThat(Files.readString(ofCommand))
                .contains("io.mlog.cli.terminal.SavedLogin ")
                .doesNotContain("com.nimbusds.", "net.minidev.");
    }

    /** The common block of the manual's section, and the settings in the provider's row. */
    private static List<String> flagsFromManual(Kind kind, ImitatedProvider provider)
            throws IOException {
        String section =
                Files.readString(Checkout.root().resolve("docs/operations/single-sign-on.md"))
                        .replaceFirst("(?s).*\n## Other providers", "");
        List<String> settings = new ArrayList<>();
        Pattern.compile("`(oauth-[a-z-]+=[^`]+)`")
                .matcher(
                        section.lines()
                                .filter(line -> line.startsWith("| " + kind.title + " |"))
                                .findFirst()
                                .orElseThrow())
                .results()
                .forEach(found -> settings.add(found.group(1)));
        section.lines()
                .filter(line -> line.startsWith("oauth-"))
                .filter(line ->
                        settings.stream()
                                .noneMatch(own -> own.startsWith(line.replaceFirst("=.*", "="))))
                .forEach(settings::add);
        return settings.stream()
                .map(setting ->
                        "--"
                                + setting.replace("ISSUER", provider.issuer())
                                        .replace("CLI_ID", ImitatedProvider.CLI_CLIENT_ID)
                                        .replace("CLIENT_ID", ImitatedProvider.CLIENT_ID)
                                        .replace(
                                                "CLI_SECRET",
                                                ImitatedProvider.SECRETS.get(
                                                        ImitatedProvider.CLI_CLIENT_ID))
                                        .replace(
                                                "SECRET",
                                                ImitatedProvider.SECRETS.get(
                                                        ImitatedProvider.CLIENT_ID)))
                .toList();
    }

    /** Follows the redirects of a browser, and returns the session cookie. */
    private String signIn() throws Exception {
        HttpResponse<String> start =
                TestIssuer.get(http, "https://" + broker.address() + "/login/start", "");
        return TestIssuer.cookieOf(
                TestIssuer.get(
                        http,
                        location(TestIssuer.get(http, location(start), "")),
                        TestIssuer.cookieOf(start)));
    }

    private Ran logIn(Kind kind) throws Exception {
        Launch launch = mlog("login", "--context", "company", "--callback-port", "0");
        if (kind != Kind.COGNITO) {
            return Commands.run(LIMIT, launch);
        }
        try (Child login = Child.start(launch)) {
            Await.until(
                    LIMIT,
                    "the URL",
                    () -> !login.isAlive() || login.output().contains("in a browser"));
            String page = login.err().text().replaceFirst("(?s).*Open (\\S+) in a browser.*", "$1");
            String callback = location(TestIssuer.get(http, page, ""));
            assertThat(TestIssuer.get(http, callback + "-of-another-login", "").statusCode())
                    .isEqualTo(400);
            assertThat(TestIssuer.get(http, callback, "").statusCode()).isEqualTo(200);
            return new Ran(
                    "mlog login",
                    login.awaitExit(LIMIT),
                    login.out().text(),
                    login.err().text(),
                    Duration.ZERO);
        }
    }

    private void awaitWhoAmI(String text) {
        Await.until(
                LIMIT, text, () -> run("whoami", "--context", "company").ok().out().contains(text));
    }

    private String status(String session) throws Exception {
        return TestIssuer.get(http, "https://" + broker.address() + "/status", session).body();
    }

    private static String location(HttpResponse<String> redirect) {
        return redirect.headers()
                .firstValue("location")
                .orElseThrow(() -> new AssertionError(redirect.body()));
    }

    private Ran run(String... words) throws Exception {
        return Commands.run(LIMIT, mlog(words));
    }

    private Launch mlog(String... words) {
        return Launch.bin("mlog", words)
                .env("XDG_CONFIG_HOME", directory.resolve("config").toString());
    }
}
