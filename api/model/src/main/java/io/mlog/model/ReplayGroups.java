package io.mlog.model;

import java.util.List;

/**
 * The names of the consumer groups that record which dead letters were replayed. They have no
 * consumers, so their offsets do not expire and their lag is not monitored.
 *
 * @hidden For mlog's own modules.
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

    /** The warning before a group's offsets are deleted or reset; empty for any other group. */
    public static List<String> warnings(String group) {
        return contains(group)
                ? List.of(
                        "group %s records which dead letters of the queue %s were replayed or skipped. Without its offsets, these dead letters are pending again, and the next replay sends them again."
                                .formatted(group, group.substring(0, group.lastIndexOf(SUFFIX))))
                : List.of();
    }
}
