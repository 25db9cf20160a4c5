package io.mlog.broker.http;

import io.mlog.broker.security.Security;
import io.mlog.config.ConsoleMode;
import io.mlog.config.PublicUrl;
import io.mlog.config.SecurityConfig.Demand;
import io.mlog.config.SecurityConfig.HttpApi;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.Principals;
import io.mlog.model.ResourceType;
import io.mlog.services.http.Http.Response;
import io.mlog.services.http.HttpRoutes;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Decides from its headers whether a request is served. Checks TLS, the origin, the host name, the
 * credentials, and the settings {@code http-api} and {@code console}. The handlers check the ACLs.
 * Any thread.
 */
final class HttpAccess {
    private final Security security;
    private final HostNames hosts;
    private final HttpLogins logins;
    private final Readiness readiness;
    private final ConsoleMode console;

    /** The result of the checks. */
    sealed interface Verdict {}

    record Admitted(HttpLogins.Identity who, boolean mayChange) implements Verdict {}

    /** The request is answered without reading its body: an error, or a CORS preflight. */
    record Answered(Response response) implements Verdict {}

    HttpAccess(
            Security security,
            HostNames hosts,
            HttpLogins logins,
            Readiness readiness,
            ConsoleMode console) {
        this.console = console;
        this.security = security;
        this.hosts = hosts;
        this.logins = logins;
        this.readiness = readiness;
    }

    CompletableFuture<Verdict> check(HttpRoutes.Api api, RequestHead head) {
        Optional<Response> early =
                api instanceof Page page ? checkPage(page, head) : checkApi(api, head);
        if (early.isEmpty()
                && !readiness.ready()
                && (!(api instanceof Page page) || page.needsReadyBroker())) {
            early =
                    Optional.of(
                            new HttpFailure(503, "not ready: " + readiness.state().detail())
                                    .responseOf(api));
        }
        if (early.isPresent()) {
            return CompletableFuture.completedFuture(new Answered(early.get()));
        }
        if (api instanceof Page page
                && (page.isPublic() || (page.isMonitoring() && logins.hasMetricsToken(head)))) {
            return CompletableFuture.completedFuture(new Admitted(logins.anonymous(head), false));
        }
        return logins.authenticate(api, head)
                .<Verdict>thenApply(who -> {
                    if (who.isEmpty()) {
                        return new Answered(challenge(api, head));
                    }
                    return api instanceof Page page
                            ? admitToPage(page, head, who.get())
                            : admitToApi(api, head, who.get());
                })
                .exceptionally(failure -> {
                    if (MlogException.causeOf(failure) instanceof MlogException invalid
                            && invalid.code() == ErrorCode.SASL_AUTHENTICATION_FAILED) {
                        return new Answered(logins.challenge(api, head, "; " + invalid.reason()));
                    }
                    throw new CompletionException(MlogException.causeOf(failure));
                });
    }

    /** Whether the sender of a probe may see its details, which name topics and directories. */
    CompletableFuture<Boolean> mayMonitor(RequestHead head) {
        if (lacksTls(head) || hasForeignHost(Page.METRICS, head)) {
            return CompletableFuture.completedFuture(false);
        }
        return logins.authenticate(Page.METRICS, head)
                .thenApply(who ->
                        logins.hasMetricsToken(head)
                                || (who.isPresent()
                                        && who.get()
                                                .caller()
                                                .may(
                                                        Operation.DESCRIBE,
                                                        ResourceType.CLUSTER,
                                                        ResourceType.CLUSTER_NAME)));
    }

    /** The request's Origin header, if the setting {@code http-origins} lists it. */
    Optional<String> listedOrigin(String origin) {
        return Optional.of(origin)
                .filter(_ ->
                        !origin.isEmpty()
                                && security.config()
                                        .httpOrigins()
                                        .contains(PublicUrl.normalizedOrigin(origin)));
    }

    /**
     * A browser sends its cookies with any request, so a POST must prove that our own page sent it.
     */
    private Optional<Response> checkPage(Page page, RequestHead head) {
        if (page == Page.UNKNOWN) {
            return Optional.empty();
        }
        Optional<Response> wrongMethod = checkMethod(page, head);
        if (wrongMethod.isPresent() || page.isProbe()) {
            return wrongMethod;
        }
        if (lacksTls(head)) {
            return Optional.of(
                    deny(
                            page,
                            head,
                            403,
                            "this broker requires HTTPS (tls=required), except for /health, /ready and /caught-up"));
        }
        if (hasForeignHost(page, head)) {
            return Optional.of(deny(page, head, 421, HostNames.unknown(head.host())));
        }
        if (head.isPost()
                ? !hosts.isFromOwnPage(head)
                : page == Page.CONSOLE_API && hosts.isFromForeignPage(head)) {
            return Optional.of(
                    deny(
                            page,
                            head,
                            403,
                            "this request is accepted only from the console's own pages, but "
                                    + foreignHeader(head)));
        }
        return Optional.empty();
    }

    private static String foreignHeader(RequestHead head) {
        String site = head.headers().get("sec-fetch-site");
        String origin = head.headers().get("origin");
        if (site != null) {
            return "its Sec-Fetch-Site header is '" + site + "'";
        }
        return origin == null
                ? "it has no Origin header; in scripts, use the mlog commands or the JSON RPC"
                : "its Origin header '%s' does not match its Host header '%s'; behind a reverse proxy, add the console's URL to the setting http-urls"
                        .formatted(origin, head.host());
    }

