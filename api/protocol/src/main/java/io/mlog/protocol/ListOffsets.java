package io.mlog.protocol;

import io.mlog.model.Operation;
import java.io.IOException;
import java.util.OptionalLong;

/** Looks up a partition's earliest or latest offset, or the offset at a given time. */
public final class ListOffsets {
    private ListOffsets() {}

    /**
     * The request.
     *
     * @param at {@code earliest}, {@code latest} or a timestamp
     * @param allowFollower whether a follower may serve a request for {@code latest}
     * @param uncommitted whether the log ends at the high watermark instead of the last stable
     *     offset
     */
    @Sent(to = Destination.LEADER, impact = Impact.READ)
    @Requires.Topic(Operation.DESCRIBE)
    public record Request(
            String topic,
            @Default int partition,
            At at,
            @OmitDefault boolean allowFollower,
            @OmitDefault boolean uncommitted)
            implements RpcRequest<Response> {
        public Request {
            Range.check("partition", partition, 0, Integer.MAX_VALUE);
        }

        /** Creates a request with {@code read_committed} isolation. */
        public Request(String topic, int partition, At at, boolean allowFollower) {
            this(topic, partition, at, allowFollower, false);
        }
    }

    /**
     * The result.
     *
     * @param offset empty when no record is at or after the requested time
     * @param timestampMs the timestamp of the record found by time; otherwise empty
     */
    public record Response(@NullIfEmpty OptionalLong offset, @NullIfEmpty OptionalLong timestampMs)
            implements RpcResponse {}

    /** The requested offset. */
    public sealed interface At {
        /** The log start offset. */
        record Earliest() implements At {}

        /**
         * The last stable offset, or the high watermark if {@code uncommitted} is set or no
         * transaction is open.
         */
        record Latest() implements At {}

        /**
         * The first record with a timestamp at or after a time.
         *
         * @param timestampMs ms since the epoch, 0 or more
         */
        record AtOrAfter(long timestampMs) implements At {
            public AtOrAfter {
                Range.check("at", timestampMs, 0, Long.MAX_VALUE);
            }
        }
    }

    @Codec
    static At readAt(JsonReader in) throws IOException {
        if (!in.standsOnString()) {
            return new At.AtOrAfter(in.int64(0, Long.MAX_VALUE));
        }
        String text = in.string();
        return switch (text) {
            case "earliest" -> new At.Earliest();
            case "latest" -> new At.Latest();
            default ->
                    throw in.refuse(
                            "field 'at' is '"
                                    + text
                                    + "', but must be earliest, latest or a time in ms since the epoch");
        };
    }

    @Codec
    static void writeAt(JsonWriter out, At at) throws IOException {
        if (at instanceof At.AtOrAfter time) {
            out.value(time.timestampMs());
        } else {
            out.value(at instanceof At.Earliest ? "earliest" : "latest");
        }
    }
}
