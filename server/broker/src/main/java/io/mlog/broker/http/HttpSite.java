package io.mlog.broker.http;

import io.mlog.broker.config.BrokerConfig;
import io.mlog.broker.config.ConsoleMode;
import io.mlog.broker.security.Security;
import io.mlog.metrics.Metrics;
import io.mlog.model.Operation;
import io.mlog.model.Principals;
import io.mlog.model.ResourceType;
import io.mlog.services.BrokerService;
import io.mlog.services.Health;
import io.mlog.services.MemoryBudget;
import io.mlog.services.Pages;
import io.mlog.services.RecordApi;
import io.mlog.services.RecordService;
import io.mlog.services.RegistryApi;
import io.mlog.services.TopicService;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The pages of the port, and who gets them. Anybody learns whether the broker is up and ready; for
 * all else the connection, the host's name, the origin, the login and the ACLs are checked, in this
 * order. Knows no sockets; any thread.
 */
public final class HttpSite {
    /** The services behind the pages about topics, available once the broker is ready. */
    public record Services(
            TopicService topics,
            RecordService records,
            BrokerService broker,
            RegistryApi registry) {}

    /**
     * What the program around the broker adds to the port. The suppliers are called for each
     * request.
     */
    public record Frontends(
            Optional<Supplier<Pages>> console, Optional<Supplier<RecordApi>> records) {
        /** For a broker without the console and the record routes. */
        public static final Frontends NONE = new Frontends(Optional.empty(), Optional.empty());
    }

    private static final String PAGES =
            "/, /status, /health, /ready, /caught-up, /safe-to-stop and /metrics";

    private final Readiness readiness;
    private final Metrics metrics;
    private final Supplier<Services> services;
    private final Security security;
    private final HostNames hosts;
    private final HttpLogins logins;
    private final ConsoleMode mode;
    private final Optional<Supplier<Pages>> console;
    private final ProgramSite programs;
    private final CaughtUp caughtUp = new CaughtUp();
    private final Semaphore largeBodies = new Semaphore(BodyBudget.MAX_LARGE);
    private final Semaphore largeHeaders = new Semaphore(HeaderBudget.MAX_LARGE);

    /**
     * A site about this broker.
     *
     * @param services called only while {@code readiness} is ready, and so are the frontends
     */
    public HttpSite(
            BrokerConfig config,
            Security security,
            Readiness readiness,
            Metrics metrics,
            MemoryBudget memory,
            Supplier<Services> services,
            Frontends frontends) {
        this.readiness = readiness;
        this.metrics = metrics;
        this.services = services;
        this.security = security;
        this.hosts = new HostNames(config);
        this.logins = new HttpLogins(security, config.node().nodeId());
        this.mode = config.network().console();
        this.console = mode == ConsoleMode.OFF ? Optional.empty() : frontends.console();
        this.programs =
                new ProgramSite(
                        new ProgramAccess(security, hosts, logins, readiness, mode),
                        hosts,
                        () -> services.get().registry(),
                        frontends.records(),
                        memory);
    }

    ProgramSite programs() {
        return programs;
    }

    Semaphore largeBodies() {
        return largeBodies;
    }

    Semaphore largeHeaders() {
        return largeHeaders;
    }

    CompletableFuture<HttpAnswer> answer(HttpQuestion question) {
        // A proxy that has removed the prefix can leave a path that begins with the same word.
        Optional<String> prefix =
                hosts.prefixOf(question.path())
                        .filter(_ -> HttpRoute.of(question.path()).isEmpty());
        if (prefix.filter(question.path()::equals).isPresent()) {
            return HttpAnswer.redirect(prefix.get() + "/").now();
        }
        return route(prefix.map(question::without).orElse(question));
    }

    private CompletableFuture<HttpAnswer> route(HttpQuestion question) {
        HttpRoute route = HttpRoute.of(question.path()).orElse(null);
        if (route == null) {
            return noPage(question).now();
        }
        if (!route.takes(question.method())) {
            return HttpAnswer.text(
                            405,
                            "%s is not allowed for this path; use %s"
                                    .formatted(question.method(), route.methods))
                    .with("allow", route.methods)
                    .now();
        }
        Optional<HttpAnswer> refusal =
                route.isProbe() ? Optional.empty() : refusal(route, question);
        if (refusal.isPresent()) {
            return refusal.get().now();
        }
        return switch (route) {
            case HEALTH -> HttpAnswer.text(200, "up").now();
            case READY -> whenReady(() -> ready(question));
            case CAUGHT_UP -> whenReady(() -> caughtUp.page(services.get()).now());
            case METRICS ->
                    forWatcher(
                            question,
                            security.config().metricsToken().isEmpty(),
                            () ->
                                    new HttpAnswer(
                                            200,
                                            Metrics.CONTENT_TYPE,
                                            ByteBuffer.wrap(metrics.scrape()),
                                            Map.of()));
            case SAFE_TO_STOP ->
                    whenReady(
                            () -> forWatcher(question, true, () -> SafeToStop.of(services.get())));
            case LOGIN -> whenReady(() -> logins.logIn(question));
            case LOGOUT -> logins.logOut(question).now();
            case STATUS, PAGE, API ->
                    whenReady(() -> identified(question, who -> page(route, question, who)));
        };
    }