    private Optional<Response> checkApi(HttpRoutes.Api api, RequestHead head) {
        if (lacksTls(head)) {
            return Optional.of(deny(api, head, 403, "this broker requires HTTPS (tls=required)"));
        }
        String origin = head.headers().get("origin", "");
        if (listedOrigin(origin).isEmpty() && hosts.isFromForeignPage(head)) {
            return Optional.of(deny(api, head, 403, foreignPage(origin)));
        }
        if (head.method().equals("OPTIONS") && !origin.isEmpty()) {
            return Optional.of(preflight(api, head));
        }
        return checkMethod(api, head);
    }

    private static Optional<Response> checkMethod(HttpRoutes.Api api, RequestHead head) {
        if (api.methods().contains(head.method())) {
            return Optional.empty();
        }
        String methods = String.join(", ", api.methods());
        return Optional.of(
                api.error(405, head.method() + " is not allowed for this path; use " + methods)
                        .with("allow", methods));
    }

    private boolean lacksTls(RequestHead head) {
        return security.admission(head.peer()).lacksTls();
    }

    private boolean hasForeignHost(Page page, RequestHead head) {
        return (!page.isMonitoring() || hosts.listensOnLoopback()) && !hosts.isOwn(head.host());
    }

    private static String foreignPage(String origin) {
        return origin.isEmpty()
                ? "requests from the pages of other sites are rejected, and the Sec-Fetch-Site header shows that this is one"
                : "requests from pages of the origin '%s' are rejected; to allow them, add it to the setting http-origins"
                        .formatted(origin);
    }

    private static Response preflight(HttpRoutes.Api api, RequestHead head) {
        return Response.of(204, "text/plain", "")
                .with("access-control-allow-methods", String.join(", ", api.methods()))
                .with(
                        "access-control-allow-headers",
                        head.headers().get("access-control-request-headers", "content-type"))
                .with("access-control-max-age", "600");
    }

    /** The response to a request whose credentials are missing, invalid or no longer valid. */
    Response challenge(HttpRoutes.Api api, RequestHead head) {
        audit(
                Principals.ANONYMOUS,
                head,
                api instanceof Page ? "authentication is required" : logins.requirement(api, head));
        return logins.challenge(api, head, "");
    }

    /** Whether brokers authenticate clients, and so can act for a caller's address. */
    boolean hasLogins() {
        return security.config().clientPort().login() != Demand.OFF;
    }

    private Verdict admitToPage(Page page, RequestHead head, HttpLogins.Identity who) {
        if (page == Page.METRICS
                && who.isAnonymous()
                && security.config().metricsToken().isPresent()) {
            return new Answered(challenge(page, head));
        }
        if (page.isMonitoring()) {
            try {
                who.caller().requireCluster(Operation.DESCRIBE);
            } catch (MlogException denied) {
                return new Answered(page.error(403, denied.reason()));
            }
        }
        return new Admitted(
                who,
                console == ConsoleMode.FULL
                        || (console == ConsoleMode.AUTO
                                && (!who.isAnonymous()
                                        || (hosts.listensOnLoopback() && !isProxied(head)))));
    }

    private boolean isProxied(RequestHead head) {
        return hosts.isProxiedToLoopback(
                head, listedOrigin(head.headers().get("origin", "")).isPresent());
    }

    private Verdict admitToApi(HttpRoutes.Api api, RequestHead head, HttpLogins.Identity who) {
        // A page that uses DNS rebinding has no credentials to put into an Authorization header.
        if (!logins.usesAuthorization(api, head) && !hosts.isOwn(head.host())) {
            return new Answered(deny(api, head, 421, HostNames.unknown(head.host())));
        }
        HttpApi mode = modeFor(who, head);
        boolean onlyReads =
                head.isPost()
                        ? api.postOnlyReads(head.uri().encodedPath())
                        : head.method().equals("GET") || head.method().equals("HEAD");
        if (mode == HttpApi.OFF || (mode == HttpApi.READ && !onlyReads)) {
            String why = restriction(mode);
            audit(who.caller().principal(), head, why);
            return new Answered(api.error(403, why));
        }
        return new Admitted(who, mode != HttpApi.READ);
    }

    private HttpApi modeFor(HttpLogins.Identity who, RequestHead head) {
        HttpApi set = security.config().httpApi();
        if (set != HttpApi.AUTO || !who.isAnonymous()) {
            return set;
        }
        return switch (console) {
            case AUTO -> isProxied(head) ? HttpApi.READ : HttpApi.FULL;
            case FULL -> HttpApi.FULL;
            case READ -> HttpApi.READ;
            case OFF -> HttpApi.OFF;
        };
    }

    private String restriction(HttpApi mode) {
        String state = mode == HttpApi.OFF ? "disabled" : "read-only";
        String value = mode.name().toLowerCase(Locale.ROOT);
        return security.config().httpApi() == HttpApi.AUTO
                ? "the HTTP API is %s for anonymous callers because of %s: authenticate, or set http-api=full on the broker"
                        .formatted(
                                state,
                                console == ConsoleMode.AUTO
                                        ? "a reverse proxy"
                                        : "console=" + value)
                : "the HTTP API is %s on this broker (http-api=%s)".formatted(state, value);
    }

    private Response deny(HttpRoutes.Api api, RequestHead head, int status, String why) {
        audit(Principals.ANONYMOUS, head, why);
        return api.error(status, why);
    }

    private void audit(String principal, RequestHead head, String why) {
        security.audit().refused(principal, head.peer().host(), head.toString(), why);
    }
}
