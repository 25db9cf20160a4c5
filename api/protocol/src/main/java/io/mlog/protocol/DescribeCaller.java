package io.mlog.protocol;

import java.util.List;

/** Returns the principal of this connection, with its groups and roles. */
public final class DescribeCaller {
    private DescribeCaller() {}

    /** The request; it has no fields. */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.READ)
    @Requires.Nothing("A client needs it to begin.")
    public record Request() implements RpcRequest<Response> {}

    /**
     * The response.
     *
     * @param groups the groups of the connection's token, as {@code Group:NAME}
     * @param roles as {@code Role:NAME}
     * @param superUser whether the responding broker allows everything
     */
    public record Response(
            String principal,
            @Default List<String> groups,
            @Default List<String> roles,
            @OmitDefault boolean superUser)
            implements RpcResponse {
        public Response {
            groups = List.copyOf(groups);
            roles = List.copyOf(roles);
        }
    }
}
