package io.mlog.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.broker.security.Peer;
import io.mlog.broker.security.Security;
import io.mlog.config.BrokerConfig;
import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.AccessImage;
import io.mlog.core.access.Credential;
import io.mlog.fixtures.FakeBroker;
import io.mlog.fixtures.FakeRecords;
import io.mlog.fixtures.FakeTopics;
import io.mlog.fixtures.Unused;
import io.mlog.model.ScramMechanism;
import io.mlog.services.cluster.AdvertisedAddresses;
import io.mlog.services.cluster.Health;
import io.mlog.services.http.Frontends;
import io.mlog.services.http.Http;
import io.mlog.services.http.Http.Response;
import io.mlog.services.http.HttpRoutes;
import io.mlog.services.http.HttpSender;
import io.mlog.services.http.Pages;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.metrics.Metrics;
import io.mlog.services.metrics.RequestMetrics;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Who gets which page. The console is a stand-in that says whom it serves. */
@Tag("long")
class HttpSiteTest implements Frontends, Pages {
    private static final String TOKEN = "a-token-for-prometheus";
    private static final String OWN_PAGE = "sec-fetch-site: same-origin";
    private static final String LOGINS =
            "--login=required --acls=on --super-users=User:admin --cluster-key=a-key-of-22-characters-or-more --metrics-token="
                    + TOKEN;

    private final CompletableFuture<Response> slowAnswer = new CompletableFuture<>();
    private volatile AccessImage access =
            AccessImage.EMPTY.with(List.of(user("admin", "secret"), user("alice", "secret")));
    private Peer peer =
            new Peer("127.0.0.1", AdvertisedAddresses.CLIENT_PORT, true, Optional.empty());
    private Security security;
    private HttpSite site;

    @BeforeEach
    void withLogins() {
        start(LOGINS);
    }

    @AfterEach
    @Override
    public void close() {
        security.close();
    }

