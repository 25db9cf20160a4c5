package io.mlog.services.security;

import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import java.time.Instant;
import java.util.List;

/**
 * The state of one broker's security.
 *
 * @param acls the value of the setting {@code acls}
 * @param denials the most recent first
 */
public record SecurityReport(String acls, List<Certificate> certificates, List<Denial> denials) {
    /** A certificate in the file of a setting. */
    public record Certificate(String setting, String subject, String issuer, Instant expires) {}

    /** What a client tried to do. */
    public record Attempt(
            String principal, String host, Operation operation, ResourceType type, String name) {}

    /** How often an attempt was denied, and when it was last denied. */
    public record Denial(Attempt attempt, long count, long lastMs) {}
}
