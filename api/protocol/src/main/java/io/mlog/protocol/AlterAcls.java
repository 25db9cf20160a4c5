package io.mlog.protocol;

import io.mlog.model.Acl;
import io.mlog.model.Operation;
import java.util.List;

/**
 * Atomically removes and then adds ACLs. A removal must match all fields of an ACL.
 *
 * <p>Adding an existing ACL or removing a missing one is not an error.
 */
public final class AlterAcls {
    private AlterAcls() {}

    /** The request. The changes are applied atomically, removals first. */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.CHANGE, by = Sender.CONSOLE)
    @Requires.Cluster(Operation.ALTER)
    public record Request(@Default List<Acl> add, @Default List<Acl> remove)
            implements RpcRequest<Response> {
        public Request {
            add = List.copyOf(add);
            remove = List.copyOf(remove);
        }
    }

    /** The changes have been applied. See {@link ListAcls.Response} for {@code inUse}. */
    public record Response(boolean inUse) implements RpcResponse {}
}
