package io.mlog.protocol;

import io.mlog.model.Acl;
import java.util.List;

/** Adds and removes ACLs. */
public final class AlterAcls {
    private AlterAcls() {}

    /** The request. The changes are applied atomically, removals first. */
    public record Request(@Default List<Acl> add, @Default List<Acl> remove)
            implements RpcRequest<Response> {
        public Request {
            add = List.copyOf(add);
            remove = List.copyOf(remove);
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }
    }

    /** The changes have been applied. See {@link ListAcls.Response} for {@code inUse}. */
    public record Response(boolean inUse) implements RpcResponse {}
}
