package io.mlog.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.broker.config.SecurityConfig;
import io.mlog.broker.config.SecurityConfig.Demand;
import io.mlog.broker.security.Admission;
import io.mlog.broker.security.Security;
import io.mlog.model.Principals;
import io.mlog.services.Caller;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import java.net.URLEncoder;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tells who a request is from: by Basic authentication, a session or a certificate, in this order.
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
     * Who asks, and whether by a session.
     *
     * @param isValid false once the credentials have changed or expired, which ends a request
     */
    record Identity(Caller caller, boolean session, BooleanSupplier isValid) {
        boolean isAnonymous() {
            return caller.principal().equals(Principals.ANONYMOUS);
        }
    }

    /** The response to a program that has not authenticated, with its WWW-Authenticate header. */
    record Challenge(int status, String message, Optional<String> header) {}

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

    /** Empty for a wrong password, and for nobody where a login is required. */
    CompletableFuture<Optional<Identity>> identify(HttpQuestion question) {
        Optional<String> basic = question.credentials("Basic").filter(_ -> hasLogins(question));
        if (basic.isPresent()) {
            return byPassword(question, basic.get());
        }
        return CompletableFuture.completedFuture(
                token(question)
                        .filter(_ -> hasLogins(question) && takesSecrets(question))
                        .flatMap(sessions::user)
                        .map(user -> identity(question, Principals.ofUser(user), true))
                        .or(() -> byConnection(question)));
    }

    /**
     * The same for the routes for programs, which take bearer tokens and ignore cookies. A request
     * with an invalid Authorization header is never treated as anonymous.
     */
    CompletableFuture<Optional<Identity>> identifyProgram(HttpQuestion question) {
        if (!usesAuthorization(question)) {
            return CompletableFuture.completedFuture(byConnection(question));
        }
        Optional<String> token = question.credentials("Bearer").filter(_ -> takesSecrets(question));
        if (token.isEmpty()) {
            return byPassword(question, question.credentials("Basic").orElse(""));
        }
        return security.verifyToken(token.get(), question.peer().host())
                .thenApply(user ->
                        user.map(valid ->
                                expiring(question, valid.name(), valid.lifetimeMs(), () -> true)));
    }

    /** Whether {@link #identifyProgram} decides by the Authorization header. */
    boolean usesAuthorization(HttpQuestion question) {
        return hasLogins(question) && !question.headers().get("authorization", "").isBlank();
    }

    /** The user of the client certificate, or the anonymous user where that is allowed. */
    private Optional<Identity> byConnection(HttpQuestion question) {
        Admission admission = security.admission(question.peer());
        return admission
                .user()
                .map(user -> expiring(question, user, Long.MAX_VALUE, () -> true))
                .or(() ->
                        Optional.of(identity(question, Principals.ANONYMOUS, false))
                                .filter(_ -> admission.login() != Demand.REQUIRED));
    }

    private CompletableFuture<Optional<Identity>> byPassword(HttpQuestion question, String base64) {
        String[] parts = decoded(base64).split(":", 2);
        if (parts.length < 2 || !takesSecrets(question)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        var credentials = security.access().credentials(parts[0]);
        BooleanSupplier unchanged =
                () -> security.access().credentials(parts[0]).equals(credentials);
        return security.verifyPassword(parts[0], parts[1], question.peer().host())
                .thenApply(right ->
                        right
                                ? Optional.of(
                                        expiring(question, parts[0], Long.MAX_VALUE, unchanged))
                                : Optional.empty());
    }

    private static String decoded(String base64) {
        try {
            return new String(Base64.getDecoder().decode(base64), UTF_8);
        } catch (IllegalArgumentException malformed) {
            return "";
        }
    }

    boolean hasMetricsToken(HttpQuestion question) {
        byte[] given = question.credentials("Bearer").orElse("").getBytes(UTF_8);
        return config.metricsToken()
                .filter(token -> MessageDigest.isEqual(given, token.text().getBytes(UTF_8)))
                .isPresent();
    }

    /** Sends a browser to the form, and tells a script what it lacks. */
    HttpAnswer demand(HttpQuestion question) {
        Admission admission = security.admission(question.peer());
        if (admission.onlyBrokers()) {
            return HttpAnswer.text(403, admission.certificateProblem().orElseThrow());
        }
        if (!hasLogins(question)) {
            return HttpAnswer.text(401, "send the metrics-token: Authorization: Bearer TOKEN")
                    .with("www-authenticate", "Bearer");
        }
        if (question.wantsHtml() && !question.isPost()) {
            return HttpAnswer.redirect(
                    question.relative("/login?next=" + URLEncoder.encode(question.uri(), UTF_8)));
        }
        if (!takesSecrets(question)) {
            return HttpAnswer.text(401, "authentication required. " + NEEDS_TLS);
        }
        HttpAnswer refusal =
                HttpAnswer.text(
                        401,
                        "authentication required: use a valid user name and password, or a client certificate; /metrics also accepts the metrics-token");
        return isFromPage(question) ? refusal : refusal.with("www-authenticate", BASIC);
    }

    /** Tells a program what it lacks. */
    Challenge challengeProgram(HttpQuestion question) {
        Admission admission = security.admission(question.peer());
        if (admission.onlyBrokers()) {
            return new Challenge(
                    403, admission.certificateProblem().orElseThrow(), Optional.empty());
        }
        if (!takesSecrets(question)) {
            return new Challenge(401, "authentication required. " + NEEDS_TLS, Optional.empty());
        }
        return new Challenge(
                401,
                "authentication required: use a valid user name and password%s, or a client certificate"
                        .formatted(config.oauth().isPresent() ? ", a valid bearer token" : ""),
                Optional.of(BASIC).filter(_ -> !isFromPage(question)));
    }

    /** A challenge to a page's request makes the browser ask for a password that no logout ends. */
    private static boolean isFromPage(HttpQuestion question) {
        return question.headers().contains("referer")
                || question.headers().contains("sec-fetch-site");
    }

    CompletableFuture<HttpAnswer> logIn(HttpQuestion question) {
        if (!hasLogins(question)) {
            return HttpAnswer.redirect(question.relative("/")).now();
        }
        if (!takesSecrets(question)) {
            return HttpAnswer.text(403, NEEDS_TLS).now();
        }
        Map<String, String> fields = question.isPost() ? question.form() : question.query();
        String next =
                Optional.ofNullable(fields.get("next"))
                        .filter(OWN_PATH.asMatchPredicate())
                        .orElse("/");
        if (!question.isPost()) {
            return form(200, next, "").now();
        }
        String user = fields.getOrDefault("user", "");
        var credentials = security.access().credentials(user);
        BooleanSupplier holds = () -> security.access().credentials(user).equals(credentials);
        return security.verifyPassword(
                        user, fields.getOrDefault("password", ""), question.peer().host())
                .thenApply(right ->
                        right && !credentials.isEmpty()
                                ? withSession(
                                        question,
                                        HttpAnswer.redirect(question.relative(next)),
                                        sessions.begin(user, holds))
                                : form(403, next, "Incorrect user name or password."));
    }

    HttpAnswer logOut(HttpQuestion question) {
        return withSession(question, HttpAnswer.redirect(question.relative("/")), "");
    }

    /** Ends the browser's session and gives it this one; none for the empty token. */
    private HttpAnswer withSession(HttpQuestion question, HttpAnswer answer, String token) {
        token(question).ifPresent(sessions::end);
        // The Origin header tells of a proxy that terminates TLS and adds no header of its own.
        boolean secure =
                question.usedHttps() || question.headers().get("origin", "").startsWith("https://");
        return answer.with(
                "set-cookie",
                "%s=%s; Path=/; HttpOnly; SameSite=Lax%s%s"
                        .formatted(
                                cookieName(question, secure),
                                token,
                                secure ? "; Secure" : "",
                                token.isEmpty() ? "; Max-Age=0" : ""));
    }

    /** A cookie that a page over plain HTTP could have set counts only without a secure one. */
    private Optional<String> token(HttpQuestion question) {
        List<Cookie> cookies =
                ServerCookieDecoder.LAX.decodeAll(
                        String.join("; ", question.headers().getAll("cookie")));
        return (question.usedHttps() ? Stream.of(true) : Stream.of(true, false))
                .map(secure -> cookieName(question, secure))
                .flatMap(name -> cookies.stream().filter(cookie -> cookie.name().equals(name)))
                .map(Cookie::value)
                .findFirst();
    }

    /** Cookies know no ports, and one machine or proxy may have several brokers. */
    private String cookieName(HttpQuestion question, boolean secure) {
        return (secure ? "__Host-mlog-" : "mlog-")
                + Integer.toHexString((question.host() + " " + nodeId).hashCode());
    }

    private static HttpAnswer form(int status, String next, String complaint) {
        return Html.page(status, FORM.formatted(Html.escaped(next), complaint));
    }

    private Identity identity(HttpQuestion question, String principal, boolean session) {
        return new Identity(
                security.caller(principal, question.peer().host()), session, () -> true);
    }

    /** An identity that ends with its credentials, and after {@code login-lifetime-ms}. */
    private Identity expiring(
            HttpQuestion question, String user, long lifetimeMs, BooleanSupplier unchanged) {
        long limitMs =
                config.loginLifetimeMs() > 0
                        ? Math.min(lifetimeMs, config.loginLifetimeMs())
                        : lifetimeMs;
        long begunNanos = System.nanoTime();
        return new Identity(
                security.caller(Principals.ofUser(user), question.peer().host()),
                false,
                () ->
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos) < limitMs
                                && unchanged.getAsBoolean());
    }

    private boolean hasLogins(HttpQuestion question) {
        Admission admission = security.admission(question.peer());
        return admission.login() != Demand.OFF && !admission.onlyBrokers();
    }

    private boolean takesSecrets(HttpQuestion question) {
        return question.peer().tls() || config.plainWithoutTls();
    }
}
