package io.mlog.protocol;

import io.mlog.model.AccessCheck;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Changes, pauses or resumes a link. Send it to the controller. Omitted fields keep their values.
 * With {@code dryRun}, it only reports the {@code changes}.
 */
public final class AlterLink {
    private AlterLink() {}

    /**
     * The request, with the fields of {@link CreateLink}. An empty list or map changes nothing.
     *
     * @param properties replace all previous properties
     * @param exclude one empty pattern removes all exclusions
     * @param resume also restarts the stopped partitions
     */
    @Sent(to = Destination.CONTROLLER, impact = Impact.IDEMPOTENT_CHANGE)
    public record Request(
            String name,
            @OmitDefault List<String> from,
            @OmitDefault Map<String, String> properties,
            @OmitDefault List<String> topics,
            @OmitDefault List<String> exclude,
            OptionalLong limitBytesPerSecond,
            @OmitDefault boolean pause,
            @OmitDefault boolean resume,
            @OmitDefault boolean dryRun)
            implements RpcRequest<Response> {
        public Request {
            from = List.copyOf(from);
            properties = Map.copyOf(properties);
            topics = List.copyOf(topics);
            exclude = List.copyOf(exclude);
        }

        /** A request that only pauses or resumes the link. */
        public static Request pausing(String name, boolean paused, boolean dryRun) {
            return new Request(
                    name,
                    List.of(),
                    Map.of(),
                    List.of(),
                    List.of(),
                    OptionalLong.empty(),
                    paused,
                    !paused,
                    dryRun);
        }

        @Override
        public void authorize(AccessCheck access) {
            CreateLink.authorize(
                    access,
                    !from.isEmpty()
                            || !properties.isEmpty()
                            || !topics.isEmpty()
                            || !exclude.isEmpty());
        }

        /** Without the properties, which contain secrets. */
        @Override
        public String toString() {
            return "AlterLink " + name;
        }
    }

    /** The changes as sentences; none if the link was already as requested. */
    public record Response(@OmitDefault List<String> changes) implements RpcResponse {
        public Response {
            changes = List.copyOf(changes);
        }
    }
}
