package io.mlog.protocol;

import io.mlog.model.Operation;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import java.util.List;
import java.util.Map;

/** Lists the quotas. The values of {@code limits} are numbers. */
public final class ListQuotas {
    private ListQuotas() {}

    /** The quotas of a user or client ID, which apply per broker. */
    public record Quota(QuotaEntity entity, Map<QuotaKey, Double> limits) {
        public Quota {
            limits = Map.copyOf(limits);
        }
    }

    /** The request. */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.READ)
    @Requires.Cluster(Operation.DESCRIBE_CONFIGS)
    public record Request() implements RpcRequest<Response> {}

    /** The quotas, by user and client id. */
    public record Response(List<Quota> quotas) implements RpcResponse {
        public Response {
            quotas = List.copyOf(quotas);
        }
    }
}
