package io.mlog.kafka.security;

import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/** Maps certificate subjects to user names with Kafka's own implementation of its rules. */
public final class PrincipalMapping {
    private final SslPrincipalMapper mapper;

    /**
     * Parses a value of {@code ssl.principal.mapping.rules}.
     *
     * @throws IllegalArgumentException if a rule is invalid
     */
    public PrincipalMapping(String rules) {
        // Kafka skips text that is not a rule, which would hide a typing error.
        if (!rules.matches("(?s)\\s*(DEFAULT|RULE:).*")) {
            throw new IllegalArgumentException(
                    "each rule must be DEFAULT or RULE:PATTERN/REPLACEMENT/");
        }
        mapper = SslPrincipalMapper.fromRules(rules);
    }

    /** The user name; empty if no rule matches. */
    public Optional<String> userOf(String subject) {
        try {
            return Optional.of(mapper.getName(subject));
        } catch (IOException noRule) {
            return Optional.empty();
        }
    }
}
