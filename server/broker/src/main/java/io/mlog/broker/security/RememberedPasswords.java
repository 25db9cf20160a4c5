package io.mlog.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.core.access.Credential;
import io.mlog.model.ScramMechanism;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Keyed hashes of recently verified passwords. HTTP sends the password with every request, and
 * deriving its key takes milliseconds. An entry is valid only for the credentials that it was
 * verified against. Guarded by its monitor.
 */
final class RememberedPasswords {
    static final long LIFETIME_MS = 60_000;
    static final int MAX_USERS = 1000;
    private static final int KEY_BYTES = 32;

    private final LongSupplier nowMs;

    /** By user, the oldest first. */
    private final Map<String, Verified> verified = new LinkedHashMap<>();

    private static final class Verified {
        final byte[] key = new byte[KEY_BYTES];
        final byte[] hash;
        final Map<ScramMechanism, Credential> credentials;
        final long atMs;

        Verified(String password, Map<ScramMechanism, Credential> credentials, long atMs) {
            new SecureRandom().nextBytes(key);
            this.hash = hashOf(password);
            this.credentials = credentials;
            this.atMs = atMs;
        }

        byte[] hashOf(String password) {
            return ScramMechanism.SHA_256.hmac(key, password.getBytes(UTF_8));
        }
    }

    RememberedPasswords(LongSupplier nowMs) {
        this.nowMs = nowMs;
    }

    synchronized void add(
            String user, String password, Map<ScramMechanism, Credential> credentials) {
        verified.values().removeIf(this::hasExpired);
        verified.remove(user);
        if (verified.size() == MAX_USERS) {
            verified.remove(verified.keySet().iterator().next());
        }
        verified.put(user, new Verified(password, credentials, nowMs.getAsLong()));
    }

    synchronized boolean contains(
            String user, String password, Map<ScramMechanism, Credential> credentials) {
        Verified entry = verified.get(user);
        return entry != null
                && !hasExpired(entry)
                && entry.credentials.equals(credentials)
                && MessageDigest.isEqual(entry.hash, entry.hashOf(password));
    }

    private boolean hasExpired(Verified entry) {
        return nowMs.getAsLong() - entry.atMs >= LIFETIME_MS;
    }
}
