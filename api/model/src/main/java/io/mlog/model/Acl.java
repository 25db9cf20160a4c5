package io.mlog.model;

import java.util.Comparator;

/**
 * A rule that allows or denies one operation. The constructor throws {@link MlogException}
 * INVALID_REQUEST for a rule that could never match.
 *
 * @param name the resource name, or {@link #ANY} for every resource of the type
 * @param prefixed whether the rule applies to all names that start with {@code name}
 * @param principal {@code User:NAME}, {@code Group:NAME}, {@code Role:NAME} or {@link #ANY_USER}
 * @param host {@link #ANY}, an IP address, or a range such as {@code 10.0.0.0/8}
 */
public record Acl(
        ResourceType resourceType,
        String name,
        boolean prefixed,
        String principal,
        String host,
        Operation operation,
        boolean allow)
        implements Comparable<Acl> {
    /** Every name, or every host. */
    public static final String ANY = "*";

    /** Every principal, authenticated or not. */
    public static final String ANY_USER = Principals.ofUser(ANY);

    private static final int MAX_LENGTH = 512;
    private static final Comparator<Acl> ORDER =
            Comparator.comparing(Acl::resourceType)
                    .thenComparing(Acl::name)
                    .thenComparing(Acl::prefixed)
                    .thenComparing(Acl::principal)
                    .thenComparing(Acl::host)
                    .thenComparing(Acl::operation)
                    .thenComparing(Acl::allow);

    public Acl {
        bounded("name", name);
        bounded("principal", principal);
        bounded("host", host);
        if (!Principals.isPrincipal(principal)) {
            throw invalid(
                    "the principal '%s' is not of the form User:NAME, Group:NAME or Role:NAME"
                            .formatted(principal));
        }
        if (!host.equals(ANY) && AddressRange.parse(host).isEmpty()) {
            throw invalid(
                    "invalid host '%s': use *, an IP address, or a range such as 10.0.0.0/8"
                            .formatted(host));
        }
        if (resourceType == ResourceType.CLUSTER && !name.equals(ResourceType.CLUSTER_NAME)) {
            throw invalid(
                    "the cluster resource in an ACL must be named %s, not '%s'"
                            .formatted(ResourceType.CLUSTER_NAME, name));
        }
    }

    /** Returns this rule with its principal as {@link Principals#normalized} spells it. */
    public Acl normalized() {
        String spelled = Principals.normalized(principal);
        return spelled.equals(principal) || spelled.length() > MAX_LENGTH
                ? this
                : new Acl(resourceType, name, prefixed, spelled, host, operation, allow);
    }

    private static void bounded(String what, String text) {
        if (text.isEmpty() || text.length() > MAX_LENGTH) {
            throw invalid(
                    "the %s of an ACL has %s characters, but must have between 1 and %s"
                            .formatted(what, text.length(), MAX_LENGTH));
        }
    }

    private static MlogException invalid(String why) {
        return new MlogException(ErrorCode.INVALID_REQUEST, why);
    }

    @Override
    public int compareTo(Acl other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return "%s %s from %s to %s %s %s%s"
                .formatted(
                        allow ? "allow" : "deny",
                        principal,
                        host,
                        operation,
                        resourceType,
                        prefixed ? "beginning with " : "",
                        name);
    }
}
