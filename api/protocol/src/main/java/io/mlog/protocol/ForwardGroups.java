package io.mlog.protocol;

import java.util.List;

/**
 * Gives groups to the user on whose behalf a broker has authenticated. Other connections get
 * ILLEGAL_SASL_STATE. A broker that gets an error must not use the connection.
 */
public final class ForwardGroups {
    private ForwardGroups() {}

    /**
     * The request.
     *
     * @param groups as {@code Group:NAME}
     */
    public record Request(List<String> groups) implements RpcRequest<Response> {
        public Request {
            AccessFields.checkGroups(groups);
            groups = List.copyOf(groups);
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }
    }

    /** The groups apply to all later requests. */
    public record Response() implements RpcResponse {}
}
