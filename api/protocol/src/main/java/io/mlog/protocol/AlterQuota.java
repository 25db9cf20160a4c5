package io.mlog.protocol;

import io.mlog.model.Operation;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import java.util.List;
import java.util.Map;

/**
 * Sets and removes the quotas of a user or client ID. The name {@code <default>} stands for each
 * user or client ID without its own quota.
 */
public final class AlterQuota {
    private AlterQuota() {}

    /**
     * The request. The changes are applied atomically, removals first.
     *
     * @param set numbers for {@code producer_byte_rate}, {@code consumer_byte_rate} or {@code
     *     request_percentage}
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.CHANGE)
    @Requires.Cluster(Operation.ALTER_CONFIGS)
    public record Request(
            QuotaEntity entity, @Default Map<QuotaKey, Double> set, @Default List<QuotaKey> remove)
            implements RpcRequest<Response> {
        public Request {
            set = Map.copyOf(set);
            remove = List.copyOf(remove);
        }
    }

    /** The change is in effect on all online brokers. */
    public record Response(boolean success) implements RpcResponse {}
}
