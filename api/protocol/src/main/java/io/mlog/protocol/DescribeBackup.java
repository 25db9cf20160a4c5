package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.OptionalLong;

/** Returns the age of the cluster's backup in the remote store. Any broker responds. */
public final class DescribeBackup {
    private DescribeBackup() {}

    /** The request; it has no fields. */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.READ, by = Sender.CONSOLE)
    @Requires.Cluster(Operation.DESCRIBE)
    public record Request() implements RpcRequest<Response> {}

    /**
     * The age.
     *
     * @param ageMs how long the oldest data has waited for its upload; empty without a remote store
     * @param unknown the number of partitions that the age leaves out, because no leader reported
     *     them
     */
    public record Response(OptionalLong ageMs, @OmitDefault int unknown) implements RpcResponse {}
}
