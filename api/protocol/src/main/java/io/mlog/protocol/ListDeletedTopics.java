package io.mlog.protocol;

import io.mlog.model.TopicId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Lists one page of the data that can be undeleted: deleted topics, records that a shortened
 * retention has removed, and data that brokers have set aside. It also lists unfinished discards.
 * Any broker responds.
 */
public final class ListDeletedTopics {
    /** The maximum number of entries in a response. */
    public static final int MAX_ENTRIES = 500;

    /** The cause of a topic that was deleted. */
    public static final String DELETION = "deletion";

    /** The cause of records that a shortened retention has removed. */
    public static final String RETENTION = "retention";

    /** The cause of partition directories that a broker did not find in the metadata. */
    public static final String UNKNOWN_DIRECTORY = "unknown-directory";

    /** The cause of records that a broker has truncated from a log and set aside. */
    public static final String TRUNCATION = "truncation";

    private ListDeletedTopics() {}

    /**
     * The request.
     *
     * @param topic if present, only the entries with this former topic name
     * @param after the {@code next} of the previous page
     * @param metadataOnly true to query no broker for its files. The response then has no local
     *     sizes, no missing files and no data that was set aside.
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.READ)
    @Requires.Nothing("The handler omits what the caller may not see.")
    public record Request(
            Optional<String> topic, Optional<TopicId> after, @OmitDefault boolean metadataOnly)
            implements RpcRequest<Response> {}

    /**
     * One page.
     *
     * @param windowMs the setting {@code undelete-window-ms}; 0 if deletions are final
     * @param unreachable the node IDs of the brokers that did not report their files. Their part of
     *     each local size, and the data that they have set aside, are unknown.
     * @param next present if there may be another page
     */
    public record Response(
            long windowMs,
            List<Entry> entries,
            @OmitDefault List<Discard> discards,
            @OmitDefault List<String> unreachable,
            Optional<TopicId> next)
            implements RpcResponse {
        public Response {
            entries = List.copyOf(entries);
            discards = List.copyOf(discards);
            unreachable = List.copyOf(unreachable);
        }
    }

    /**
     * Data that can be undeleted as one topic.
     *
     * @param topic the name of the topic that the records belonged to
     * @param topicId identifies the entry, and becomes the ID of the undeleted topic
     * @param cause {@code deletion}, {@code retention}, or for data that was set aside {@code
     *     unknown-directory} or {@code truncation}
     * @param sourceId for the cause {@code retention}, the ID of the topic that lost the records
     * @param localBytes the sum over all replicas on the brokers that responded
     * @param index the metadata index of the deletion or the retention change, which orders the
     *     entries; 0 for data that was set aside
     * @param sinceMs the time of the deletion or the retention change, in ms since the epoch; empty
     *     for data that was set aside
     * @param untilMs when the entry expires, unless a disk needs the space earlier; empty for data
     *     that was set aside, which never expires
     * @param incompletePartitions the partitions of a deleted topic of which no broker has a
     *     complete log
     * @param unknownPartitions those whose complete log can only be on an unreachable broker
     * @param lost whether files are missing, and no record remains
     * @param problem what is missing or unknown of a deleted topic, as sentences
     */
    public record Entry(
            String topic,
            TopicId topicId,
            String cause,
            Optional<TopicId> sourceId,
            int partitions,
            long localBytes,
            long remoteBytes,
            @OmitDefault long index,
            OptionalLong sinceMs,
            OptionalLong untilMs,
            @OmitDefault int incompletePartitions,
            @OmitDefault int unknownPartitions,
            @OmitDefault boolean lost,
            @OmitDefault String problem) {
        /** Whether a broker has set the data aside. It may be the only copy of its records. */
        public boolean isSetAside() {
            return untilMs.isEmpty();
        }
    }

    /**
     * An entry that was discarded or has expired, and whose data is not deleted everywhere yet.
     *
     * @param brokers the node IDs of the brokers that have not confirmed the deletion
     * @param store whether objects may remain in the remote store
     */
    public record Discard(
            String topic,
            TopicId topicId,
            @OmitDefault List<String> brokers,
            @OmitDefault boolean store) {
        public Discard {
            brokers = List.copyOf(brokers);
        }
    }
}
