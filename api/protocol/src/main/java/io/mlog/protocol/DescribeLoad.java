package io.mlog.protocol;

import java.util.List;
import java.util.Optional;

/**
 * Returns the size and health of every topic, counting only the partitions that the broker leads.
 */
public final class DescribeLoad {

    private DescribeLoad() {}

    /** The request; it has no fields. */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ)
    @Requires.Nothing("The handler omits what the caller may not see.")
    public record Request() implements RpcRequest<Response> {}

    /** Every topic, in no order. */
    public record Response(@Default List<Topic> topics) implements RpcResponse {
        public Response {
            topics = List.copyOf(topics);
        }
    }

    /**
     * A topic.
     *
     * @param partitions the total number of partitions
     * @param led the number of partitions included in the sums
     * @param records the number of offsets between the log start offsets and the high watermarks
     * @param written the sum of the high watermarks
     * @param bytes the size of the leaders' logs on their local disks
     * @param remoteBytes the size of the records in the remote store; some of them are also local
     * @param uploadLagMs the longest time for which a committed record has waited for its upload
     * @param health the worst state of the led and the leaderless partitions: healthy, unknown,
     *     under-replicated, log-error, under-min-isr or offline
     * @param retention empty without DESCRIBE_CONFIGS on the topic
     */
    public record Topic(
            String name,
            int partitions,
            int replicas,
            int led,
            long records,
            long written,
            long bytes,
            @OmitDefault long remoteBytes,
            @OmitDefault long uploadLagMs,
            Optional<String> health,
            Optional<Retention> retention) {}

    /**
     * The effective configs that decide how long records are kept.
     *
     * @param ms {@code retention.ms}; -1 for no limit
     * @param bytes {@code retention.bytes}, which applies to each partition; -1 for no limit
     */
    public record Retention(String cleanupPolicy, long ms, long bytes) {
        /** Whether the time and size limits apply. */
        public boolean deletes() {
            return cleanupPolicy.contains("delete");
        }

        /** Whether the topic is compacted. */
        public boolean compacts() {
            return cleanupPolicy.contains("compact");
        }
    }
}
