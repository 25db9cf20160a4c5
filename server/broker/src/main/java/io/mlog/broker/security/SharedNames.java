package io.mlog.broker.security;

import io.mlog.broker.security.TokenVerifier.Rejection;
import io.mlog.model.FindingCause;
import io.mlog.model.Principals;
import io.mlog.services.cluster.FindingReport;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Judges and reports tokens whose user name also has a password. People can often choose their name
 * at a provider, and would get the permissions of the user with the password. Any thread; the
 * monitor guards the recent names.
 */
final class SharedNames {
    private static final int MAX_REMEMBERED = 5;
    private static final long REMEMBERED_MS = 3_600_000;

    private final Set<String> allowed;
    private final Predicate<String> hasPassword;
    private final Supplier<Set<String>> superUsers;
    private final LongSupplier nowMs;
    private final Map<String, Seen> recent = new LinkedHashMap<>();

    private record Seen(boolean rejected, long atMs) {}

    SharedNames(
            Set<String> allowed,
            Predicate<String> hasPassword,
            Supplier<Set<String>> superUsers,
            LongSupplier nowMs) {
        this.allowed = allowed;
        this.hasPassword = hasPassword;
        this.superUsers = superUsers;
        this.nowMs = nowMs;
    }

    /**
     * Throws if the token's user must not have this name.
     *
     * @param strict false for the settings of releases up to 0.3.0, in which a client may be moving
     *     from its password to a token. Only super users are protected then.
     */
    void check(String user, boolean strict) throws Rejection {
        if (allowed.contains(user) || !hasPassword.test(user)) {
            return;
        }
        boolean rejected = strict || superUsers.get().contains(Principals.ofUser(user));
        remember(user, rejected);
        if (rejected) {
            throw new Rejection(
                    new Exchange.Failed(
                            user,
                            "the token's user name belongs to a user with a password: set oauth-user-prefix on the brokers, or add the name to oauth-shared-users if both are the same user"));
        }
    }

    private synchronized void remember(String user, boolean rejected) {
        recent.remove(user);
        recent.put(user, new Seen(rejected, nowMs.getAsLong()));
        if (recent.size() > MAX_REMEMBERED) {
            recent.remove(recent.keySet().iterator().next());
        }
    }

    synchronized void report(FindingReport report) {
        recent.entrySet()
                .removeIf(each ->
                        !hasPassword.test(each.getKey())
                                || nowMs.getAsLong() - each.getValue().atMs() >= REMEMBERED_MS);
        if (!recent.isEmpty()) {
            report.broker(
                    FindingReport.Level.WARNING,
                    FindingCause.SHARED_USER_NAME,
                    "In the last hour, tokens had the name of a user with a password: %s. Set oauth-user-prefix to keep them apart, or add a name to oauth-shared-users if both are the same user."
                            .formatted(
                                    recent.entrySet().stream()
                                            .map(each ->
                                                    "'%s' (%s)"
                                                            .formatted(
                                                                    each.getKey(),
                                                                    each.getValue().rejected()
                                                                            ? "rejected"
                                                                            : "accepted, with that user's permissions"))
                                            .collect(Collectors.joining(", "))));
        }
    }
}
