package io.mlog.model;

import java.util.Comparator;

/**
 * A member of a role. The constructor throws {@link MlogException} INVALID_REQUEST for an invalid
 * name.
 *
 * @param role the name, without {@code Role:}
 * @param member {@code User:NAME} or {@code Group:NAME}
 */
public record RoleMember(String role, String member) implements Comparable<RoleMember> {
    private static final int MAX_ROLE_LENGTH = 255;
    private static final int MAX_MEMBER_LENGTH = 512;
    private static final Comparator<RoleMember> ORDER =
            Comparator.comparing(RoleMember::role).thenComparing(RoleMember::member);

    public RoleMember {
        requireText("role name", role, MAX_ROLE_LENGTH);
        requireText("member", member, MAX_MEMBER_LENGTH);
        if (Principals.isPrincipal(role) || role.equals(Acl.ANY)) {
            throw invalid(
                    "'%s' is not a role name: use a plain name such as billing".formatted(role));
        }
        if (Principals.isRole(member)) {
            throw invalid(
                    "%s cannot be a member, because roles do not nest: add its members instead"
                            .formatted(member));
        }
        if (!Principals.isPrincipal(member) || member.equals(Acl.ANY_USER)) {
            throw invalid(
                    "the member '%s' is not one user or group: write User:NAME or Group:NAME"
                            .formatted(member));
        }
    }

    private static void requireText(String what, String text, int maxLength) {
        if (text.isEmpty()
                || text.length() > maxLength
                || text.chars().anyMatch(Character::isISOControl)) {
            throw invalid(
                    "a %s must have 1 to %s characters and no control characters"
                            .formatted(what, maxLength));
        }
    }

    private static MlogException invalid(String why) {
        return new MlogException(ErrorCode.INVALID_REQUEST, why);
    }

    @Override
    public int compareTo(RoleMember other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return "member " + member + " of role " + role;
    }
}
