package io.mlog.protocol;

import java.util.List;

/**
 * As {@link CallSchemaRegistry}, for a broker that forwards the change of a user who has groups.
 *
 * @hidden For mlog's own modules.
 */
public final class ForwardSchemaChange {
    private ForwardSchemaChange() {}

    /**
     * The request.
     *
     * @param groups as {@code Group:NAME}
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.CHANGE, by = Sender.BROKER)
    @Requires.Nothing("The registry checks each subject.")
    public record Request(
            String method,
            String uri,
            String body,
            Authenticate.OnBehalfOf onBehalfOf,
            List<String> groups)
            implements RpcRequest<Response> {
        public Request {
            AccessFields.checkGroups(groups);
            groups = List.copyOf(groups);
        }
    }

    /** The HTTP status and the JSON body, also of an error. */
    public record Response(int status, String body) implements RpcResponse {}
}
