package io.mlog.protocol;

import java.util.OptionalLong;

/** Reads a consumer's committed position in a partition. */
public final class FetchOffset {
    private FetchOffset() {}

    /**
     * The request.
     *
     * @param partition 0 if omitted
     * @param consumerId the consumer
     */
    public record Request(String topic, @Default int partition, String consumerId)
            implements RpcRequest<Response> {
        public Request {
            Range.check("partition", partition, 0, Integer.MAX_VALUE);
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }
    }

    /**
     * The last committed offset.
     *
     * @param offset the next offset to read; empty when nothing was ever committed
     */
    public record Response(@NullIfEmpty OptionalLong offset) implements RpcResponse {}
}
