package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;

/**
 * Sets up to {@value #MAX_OFFSETS} committed offsets of a group that has no members, and returns
 * the previous offsets. For a share group, it sets the start offsets and resets the delivery
 * counts.
 */
public final class SetOffsets {
    /** The maximum number of offsets per request. */
    public static final int MAX_OFFSETS = 1000;

    private SetOffsets() {}

    /**
     * The request.
     *
     * @param offsets must not be empty
     * @param dryRun whether to validate the request without changing any offset
     * @param share whether a group that does not exist is created as a share group; implied if it
     *     has a {@code share.*} config
     */
    @Sent(to = Destination.COORDINATOR, impact = Impact.IDEMPOTENT_CHANGE)
    @Requires.Group(Operation.READ)
    @Requires.Topic(value = Operation.READ, field = "offsets.topic")
    public record Request(
            String group,
            @Default List<PartitionOffset> offsets,
            @OmitDefault boolean dryRun,
            @OmitDefault boolean share)
            implements RpcRequest<Response> {
        public Request {
            offsets = List.copyOf(offsets);
            Range.check(
                    !offsets.isEmpty() && offsets.size() <= MAX_OFFSETS,
                    "field 'offsets' has %s elements, but must have between 1 and %s"
                            .formatted(offsets.size(), MAX_OFFSETS));
        }
    }

    /**
     * The previous offsets, which can be used to undo the change.
     *
     * @param before the group's previously committed offsets for these partitions
     */
    public record Response(@Default List<PartitionOffset> before) implements RpcResponse {
        public Response {
            before = List.copyOf(before);
        }
    }
}
