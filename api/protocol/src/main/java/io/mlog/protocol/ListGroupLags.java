package io.mlog.protocol;

import java.util.List;
import java.util.Optional;

/** Returns the total lag of each group that the broker coordinates, without reading records. */
public final class ListGroupLags {
    private ListGroupLags() {}

    /**
     * The request.
     *
     * @param topic if present, only the offsets in this topic count
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ)
    @Requires.Nothing("The handler omits what the caller may not see.")
    public record Request(Optional<String> topic) implements RpcRequest<Response> {}

    /** The groups that have offsets, in no order. */
    public record Response(@Default List<Group> groups) implements RpcResponse {
        public Response {
            groups = List.copyOf(groups);
        }
    }

    /**
     * A group.
     *
     * @param records the sum of the known lags
     * @param irregular whether a lag is unknown, or an offset is outside of its log
     * @param committedAtMs the time of the latest commit; 0 for a share group
     * @param behind up to two offsets that probably have the group's highest time lag: the one with
     *     the highest lag in records, and the lagging one with the oldest commit
     */
    public record Group(
            String group,
            long records,
            @OmitDefault boolean irregular,
            long committedAtMs,
            @Default List<PartitionOffset> behind) {
        public Group {
            behind = List.copyOf(behind);
        }
    }
}
