package io.mlog.storage.segment;

/**
 * How a log is divided into files.
 *
 * @param segmentBytes size at which the active segment is rolled, 1 to 2^31-1; an append larger
 *     than it gets a segment of its own
 * @param segmentMs age of the first append of the active segment at which it is rolled, at least 1
 * @param segmentJitterMs up to how much earlier it is rolled, 0 or more; each segment has its own
 *     share of it, so that the logs of a broker are not all rolled at once
 * @param indexIntervalBytes bytes of log between two index entries, at least 1
 * @param snapshotIntervalBytes bytes of log after which the producer state is saved again, so that
 *     recovery replays no more than this many, at least 1
 */
public record LogConfig(
        int segmentBytes,
        long segmentMs,
        long segmentJitterMs,
        int indexIntervalBytes,
        int snapshotIntervalBytes) {
    /** 1 GiB, a week, 4 KiB, 64 MiB. */
    public static final LogConfig DEFAULT =
            new LogConfig(1 << 30, 7L * 24 * 3600 * 1000, 0, 4096, 64 << 20);

    public LogConfig {
        atLeastOne("segment.bytes", segmentBytes);
        atLeastOne("segment.ms", segmentMs);
        if (segmentJitterMs < 0) {
            throw new IllegalArgumentException("segment.jitter.ms is " + segmentJitterMs);
        }
        atLeastOne("index.interval.bytes", indexIntervalBytes);
        atLeastOne("producer snapshot interval in bytes", snapshotIntervalBytes);
    }

    /** A configuration without jitter. */
    public LogConfig(
            int segmentBytes, long segmentMs, int indexIntervalBytes, int snapshotIntervalBytes) {
        this(segmentBytes, segmentMs, 0, indexIntervalBytes, snapshotIntervalBytes);
    }

    /** The same configuration with other roll limits. */
    public LogConfig withSegment(int bytes, long ms) {
        return new LogConfig(bytes, ms, segmentJitterMs, indexIntervalBytes, snapshotIntervalBytes);
    }

    /**
     * Age at which a segment is rolled.
     *
     * @param segment any number that tells segments apart
     */
    public long segmentMs(long segment) {
        long most = Math.min(segmentJitterMs, segmentMs - 1);
        if (most == 0) {
            return segmentMs;
        }
        long mixed = (segment ^ (segment >>> 32)) * 0x9E3779B97F4A7C15L;
        return segmentMs - (mixed >>> 1) % (most + 1);
    }

    private static void atLeastOne(String name, long value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " is " + value + ", must be at least 1");
        }
    }
}
