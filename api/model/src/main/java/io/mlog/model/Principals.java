package io.mlog.model;

import java.util.List;

/** Principal names as used in ACLs: {@code User:} followed by the user name. */
public final class Principals {
    private static final String PREFIX = "User:";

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

    /** Whether the name is reserved and cannot be given to a user. */
    public static boolean isReserved(String user) {
        return List.of(ANONYMOUS, NODE, Acl.ANY_USER).contains(ofUser(user));
    }
}
