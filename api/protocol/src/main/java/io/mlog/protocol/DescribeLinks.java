package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Reports the links that copy topics into this cluster, with their progress and what prevents a
 * cutover. Send it to the controller. With a {@code name}, it reports that link and its topics.
 */
public final class DescribeLinks {
    private DescribeLinks() {}

    /** The request, for one link or for all. */
    @Sent(to = Destination.CONTROLLER, impact = Impact.READ, by = Sender.CONSOLE)
    @Requires.Cluster(Operation.DESCRIBE)
    public record Request(Optional<String> name) implements RpcRequest<Response> {}

    /** The links in the order of their names. */
    public record Response(List<Link> links) implements RpcResponse {
        public Response {
            links = List.copyOf(links);
        }
    }

    /**
     * One link.
     *
     * @param from the source's bootstrap addresses
     * @param state that of its topics, or {@code paused}, or {@code mixed} if they differ
     * @param limitBytesPerSecond the bandwidth limit, if there is one
     * @param blockers what prevents a cutover, as sentences; only for a request with a name
     * @param topics only for a request with a name
     */
    public record Link(
            String name,
            String sourceClusterId,
            List<String> from,
            String state,
            int topicCount,
            Progress progress,
            OptionalLong limitBytesPerSecond,
            @OmitDefault List<String> blockers,
            @OmitDefault List<Topic> topics) {
        public Link {
            from = List.copyOf(from);
            blockers = List.copyOf(blockers);
            topics = List.copyOf(topics);
        }
    }

    /**
     * One topic of a link.
     *
     * @param state {@code following}, {@code stopped}, {@code promoting}, {@code promoted}, {@code
     *     fenced} during a rollback, or {@code rolled-back}
     */
    public record Topic(String name, String state, int partitions, Progress progress) {}

    /**
     * The progress of the partitions that follow the source.
     *
     * @param copiedOffsets the retained offsets that are committed in this cluster
     * @param lag the source's offsets that are not committed here; empty while that is unknown
     * @param remainingMs the estimated time to catch up; empty unless the lag is shrinking
     */
    public record Progress(
            long copiedOffsets, OptionalLong lag, long bytesPerSecond, OptionalLong remainingMs) {}
}
