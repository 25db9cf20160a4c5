package io.mlog.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.broker.security.Admission;
import io.mlog.broker.security.ProviderSession;
import io.mlog.broker.security.Security;
import io.mlog.config.SecurityConfig;
import io.mlog.config.SecurityConfig.Demand;
import io.mlog.core.access.UserGroups;
import io.mlog.model.Principals;
import io.mlog.services.http.Http.Response;
import io.mlog.services.http.HttpRoutes;
import io.mlog.services.http.RequestUri;
import io.mlog.services.security.Caller;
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
import java.util.function.Function;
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
            %s
            <label>User <input name="user" autocomplete="username" autocapitalize="off" required%s></label>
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
    private final Function<RequestHead, String> ownUrl;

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

    /**
     * {@code ownUrl} gives the URL at which a browser reaches the console, without a trailing
     * slash.
     */
    HttpLogins(Security security, String nodeId, Function<RequestHead, String> ownUrl) {
        this.ownUrl = ownUrl;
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
     * Empty for invalid credentials, and without credentials where authentication is required.
     * Fails with SASL_AUTHENTICATION_FAILED for an invalid token. Only pages accept sessions, and
     * only APIs accept bearer tokens.
     */
    CompletableFuture<Optional<Identity>> authenticate(HttpRoutes.Api api, RequestHead head) {
        if (!usesAuthorization(api, head)) {
            return api instanceof Page
                    ? bySession(head).thenApply(session -> session.or(() -> byConnection(head)))
                    : CompletableFuture.completedFuture(byConnection(head));
        }
        Optional<String> token = head.credentials("Bearer").filter(_ -> takesSecrets(head));
        if (token.isEmpty()) {
            return byPassword(head, head.credentials("Basic").orElse(""));
        }
        return security.verifyToken(token.get(), head.peer().host())
                .thenApply(user ->
                        user.map(valid ->
                                expiring(head, valid.user(), valid.lifetimeMs(), () -> true)));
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

    private CompletableFuture<Optional<Identity>> bySession(RequestHead head) {
        String token = cookie(head, "").orElse(null);
        Optional<String> name =
                token == null || !hasLogins(head) || !takesSecrets(head)
                        ? Optional.empty()
                        : sessions.user(token);
        if (token == null || name.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return sessions.signIn(token)
                .map(ProviderSession::user)
                .orElseGet(() -> CompletableFuture.completedFuture(name.map(HttpLogins::named)))
                .thenApply(found ->
                        found.map(user ->
                                new Identity(
                                        security.caller(user, head.peer().host()),
                                        true,
                                        () -> sessions.user(token).isPresent())));
    }

    private static UserGroups named(String user) {
        return UserGroups.of(Principals.ofUser(user));
    }

    /** The user of the client certificate, or the anonymous user where that is allowed. */
    private Optional<Identity> byConnection(RequestHead head) {
        Admission admission = security.admission(head.peer());
        return admission
                .user()
                .map(user -> expiring(head, named(user), Long.MAX_VALUE, () -> true))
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
                                ? Optional.of(
                                        expiring(head, named(parts[0]), Long.MAX_VALUE, unchanged))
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
     *
     * @param detail appended to the error message
     */
    Response challenge(HttpRoutes.Api api, RequestHead head, String detail) {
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
        Response denial = api.error(401, requirement(api, head) + detail);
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
        Optional<Response> early = unlessLoginIsPossible(head);
        if (early.isPresent()) {
            return early.get().now();
        }

        RequestUri fields = head.isPost() ? fieldsOf(body) : head.uri();
        String next = nextOf(fields);
        if (!head.isPost()) {
            return form(head, 200, next, "").now();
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
                                        sessions.begin(user, holds),
                                        false)
                                : form(head, 403, next, "Incorrect user name or password."));
    }

    /** The response if this connection cannot begin a session. */
    Optional<Response> unlessLoginIsPossible(RequestHead head) {
        if (!hasLogins(head)) {
            return Optional.of(Response.redirect(head.relative("/")));
        }
        return takesSecrets(head) ? Optional.empty() : Optional.of(Response.text(403, NEEDS_TLS));
    }

    /** The page to open after the login. */
    static String nextOf(RequestUri fields) {
        return fields.parameter("next").filter(OWN_PATH.asMatchPredicate()).orElse("/");
    }

    Sessions sessions() {
        return sessions;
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
        return withSession(head, Response.redirect(head.relative("/")), "", false);
    }

    /**
     * Ends the browser's session and gives it this one; none for the empty token.
     *
     * @param https whether the browser is known to use HTTPS, whatever the request shows
     */
    Response withSession(RequestHead head, Response answer, String token, boolean https) {
        cookie(head, "").ifPresent(sessions::end);
        return answer.with(
                "set-cookie",
                setCookie(head, "", token, https) + (token.isEmpty() ? "; Max-Age=0" : ""));
    }

    /** The value of Set-Cookie for the session cookie, or for one whose name has a suffix. */
    String setCookie(RequestHead head, String suffix, String value, boolean https) {
        // The Origin header tells of a proxy that terminates TLS and adds no header of its own.
        boolean secure =
                https
                        || head.usedHttps()
                        || head.headers().get("origin", "").startsWith("https://");
        return "%s=%s; Path=/; HttpOnly; SameSite=Lax%s"
                .formatted(cookieName(head, secure) + suffix, value, secure ? "; Secure" : "");
    }

    /** A cookie that a page over plain HTTP could have set counts only without a secure one. */
    Optional<String> cookie(RequestHead head, String suffix) {
        List<Cookie> cookies =
                ServerCookieDecoder.LAX.decodeAll(
                        String.join("; ", head.headers().getAll("cookie")));
        return (head.usedHttps() ? Stream.of(true) : Stream.of(true, false))
                .map(secure -> cookieName(head, secure) + suffix)
                .flatMap(name -> cookies.stream().filter(cookie -> cookie.name().equals(name)))
                .map(Cookie::value)
                .findFirst();
    }

    /** Cookies know no ports, and one machine or proxy may have several brokers. */
    private String cookieName(RequestHead head, boolean secure) {
        return (secure ? "__Host-mlog-" : "mlog-")
                + Integer.toHexString((head.host() + " " + nodeId).hashCode());
    }

    /**
     * The login page. Single sign-on begins with a link, because browsers apply {@code form-action}
     * to redirects. The link is absolute, so that its cookie belongs to the host to which the
     * provider sends the browser.
     */
    private Response form(RequestHead head, int status, String next, String complaint) {
        String link =
                security.singleSignOn()
                        .map(_ ->
                                "<a class=\"button\" href=\"%s\">Log in with single sign-on</a><p class=\"or\">or with a password</p>"
                                        .formatted(
                                                Html.escaped(
                                                        ownUrl.apply(head)
                                                                + Page.SIGN_IN.path
                                                                + "?next="
                                                                + URLEncoder.encode(next, UTF_8))))
                        .orElse("");
        return Html.page(
                status,
                FORM.formatted(
                        link,
                        link.isEmpty() ? " autofocus" : "",
                        Html.escaped(next),
                        Html.escaped(complaint)));
    }

    Identity anonymous(RequestHead head) {
        return new Identity(
                security.caller(UserGroups.of(Principals.ANONYMOUS), head.peer().host()),
                false,
                () -> true);
    }

    /** An identity that ends with its credentials, and after {@code login-lifetime-ms}. */
    private Identity expiring(
            RequestHead head, UserGroups user, long lifetimeMs, BooleanSupplier unchanged) {
        long limitMs =
                config.loginLifetimeMs() > 0
                        ? Math.min(lifetimeMs, config.loginLifetimeMs())
                        : lifetimeMs;
        long begunNanos = System.nanoTime();
        return new Identity(
                security.caller(user, head.peer().host()),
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
