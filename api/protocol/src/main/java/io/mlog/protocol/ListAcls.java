package io.mlog.protocol;

import io.mlog.model.Acl;
import io.mlog.model.Operation;
import java.util.List;

/** Lists the ACLs. {@code inUse} is false with {@code acls=off}. */
public final class ListAcls {
    private ListAcls() {}

    /** The request. */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.READ)
    @Requires.Cluster(Operation.DESCRIBE)
    public record Request() implements RpcRequest<Response> {}

    /** All ACLs, and whether the responding broker evaluates them, including in trial mode. */
    public record Response(List<Acl> acls, boolean inUse) implements RpcResponse {
        public Response {
            acls = List.copyOf(acls);
        }
    }
}
