package io.mlog.protocol;

import io.mlog.model.AccessCheck;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/** Reads one record. */
public final class Fetch {
    private Fetch() {}

    /**
     * The request.
     *
     * @param offset if empty, the committed offset of {@code consumerId}, or else the log start
     *     offset
     * @param consumerId required without {@code offset}
     * @param maxWaitMs how long to wait for a record, capped at {@code fetch-max-wait-ms}
     * @param allowFollower whether an in-sync follower may serve the request
     * @param uncommitted whether records of open and of aborted transactions are included
     */
    @Sent(to = Destination.LEADER, impact = Impact.READ)
    public record Request(
            String topic,
            @Default int partition,
            @RejectNull @Between(min = 0) OptionalLong offset,
            Optional<String> consumerId,
            @Default @Between(max = Range.MAX_WAIT_MS) int maxWaitMs,
            @OmitDefault boolean allowFollower,
            @OmitDefault boolean uncommitted)
            implements RpcRequest<Response> {
        public Request {
            Objects.requireNonNull(topic);
            Range.check("partition", partition, 0, Integer.MAX_VALUE);
            Range.check("offset", offset.orElse(0), 0, Long.MAX_VALUE);
            Range.check(
                    offset.isPresent() || consumerId.isPresent(),
                    "field 'offset' is missing: it is required unless 'consumerId' is set");
            Range.check("maxWaitMs", maxWaitMs, 0, Range.MAX_WAIT_MS);
        }

        @Override
        public void authorize(AccessCheck access) {
            access.require(Operation.READ, ResourceType.TOPIC, topic);
            if (offset.isEmpty() && consumerId.isPresent()) {
                access.require(Operation.DESCRIBE, ResourceType.GROUP, consumerId.get());
            }
        }
    }

    /**
     * The result.
     *
     * @param entry the first record at or after the offset; empty when there is none yet
     * @param highWatermark includes the records of open transactions
     */
    public record Response(@NullIfEmpty Optional<FetchedRecord> entry, long highWatermark)
            implements RpcResponse {}
}
