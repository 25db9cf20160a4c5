package io.mlog.broker.security;

import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.AccessImage;
import io.mlog.core.access.Quota;
import io.mlog.core.access.QuotaAccounts;
import io.mlog.model.Principals;
import io.mlog.model.QuotaKey;
import io.mlog.services.runtime.Throttle;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The use that the clients of this broker make of their quotas. Any thread; the accounts are
 * guarded by their monitor.
 */
public final class Quotas {
    private final Supplier<AccessImage> access;
    private final LongSupplier nowMs;
    private final QuotaAccounts accounts = new QuotaAccounts();
    private final LongAdder pauses = new LongAdder();

    Quotas(Supplier<AccessImage> access, LongSupplier nowMs) {
        this.access = access;
        this.nowMs = nowMs;
    }

    ConnectionThrottle of(ConnectionLogin login) {
        return new ConnectionThrottle(login);
    }

    /** Counts work outside a connection, and returns the ms for which the principal is to pause. */
    int charge(String principal, String clientId, QuotaKey key, long amount) {
        Optional<Quota> quota =
                principal.equals(Principals.NODE)
                        ? Optional.empty()
                        : Quota.of(access.get(), Principals.userOf(principal), clientId, key);
        if (quota.isEmpty()) {
            return 0;
        }
        synchronized (accounts) {
            int pauseMs = accounts.charge(quota.get(), amount, nowMs.getAsLong());
            pauses.add(pauseMs > 0 && amount == 0 ? 1 : 0);
            return pauseMs;
        }
    }

    long pauses() {
        return pauses.sum();
    }

    /** One connection's share in the accounts, and its pause. */
    public final class ConnectionThrottle implements Throttle {
        private static final long NEVER_PAUSED = Long.MIN_VALUE;

        private final ConnectionLogin login;
        private volatile long pausedUntilMs = NEVER_PAUSED;

        private ConnectionThrottle(ConnectionLogin login) {
            this.login = login;
        }

        @Override
        public int pauseMs() {
            long until = pausedUntilMs;
            return until == NEVER_PAUSED ? 0 : (int) Math.max(0, until - nowMs.getAsLong());
        }

        @Override
        public boolean isActive() {
            return !access.get().quotas().isEmpty()
                    && !login.isStranger()
                    && !login.caller().principal().equals(Principals.NODE);
        }

        @Override
        public int charge(String clientId, QuotaKey key, long amount) {
            Optional<Quota> quota = quota(clientId, key);
            if (quota.isPresent()) {
                charge(quota.get(), amount);
            }
            return pauseMs();
        }

        private void charge(Quota quota, long amount) {
            synchronized (accounts) {
                long now = nowMs.getAsLong();
                int pauseMs = accounts.charge(quota, amount, now);
                if (pauseMs > pauseMs()) {
                    pauses.increment();
                    pausedUntilMs = now + pauseMs;
                }
            }
        }

        @Override
        public int fetchBytes(String clientId, int maxBytes) {
            Optional<Quota> quota = quota(clientId, QuotaKey.CONSUMER_BYTE_RATE);
            return quota.isEmpty()
                    ? maxBytes
                    : (int) Math.min(maxBytes, Math.ceil(quota.get().perSecond()));
        }

        private Optional<Quota> quota(String clientId, QuotaKey key) {
            if (!isActive()) {
                return Optional.empty();
            }
            String bounded =
                    clientId.substring(0, Math.min(clientId.length(), AccessEdit.NAME_LENGTH + 1));
            return Quota.of(
                    access.get(), Principals.userOf(login.caller().principal()), bounded, key);
        }
    }
}
