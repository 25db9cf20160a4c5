package io.mlog.protocol;

import java.util.Optional;

/**
 * Sends one request of the schema registry's REST API. The registry reports its errors in {@code
 * status} and {@code body}.
 *
 * <p>Brokers also use it to forward changes to the leader of the registry's topic.
 */
public final class CallSchemaRegistry {
    private CallSchemaRegistry() {}

    /**
     * The request.
     *
     * @param method GET, POST, PUT or DELETE
     * @param uri the percent-encoded path and query, such as {@code /subjects/a%2Fb/versions}
     * @param body JSON, or empty
     * @param onBehalfOf set only by a broker that forwards a change
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.CHANGE)
    @Requires.Nothing("The registry checks each subject.")
    public record Request(
            @Default("\"GET\"") String method,
            String uri,
            @Default("\"\"") String body,
            @RejectNull Optional<Authenticate.OnBehalfOf> onBehalfOf)
            implements RpcRequest<Response> {}

    /** The HTTP status and the JSON body, also of an error. */
    public record Response(int status, String body) implements RpcResponse {}
}
