package io.mlog.broker.security;

import io.mlog.config.SettingFile;
import io.mlog.config.TokenConfig;
import io.mlog.config.TrustedCertificates;
import io.mlog.model.FindingCause;
import io.mlog.protocol.oauth.Provider;
import io.mlog.protocol.oauth.ProviderHttp;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.text.Redaction;
import java.io.IOException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLException;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The signing keys at a token issuer's URL, and its endpoints if it was discovered. A thread loads
 * them in the background, so a token with a known key never waits for the issuer. While the issuer
 * fails, the last keys stay valid. Any thread; guarded by its monitor.
 */
final class IssuerKeys implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
    private static final int REQUEST_TIMEOUT_MS = 5000;

    /** A load has two requests, whose timeout does not cover a name lookup. */
    private static final long LOAD_TIMEOUT_MS = 11_000;

    private static final int MAX_KEYS = 100;

    private static final long REFRESH_MS = 300_000;

    /** Tokens with unknown keys make the broker ask the issuer no more often. */
    private static final long MIN_INTERVAL_MS = 10_000;

    private final String url;
    private final LongSupplier nanoTime;
    private final Source source;
    private Loaded loaded = new Loaded(List.of(), Optional.empty());
    private CompletableFuture<?> loading = CompletableFuture.completedFuture(null);
    private CompletableFuture<Boolean> nextRefresh = new CompletableFuture<>();
    private long begunNanos;
    private String problem = "";
    private boolean closed;

    private record Loaded(List<JsonWebKey> keys, Optional<Provider> provider) {}

    private interface Source {
        Loaded load() throws IOException;
    }

    private IssuerKeys(String url, LongSupplier nanoTime, Source source) {
        this.nanoTime = nanoTime;
        this.url = url;
        this.source = source;
        load();
    }

    /** The keys at a URL. */
    static IssuerKeys at(String url, Optional<SettingFile> ca, LongSupplier nanoTime) {
        ProviderHttp http = http(ca);
        return new IssuerKeys(
                url,
                nanoTime,
                () -> new Loaded(parse(http.get(url, Optional.empty())), Optional.empty()));
    }

    /** The keys that an issuer's discovery document names. */
    static IssuerKeys discovered(String issuer, Optional<SettingFile> ca) {
        ProviderHttp http = http(ca);
        return new IssuerKeys(
                issuer,
                System::nanoTime,
                () -> {
                    Provider provider = Provider.discover(http, issuer);
                    return new Loaded(
                            parse(http.get(provider.endpoint(Provider.KEYS), Optional.empty())),
                            Optional.of(provider));
                });
    }

    /** The document can name another host for the keys, which must not get the broker's token. */
    static IssuerKeys of(TokenConfig.Kubernetes kubernetes) {
        ProviderHttp http = http(Optional.of(kubernetes.ca()));
        var _ = kubernetes.token().read(); // Rejects a wrong file at the start.
        return new IssuerKeys(
                kubernetes.api(),
                System::nanoTime,
                () -> {
                    Optional<String> token =
                            Optional.of(
                                    "Bearer " + kubernetes.token().read().replaceAll("[^!-~]", ""));
                    Provider provider = Provider.read(http, kubernetes.api(), token);
                    return new Loaded(
                            parse(http.get(kubernetes.api() + "/openid/v1/jwks", token)),
                            Optional.of(provider));
                });
    }

    /** Reads the CAs for each request, and now, to reject a wrong file at the start. */
    static ProviderHttp http(Optional<SettingFile> ca) {
        ca.ifPresent(_ -> TrustedCertificates.of(ca, ""));
        return new ProviderHttp(
                () -> ProviderHttp.trusting(TrustedCertificates.of(ca, "")), REQUEST_TIMEOUT_MS);
    }

    private static List<JsonWebKey> parse(String json) throws IOException {
        List<JsonWebKey> keys;
        try {
            keys = new JsonWebKeySet(json).getJsonWebKeys();
        } catch (JoseException | ClassCastException e) {
            throw new IOException("the response is not a JSON Web Key Set", e);
        }
        if (keys.size() > MAX_KEYS) {
            throw new IOException("the response has more than " + MAX_KEYS + " keys");
        }
        return keys;
    }

    synchronized List<JsonWebKey> keys() {
        return loaded.keys();
    }

    /** Empty before the first success, and for keys that were not discovered. */
    synchronized Optional<Provider> provider() {
        return loaded.provider();
    }

    /** Reports the failure of the last load, and returns whether there is one. */
    synchronized boolean report(FindingReport report) {
        if (problem.isEmpty()) {
            return false;
        }
        if (loaded.keys().isEmpty()) {
            report.broker(
                    FindingReport.Level.WARNING,
                    FindingCause.PROVIDER_UNREACHABLE,
                    "The identity provider at %s cannot be used (%s), so its users cannot authenticate. Check the provider, and this broker's settings for it."
                            .formatted(Redaction.ofUrl(url), problem));
        } else {
            report.broker(
                    FindingReport.Level.WARNING,
                    FindingCause.TOKEN_KEYS_STALE,
                    "The keys of the identity provider at %s cannot be refreshed (%s). The last keys stay valid, but tokens with a new key are not accepted. Check the provider."
                            .formatted(Redaction.ofUrl(url), problem));
        }
        return true;
    }

    /** Completes when the present load has ended; never fails. */
    synchronized CompletableFuture<?> loaded() {
        return loading;
    }

    /**
     * Reports a token that none of the keys verifies.
     *
     * @return whether the keys are current, so that the token is invalid
     */
    synchronized boolean areCurrent() {
        if (nanoTime.getAsLong() - begunNanos > TimeUnit.MILLISECONDS.toNanos(MIN_INTERVAL_MS)) {
            load();
        }
        return loading.isDone() && problem.isEmpty();
    }

    private synchronized void load() {
        if (closed || !loading.isDone()) {
            return;
        }
        nextRefresh.cancel(false);
        begunNanos = nanoTime.getAsLong();
        CompletableFuture<Loaded> fetched = new CompletableFuture<>();
        Thread thread = Thread.ofVirtual().name("mlog-oauth-keys").start(() -> fetch(fetched));
        loading =
                fetched.orTimeout(LOAD_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                        .handle((found, failure) -> {
                            if (failure instanceof TimeoutException) {
                                thread.interrupt();
                            }
                            return ended(found, failure);
                        });
    }

    private void fetch(CompletableFuture<Loaded> fetched) {
        try {
            fetched.complete(source.load());
        } catch (IOException | RuntimeException e) {

            fetched.completeExceptionally(e);
        }
    }

    private synchronized boolean ended(@Nullable Loaded found, @Nullable Throwable failure) {
        String before = problem;
        problem = failure == null ? "" : describe(failure);
        if (found != null) {
            loaded = found;
        }
        if (!closed) {
            if (!problem.isEmpty() && !problem.equals(before)) {
                LOG.warn(
                        "cannot load the keys for tokens from {}: {}",
                        Redaction.ofUrl(url),
                        problem);
            }
            nextRefresh =
                    new CompletableFuture<Boolean>()
                            .completeOnTimeout(
                                    true,
                                    problem.isEmpty() ? REFRESH_MS : MIN_INTERVAL_MS,
                                    TimeUnit.MILLISECONDS);
            nextRefresh.thenRun(this::load);
        }
        return problem.isEmpty();
    }

    private String describe(Throwable failure) {
        if (failure instanceof TimeoutException) {
            return "no complete response within " + LOAD_TIMEOUT_MS + " ms";
        }
        String text =
                Objects.toString(
                                failure instanceof UnknownHostException
                                        ? failure
                                        : failure.getMessage(),
                                failure.getClass().getName())
                        .replace(url, Redaction.ofUrl(url))
                        .replaceAll("\\p{Cc}", " ");
        boolean anonymousOnKubernetes =
                url.endsWith("/openid/v1/jwks") && failure instanceof ProviderHttp.Rejected;
        return text.substring(0, Math.min(text.length(), 500))
                + (failure instanceof SSLException ? "; for a private CA, set oauth-ca" : "")
                + (anonymousOnKubernetes
                        ? "; for Kubernetes, set kubernetes-audience instead of oauth-keys"
                        : "");
    }

    @Override
    public synchronized void close() {
        closed = true;
        nextRefresh.cancel(false);
    }
}