    private Optional<HttpAnswer> refusal(HttpRoute route, HttpQuestion question) {
        if (lacksTls(question)) {
            return refuse(
                    question,
                    403,
                    "this broker requires HTTPS (tls=required), except for /health, /ready and /caught-up");
        }
        if (hasForeignHost(question, route.isWatched())) {
            return refuse(question, 421, HostNames.unknown(question.host()));
        }
        if (question.isPost()
                ? !hosts.isFromOwnPage(question)
                : route == HttpRoute.API && hosts.isFromForeignPage(question)) {
            return refuse(
                    question,
                    403,
                    "this request is accepted only from the console's own pages, but "
                            + foreignHeader(question));
        }
        return Optional.empty();
    }

    private static String foreignHeader(HttpQuestion question) {
        String site = question.headers().get("sec-fetch-site");
        String origin = question.headers().get("origin");
        if (site != null) {
            return "its Sec-Fetch-Site header is '" + site + "'";
        }
        return origin == null
                ? "it has no Origin header; in scripts, use the mlog commands or the JSON RPC"
                : "its Origin header '%s' does not match its Host header '%s'; behind a reverse proxy, add the console's URL to the setting http-urls"
                        .formatted(origin, question.host());
    }

    private boolean lacksTls(HttpQuestion question) {
        return security.admission(question.peer()).lacksTls();
    }

    private boolean hasForeignHost(HttpQuestion question, boolean watched) {
        return (!watched || hosts.listensOnLoopback()) && !hosts.isOwn(question.host());
    }

    private Optional<HttpAnswer> refuse(HttpQuestion question, int status, String why) {
        audit(question, why);
        return Optional.of(HttpAnswer.text(status, why));
    }

    private CompletableFuture<HttpAnswer> demandLogin(HttpQuestion question) {
        audit(question, "authentication is required");
        return logins.demand(question).now();
    }

    private void audit(HttpQuestion question, String why) {
        security.audit()
                .refused(Principals.ANONYMOUS, question.peer().host(), question.toString(), why);
    }

    private CompletableFuture<HttpAnswer> whenReady(Supplier<CompletableFuture<HttpAnswer>> page) {
        return readiness.ready()
                ? page.get()
                : HttpAnswer.text(503, "not ready: " + readiness.state().detail()).now();
    }

    private CompletableFuture<HttpAnswer> identified(
            HttpQuestion question,
            Function<HttpLogins.Identity, CompletableFuture<HttpAnswer>> page) {
        return logins.identify(question)
                .thenCompose(who -> who.map(page).orElseGet(() -> demandLogin(question)));
    }

    /** For the metrics-token, and for whoever may describe the cluster. */
    private CompletableFuture<HttpAnswer> forWatcher(
            HttpQuestion question, boolean anonymousToo, Supplier<HttpAnswer> page) {
        if (logins.hasMetricsToken(question)) {
            return page.get().now();
        }
        return identified(
                question,
                who -> {
                    if (who.isAnonymous() && !anonymousToo) {
                        return demandLogin(question);
                    }
                    return who.caller().checkCluster(Operation.DESCRIBE)
                            ? page.get().now()
                            : HttpAnswer.text(
                                            403,
                                            who.caller()
                                                    .refusal(
                                                            Operation.DESCRIBE,
                                                            ResourceType.CLUSTER,
                                                            ResourceType.CLUSTER_NAME)
                                                    .reason())
                                    .now();
                });
    }

    /** The problems name topics and directories: others than watchers get the verdict alone. */
    private CompletableFuture<HttpAnswer> ready(HttpQuestion question) {
        Health health = services.get().broker().health();
        Health verdict = new Health(health.serves(), List.of());
        if (lacksTls(question) || hasForeignHost(question, true)) {
            return ReadyPage.of(verdict).now();
        }
        return logins.identify(question)
                .thenApply(who ->
                        logins.hasMetricsToken(question)
                                || who.filter(known ->
                                                known.caller()
                                                        .may(
                                                                Operation.DESCRIBE,
                                                                ResourceType.CLUSTER,
                                                                ResourceType.CLUSTER_NAME))
                                        .isPresent())
                .thenApply(watcher -> ReadyPage.of(watcher ? health : verdict));
    }

    /** The console asks the brokers as the visitor, so that their ACLs decide what it shows. */
    private CompletableFuture<HttpAnswer> page(
            HttpRoute route, HttpQuestion question, HttpLogins.Identity who) {
        if (route == HttpRoute.STATUS
                || (question.path().equals("/") && (console.isEmpty() || !question.wantsHtml()))) {
            return Html.page(200, HomePage.of(services.get(), question.host(), who.caller())).now();
        }
        if (console.isEmpty()) {
            return noPage(question).now();
        }
        boolean mayChange =
                mode == ConsoleMode.FULL
                        || (mode == ConsoleMode.AUTO
                                && (hosts.listensOnLoopback() || !who.isAnonymous()));
        Pages.Visitor visitor =
                new Pages.Visitor(
                        who.caller().principal(), question.peer().host(), mayChange, who.session());
        return console.get()
                .get()
                .answer(
                        new Pages.Request(
                                question.isPost(),
                                question.path(),
                                question.query(),
                                question.body(),
                                visitor))
                .thenApply(answer ->
                        new HttpAnswer(
                                answer.status(), answer.contentType(), answer.body(), Map.of()));
    }

    private static HttpAnswer noPage(HttpQuestion question) {
        return HttpAnswer.text(
                404,
                "there is no page "
                        + question.path()
                        + "; available pages: "
                        + PAGES
                        + ". If a reverse proxy passes a path prefix on, add the console's URL to the setting http-urls");
    }
}
