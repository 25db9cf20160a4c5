package io.mlog.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.broker.security.ProviderSession;
import io.mlog.model.Principals;
import io.mlog.model.ScramMechanism;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The logins of browsers, in this broker's memory. One ends with its lifetime, at logout, and when
 * its password no longer holds or its sign-in at the identity provider has ended; at a bound the
 * oldest gives way. Guarded by its monitor.
 */
final class Sessions {
    static final int MAX_SESSIONS = 1000;
    static final int MAX_OF_USER = 20;
    private static final int TOKEN_BYTES = 32;

    private final long lifetimeMs;
    private final LongSupplier nowMs;

    /** By the hash of the token, so that the time of a look-up tells nothing; the oldest first. */
    private final Map<String, Session> sessions = new LinkedHashMap<>();

    private record Session(
            String user, BooleanSupplier holds, Optional<ProviderSession> signIn, long begunMs) {}

    Sessions(long lifetimeMs, LongSupplier nowMs) {
        this.lifetimeMs = lifetimeMs;
        this.nowMs = nowMs;
    }

    /** Returns the token of a new session. */
    String begin(String user, BooleanSupplier holds) {
        return begin(user, holds, Optional.empty());
    }

    /** The same for a sign-in at the identity provider, which ends with the session. */
    String begin(ProviderSession signIn) {
        return begin(Principals.userOf(signIn.principal()), signIn::isActive, Optional.of(signIn));
    }

    private synchronized String begin(
            String user, BooleanSupplier holds, Optional<ProviderSession> signIn) {
        removeEnded();
        List<String> own =
                sessions.entrySet().stream()
                        .filter(each -> each.getValue().user.equals(user))
                        .map(Map.Entry::getKey)
                        .toList();
        if (own.size() >= MAX_OF_USER) {
            remove(own.getFirst());
        } else if (sessions.size() >= MAX_SESSIONS) {
            remove(sessions.keySet().iterator().next());
        }
        byte[] random = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(random);
        String token = HexFormat.of().formatHex(random);
        sessions.put(key(token), new Session(user, holds, signIn, nowMs.getAsLong()));
        return token;
    }

    synchronized Optional<String> user(String token) {
        return Optional.ofNullable(sessions.get(key(token)))
                .filter(this::isAlive)
                .map(Session::user);
    }

    synchronized void end(String token) {
        remove(key(token));
    }

    /** Empty for a session that began with a password. */
    synchronized Optional<ProviderSession> signIn(String token) {
        return Optional.ofNullable(sessions.get(key(token))).flatMap(Session::signIn);
    }

    /** Releases the memory of the sessions that have ended. */
    synchronized void removeEnded() {
        sessions.entrySet().stream()
                .filter(each -> !isAlive(each.getValue()))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::remove);
    }

    private void remove(String key) {
        Optional.ofNullable(sessions.remove(key))
                .flatMap(Session::signIn)
                .ifPresent(ProviderSession::end);
    }

    private boolean isAlive(Session session) {
        return nowMs.getAsLong() - session.begunMs < lifetimeMs && session.holds.getAsBoolean();
    }

    private static String key(String token) {
        return HexFormat.of().formatHex(ScramMechanism.SHA_256.hash(token.getBytes(UTF_8)));
    }
}
