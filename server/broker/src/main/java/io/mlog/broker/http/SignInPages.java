package io.mlog.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.broker.security.Security;
import io.mlog.broker.security.SingleSignOn;
import io.mlog.model.MlogException;
import io.mlog.model.Principals;
import io.mlog.model.ScramMechanism;
import io.mlog.protocol.oauth.OAuthClient;
import io.mlog.protocol.oauth.ProviderHttp;
import io.mlog.services.http.Http.Response;
import java.net.URLEncoder;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves the two requests of the console's single sign-on. Any thread.
 *
 * <p>The broker keeps nothing between them. A cookie has a random value, the time and the next
 * page. The state, the nonce and the PKCE verifier are keyed hashes of that cookie, so a changed
 * cookie matches no state, and a copied one reveals no verifier.
 */
final class SignInPages {
    private static final String COOKIE = "-sign-in";
    private static final long LIFETIME_SECONDS = 600;

    /** Browsers drop a cookie of more than 4 KiB. */
    private static final int MAX_NEXT_CHARS = 2000;

    private static final Pattern COOKIE_VALUE =
            Pattern.compile("[\\w-]+\\.(-?\\d{1,18})\\.([\\w-]+)");

    private final Security security;
    private final SingleSignOn provider;
    private final HttpLogins logins;
    private final Function<RequestHead, String> ownUrl;
    private final SecureRandom random = new SecureRandom();
    private final byte[] key = randomBytes();

    SignInPages(
            Security security,
            SingleSignOn provider,
            HttpLogins logins,
            Function<RequestHead, String> ownUrl) {
        this.security = security;
        this.provider = provider;
        this.logins = logins;
        this.ownUrl = ownUrl;
    }

    /** Sends the browser to the provider. */
    CompletableFuture<Response> start(RequestHead head) {
        Optional<Response> early = logins.unlessLoginIsPossible(head);
        if (early.isPresent()) {
            return early.get().now();
        }
        String wanted = HttpLogins.nextOf(head.uri());
        String next = wanted.length() > MAX_NEXT_CHARS ? "/" : wanted;
        String cookie =
                encoded(randomBytes()) + "." + nowSeconds() + "." + encoded(next.getBytes(UTF_8));
        return provider.authorizationUrl(attempt(head, cookie))
                .thenApply(url ->
                        Response.redirect(url)
                                .with(
                                        "set-cookie",
                                        logins.setCookie(head, COOKIE, cookie, usesHttps(head))
                                                + "; Max-Age="
                                                + LIFETIME_SECONDS))
                .exceptionally(failure -> failed(head, next, failure));
    }

    /** Begins a session if the browser returns from the sign-in that it has started. */
    CompletableFuture<Response> finish(RequestHead head) {
        Optional<Response> early = logins.unlessLoginIsPossible(head);
        if (early.isPresent()) {
            return early.get().now();
        }
        String cookie = logins.cookie(head, COOKIE).orElse("");
        Matcher parts = COOKIE_VALUE.matcher(cookie);
        OAuthClient.Attempt attempt = attempt(head, cookie);
        byte[] state = head.uri().parameter("state").orElse("").getBytes(UTF_8);
        if (!parts.matches()
                || !MessageDigest.isEqual(state, attempt.state().getBytes(UTF_8))
                || nowSeconds() - Long.parseLong(parts.group(1)) > LIFETIME_SECONDS) {
            return rejected(
                            head,
                            "/",
                            403,
                            "the sign-in was not started in this browser at this broker, or it took more than 10 minutes")
                    .now();
        }
        String next = new String(Base64.getUrlDecoder().decode(parts.group(2)), UTF_8);
        Optional<String> code = head.uri().parameter("code").filter(given -> !given.isBlank());
        if (code.isEmpty()) {
            return rejected(
                            head,
                            next,
                            403,
                            "the identity provider reports '%s'"
                                    .formatted(
                                            ProviderHttp.shown(
                                                    head.uri()
                                                            .parameter("error_description")
                                                            .or(() -> head.uri().parameter("error"))
                                                            .orElse("no code"))))
                    .now();
        }
        logins.sessions().removeEnded();
        return provider.finish(attempt, code.get(), head.uri().parameter("iss"), head.peer().host())
                .thenApply(signIn ->
                        logins.withSession(
                                head,
                                Response.redirect(head.relative(next)),
                                logins.sessions().begin(signIn),
                                usesHttps(head)))
                .exceptionally(failure -> failed(head, next, failure));
    }

    private OAuthClient.Attempt attempt(RequestHead head, String cookie) {
        return new OAuthClient.Attempt(
                ownUrl.apply(head) + Page.SIGNED_IN.path,
                derived("state", cookie),
                derived("nonce", cookie),
                derived("verifier", cookie));
    }

    private String derived(String purpose, String cookie) {
        return encoded(ScramMechanism.SHA_256.hmac(key, (purpose + " " + cookie).getBytes(UTF_8)));
    }

    private Response failed(RequestHead head, String next, Throwable failure) {
        if (!(MlogException.causeOf(failure) instanceof MlogException known)) {
            throw new CompletionException(failure);
        }
        return rejected(head, next, known.code().retriable() ? 503 : 403, known.reason());
    }

    /**
     * The form's relative action would be wrong below {@code /login/}, so this page only links to
     * the form.
     */
    private Response rejected(RequestHead head, String next, int status, String why) {
        security.audit().refused(Principals.ANONYMOUS, head.peer().host(), "single sign-on", why);
        return Html.page(
                status,
                "<form><h1>Single sign-on failed</h1><p role=\"alert\">%s.</p><a class=\"button\" href=\"%s\">Back to the login</a></form>"
                        .formatted(
                                Html.escaped(
                                        why.substring(0, 1).toUpperCase(Locale.ROOT)
                                                + why.substring(1)),
                                Html.escaped(
                                        head.relative(
                                                Page.LOGIN.path
                                                        + "?next="
                                                        + URLEncoder.encode(next, UTF_8)))));
    }

    private boolean usesHttps(RequestHead head) {
        return ownUrl.apply(head).startsWith("https://");
    }

    private byte[] randomBytes() {
        byte[] bytes = new byte[32];
        random.nextBytes(bytes);
        return bytes;
    }

    private static String encoded(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static long nowSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
    }
}
