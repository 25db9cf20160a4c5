package io.mlog.protocol;

import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.RoleMember;
import java.util.List;

/**
 * Atomically removes and then adds members of roles, together with ACLs. Adding an existing entry
 * or removing a missing one is not an error.
 */
public final class AlterRoles {
    private AlterRoles() {}

    /**
     * The request.
     *
     * @param validateOnly whether to only check the changes
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.CHANGE, by = Sender.CONSOLE)
    @Requires.Cluster(Operation.ALTER)
    public record Request(
            @Default List<RoleMember> add,
            @Default List<RoleMember> remove,
            @OmitDefault List<Acl> addAcls,
            @OmitDefault List<Acl> removeAcls,
            @OmitDefault boolean validateOnly)
            implements RpcRequest<Response> {
        public Request {
            add = List.copyOf(add);
            remove = List.copyOf(remove);
            addAcls = List.copyOf(addAcls);
            removeAcls = List.copyOf(removeAcls);
        }
    }

    /** The changes have been applied. See {@link ListAcls.Response} for {@code inUse}. */
    public record Response(boolean inUse) implements RpcResponse {}
}
