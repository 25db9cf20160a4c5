package io.mlog.broker.security;

import io.mlog.config.SecurityConfig;
import io.mlog.model.FindingCause;
import io.mlog.model.Principals;
import io.mlog.services.cluster.FindingReport;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Rejects and reports the tokens and Kerberos tickets that have the name of a user with a password
 * or a certificate. Another system assigns their names, often as people choose them, and they would
 * get that user's permissions. Any thread; the monitor guards the recent names.
 */
final class SharedNames {
    private static final int MAX_REMEMBERED = 5;
    private static final long REMEMBERED_MS = 3_600_000;

    /** A principal whose name is a distinguished name, in its normalized spelling. */
    private static final Pattern SUBJECT =
            Pattern.compile("User:(CN|L|ST|O|OU|C|STREET|DC|UID|\\d+(\\.\\d+)+)=.+");

    private final Set<String> allowed;
    private final boolean acceptsCertificates;
    private final Predicate<String> hasPassword;
    private final LongSupplier nowMs;
    private final Map<String, Long> rejectedAtMs = new LinkedHashMap<>();

    SharedNames(SecurityConfig config, Predicate<String> hasPassword, LongSupplier nowMs) {
        this.allowed = config.sharedUsers();
        this.acceptsCertificates =
                config.tls()
                        .filter(tls -> tls.clientCertificates() != SecurityConfig.Demand.OFF)
                        .isPresent();
        this.hasPassword = hasPassword;
        this.nowMs = nowMs;
    }

    /**
     * The failure for a name that belongs to another user; empty if the name is free or shared.
     *
     * @param separatingSetting the setting that gives these users other names
     */
    Optional<Exchange.Failed> check(String user, String separatingSetting) {
        if (allowed.contains(user) || !isTaken(user)) {
            return Optional.empty();
        }
        remember(user);
        return Optional.of(
                new Exchange.Failed(
                        user,
                        "the user name belongs to a user with a password or a certificate: set %s on the brokers, or add the name to oauth-shared-users if both are the same user"
                                .formatted(separatingSetting)));
    }

    private boolean isTaken(String user) {
        return hasPassword.test(user)
                || (acceptsCertificates
                        && SUBJECT.matcher(Principals.normalized(Principals.ofUser(user)))
                                .matches());
    }

    private synchronized void remember(String user) {
        rejectedAtMs.remove(user);
        rejectedAtMs.put(user, nowMs.getAsLong());
        if (rejectedAtMs.size() > MAX_REMEMBERED) {
            rejectedAtMs.remove(rejectedAtMs.keySet().iterator().next());
        }
    }

    synchronized void report(FindingReport report) {
        rejectedAtMs
                .entrySet()
                .removeIf(each ->
                        !isTaken(each.getKey())
                                || nowMs.getAsLong() - each.getValue() >= REMEMBERED_MS);
        if (!rejectedAtMs.isEmpty()) {
            report.broker(
                    FindingReport.Level.WARNING,
                    FindingCause.SHARED_USER_NAME,
                    "In the last hour, tokens or Kerberos tickets were rejected because they had the name of a user with a password or a certificate: '%s'. Set oauth-user-prefix or kerberos-rules to keep the names apart, or add a name to oauth-shared-users if both are the same user."
                            .formatted(String.join("', '", rejectedAtMs.keySet())));
        }
    }
}
