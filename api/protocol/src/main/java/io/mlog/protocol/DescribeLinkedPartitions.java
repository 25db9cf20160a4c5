package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;
import java.util.Optional;

/**
 * Reports the partitions of a link that the broker leads. The controller gathers these reports for
 * the link's progress, and for a cutover or failover.
 *
 * @hidden For mlog's own modules.
 */
public final class DescribeLinkedPartitions {
    /** An offset or a time that the broker does not know. */
    public static final long UNKNOWN = -1;

    private DescribeLinkedPartitions() {}

    /** The request, with the name of the link. */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ, by = Sender.BROKER)
    @Requires.Cluster(Operation.DESCRIBE)
    public record Request(String link) implements RpcRequest<Response> {}

    /** The partitions of the link's topics, in any state. */
    public record Response(List<Partition> partitions) implements RpcResponse {
        public Response {
            partitions = List.copyOf(partitions);
        }
    }

    /**
     * One partition on its leader.
     *
     * @param sourceEnd the source's high watermark as this leader last saw it, or -1
     * @param sourceEndAgeMs the time since the source confirmed {@code sourceEnd}, or -1
     * @param bytesPerSecond copied during the last seconds
     * @param catchUpPerSecond the offsets by which the lag shrinks; negative if it grows
     * @param promotionOffset during a failover, the offset after the committed gap; otherwise -1
     * @param copiedEndOffset the log end offset without the markers and the gap of a running
     *     failover
     * @param error why the partition is not being copied, while the leader retries
     */
    public record Partition(
            String topic,
            int partition,
            int leaderEpoch,
            long logStartOffset,
            long logEndOffset,
            long highWatermark,
            long lastStableOffset,
            long sourceEnd,
            long sourceEndAgeMs,
            long bytesPerSecond,
            long catchUpPerSecond,
            long promotionOffset,
            long copiedEndOffset,
            Optional<String> error) {}
}
