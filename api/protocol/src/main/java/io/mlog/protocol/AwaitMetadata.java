package io.mlog.protocol;

import io.mlog.model.Operation;

/**
 * Waits until the broker has applied the metadata log entry at {@code index}. Brokers send it to
 * each other.
 *
 * <p>A topic is therefore reported as created only when every online broker has it. After the
 * timeout, the error is REQUEST_TIMED_OUT.
 *
 * @hidden For mlog's own modules.
 */
public final class AwaitMetadata {
    /** The maximum wait, in ms. */
    public static final int MAX_WAIT_MS = 60_000;

    private AwaitMetadata() {}

    /** The request. */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ, by = Sender.BROKER)
    @Requires.Cluster(Operation.DESCRIBE)
    public record Request(
            @Between(min = 0) long index,
            @Default("AwaitMetadata.MAX_WAIT_MS") @Between(min = 1, max = MAX_WAIT_MS)
                    int timeoutMs)
            implements RpcRequest<Response> {
        public Request {
            Range.check("index", index, 0, Long.MAX_VALUE);
            Range.check("timeoutMs", timeoutMs, 1, MAX_WAIT_MS);
        }
    }

    /**
     * The broker has applied the change.
     *
     * @param index the index of the last applied change, at least the requested index
     */
    public record Response(long index) implements RpcResponse {}
}
