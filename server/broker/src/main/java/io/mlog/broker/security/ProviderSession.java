package io.mlog.broker.security;

import io.mlog.broker.security.SingleSignOn.Grant;
import io.mlog.core.access.UserGroups;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One browser's sign-in at the identity provider. Its requests renew the user's groups with the
 * refresh token, from half of its token's lifetime on. It ends when the provider rejects that, or
 * when that token has expired and cannot be renewed. Any thread; guarded by its monitor.
 */
public final class ProviderSession {
    /**
     * {@code Retry} is not used, because this is a rate limit on the refreshes that callers
     * trigger.
     */
    private static final long RETRY_MS = 10_000;

    private final Function<String, CompletableFuture<Grant>> provider;
    private final LoginMemory memory;
    private final LongSupplier nowMs;

    private LoginMemory.Held held;
    private Optional<String> refreshToken;
    private long refreshAtMs;
    private long expiresAtMs;
    private CompletableFuture<?> refreshing = CompletableFuture.completedFuture(true);
    private boolean ended;

    ProviderSession(
            Grant first,
            Function<String, CompletableFuture<Grant>> provider,
            LoginMemory memory,
            LongSupplier nowMs) {
        this.provider = provider;
        this.memory = memory;
        this.nowMs = nowMs;
        this.refreshToken = first.refreshToken();
        this.held = hold(first, null);
    }

    /** Counts the memory of a grant, and takes its lifetime. */
    private LoginMemory.Held hold(Grant grant, LoginMemory.@Nullable Held replaced) {
        LoginMemory.Held next =
                memory.hold(grant.vouched().user(), refreshToken.orElse("").length(), replaced);
        long lifetimeMs = Math.min(grant.vouched().lifetimeMs(), Integer.MAX_VALUE);
        refreshAtMs = nowMs.getAsLong() + lifetimeMs / 2;
        expiresAtMs = nowMs.getAsLong() + lifetimeMs;
        return next;
    }

    public synchronized String principal() {
        return held.user().principal();
    }

    /**
     * The user for a new request; empty if the session has ended. Waits for the provider only after
     * the expiry.
     */
    public synchronized CompletableFuture<Optional<UserGroups>> user() {
        long now = nowMs.getAsLong();
        if (!ended && now >= refreshAtMs && refreshing.isDone() && refreshToken.isPresent()) {
            refreshAtMs = Math.min(expiresAtMs, now + RETRY_MS);
            refreshing =
                    provider.apply(refreshToken.get())
                            .thenAccept(this::renew)
                            .exceptionally(failure -> {
                                if (MlogException.causeOf(failure) instanceof MlogException e
                                        && e.code() == ErrorCode.SASL_AUTHENTICATION_FAILED) {
                                    end();
                                }
                                return null;
                            });
        }
        return now < expiresAtMs
                ? CompletableFuture.completedFuture(unlessEnded())
                : refreshing.thenApply(_ -> unlessExpired());
    }

    private synchronized void renew(Grant grant) {
        if (!grant.vouched().user().principal().equals(principal())) {
            end();
        }
        if (!ended) {
            // The provider may have invalidated the previous token.
            refreshToken = grant.refreshToken().or(() -> refreshToken);
            held = hold(grant, held);
        }
    }

    private synchronized Optional<UserGroups> unlessExpired() {
        if (nowMs.getAsLong() >= expiresAtMs) {
            end();
        }
        return unlessEnded();
    }

    private Optional<UserGroups> unlessEnded() {
        return ended ? Optional.empty() : Optional.of(held.user());
    }

    /** False once no request can get a user any more. */
    public synchronized boolean isActive() {
        return !ended && (refreshToken.isPresent() || nowMs.getAsLong() < expiresAtMs);
    }

    /** Releases the session's memory. May be repeated. */
    public synchronized void end() {
        if (!ended) {
            ended = true;
            refreshToken = Optional.empty();
            memory.release(held);
        }
    }
}
