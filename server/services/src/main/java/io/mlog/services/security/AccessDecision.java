package io.mlog.services.security;

import io.mlog.model.Acl;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Whether an operation is allowed, and why.
 *
 * @param acl the deciding ACL, if the cause is {@link Cause#ACL}
 * @param trial whether the operation is permitted only because of {@code acls=trial}
 * @param groups the principal's groups
 * @param roles the roles of the principal and of its groups
 */
public record AccessDecision(
        boolean allowed,
        Cause cause,
        Optional<Acl> acl,
        boolean trial,
        List<String> groups,
        List<String> roles) {
    private static final int MAX_NAMED = 10;

    /** What decides. */
    public enum Cause {
        SUPER_USER,
        ACLS_OFF,
        BROKERS_ONLY,
        ACL,
        NO_ACL,
        OPEN_RESOURCE,
        OTHER_ACLS
    }

    /** The decision for an operator. */
    public String sentence() {
        String reason =
                switch (cause) {
                    case SUPER_USER -> "the user is a super user";
                    case ACLS_OFF -> "the broker does not check ACLs";
                    case BROKERS_ONLY -> "this operation is reserved for brokers";
                    case ACL ->
                            allowed
                                    ? "an ACL allows it"
                                    : "an ACL denies it, which takes precedence over any ACL that allows it";
                    case NO_ACL -> "no ACL allows it";
                    case OPEN_RESOURCE ->
                            "the resource has no ACLs, and allow-everyone-if-no-acl-found is set";
                    case OTHER_ACLS ->
                            "no ACL allows it, and allow-everyone-if-no-acl-found opens only a resource that has no ACLs for any user";
                };
        return (allowed ? "Allowed: " : "Denied: ")
                + reason
                + (trial
                        ? ". With acls=trial, the broker logs the denial and permits the operation."
                        : ".")
                + membership().map(text -> " Member of " + text + ".").orElse("");
    }

    /** The first groups and roles; empty if there are none. */
    public Optional<String> membership() {
        return Optional.of(
                        Stream.of(groups, roles)
                                .filter(names -> !names.isEmpty())
                                .map(AccessDecision::abridged)
                                .collect(Collectors.joining(", ")))
                .filter(text -> !text.isEmpty());
    }

    private static String abridged(List<String> names) {
        return names.size() <= MAX_NAMED
                ? String.join(", ", names)
                : String.join(", ", names.subList(0, MAX_NAMED))
                        + " and "
                        + (names.size() - MAX_NAMED)
                        + " more";
    }
}
