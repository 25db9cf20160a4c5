package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * Reads committed records through a topic's key index. With {@code key} alone, the response has the
 * key's last record, which may be a tombstone. With {@code key} and {@code page}, it has the key's
 * history. With {@code partition} and {@code page} alone, it has the last record of every key that
 * is not deleted.
 */
public final class LookUpKey {
    /** The maximum number of records in a response. */
    public static final int MAX_COUNT = 10_000;

    private LookUpKey() {}

    /**
     * The request.
     *
     * @param partition empty for the key's partition; the request then fails with MISPLACED_KEYS if
     *     any partition of the topic has a misplaced record
     * @param page the offsets to read; empty to read only the key's last record
     */
    @Sent(to = Destination.LEADER, impact = Impact.READ)
    @Requires.Topic(Operation.READ)
    public record Request(
            String topic, OptionalInt partition, Optional<Bytes> key, Optional<Page> page)
            implements RpcRequest<Response> {
        public Request {
            Range.check("partition", partition.orElse(0), 0, Integer.MAX_VALUE);
            Range.check(
                    key.isPresent() || (partition.isPresent() && page.isPresent()),
                    "a request without 'key' needs 'partition' and 'page'");
        }
    }

    /**
     * An offset range, and the limit of one response. A response also ends at about 1 MiB.
     *
     * @param from the first offset; an offset below the log start offset stands for that offset
     * @param to the end offset, exclusive; empty for the present end of the log
     * @param maxCount the maximum number of records, 1 to {@link #MAX_COUNT}
     */
    public record Page(@Default long from, OptionalLong to, @Default("1000") int maxCount) {
        public Page {
            Range.check("from", from, 0, Long.MAX_VALUE);
            Range.check("to", to.orElse(from), from, Long.MAX_VALUE);
            Range.check("maxCount", maxCount, 1, MAX_COUNT);
        }
    }

    /**
     * The result.
     *
     * @param partition the partition that was read
     * @param records in the order of their offsets; may be empty although {@code next} is present
     * @param next the {@code page} of the next request; empty after the last page
     */
    public record Response(int partition, List<FetchedRecord> records, Optional<Page> next)
            implements RpcResponse {
        public Response {
            records = List.copyOf(records);
        }
    }
}
