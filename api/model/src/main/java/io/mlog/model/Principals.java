package io.mlog.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/**
 * Principal names as used in ACLs: {@code User:}, {@code Group:} or {@code Role:}, and a name.
 *
 * @hidden For mlog's own modules.
 */
public final class Principals {
    private static final String PREFIX = "User:";
    private static final String GROUP = "Group:";
    private static final String ROLE = "Role:";

    /** The principal of unauthenticated clients. */
    public static final String ANONYMOUS = PREFIX + "ANONYMOUS";

    /** The principal of brokers and of any client that authenticates with the cluster key. */
    public static final String NODE = PREFIX + "mlog-node";

    private Principals() {}

    /** The principal of a user. */
    public static String ofUser(String user) {
        return PREFIX + user;
    }

    /** The user of a well-formed principal. */
    public static String userOf(String principal) {
        return principal.substring(PREFIX.length());
    }

    /** Whether the text is {@code User:} and a name. */
    public static boolean isWellFormed(String text) {
        return text.startsWith(PREFIX) && text.length() > PREFIX.length();
    }

    /** The principal of a group that a token names. */
    public static String ofGroup(String group) {
        return GROUP + group;
    }

    /** The principal of a role. */
    public static String ofRole(String role) {
        return ROLE + role;
    }

    /** Whether the text is {@code Group:} and a name. */
    public static boolean isGroup(String text) {
        return text.startsWith(GROUP) && text.length() > GROUP.length();
    }

    /** Whether the text is {@code Role:} and a name. */
    public static boolean isRole(String text) {
        return text.startsWith(ROLE) && text.length() > ROLE.length();
    }

    /** Whether the text names a user, a group or a role. */
    public static boolean isPrincipal(String text) {
        return isWellFormed(text) || isGroup(text) || isRole(text);
    }

    /**
     * Returns the principal as a broker derives it from a certificate, if the user name is a
     * distinguished name in another spelling: with spaces, in lower case, or in OpenSSL's form
     * {@code /O=shop/CN=billing}. Returns any other principal unchanged.
     */
    public static String normalized(String principal) {
        if (!isWellFormed(principal) || principal.indexOf('=') < 0) {
            return principal;
        }
        String name = userOf(principal).strip();
        if (name.startsWith("/")) {
            List<String> parts =
                    new ArrayList<>(
                            List.of(name.substring(1).replace(",", "\\,").split("/(?=\\w+=)", -1)));
            Collections.reverse(parts);
            name = String.join(",", parts);
        }
        try {
            return ofUser(new X500Principal(name).getName());
        } catch (IllegalArgumentException notADistinguishedName) {
            return principal;
        }
    }

    /** Whether the name is reserved and cannot be given to a user. */
    public static boolean isReserved(String user) {
        return List.of(ANONYMOUS, NODE, Acl.ANY_USER).contains(ofUser(user));
    }
}
