package io.mlog.protocol;

import java.util.Locale;

/**
 * The state of a topic's worst partition. The constants are in order of increasing severity.
 *
 * @hidden For mlog's own modules.
 */
public enum TopicHealth {
    /** Every partition has a leader, and all replicas are in sync. */
    HEALTHY,
    /** A leader did not respond, or its version does not report health. */
    UNKNOWN,
    /** A replica is offline or not in the ISR. Replicas that a reassignment adds do not count. */
    UNDER_REPLICATED,
    /** A leader reports corruption, failing maintenance or a problem with the remote store. */
    LOG_ERROR,
    /** A partition has too few in-sync replicas to accept writes with {@code acks=all}. */
    UNDER_MIN_ISR,
    /** A partition has no leader, or the leader's log is offline. */
    OFFLINE;

    /** The health of a topic whose figures are the totals of all brokers that responded. */
    public static TopicHealth of(DescribeLoad.Topic topic) {
        return reported(topic).worse(topic.led() < topic.partitions() ? UNKNOWN : HEALTHY);
    }

    /** The health of only those partitions that a response covers. */
    public static TopicHealth reported(DescribeLoad.Topic topic) {
        for (TopicHealth health : values()) {
            if (health.word().equals(topic.health().orElse(""))) {
                return health;
            }
        }
        return topic.health().isEmpty() && topic.led() == 0 ? HEALTHY : UNKNOWN;
    }

    /** The more severe of the two states. */
    public TopicHealth worse(TopicHealth other) {
        return compareTo(other) >= 0 ? this : other;
    }

    /** The name in responses and tables, such as {@code under-replicated}. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
