package io.mlog.broker.http;

import io.mlog.broker.config.ConsoleMode;
import io.mlog.broker.config.PublicUrl;
import io.mlog.broker.config.SecurityConfig.Demand;
import io.mlog.broker.config.SecurityConfig.HttpApi;
import io.mlog.broker.security.Security;
import io.mlog.model.Principals;
import io.mlog.services.RecordApi.Response;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Decides from its headers whether a request to a {@link ProgramApi} is served. Checks TLS, the
 * origin, the credentials, the host name and the setting {@code http-api}, in this order; the APIs
 * check the ACLs. Any thread.
 */
final class ProgramAccess {
    private final Security security;
    private final HostNames hosts;
    private final HttpLogins logins;
    private final Readiness readiness;
    private final ConsoleMode console;

    /** The result of the checks. */
    sealed interface Verdict {}

    record Admitted(HttpLogins.Identity who) implements Verdict {}

    /** The request is answered without reading its body: an error, or a CORS preflight. */
    record Answered(Response response) implements Verdict {}

    ProgramAccess(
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

    CompletableFuture<Verdict> check(ProgramSite.Route route, HttpQuestion question) {
        return beforeAuthentication(route.api(), question)
                .map(response -> CompletableFuture.<Verdict>completedFuture(new Answered(response)))
                .orElseGet(() ->
                        logins.identifyProgram(question)
                                .thenApply(who -> afterAuthentication(route, question, who)));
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

    private Optional<Response> beforeAuthentication(ProgramApi api, HttpQuestion question) {
        if (security.admission(question.peer()).lacksTls()) {
            return Optional.of(
                    deny(api, question, 403, "this broker requires HTTPS (tls=required)"));
        }
        String origin = question.headers().get("origin", "");
        if (listedOrigin(origin).isEmpty() && hosts.isFromForeignPage(question)) {
            return Optional.of(deny(api, question, 403, foreignPage(origin)));
        }
        if (question.method().equals("OPTIONS") && !origin.isEmpty()) {
            return Optional.of(preflight(api, question));
        }
        if (!api.takes(question.method())) {
            return Optional.of(
                    api.error(405, question.method() + " is not allowed; use " + api.methods)
                            .with("allow", api.methods));
        }
        return readiness.ready()
                ? Optional.empty()
                : Optional.of(api.error(503, "not ready: " + readiness.state().detail()));
    }

    private static String foreignPage(String origin) {
        return origin.isEmpty()
                ? "requests from the pages of other sites are rejected, and the Sec-Fetch-Site header shows that this is one"
                : "requests from pages of the origin '%s' are rejected; to allow them, add it to the setting http-origins"
                        .formatted(origin);
    }

    private static Response preflight(ProgramApi api, HttpQuestion question) {
        return Response.of(204, "text/plain", "")
                .with("access-control-allow-methods", api.methods)
                .with(
                        "access-control-allow-headers",
                        question.headers().get("access-control-request-headers", "content-type"))
                .with("access-control-max-age", "600");
    }

    /** The response to a request whose credentials are missing, invalid or no longer valid. */
    Response challenge(ProgramApi api, HttpQuestion question) {
        HttpLogins.Challenge challenge = logins.challengeProgram(question);
        Response denial = deny(api, question, challenge.status(), challenge.message());
        return challenge.header().map(it -> denial.with("www-authenticate", it)).orElse(denial);
    }

    /** Whether brokers authenticate clients, and so can act for a caller's address. */
    boolean hasLogins() {
        return security.config().clientPort().login() != Demand.OFF;
    }

    private Verdict afterAuthentication(
            ProgramSite.Route route, HttpQuestion question, Optional<HttpLogins.Identity> who) {
        ProgramApi api = route.api();
        if (who.isEmpty()) {
            return new Answered(challenge(api, question));
        }
        // A page that uses DNS rebinding has no credentials to put into an Authorization header.
        if (!logins.usesAuthorization(question) && !hosts.isOwn(question.host())) {
            return new Answered(deny(api, question, 421, HostNames.unknown(question.host())));
        }
        HttpApi mode = modeFor(who.get());
        if (mode == HttpApi.OFF
                || (mode == HttpApi.READ && !api.onlyReads(question.method(), route.uri()))) {
            String why = restriction(mode);
            security.audit()
                    .refused(
                            who.get().caller().principal(),
                            question.peer().host(),
                            question.toString(),
                            why);
            return new Answered(api.error(403, why));
        }
        return new Admitted(who.get());
    }

    private HttpApi modeFor(HttpLogins.Identity who) {
        HttpApi set = security.config().httpApi();
        if (set != HttpApi.AUTO || !who.isAnonymous()) {
            return set;
        }
        return switch (console) {
            case AUTO, FULL -> HttpApi.FULL;
            case READ -> HttpApi.READ;
            case OFF -> HttpApi.OFF;
        };
    }

    private String restriction(HttpApi mode) {
        String state = mode == HttpApi.OFF ? "disabled" : "read-only";
        String value = mode.name().toLowerCase(Locale.ROOT);
        return security.config().httpApi() == HttpApi.AUTO
                ? "the HTTP API is %s for anonymous callers because of console=%s: authenticate, or set http-api=full on the broker"
                        .formatted(state, value)
                : "the HTTP API is %s on this broker (http-api=%s)".formatted(state, value);
    }

    private Response deny(ProgramApi api, HttpQuestion question, int status, String why) {
        security.audit()
                .refused(Principals.ANONYMOUS, question.peer().host(), question.toString(), why);
        return api.error(status, why);
    }
}
