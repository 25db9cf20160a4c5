package io.mlog.protocol;

import io.mlog.model.Operation;

/** Deletes a group that has no members, with its offsets. */
public final class DeleteGroup {
    private DeleteGroup() {}

    /** The request. */
    @Sent(to = Destination.COORDINATOR, impact = Impact.IDEMPOTENT_CHANGE)
    @Requires.Group(Operation.DELETE)
    public record Request(String group) implements RpcRequest<Response> {}

    /**
     * The group has been deleted.
     *
     * @param success always true
     */
    public record Response(boolean success) implements RpcResponse {}
}
