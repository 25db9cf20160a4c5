package io.mlog.protocol;

import java.util.List;

/** Lists the groups that the broker coordinates. */
public final class ListGroups {
    private ListGroups() {}

    /** The request; it has no fields. */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ)
    @Requires.Nothing("The handler omits what the caller may not see.")
    public record Request() implements RpcRequest<Response> {}

    /** The broker's groups, by name. */
    public record Response(List<Group> groups) implements RpcResponse {
        public Response {
            groups = List.copyOf(groups);
        }
    }

    /**
     * A short description of a group.
     *
     * @param groupType classic, consumer (KIP-848), share (KIP-932) or streams (KIP-1071)
     * @param state as Kafka names it, such as Stable or Empty
     * @param protocolType the type of its members, such as consumer or connect; empty when it has
     *     only offsets
     */
    public record Group(
            String group, String groupType, String state, @Default String protocolType) {}
}
