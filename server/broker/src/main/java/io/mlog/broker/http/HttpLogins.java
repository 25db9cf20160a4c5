package io.mlog.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.broker.security.Admission;
import io.mlog.broker.security.Security;
import io.mlog.config.SecurityConfig;
import io.mlog.config.SecurityConfig.Demand;
import io.mlog.model.Principals;
import io.mlog.services.Caller;
import io.mlog.services.Http.Response;
import io.mlog.services.HttpRoutes;
import io.mlog.services.RequestUri;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import java.net.URLEncoder;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Authenticates requests: by the Authorization header, a session or a certificate, in this order.
 * Serves {@code /login} and {@code /logout}. Any thread.
 */
final class HttpLogins {
    private static final long DEFAULT_LIFETIME_MS = 12 * 3_600_000;
    private static final String BASIC = "Basic realm=\"mlog\", charset=\"UTF-8\"";
    private static final String NEEDS_TLS =
            "Passwords are accepted only over HTTPS, unless plain-without-tls is set on the broker.";

    /** A path of this site; {@code //host}, {@code /\host} and {@code /../} lead elsewhere. */
    private static final Pattern OWN_PATH =
            Pattern.compile("(?!.*/(?:\\.|%2[eE]){2})/(?![/\\\\])[!-~]*");

    private static final String FORM =
            """
            <form method="post" action="login">
            <h1>Log in to mlog</h1>
            <label>User <input name="user" autocomplete="username" autocapitalize="off" required autofocus></label>
            <label>Password <input name="password" type="password" autocomplete="current-password" required></label>
            <input name="next" type="hidden" value="%s">
            <button>Log in</button>
            <p role="alert">%s</p>
            </form>
            """;

    private final Security security;
    private final SecurityConfig config;
    private final Sessions sessions;
    private final String nodeId;

    /**
     * The sender of a request, and whether a session has authenticated it.
     *
     * @param isValid false once the credentials have changed or expired, which ends a request
     */
    record Identity(Caller caller, boolean session, BooleanSupplier isValid) {
        boolean isAnonymous() {
            return caller.principal().equals(Principals.ANONYMOUS);
        }
    }

