package io.mlog.groups.memory;

import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupRegularExpressionValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyValue;
import org.jspecify.annotations.Nullable;

/**
 * Estimates, in bytes of heap, for what Kafka's coordinator, the journal and the ledger keep
 * together. They are derived from the layout of the objects.
 */
public final class HeapCosts {
    /** A committed offset without metadata. */
    public static final int OFFSET = 176;

    /** A partition in a member's target assignment and in its current assignment. */
    public static final int ASSIGNED_PARTITION = 240;

    /** What the records of a member's two assignments take without any partition. */
    public static final int EMPTY_ASSIGNMENTS = 1_500;

    private static final int GROUP = 1_400;
    private static final int TOPIC_OF_GROUP = 560;
    private static final int PENDING_OFFSET = 1_600;
    private static final int CLASSIC_MEMBER = 1_400;
    private static final int PROTOCOL = 200;
    private static final int RECORD = 400;
    private static final int MEMBER = 1_200;
    private static final int NAMED_TOPIC = 480;
    private static final int SHARE_PARTITION = 1_500;
    private static final int STRING = 48;

    /** Ids and names are also in timers, log prefixes, the journal and the ledger. */
    private static final int COPIES_OF_ID = 8;

    private static final int COPIES_OF_NAME = 3;

    /** A partition takes four bytes in the record of an assignment. */
    private static final int PER_BYTE_OF_ASSIGNMENT = ASSIGNED_PARTITION / 2 / Integer.BYTES;

    private HeapCosts() {}

    /** A group without members and offsets. */
    public static long group(String group) {
        return GROUP + COPIES_OF_ID * text(group);
    }

    /** The first offset of a group in a topic takes this in addition. */
    public static long topic(String topic) {
        return TOPIC_OF_GROUP + COPIES_OF_NAME * text(topic);
    }

    /** The metadata of a committed offset. */
    public static long metadata(@Nullable String metadata) {
        return metadata == null || metadata.isEmpty() ? 0 : STRING + text(metadata);
    }

    /** An offset in an open transaction; at least what it takes after the transaction. */
    public static long pendingOffset(String group, String topic, long metadataBytes) {
        return PENDING_OFFSET + COPIES_OF_NAME * (text(group) + text(topic)) + 2 * metadataBytes;
    }

    /** A member of a classic group, without its protocols and its assignment. */
    public static long classicMember(String group, String clientId, @Nullable String instanceId) {
        return CLASSIC_MEMBER + COPIES_OF_ID * (text(group) + text(clientId) + text(instanceId));
    }

    /** One protocol that a member of a classic group supports. */
    public static long protocol(@Nullable String name, byte[] metadata) {
        // The coordinator also keeps the topics in the metadata as a set of strings.
        return PROTOCOL + COPIES_OF_NAME * text(name) + 4L * metadata.length;
    }

    /** A member of a group that is not classic, without its subscription and assignments. */
    public static long member(String group, String memberId, @Nullable String... fields) {
        long bytes = MEMBER + 2 * COPIES_OF_ID * (text(group) + text(memberId));
        for (String field : fields) {
            bytes += COPIES_OF_NAME * text(field);
        }
        return bytes;
    }

    /** A partition of a share group. This includes its entry in the state coordinator. */
    public static long sharePartition(String group) {
        return SHARE_PARTITION + COPIES_OF_NAME * text(group);
    }

    /** Names in a subscription, a resolved regular expression, a topology or client tags. */
    public static long names(Stream<String> names) {
        return names.mapToLong(name -> NAMED_TOPIC + COPIES_OF_NAME * text(name)).sum();
    }

    /** A member's target or current assignment whose record has a value of that size. */
    static long assignment(int valueBytes) {
        return RECORD + (long) PER_BYTE_OF_ASSIGNMENT * valueBytes;
    }

    /** A record of a group that is neither a member nor an assignment. */
    static long record(String group, ApiMessage value, int valueBytes) {
        long names =
                switch (value) {
                    case ConsumerGroupRegularExpressionValue resolved ->
                            names(resolved.topics().stream());
                    case StreamsGroupTopologyValue topology ->
                            names(topology.subtopologies().stream().flatMap(HeapCosts::names))
                                    + (long) PER_BYTE_OF_ASSIGNMENT * valueBytes;
                    default -> 0;
                };
        return RECORD + COPIES_OF_NAME * text(group) + names;
    }

    /** A topology with those names, whose record has about that size. */
    public static long topology(Stream<String> names, int bytes) {
        return names(names) + (long) PER_BYTE_OF_ASSIGNMENT * bytes;
    }

    private static Stream<String> names(StreamsGroupTopologyValue.Subtopology part) {
        return Stream.of(
                        part.sourceTopics().stream(),
                        part.repartitionSinkTopics().stream(),
                        part.repartitionSourceTopics().stream().map(each -> each.name()),
                        part.stateChangelogTopics().stream().map(each -> each.name()))
                .flatMap(names -> names);
    }

    /** An upper estimate of the tombstone of an offset in the log. */
    public static long tombstone(String group, String topic) {
        return 24 + 3L * group.length() + topic.length();
    }

    /** The characters of a string: Java stores two bytes for each unless all are Latin-1. */
    static long text(@Nullable String text) {
        if (text == null) {
            return 0;
        }
        for (int index = 0; index < text.length(); index++) {
            if (text.charAt(index) > 0xFF) {
                return 2L * text.length();
            }
        }
        return text.length();
    }
}
