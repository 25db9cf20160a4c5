package io.mlog.rpc;

import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.Fetch;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.LookUpKey;
import io.mlog.protocol.Produce;
import io.mlog.protocol.ProduceBatch;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.mlog.protocol.ShareFetch;
import io.mlog.services.security.ClientActivity;
import org.jspecify.annotations.Nullable;

/**
 * Records one JSON request for records in the table of clients. Other requests are not recorded,
 * because commands and brokers send them, and often expect an error.
 */
record RecordTraffic(
        ClientActivity activity, String request, String topic, boolean produces, int requestBytes) {
    /** Null for a request that is not recorded. Call it on the event loop. */
    static @Nullable RecordTraffic of(
            RpcRequest<?> request, int sizeBytes, ClientActivity activity) {
        String topic =
                switch (request) {
                    case Produce.Request each -> each.topic();
                    case ProduceBatch.Request each -> each.topic();
                    case Fetch.Request each -> each.topic();
                    case FetchBatch.Request each -> each.topic();
                    case LookUpKey.Request each -> each.topic();
                    case ShareFetch.Request each when !each.partitions().isEmpty() ->
                            each.partitions().getFirst().topic();
                    default -> null;
                };
        if (topic == null) {
            return null;
        }
        activity.request(Call.CLIENT_ID, "");
        return new RecordTraffic(
                activity,
                request.type(),
                topic,
                request instanceof Produce.Request || request instanceof ProduceBatch.Request,
                sizeBytes);
    }

    /** Rates are those of the payloads, as for quotas. */
    void responded(RpcResponse response, int responseBytes) {
        if (response instanceof ErrorResponse error) {
            activity.failed(request, topic, error.code());
        } else if (produces) {
            activity.produced(topic, requestBytes);
        } else {
            activity.consumed(topic, responseBytes);
        }
    }
}
