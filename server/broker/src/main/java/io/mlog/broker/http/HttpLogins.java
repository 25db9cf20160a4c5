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

    /** Who asks, and whether by a session. */
    record Identity(Caller caller, boolean session) {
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

    /** Empty for a wrong password, and for nobody where a login is required. */
    CompletableFuture<Optional<Identity>> identify(HttpQuestion question) {
        Admission admission = security.admission(question.peer());
        Optional<String> basic = question.credentials("Basic").filter(_ -> hasLogins(question));
        if (basic.isPresent()) {
            return byPassword(question, basic.get());
        }
        return CompletableFuture.completedFuture(
                token(question)
                        .filter(_ -> hasLogins(question) && takesSecrets(question))
                        .flatMap(sessions::user)
                        .map(user -> identity(question, Principals.ofUser(user), true))
                        .or(() ->
                                admission
                                        .user()
                                        .map(subject ->
                                                identity(
                                                        question,
                                                        Principals.ofUser(subject),
                                                        false)))
                        .or(() ->
                                admission.login() == Demand.REQUIRED
                                        ? Optional.empty()
                                        : Optional.of(
                                                identity(question, Principals.ANONYMOUS, false))));
    }

    private CompletableFuture<Optional<Identity>> byPassword(HttpQuestion question, String base64) {
        String[] parts = decoded(base64).split(":", 2);
        if (parts.length < 2 || !takesSecrets(question)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return security.verifyPassword(parts[0], parts[1], question.peer().host())
                .thenApply(right ->
                        right
                                ? Optional.of(
                                        identity(question, Principals.ofUser(parts[0]), false))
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
        // A page's request would make the browser ask for a password that no logout ends.
        return question.headers().contains("referer")
                        || question.headers().contains("sec-fetch-site")
                ? refusal
                : refusal.with("www-authenticate", "Basic realm=\"mlog\", charset=\"UTF-8\"");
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
        return new Identity(security.caller(principal, question.peer().host()), session);
    }

    private boolean hasLogins(HttpQuestion question) {
        Admission admission = security.admission(question.peer());
        return admission.login() != Demand.OFF && !admission.onlyBrokers();
    }

    private boolean takesSecrets(HttpQuestion question) {
        return question.peer().tls() || config.plainWithoutTls();
    }
}
