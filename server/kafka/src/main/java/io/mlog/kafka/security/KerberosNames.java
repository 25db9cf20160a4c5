package io.mlog.kafka.security;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;

/** Maps Kerberos principals to user names with Kafka's own implementation of its rules. */
public final class KerberosNames {
    private final KerberosShortNamer namer;

    /**
     * Parses a value of {@code sasl.kerberos.principal.to.local.rules}.
     *
     * @param realm the only realm that the rule {@code DEFAULT} accepts
     * @throws IllegalArgumentException if a rule is invalid
     */
    public KerberosNames(String realm, String rules) {
        // A pattern can contain commas.
        namer =
                KerberosShortNamer.fromUnparsedRules(
                        realm, List.of(rules.strip().split("\\s*,\\s*(?=RULE:|DEFAULT)", -1)));
    }

    /** The user name; empty if no rule gives a valid one. */
    public Optional<String> userOf(String principal) {
        try {
            return Optional.of(namer.shortName(KerberosName.parse(principal)));
        } catch (IOException | IllegalArgumentException noRule) {
            return Optional.empty();
        }
    }
}
