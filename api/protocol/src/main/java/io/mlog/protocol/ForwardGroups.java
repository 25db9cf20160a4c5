package io.mlog.protocol;

import java.util.List;

/**
 * Gives groups to the user on whose behalf a broker has authenticated. Other connections get
 * ILLEGAL_SASL_STATE. A broker that gets an error must not use the connection.
 *
 * @hidden For mlog's own modules.
 */
public final class ForwardGroups {
    private ForwardGroups() {}

    /**
     * The request.
     *
     * @param groups as {@code Group:NAME}
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.CHANGE, by = Sender.BROKER)
    @Requires.Nothing("The connection accepts it only from a broker.")
    public record Request(List<String> groups) implements RpcRequest<Response> {
        public Request {
            AccessFields.checkGroups(groups);
            groups = List.copyOf(groups);
        }
    }

    /** The groups apply to all later requests. */
    public record Response() implements RpcResponse {}
}
