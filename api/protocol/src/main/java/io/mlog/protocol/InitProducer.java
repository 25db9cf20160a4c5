package io.mlog.protocol;

import io.mlog.model.AccessCheck;

/** Requests a producer ID, which lets brokers deduplicate the producer's retries. */
public final class InitProducer {
    private InitProducer() {}

    /** The request; it has no fields. */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.IDEMPOTENT_CHANGE)
    public record Request() implements RpcRequest<Response> {
        @Override
        public void authorize(AccessCheck access) {
            access.requireProducer();
        }
    }

    /**
     * The producer's new identity.
     *
     * @param producerId a new, unique producer ID
     * @param producerEpoch 0 for a new ID
     */
    public record Response(long producerId, @Default short producerEpoch) implements RpcResponse {}
}
