package io.mlog.protocol;

import io.mlog.model.Operation;
import io.mlog.model.RoleMember;
import java.util.List;

/** Lists the members of all roles. A role exists while it has a member. */
public final class ListRoles {
    private ListRoles() {}

    /** The request; it has no fields. */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.READ)
    @Requires.Cluster(Operation.DESCRIBE)
    public record Request() implements RpcRequest<Response> {}

    /** The members, sorted by role. */
    public record Response(List<RoleMember> members) implements RpcResponse {
        public Response {
            members = List.copyOf(members);
        }
    }
}
