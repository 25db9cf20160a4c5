package io.mlog.broker.http;

import io.mlog.broker.security.Security;
import io.mlog.config.BrokerConfig;
import io.mlog.config.ConsoleMode;
import io.mlog.config.PublicUrl;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.services.cluster.AdvertisedAddresses;
import io.mlog.services.cluster.BrokerService;
import io.mlog.services.cluster.Health;
import io.mlog.services.http.Frontends;
import io.mlog.services.http.Http;
import io.mlog.services.http.Http.Response;
import io.mlog.services.http.HttpRoutes;
import io.mlog.services.http.RecordApi;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.memory.MemoryQueue;
import io.mlog.services.memory.UserParts;
import io.mlog.services.metrics.Metrics;
import io.mlog.services.records.RecordService;
import io.mlog.services.topics.TopicService;
import io.netty.handler.codec.http.HttpHeaders;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * What the HTTP connections of a broker share: the routes with their handlers, the access checks
 * and the memory. Knows no sockets; any thread.
 */
public final class HttpSite {
    /** The part of the share for requests that HTTP bodies may use. */
    private static final int BODIES_PERCENT = 50;

    /** The parts of a broker that are available once it is ready. */
    public record Services(TopicService topics, RecordService records, BrokerService broker) {}

    private final Metrics metrics;
    private final MemoryBudget memory;
    private final Supplier<Services> services;
    private final Optional<Supplier<Frontends>> console;
    private final HostNames hosts;
    private final HttpLogins logins;
    private final Optional<SignInPages> signIn;
    private final HttpAccess access;
    private final Router router;
    private final MemoryQueue bodies;
    private final MemoryQueue unauthenticatedBodies;
    private final UnreadResponses unread;
    private final List<HttpRoutes.Api> apis = new CopyOnWriteArrayList<>();
    private final Map<String, HttpRoutes> routesByLabel = new ConcurrentHashMap<>();

    /** Each API has its own queue, so that a slow handler does not delay the others. */
    private final Map<HttpRoutes.Api, MemoryQueue> heaps = new ConcurrentHashMap<>();

    private final CaughtUp caughtUp = new CaughtUp();
    private final Semaphore largeHeaders = new Semaphore(HeaderBudget.MAX_LARGE);

    /**
     * A site with the pages and the record routes.
     *
     * @param services called only once {@code readiness} is ready, and so are the frontends
     */
    public HttpSite(
            BrokerConfig config,
            Security security,
            Readiness readiness,
            Metrics metrics,
            MemoryBudget memory,
            Supplier<Services> services,
            Optional<Supplier<Frontends>> frontends) {
        ConsoleMode mode = config.network().console();
        this.metrics = metrics;
        this.memory = memory;
        this.services = services;
        this.console = mode == ConsoleMode.OFF ? Optional.empty() : frontends;
        this.hosts = new HostNames(config);
        this.logins = new HttpLogins(security, config.node().nodeId(), this::ownUrl);
        this.signIn =
                security.singleSignOn()
                        .map(provider -> new SignInPages(security, provider, logins, this::ownUrl));
        this.access = new HttpAccess(security, hosts, logins, readiness, mode);
        this.router = new Router(hosts, apis);
        this.bodies = new MemoryQueue(memory, MemoryKind.REQUEST_BUFFERS, BODIES_PERCENT);
        this.unauthenticatedBodies = new MemoryQueue(memory, MemoryKind.REQUEST_BUFFERS, 5);
        this.unread = new UnreadResponses(memory);
        RecordApi records = new RecordApi();
        add(
                new HttpRoutes(
                        records,
                        () ->
                                frontends.isPresent()
                                        ? frontends.get().get().records()
                                        : _ ->
                                                records.error(
                                                                404,
                                                                "an embedded broker does not serve records over HTTP")
                                                        .now()));
    }

    /**
     * Makes an API known before its feature exists, so that a starting broker returns status 503 in
     * that API's error format. Other paths get it as text.
     */
    public void announce(HttpRoutes.Api api) {
        for (HttpRoutes.Api known : apis) {
            if (known.label().equals(api.label())) {
                return;
            }
        }
        apis.add(api);
    }

    /** Adds routes. Call it before the broker is ready. */
    public void add(HttpRoutes routes) {
        if (routesByLabel.putIfAbsent(routes.api().label(), routes) != null) {
            throw new IllegalStateException("two HTTP APIs have the label " + routes.api().label());
        }
        announce(routes.api());
    }

    Router.Route route(String method, String uri, HttpHeaders headers) {
        return router.route(method, uri, headers);
    }

