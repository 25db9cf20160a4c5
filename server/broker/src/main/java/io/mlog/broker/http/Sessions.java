package io.mlog.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;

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
 * its password no longer holds; at a bound the oldest gives way. Guarded by its monitor.
 */
final class Sessions {
    static final int MAX_SESSIONS = 1000;
    static final int MAX_OF_USER = 20;
    private static final int TOKEN_BYTES = 32;

    private final long lifetimeMs;
    private final LongSupplier nowMs;

    /** By the hash of the token, so that the time of a look-up tells nothing; the oldest first. */
    private final Map<String, Session> sessions = new LinkedHashMap<>();

    private record Session(String user, BooleanSupplier holds, long begunMs) {}

    Sessions(long lifetimeMs, LongSupplier nowMs) {
        this.lifetimeMs = lifetimeMs;
        this.nowMs = nowMs;
    }

    /** Returns the token of a new session. */
    synchronized String begin(String user, BooleanSupplier holds) {
        sessions.values().removeIf(session -> !isAlive(session));
        List<String> own =
                sessions.entrySet().stream()
                        .filter(each -> each.getValue().user.equals(user))
                        .map(Map.Entry::getKey)
                        .toList();
        if (own.size() >= MAX_OF_USER) {
            sessions.remove(own.getFirst());
        } else if (sessions.size() >= MAX_SESSIONS) {
            sessions.remove(sessions.keySet().iterator().next());
        }
        byte[] random = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(random);
        String token = HexFormat.of().formatHex(random);
        sessions.put(key(token), new Session(user, holds, nowMs.getAsLong()));
        return token;
    }

    synchronized Optional<String> user(String token) {
        return Optional.ofNullable(sessions.get(key(token)))
                .filter(this::isAlive)
                .map(Session::user);
    }

    synchronized void end(String token) {
        sessions.remove(key(token));
    }

    private boolean isAlive(Session session) {
        return nowMs.getAsLong() - session.begunMs < lifetimeMs && session.holds.getAsBoolean();
    }

    private static String key(String token) {
        return HexFormat.of().formatHex(ScramMechanism.SHA_256.hash(token.getBytes(UTF_8)));
    }
}