    HttpLogins(Security security, String nodeId) {
        this.nodeId = nodeId;
        this.security = security;
        this.config = security.config();
        this.sessions =
                new Sessions(
                        config.loginLifetimeMs() > 0
                                ? config.loginLifetimeMs()
                                : DEFAULT_LIFETIME_MS,
                        () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    /**
     * Empty for invalid credentials, and without credentials where authentication is required. Only
     * pages accept sessions, and only APIs accept bearer tokens.
     */
    CompletableFuture<Optional<Identity>> authenticate(HttpRoutes.Api api, RequestHead head) {
        if (!usesAuthorization(api, head)) {
            Optional<Identity> session = api instanceof Page ? bySession(head) : Optional.empty();
            return CompletableFuture.completedFuture(session.or(() -> byConnection(head)));
        }
        Optional<String> token = head.credentials("Bearer").filter(_ -> takesSecrets(head));
        if (token.isEmpty()) {
            return byPassword(head, head.credentials("Basic").orElse(""));
        }
        return security.verifyToken(token.get(), head.peer().host())
                .thenApply(user ->
                        user.map(valid ->
                                expiring(head, valid.name(), valid.lifetimeMs(), () -> true)));
    }

    /**
     * Whether the Authorization header decides. Pages ignore schemes other than Basic, such as the
     * metrics token or the token of a proxy.
     */
    boolean usesAuthorization(HttpRoutes.Api api, RequestHead head) {
        return hasLogins(head)
                && (api instanceof Page
                        ? head.credentials("Basic").isPresent()
                        : !head.headers().get("authorization", "").isBlank());
    }

    private Optional<Identity> bySession(RequestHead head) {
        String token = token(head).orElse(null);
        if (token == null || !hasLogins(head) || !takesSecrets(head)) {
            return Optional.empty();
        }
        return sessions.user(token)
                .map(user ->
                        new Identity(
                                security.caller(Principals.ofUser(user), head.peer().host()),
                                true,
                                () -> sessions.user(token).isPresent()));
    }

    /** The user of the client certificate, or the anonymous user where that is allowed. */
    private Optional<Identity> byConnection(RequestHead head) {
        Admission admission = security.admission(head.peer());
        return admission
                .user()
                .map(user -> expiring(head, user, Long.MAX_VALUE, () -> true))
                .or(() ->
                        Optional.of(anonymous(head))
                                .filter(_ -> admission.login() != Demand.REQUIRED));
    }

    private CompletableFuture<Optional<Identity>> byPassword(RequestHead head, String base64) {
        String[] parts = decoded(base64).split(":", 2);
        if (parts.length < 2 || !takesSecrets(head)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        var credentials = security.access().credentials(parts[0]);
        BooleanSupplier unchanged =
                () -> security.access().credentials(parts[0]).equals(credentials);
        return security.verifyPassword(parts[0], parts[1], head.peer().host())
                .thenApply(right ->
                        right
                                ? Optional.of(expiring(head, parts[0], Long.MAX_VALUE, unchanged))
                                : Optional.empty());
    }

    private static String decoded(String base64) {
        try {
            return new String(Base64.getDecoder().decode(base64), UTF_8);
        } catch (IllegalArgumentException malformed) {
            return "";
        }
    }

    boolean hasMetricsToken(RequestHead head) {
        byte[] given = head.credentials("Bearer").orElse("").getBytes(UTF_8);
        return config.metricsToken()
                .filter(token -> MessageDigest.isEqual(given, token.text().getBytes(UTF_8)))
                .isPresent();
    }

    /**
     * The response to a request without valid credentials. It redirects a browser to the login
     * form.
     */
    Response challenge(HttpRoutes.Api api, RequestHead head) {
        if (security.admission(head.peer()).onlyBrokers()) {
            return api.error(403, requirement(api, head));
        }
        if (api instanceof Page && !hasLogins(head)) {
            return api.error(401, "send the metrics-token: Authorization: Bearer TOKEN")
                    .with("www-authenticate", "Bearer");
        }
        if (api instanceof Page && head.wantsHtml() && !head.isPost()) {
            return Response.redirect(
                    head.relative("/login?next=" + URLEncoder.encode(head.uri().encoded(), UTF_8)));
        }
        Response denial = api.error(401, requirement(api, head));
        return takesSecrets(head) && !isFromPage(head)
                ? denial.with("www-authenticate", BASIC)
                : denial;
    }

    /** Says which credentials the request needs. */
    String requirement(HttpRoutes.Api api, RequestHead head) {
        Admission admission = security.admission(head.peer());
        if (admission.onlyBrokers()) {
            return admission.certificateProblem().orElseThrow();
        }
        if (!takesSecrets(head)) {
            return "authentication required. " + NEEDS_TLS;
        }
        boolean page = api instanceof Page;
        return "authentication required: use a valid user name and password%s, or a client certificate%s"
                .formatted(
                        !page && config.oauth().isPresent() ? ", a valid bearer token" : "",
                        page ? "; /metrics also accepts the metrics-token" : "");
    }

    /** A challenge to a page's request makes the browser ask for a password that no logout ends. */
    private static boolean isFromPage(RequestHead head) {
        return head.headers().contains("referer") || head.headers().contains("sec-fetch-site");
    }

    CompletableFuture<Response> logIn(RequestHead head, String body) {
        if (!hasLogins(head)) {
            return Response.redirect(head.relative("/")).now();
        }
        if (!takesSecrets(head)) {
            return Response.text(403, NEEDS_TLS).now();
        }
        RequestUri fields = head.isPost() ? fieldsOf(body) : head.uri();
        String next = fields.parameter("next").filter(OWN_PATH.asMatchPredicate()).orElse("/");
        if (!head.isPost()) {
            return form(200, next, "").now();
        }
        String user = fields.parameter("user").orElse("");
        var credentials = security.access().credentials(user);
        BooleanSupplier holds = () -> security.access().credentials(user).equals(credentials);
        return security.verifyPassword(
                        user, fields.parameter("password").orElse(""), head.peer().host())
                .thenApply(right ->
                        right && !credentials.isEmpty()
                                ? withSession(
                                        head,
                                        Response.redirect(head.relative(next)),
                                        sessions.begin(user, holds))
                                : form(403, next, "Incorrect user name or password."));
    }

    /** A form that cannot be decoded has no fields. */
    private static RequestUri fieldsOf(String form) {
        try {
            return new RequestUri("?" + form);
        } catch (IllegalArgumentException malformed) {
            return new RequestUri("");
        }
    }

    Response logOut(RequestHead head) {
        return withSession(head, Response.redirect(head.relative("/")), "");
    }

    /** Ends the browser's session and gives it this one; none for the empty token. */
    private Response withSession(RequestHead head, Response answer, String token) {
        token(head).ifPresent(sessions::end);
        // The Origin header tells of a proxy that terminates TLS and adds no header of its own.
        boolean secure =
                head.usedHttps() || head.headers().get("origin", "").startsWith("https://");
        return answer.with(
                "set-cookie",
                "%s=%s; Path=/; HttpOnly; SameSite=Lax%s%s"
                        .formatted(
                                cookieName(head, secure),
                                token,
                                secure ? "; Secure" : "",
                                token.isEmpty() ? "; Max-Age=0" : ""));
    }

    /** A cookie that a page over plain HTTP could have set counts only without a secure one. */
    private Optional<String> token(RequestHead head) {
        List<Cookie> cookies =
                ServerCookieDecoder.LAX.decodeAll(
                        String.join("; ", head.headers().getAll("cookie")));
        return (head.usedHttps() ? Stream.of(true) : Stream.of(true, false))
                .map(secure -> cookieName(head, secure))
                .flatMap(name -> cookies.stream().filter(cookie -> cookie.name().equals(name)))
                .map(Cookie::value)
                .findFirst();
    }

    /** Cookies know no ports, and one machine or proxy may have several brokers. */
    private String cookieName(RequestHead head, boolean secure) {
        return (secure ? "__Host-mlog-" : "mlog-")
                + Integer.toHexString((head.host() + " " + nodeId).hashCode());
    }

    private static Response form(int status, String next, String complaint) {
        return Html.page(status, FORM.formatted(Html.escaped(next), complaint));
    }

    Identity anonymous(RequestHead head) {
        return new Identity(
                security.caller(Principals.ANONYMOUS, head.peer().host()), false, () -> true);
    }

    /** An identity that ends with its credentials, and after {@code login-lifetime-ms}. */
    private Identity expiring(
            RequestHead head, String user, long lifetimeMs, BooleanSupplier unchanged) {
        long limitMs =
                config.loginLifetimeMs() > 0
                        ? Math.min(lifetimeMs, config.loginLifetimeMs())
                        : lifetimeMs;
        long begunNanos = System.nanoTime();
        return new Identity(
                security.caller(Principals.ofUser(user), head.peer().host()),
                false,
                () ->
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos) < limitMs
                                && unchanged.getAsBoolean());
    }

    private boolean hasLogins(RequestHead head) {
        Admission admission = security.admission(head.peer());
        return admission.login() != Demand.OFF && !admission.onlyBrokers();
    }

    private boolean takesSecrets(RequestHead head) {
        return head.peer().tls() || config.plainWithoutTls();
    }
}