    /** The statuses for nobody, the token, a user without ACLs, and a super user. */
    @ParameterizedTest
    @EnumSource
    void everyRouteChecksWhoAsks(Page route) {
        List<Integer> expected =
                switch (route) {
                    case HEALTH, READY, CAUGHT_UP, LOGIN -> List.of(200, 200, 200, 200);
                    case LOGOUT, SIGN_IN, SIGNED_IN -> List.of(303, 303, 303, 303);
                    case METRICS -> List.of(401, 200, 403, 200);
                    case SAFE_TO_STOP -> List.of(401, 503, 403, 503);
                    case UNKNOWN -> List.of(404, 404, 404, 404);
                    case STATUS, CONSOLE, CONSOLE_API -> List.of(401, 401, 200, 200);
                };
        assertThat(
                        Stream.of(
                                        "authorization: Bearer wrong",
                                        "authorization: Bearer " + TOKEN,
                                        basic("alice:secret"),
                                        basic("admin:secret"))
                                .map(who -> status(route, who)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "UNKNOWN")
    void onlyHealthAndReadinessTakeAForeignNameOrLackTls(Page route) {
        boolean open = List.of(Page.HEALTH, Page.READY, Page.CAUGHT_UP).contains(route);
        start("--tls-certificate=unread.pem --tls-key=unread.pem");
        assertThat(status(route, "host: foreign.test:9094")).isEqualTo(open ? 200 : 421);
        withoutTls();
        assertThat(status(route, "host: localhost")).isEqualTo(open ? 200 : 403);
    }

    @ParameterizedTest
    @CsvSource({
        "LOCALHOST:1, 200",
        "127.0.0.9, 200",
        "[::1]:9094, 200",
        "[::1], 200",
        "told.test:2, 200",
        "proxy.test., 200",
        "127.0.0.1.foreign.test, 421",
        "localhost.foreign.test, 421"
    })
    void offLoopbackPagesNeedAnOwnNameAndMetricsNone(String host, int status) {
        start("--bind-addr=0.0.0.0:9092 --advertise-addr=told.test --http-hosts=proxy.test");
        assertThat(status(Page.STATUS, "host: " + host)).isEqualTo(status);
        assertThat(status(Page.METRICS, "host: " + host)).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({
        "--console=auto, may change",
        "--console=read, reads",
        "--console=off, there is no page",
        "--bind-addr=0.0.0.0:9092, reads",
        "--bind-addr=0.0.0.0:9092 --console=full, may change",
        "--bind-addr=0.0.0.0:9092 " + LOGINS + ", User:alice may change"
    })
    void offLoopbackCommandsNeedALoginOrTheSetting(String flags, String told) {
        start(flags + " --advertise-addr=told.test");
        assertThat(text(get("/api/x", basic("alice:secret")))).contains(told);
    }

    @ParameterizedTest
    @CsvSource({
        "origin: https://127.0.0.1:9094, 200",
        "origin: https://127.0.0.1:9095, 403",
        "origin: null, 403",
        "sec-fetch-site: same-site, 403",
        "accept: */*, 403"
    })
    void aPostComesFromAnOwnPage(String header, int status) {
        assertThat(ask("POST", "/api/x", "", header, basic("admin:secret")).status())
                .isEqualTo(status);
    }

    @Test
    void theStatusPageNamesOnlyTopicsThatTheUserMaySee() {
        assertThat(text(get("/", basic("admin:secret")))).contains("elsewhere");
        assertThat(text(get("/", basic("alice:secret"))))
                .contains("Topics")
                .doesNotContain("elsewhere");
    }

    @Test
    void readinessTellsItsProblemsOnlyToWatchers() {
        assertThat(text(get("/ready"))).isEqualTo("ready\n");
        assertThat(text(get("/ready", basic("alice:secret")))).isEqualTo("ready\n");
        assertThat(text(get("/ready", basic("admin:secret")))).contains("the disk is full");
    }

    @Test
    void aTokenClosesTheMetricsOfAnOpenBroker() {
        start("--metrics-token=" + TOKEN);
        assertThat(get("/metrics").status()).isEqualTo(401);
    }

    @Test
    void wrongCredentialsAreRefused() {
        assertThat(
                        Stream.of(basic("admin:guess"), basic("admin"), "authorization: Basic !")
                                .map(who -> get("/", who).status()))
                .containsOnly(401);
    }

    @Test
    void theClusterKeyLogsAScriptIn() {
        assertThat(get("/metrics", basic("mlog-node:a-key-of-22-characters-or-more")).status())
                .isEqualTo(200);
    }

    @Test
    void aCertificateLogsIn() {
        start(LOGINS + " --tls-certificate=unread.pem --tls-ca=unread.pem");
        peer =
                new Peer(
                        "127.0.0.1",
                        AdvertisedAddresses.CLIENT_PORT,
                        true,
                        Optional.of(new Peer.Certificate("CN=bob", true)));
        assertThat(text(get("/api/x"))).startsWith("User:CN=bob");
    }

    @Test
    void noPasswordIsTakenInClearUnlessThatIsAllowed() {
        withoutTls();
        assertThat(text(get("/", basic("admin:secret")))).contains("only over HTTPS");
        assertThat(logIn("/").status()).isEqualTo(403);
        start(LOGINS + " --plain-without-tls=true");
        assertThat(get("/", basic("admin:secret")).status()).isEqualTo(200);
    }

    @Test
    void aSessionEndsAtLogoutAndWithItsPassword() {
        String first = cookie();
        String second = cookie();
        ask("POST", "/logout", "", OWN_PAGE, first);
        assertThat(get("/api/x", first).status()).isEqualTo(401);
        assertThat(text(get("/api/x", second))).startsWith("User:alice");
        access = access.with(List.of(user("alice", "another")));
        assertThat(get("/api/x", second).status()).isEqualTo(401);
    }

    @ParameterizedTest
    @CsvSource({
        "/topics, ./topics",
        "//foreign.test, ./",
        "/%5Cforeign.test, ./",
        "/%09/foreign.test, ./",
        "/topics/../../other, ./",
        "https://foreign.test, ./"
    })
    void aLoginLeadsOnlyToOwnPages(String next, String location) {
        assertThat(logIn(next).headers()).containsEntry("location", location);
    }

    /** The proxy has rewritten Host, and the browser sends no Sec-Fetch-Site over plain HTTP. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --http-urls=http://Ops.test:80/mlog | http://ops.test      | accept: */*                                | 200
                    --http-urls=http://ops.test/mlog    | http://ops.test:8080 | accept: */*                                | 403
                    --http-urls=https://ops.test/mlog   | http://ops.test      | accept: */*                                | 403
                    --http-urls=http://ops.test/mlog    | http://ops.test      | sec-fetch-site: same-site                  | 403
                    --http-hosts=ops.test               | http://ops.test      | accept: */*                                | 403
                    --http-hosts=ops.test               | http://ops.test:81   | x-forwarded-host: ops.test:81, inner.test  | 200
                    --http-hosts=ops.test               | https://ops.test     | forwarded: for=x;host="ops.test";proto=https | 200
                    --http-hosts=ops.test               | http://foreign.test  | x-forwarded-host: ops.test                 | 403
                    --http-hosts=ops.test               | http://foreign.test  | x-forwarded-host: foreign.test             | 403
                    """)
    void behindAProxyOnlyItsOwnOriginMayPost(
            String flag, String origin, String header, int status) {
        start(flag);
        withoutTls();

        assertThat(ask("POST", "/api/x", "", "origin: " + origin, header).status())
                .isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({
        "--rpc-port=9094, host: localhost:8080, true",
        "--rpc-port=9094, host: [::1]:9094, true",
        "--rpc-port=9094, origin: http://127.0.0.1:9094, true",
        "--rpc-port=9094, x-forwarded-for: 192.0.2.1, false",
        "--rpc-port=9094, forwarded: for=192.0.2.1, false",
        "--rpc-port=9094, via: 1.1 proxy, false",
        "--rpc-port=9094, host: 192.0.2.1, false",
        "--rpc-port=9094, origin: https://ops.test, false",
        "--http-hosts=ops.test, host: ops.test, false",
        "--http-hosts=ops.test, host: localhost, true",
        "--http-urls=https://ops.test, host: localhost, false",
        "--http-origins=https://app.test, origin: https://app.test, true",
        "--console=full, x-forwarded-for: 192.0.2.1, true"
    })
    void throughAProxyToLoopbackAnonymousVisitorsOnlyRead(
            String flag, String header, boolean mayChange) {
        start(flag);

        assertThat(text(ask("POST", "/api/x", "", OWN_PAGE, header)))
                .endsWith(mayChange ? "may change" : "reads");
        assertThat(text(ask("POST", "/v1/topics/orders/records", "", OWN_PAGE, header)))
                .contains(mayChange ? "may change" : "because of a reverse proxy");
        assertThat(get("/v1/topics", OWN_PAGE, header).status()).isEqualTo(200);
    }

    @Test
    void aRejectionNamesTheHeaderAndTheSetting() {
        assertThat(text(ask("POST", "/api/x", "", "origin: http://ops.test")))
                .contains("Origin header 'http://ops.test'", "http-urls");
        assertThat(text(get("/", "host: broker:9094")))
                .contains("Host header 'broker:9094'", "http-hosts");
    }

    @ParameterizedTest
    @CsvSource({
        "origin: https://ops.test, true",
        "x-forwarded-proto: https, true",
        "origin: http://ops.test, false"
    })
    void behindTlsTerminationTheCookieIsSecure(String header, boolean secure) {
        start(LOGINS + " --plain-without-tls=true");
        withoutTls();

        String cookie =
                ask("POST", "/login", "user=alice&password=secret", OWN_PAGE, header)
                        .headers()
                        .getOrDefault("set-cookie", "");

        assertThat(cookie.contains("; Secure")).isEqualTo(secure);
        assertThat(
                        text(
                                get(
                                        "/api/x",
                                        "cookie: other=1; "
                                                + cookie.substring(0, cookie.indexOf(';')))))
                .startsWith("User:alice");
    }

    @Test
    void aPrefixThatTheProxyPassesOnIsRemoved() {
        start(LOGINS + " --http-urls=https://ops.test/tools/mlog/");

        assertThat(get("/tools/mlog").headers()).containsEntry("location", "/tools/mlog/");
        assertThat(get("/tools/mlog/topics/orders", "accept: text/html").headers())
                .containsEntry("location", "../login?next=%2Ftopics%2Forders");
        assertThat(get("/tools/mlogs/topics").status()).isEqualTo(404);
    }

    @Test
    void largeCookiesAreTakenFromABoundedNumberOfConnections() {
        String head = "GET /health HTTP/1.1\r\nCookie: a=";
        String request = head + "x".repeat(16 << 10) + "\r\n\r\n";
        assertThat(end(send(head + "x".repeat(HeaderBudget.MAX_BYTES) + "\r\n\r\n")))
                .startsWith("HTTP/1.1 431")
                .contains("Cookie", "32768 bytes");
        List<EmbeddedChannel> taken =
                Stream.generate(() -> send(request)).limit(HeaderBudget.MAX_LARGE).toList();

        assertThat(end(send(request))).startsWith("HTTP/1.1 503");
        assertThat(send(request.strip()).isOpen()).isFalse();
        assertThat(end(send(head + "x\r\n\r\n"))).startsWith("HTTP/1.1 200");
        assertThat(taken.stream().map(HttpSiteTest::end))
                .allMatch(sent -> sent.startsWith("HTTP/1.1 200"));
        assertThat(end(send(request))).startsWith("HTTP/1.1 200");
    }

    @Test
    void answersKeepTheOrderOfTheirRequests() {
        start("--console=full");
        EmbeddedChannel channel =
                send("GET /api/slow HTTP/1.1\r\n\r\nGET /health HTTP/1.1\r\n\r\n");
        slowAnswer.complete(Response.of(200, "text/plain", UTF_8.encode("at last")));
        assertThat(end(channel)).contains("default-src 'none'", "at last").endsWith("up\n");
    }

    @Test
    void theConsoleAuthenticatesBeforeItAcceptsABody() {
        assertThat(
                        end(
                                send(
                                        "POST /api/x HTTP/1.1\r\n"
                                                + OWN_PAGE
                                                + "\r\nExpect: 100-continue\r\nContent-Length: 100000\r\n\r\n")))
                .startsWith("HTTP/1.1 401");
    }

    @Test
    void aSessionThatEndsWhileItsBodyArrivesIsRejected() {
        start(LOGINS + " --plain-without-tls=true");
        String cookie = cookie();
        EmbeddedChannel channel =
                send(
                        String.join(
                                "\r\n",
                                "POST /api/x HTTP/1.1",
                                OWN_PAGE,
                                cookie,
                                "Content-Length: 1",
                                "",
                                ""));
        assertThat(channel.outboundMessages()).isEmpty();

        ask("POST", "/logout", "", OWN_PAGE, cookie);
        channel.writeInbound(Unpooled.copiedBuffer("x", UTF_8));

        assertThat(end(channel)).startsWith("HTTP/1.1 401");
    }

    @Override
    public Pages console() {
        return this;
    }

    @Override
    public HttpRoutes.Handler records() {
        return this;
    }

    @Override
    public CompletableFuture<Response> call(Http.Request request) {
        HttpSender visitor = request.client();
        return request.uri().path().equals("/api/slow")
                ? slowAnswer
                : CompletableFuture.completedFuture(
                        Response.of(
                                200,
                                "text/plain",
                                UTF_8.encode(
                                        visitor.principal()
                                                + (visitor.mayChange()
                                                        ? " may change"
                                                        : " reads"))));
    }

    private void start(String flags) {
        BrokerConfig config = BrokerConfig.ofFlags(flags.split(" ", -1));
        security = new Security(config, Unused.workers(), MemoryBudget.ofWholeHeap());
        security.follow(() -> access);
        Readiness readiness = new Readiness();
        readiness.become(Readiness.Phase.READY, "");
        FakeTopics topics = new FakeTopics();
        topics.registerAll();
        topics.add("elsewhere", 1);
        FakeBroker broker = new FakeBroker();
        broker.health =
                new Health(
                        true,
                        List.of(new Health.Problem(Health.Kind.DISK_FULL, "the disk is full")));
        site =
                new HttpSite(
                        config,
                        security,
                        readiness,
                        new Metrics(),
                        MemoryBudget.ofWholeHeap(),
                        () -> new HttpSite.Services(topics, new FakeRecords(topics), broker),
                        Optional.of(() -> this));
    }

    private void withoutTls() {
        peer = new Peer("127.0.0.1", AdvertisedAddresses.CLIENT_PORT, false, Optional.empty());
    }

    private Response logIn(String next) {
        return ask("POST", "/login", "user=alice&password=secret&next=" + next, OWN_PAGE);
    }

    private String cookie() {
        String set = logIn("/").headers().getOrDefault("set-cookie", "");
        assertThat(set).contains("HttpOnly", "Secure", "SameSite");
        return "cookie: " + set.substring(0, set.indexOf(';'));
    }

    private int status(Page route, String header) {
        return ask(
                        route.methods().contains("GET") ? "GET" : "POST",
                        route.path,
                        "",
                        OWN_PAGE,
                        header)
                .status();
    }

    private Response get(String path, String... headers) {
        return ask("GET", path, "", headers);
    }

    private Response ask(String method, String path, String body, String... headers) {
        return ApiFixture.serve(site, ApiFixture.head(method, path, peer, headers), body);
    }

    private EmbeddedChannel send(String bytes) {
        EmbeddedChannel channel = new EmbeddedChannel();
        HttpHandler.install(channel.pipeline(), site, new RequestMetrics());
        channel.writeInbound(Unpooled.copiedBuffer(bytes, UTF_8));
        return channel;
    }

    private static String end(EmbeddedChannel channel) {
        String sent =
                channel.outboundMessages().stream()
                        .map(each -> ((ByteBuf) each).toString(UTF_8))
                        .collect(Collectors.joining());
        channel.finishAndReleaseAll();
        return sent;
    }

    private static String text(Response answer) {
        return UTF_8.decode(answer.body()).toString();
    }

    private static String basic(String credentials) {
        return "authorization: Basic "
                + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8));
    }

    private static AccessEdit user(String name, String password) {
        return new AccessEdit.SetCredential(
                name, Credential.ofPassword(ScramMechanism.SHA_256, new byte[] {1}, password));
    }
}
