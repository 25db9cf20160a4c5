package io.mlog.protocol;

import io.mlog.model.OffsetGap;
import java.util.List;
import java.util.OptionalLong;

/**
 * Returns the lag at up to {@value #MAX_OFFSETS} offsets in partitions that the broker leads.
 * {@code nextMs} is the timestamp of the next record to read.
 *
 * <p>The broker omits the timestamp if reading it takes too long.
 */
public final class DescribeLag {
    /** The maximum number of offsets per request. */
    public static final int MAX_OFFSETS = 1000;

    private DescribeLag() {}

    /**
     * The request.
     *
     * @param offsets must not be empty
     * @param recordsOnly whether the broker may omit the timestamps, which it reads from the log
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ)
    @Requires.Nothing("The handler omits what the caller may not see.")
    public record Request(@Default List<PartitionOffset> offsets, @OmitDefault boolean recordsOnly)
            implements RpcRequest<Response> {
        public Request {
            offsets = List.copyOf(offsets);
            Range.check(
                    !offsets.isEmpty() && offsets.size() <= MAX_OFFSETS,
                    "field 'offsets' has %s elements, but must have between 1 and %s"
                            .formatted(offsets.size(), MAX_OFFSETS));
        }
    }

    /** The responses for the partitions that the broker leads and can read. */
    public record Response(@Default List<Lag> lags) implements RpcResponse {
        public Response {
            lags = List.copyOf(lags);
        }
    }

    /**
     * The lag at one offset.
     *
     * @param start the log start offset
     * @param end the high watermark
     * @param records the number of offsets up to the high watermark, without the gaps; 0 if only
     *     transaction markers and aborted records remain
     * @param nextMs the timestamp of the next record to read; empty if there is no such record or
     *     it has no timestamp
     * @param heldBack whether an open transaction blocks the consumer
     * @param gaps the offsets that restores have skipped
     * @param readOnly whether a cluster link keeps producers from writing to the topic
     */
    public record Lag(
            PartitionOffset at,
            long start,
            long end,
            long records,
            OptionalLong nextMs,
            @OmitDefault boolean heldBack,
            @OmitDefault List<OffsetGap> gaps,
            @OmitDefault boolean readOnly) {
        public Lag {
            gaps = List.copyOf(gaps);
        }
    }
}
