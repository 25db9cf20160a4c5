package io.mlog.protocol;

import io.mlog.model.Operation;
import io.mlog.model.TopicId;
import java.util.List;
import java.util.Optional;

/**
 * Returns the logs that this broker keeps but does not serve. Brokers send it to each other.
 *
 * <p>Internal: not part of the Java API.
 *
 * @hidden For mlog's own modules.
 */
public final class SurveyKeptFiles {
    private SurveyKeptFiles() {}

    /**
     * The request.
     *
     * @param index the broker first acts on the metadata up to this index
     * @param topicId if present, only the data with this ID, whose {@code logs} are also returned
     * @param topic if present, only the data with this former name
     * @param after if present, only the totals of later IDs
     * @param last if present, the data with later IDs can be omitted
     * @param verify whether to verify the checksums of the deleted topic with {@code topicId}
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ, by = Sender.BROKER)
    @Requires.Cluster(Operation.CLUSTER_ACTION)
    public record Request(
            long index,
            Optional<TopicId> topicId,
            Optional<String> topic,
            Optional<TopicId> after,
            Optional<TopicId> last,
            @OmitDefault boolean verify)
            implements RpcRequest<Response> {}

    /**
     * The response.
     *
     * @param totals for the first 500 IDs
     */
    public record Response(@OmitDefault List<Total> totals, @OmitDefault List<Log> logs)
            implements RpcResponse {
        public Response {
            totals = List.copyOf(totals);
            logs = List.copyOf(logs);
        }
    }

    /**
     * The logs with one ID.
     *
     * @param setAside the cause, if this broker's metadata does not know the ID
     * @param partitions the highest partition index plus one
     * @param incomplete the partitions of a deleted topic of which this broker lacks the log or a
     *     segment, although it was in their last ISR
     */
    public record Total(
            TopicId topicId,
            String topic,
            Optional<String> setAside,
            int partitions,
            long bytes,
            @OmitDefault List<Incomplete> incomplete) {
        public Total {
            incomplete = List.copyOf(incomplete);
        }
    }

    /** A partition whose kept log is missing or incomplete. */
    public record Incomplete(int partition) {}

    /**
     * A range of one partition.
     *
     * @param exact whether no record from {@code committedOffset} on was committed
     * @param holes the offsets that are missing or corrupt
     */
    public record Log(
            int partition,
            String kind,
            long startOffset,
            long endOffset,
            long committedOffset,
            boolean exact,
            @Between(min = -1) int lastEpoch,
            long bytes,
            @OmitDefault List<Hole> holes) {
        public Log {
            holes = List.copyOf(holes);
        }
    }

    /** The offsets from {@code startOffset} to before {@code endOffset}. */
    public record Hole(long startOffset, long endOffset) {}
}
