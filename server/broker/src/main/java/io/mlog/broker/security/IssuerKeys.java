package io.mlog.broker.security;

import io.mlog.config.SettingFile;
import io.mlog.config.TrustedCertificates;
import io.mlog.services.text.Redaction;
import java.io.IOException;
import java.net.MalformedURLException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLException;
import org.jose4j.http.Get;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The signing keys at a token issuer's URL. A thread loads them in the background, so a token with
 * a known key never waits for the issuer. While the issuer fails, the last keys stay valid. Any
 * thread; guarded by its monitor.
 */
final class IssuerKeys implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
    private static final int SOCKET_TIMEOUT_MS = 3000;
    private static final long LOAD_TIMEOUT_MS = 5000;
    private static final long REFRESH_MS = 300_000;

    /** Tokens with unknown keys make the broker ask the issuer no more often. */
    private static final long MIN_INTERVAL_MS = 10_000;

    private final String url;
    private final LongSupplier nanoTime;
    private final Optional<SettingFile> ca;
    private List<JsonWebKey> keys = List.of();
    private CompletableFuture<?> loading = CompletableFuture.completedFuture(null);
    private CompletableFuture<Boolean> nextRefresh = new CompletableFuture<>();
    private long begunNanos;
    private String problem = "";
    private boolean closed;

    IssuerKeys(String url, Optional<SettingFile> ca, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.url = url;
        this.ca = ca;
        ca.ifPresent(_ -> TrustedCertificates.of(ca, "")); // Rejects a wrong file at the start.
        load();
    }

    synchronized List<JsonWebKey> keys() {
        return keys;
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
        CompletableFuture<List<JsonWebKey>> fetched = new CompletableFuture<>();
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

    private void fetch(CompletableFuture<List<JsonWebKey>> fetched) {
        try {
            Get get = new Get();
            get.setConnectTimeout(SOCKET_TIMEOUT_MS);
            get.setReadTimeout(SOCKET_TIMEOUT_MS);
            get.setRetries(0);
            List<X509Certificate> trusted = TrustedCertificates.of(ca, "");
            if (!trusted.isEmpty()) {
                get.setTrustedCertificates(trusted);
            }
            fetched.complete(new JsonWebKeySet(get.get(url).getBody()).getJsonWebKeys());
        } catch (IOException | JoseException | RuntimeException e) {
            fetched.completeExceptionally(e);
        }
    }

    private synchronized boolean ended(
            @Nullable List<JsonWebKey> found, @Nullable Throwable failure) {
        String before = problem;
        problem = failure == null ? "" : describe(failure);
        if (found != null) {
            keys = found;
        }
        if (!closed) {
            if (!problem.isEmpty() && !problem.equals(before)) {
                LOG.warn("cannot load oauth-keys from {}: {}", Redaction.ofUrl(url), problem);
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
        if (failure instanceof MalformedURLException) {
            return "the URL is invalid"; // The exception's message can quote a part of a password.
        }
        String text =
                failure.toString().replace(url, Redaction.ofUrl(url)).replaceAll("\\p{Cc}", " ");
        return text.substring(0, Math.min(text.length(), 500))
                + (failure instanceof SSLException ? "; for a private CA, set oauth-ca" : "");
    }

    @Override
    public synchronized void close() {
        closed = true;
        nextRefresh.cancel(false);
    }
}
