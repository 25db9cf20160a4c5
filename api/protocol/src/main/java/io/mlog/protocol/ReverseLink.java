package io.mlog.protocol;

import io.mlog.model.AccessCheck;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Makes existing topics follow the cluster that has taken them over. That cluster sends the request
 * to the controller during a rollback. Without {@code topics}, the request only describes the
 * reverse link, or with {@code delete} deletes it once all of its topics are promoted.
 */
public final class ReverseLink {
    private ReverseLink() {}

    /**
     * The request. Repeating it changes nothing.
     *
     * @param clusterId of the receiver
     * @param sourceClusterId of the sender
     * @param connection to the sender; empty to keep that of the existing reverse link
     */
    @Sent(to = Destination.CONTROLLER, impact = Impact.IDEMPOTENT_CHANGE, by = Sender.BROKER)
    public record Request(
            String clusterId,
            String sourceClusterId,
            Optional<Connection> connection,
            @OmitDefault List<Topic> topics,
            @OmitDefault boolean delete,
            @OmitDefault boolean dryRun)
            implements RpcRequest<Response> {
        public Request {
            topics = List.copyOf(topics);
        }

        @Override
        public void authorize(AccessCheck access) {
            CreateLink.authorize(access, connection.isPresent() || !topics.isEmpty());
        }
    }

    /** Bootstrap addresses, and TLS and SASL properties as in {@link CreateLink}. */
    public record Connection(
            @OmitDefault List<String> from, @OmitDefault Map<String, String> properties) {
        public Connection {
            from = List.copyOf(from);
            properties = Map.copyOf(properties);
        }

        /** Without the properties, which contain secrets. */
        @Override
        public String toString() {
            return String.join(",", from);
        }
    }

    /**
     * A topic of both clusters, with its partition count and highest leader epoch on the sender.
     */
    public record Topic(
            String topicId,
            int partitions,
            int leaderEpoch,
            @OmitDefault List<Truncation> truncations) {
        public Topic {
            truncations = List.copyOf(truncations);
        }
    }

    /** Removes the records from {@code offset} on, after saving those from {@code saveFrom} on. */
    public record Truncation(int partition, long offset, long saveFrom) {}

    /**
     * The reverse link after the request.
     *
     * @param following the names of the topics that it copies
     * @param promoted the names of the topics that are writable again
     * @param stalled by topic name, why a following topic is not being copied
     */
    public record Response(
            String name,
            @OmitDefault List<String> following,
            @OmitDefault List<String> promoted,
            @OmitDefault Map<String, String> stalled,
            @OmitDefault List<String> warnings)
            implements RpcResponse {
        public Response {
            following = List.copyOf(following);
            promoted = List.copyOf(promoted);
            stalled = Map.copyOf(stalled);
            warnings = List.copyOf(warnings);
        }
    }
}
