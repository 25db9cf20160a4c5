package io.mlog.protocol;

import io.mlog.model.OffsetGap;
import io.mlog.model.Operation;
import java.util.List;

/**
 * Gives up the corrupt batches of this broker's replica for which no copy exists. Clients send the
 * request to every replica.
 *
 * <p>Internal: not part of the Java API.
 */
public final class AcceptCorruption {
    private AcceptCorruption() {}

    /**
     * The request.
     *
     * @param force whether to continue although a replica or the remote store is unreachable
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.CHANGE)
    @Requires.Cluster(Operation.ALTER)
    public record Request(String topic, int partition, @OmitDefault boolean force)
            implements RpcRequest<Response> {}

    /**
     * The response.
     *
     * @param lost the offsets that were given up
     */
    public record Response(List<OffsetGap> lost) implements RpcResponse {
        public Response {
            lost = List.copyOf(lost);
        }
    }
}
