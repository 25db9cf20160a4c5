package io.mlog.core.links;

/**
 * One broker's part of a link's bandwidth limit. A fetcher is charged after each response, and
 * sends its next request when that response and all earlier ones are paid for. Fetchers therefore
 * take turns, and a batch of any size passes. Guarded by its owner.
 */
public final class Bandwidth {
    /** Credit for the time that a request itself takes. */
    private static final double BURST_SECONDS = 0.5;

    private long bytesPerSecond;
    private long chargedBytes;
    private double paidBytes;
    private long paidAtMs;

    /** Sets the limit, which also applies to the fetchers that wait; 0 means no limit. */
    public void limit(long newBytesPerSecond, long nowMs) {
        pay(nowMs);
        bytesPerSecond = newBytesPerSecond;
    }

    /** The most that one request should fetch. */
    public long requestBytes() {
        return bytesPerSecond == 0
                ? Long.MAX_VALUE
                : (long) Math.ceil(bytesPerSecond * BURST_SECONDS);
    }

    /** Counts a response, and returns the ticket for {@link #delayMs}. */
    public long charge(long bytes, long nowMs) {
        pay(nowMs);
        chargedBytes += bytes;
        return chargedBytes;
    }

    /** How long the holder of the ticket must still wait at the current limit. */
    public long delayMs(long ticket, long nowMs) {
        pay(nowMs);
        return ticket <= paidBytes
                ? 0
                : (long) Math.ceil((ticket - paidBytes) * 1000 / bytesPerSecond);
    }

    public long chargedBytes() {
        return chargedBytes;
    }

    private void pay(long nowMs) {
        paidBytes =
                bytesPerSecond == 0
                        ? chargedBytes
                        : Math.min(
                                paidBytes + (nowMs - paidAtMs) / 1000.0 * bytesPerSecond,
                                chargedBytes + bytesPerSecond * BURST_SECONDS);
        paidAtMs = nowMs;
    }
}
