package io.mlog.model;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The brokers' internal topics, which have the same names as in Kafka. Clients can read them, but
 * only brokers can create, write or alter them.
 *
 * @hidden For mlog's own modules.
 */
public final class InternalTopics {
    /** Consumer groups and their committed offsets. */
    public static final String CONSUMER_OFFSETS = "__consumer_offsets";

    /** The state of the transaction coordinators. */
    public static final String TRANSACTION_STATE = "__transaction_state";

    /** Which records share groups have finished. */
    public static final String SHARE_GROUP_STATE = "__share_group_state";

    private static final Set<String> NAMES =
            Stream.of(InternalTopic.values())
                    .filter(InternalTopic::isReserved)
                    .map(InternalTopic::defaultName)
                    .collect(Collectors.toUnmodifiableSet());

    private InternalTopics() {}

    /** Whether the topic is an internal topic. */
    public static boolean contains(String topic) {
        return NAMES.contains(topic);
    }

    /**
     * Whether the topic is an internal topic, or has the default name of the schemas topic.
     *
     * <p>For mlog's own modules; not part of the stable API.
     */
    public static boolean storesClusterState(String topic) {
        return contains(topic) || topic.equals(InternalTopic.SCHEMAS.defaultName());
    }

    /** The warning before these topics are deleted, if the schemas topic is among them. */
    public static List<String> deletionWarnings(List<String> topics) {
        return topics.stream()
                .filter(InternalTopic.SCHEMAS.defaultName()::equals)
                .map(
                        "topic %s stores the schema registry. Without it, the registry has no subjects or schemas, and clients cannot decode the records that use them."
                                ::formatted)
                .toList();
    }

    /**
     * Rejects a client operation on an internal topic.
     *
     * @param what the end of the error message, such as "records cannot be written to it"
     * @throws MlogException INVALID_TOPIC if the topic is internal
     */
    public static void refuse(String topic, String what) {
        if (contains(topic)) {
            throw new MlogException(
                    ErrorCode.INVALID_TOPIC, "%s is an internal topic: %s".formatted(topic, what));
        }
    }
}
