package io.mlog.model;

/**
 * The names of the consumer groups that record which dead letters were replayed. They have no
 * consumers, so their offsets do not expire and their lag is not monitored.
 *
 * <p>For mlog's own modules; not part of the stable API.
 */
public final class ReplayGroups {
    private static final String SUFFIX = ".dlq-replay";

    private ReplayGroups() {}

    /** The group that records the replays of a share group. */
    public static String of(String shareGroup) {
        return shareGroup + SUFFIX;
    }

    /** Whether a group records replays. */
    public static boolean contains(String group) {
        return group.endsWith(SUFFIX);
    }
}
