package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;

/**
 * Returns the broker's thread dump, recent log lines or metrics, without secrets or record
 * contents.
 */
public final class DescribeDiagnostics {
    /** The parts that a request can name. */
    public static final List<String> PARTS = List.of("threads", "log", "metrics");

    private DescribeDiagnostics() {}

    /**
     * The request.
     *
     * @param part threads, log or metrics
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ)
    // The log names every topic, group and user, and contains the audit lines.
    @Requires.Cluster(Operation.ALTER)
    public record Request(String part) implements RpcRequest<Response> {
        public Request {
            Range.check(PARTS.contains(part), "field 'part' must be one of " + PARTS);
        }
    }

    /**
     * The requested part.
     *
     * @param gzip lines of UTF-8 text, compressed with gzip
     * @param truncated whether the last lines are missing because the response reached its size
     *     limit
     */
    public record Response(Bytes gzip, @OmitDefault boolean truncated) implements RpcResponse {}
}
