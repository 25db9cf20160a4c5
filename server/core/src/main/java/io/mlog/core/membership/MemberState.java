package io.mlog.core.membership;

/** The states that a node reports about itself. Members of other versions may use other words. */
public final class MemberState {
    /** Not yet admitted by the cluster. */
    public static final String JOINING = "joining";

    /** Takes part. */
    public static final String SERVING = "serving";

    /** Stops and comes back: it stays a voter and a broker. */
    public static final String RESTARTING = "restarting";

    /** Leaves for good: an operator asked for its removal. */
    public static final String LEAVING = "leaving";

    private MemberState() {}
}