    /** The handler of an admitted request. */
    HttpRoutes.Handler handler(HttpRoutes.Api api, RequestHead head) {
        if (!(api instanceof Page page)) {
            return Objects.requireNonNull(routesByLabel.get(api.label())).handler().get();
        }
        return switch (page) {
            case HEALTH -> _ -> Response.text(200, "up").now();
            case READY -> _ -> access.mayMonitor(head).thenApply(this::ready);
            case CAUGHT_UP -> _ -> caughtUp.page(services.get()).now();
            case METRICS ->
                    _ ->
                            Response.of(
                                            200,
                                            Metrics.CONTENT_TYPE,
                                            ByteBuffer.wrap(metrics.scrape()))
                                    .now();
            case SAFE_TO_STOP -> _ -> SafeToStop.of(services.get()).now();
            case LOGIN -> request -> logins.logIn(head, request.text());
            case SIGN_IN, SIGNED_IN ->
                    _ ->
                            signIn.map(pages ->
                                            page == Page.SIGN_IN
                                                    ? pages.start(head)
                                                    : pages.finish(head))
                                    .orElseGet(() ->
                                            Response.redirect(head.relative(Page.LOGIN.path))
                                                    .now());
            case LOGOUT -> _ -> logins.logOut(head).now();
            case STATUS ->
                    request ->
                            Html.page(
                                            200,
                                            HomePage.of(
                                                    services.get(),
                                                    head.host(),
                                                    request.client().caller()))
                                    .now();
            case CONSOLE, CONSOLE_API -> console(head);
            case UNKNOWN -> _ -> unknown(head.uri().path()).now();
        };
    }

    /**
     * The URL at which browsers reach the console. It comes from the settings, because a client
     * chooses the Host header.
     */
    private String ownUrl(RequestHead head) {
        return hosts.proxyUrl(head)
                .orElseGet(() -> {
                    MetadataImage image = services.get().topics().metadata();
                    BrokerImage self =
                            Objects.requireNonNull(
                                    image.brokers().get(services.get().broker().brokerId()));
                    return PublicUrl.normalizedOrigin(
                            (head.peer().tls() ? "https://" : "http://")
                                    + AdvertisedAddresses.of(self, head.peer().listener(), image));
                });
    }

    private HttpRoutes.Handler console(RequestHead head) {
        if (head.uri().path().equals("/") && (console.isEmpty() || !head.wantsHtml())) {
            return handler(Page.STATUS, head);
        }
        return console.isEmpty() ? handler(Page.UNKNOWN, head) : console.get().get().console();
    }

    private Response ready(boolean withProblems) {
        Health health = services.get().broker().health();
        return ReadyPage.of(withProblems ? health : new Health(health.serves(), List.of()));
    }

    private Response unknown(String path) {
        if (hosts.prefixOf(path).filter(path::equals).isPresent()) {
            return Response.redirect(path + "/");
        }
        return Response.text(
                404,
                "there is no page "
                        + path
                        + "; available pages: /, /status, /health, /ready, /caught-up, /safe-to-stop and /metrics"
                        + ". If a reverse proxy passes a path prefix on, add the console's URL to the setting http-urls");
    }

    /** Calls the handler when the heap for parsing the body is free. */
    CompletableFuture<Response> call(
            HttpRoutes.Api api, HttpRoutes.Handler handler, Http.Request request) {
        long bodyBytes = request.body().remaining();
        if (bodyBytes <= RequestBody.SMALL_BYTES || api.heapFactor() == 0) {
            return handler.call(request);
        }
        String principal = request.client().principal();
        Object owner = UserParts.isUser(principal) ? principal : new Object();
        MemoryQueue.Lease heap =
                heaps.computeIfAbsent(api, _ -> new MemoryQueue(memory, MemoryKind.WORK, 20))
                        .request(owner, api.heapFactor() * bodyBytes);
        return heap.granted()
                .thenCompose(_ ->
                        request.client().finished().isDone()
                                ? api.error(503, "the client has disconnected").now()
                                : handler.call(request))
                .whenComplete((_, _) -> heap.close());
    }

    /** Senders without credentials cannot take the memory that other bodies need. */
    MemoryQueue bodies(HttpRoutes.Api api) {
        return api instanceof Page page && page.isPublic() ? unauthenticatedBodies : bodies;
    }

    HttpAccess access() {
        return access;
    }

    UnreadResponses unread() {
        return unread;
    }

    Semaphore largeHeaders() {
        return largeHeaders;
    }
}
