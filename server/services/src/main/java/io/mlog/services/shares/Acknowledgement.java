package io.mlog.services.shares;

import java.util.List;

/**
 * What a member of a share group has done with a range of acquired offsets.
 *
 * @param types Kafka's codes: one for the whole range, or one for each offset
 * @param undelivered whether the records never reached the application, so that their acquisition
 *     does not count as a delivery. The type is then RELEASE, or RENEW to leave the locks
 *     unchanged.
 * @param delayMs how long released records wait for their retry, or {@link #GROUP_BACKOFF}
 */
public record Acknowledgement(
        long firstOffset, long lastOffset, List<Byte> types, boolean undelivered, int delayMs) {
    /** The group's retry backoff applies. */
    public static final int GROUP_BACKOFF = -1;

    /** There is no record for the application at the offset. */
    public static final byte GAP = 0;

    public static final byte ACCEPT = 1;
    public static final byte RELEASE = 2;
    public static final byte REJECT = 3;

    /** Restarts the lock's timeout. */
    public static final byte RENEW = 4;

    public Acknowledgement(long firstOffset, long lastOffset, List<Byte> types) {
        this(firstOffset, lastOffset, types, false);
    }

    /** Undelivered records have not failed, so they do not wait. */
    public Acknowledgement(
            long firstOffset, long lastOffset, List<Byte> types, boolean undelivered) {
        this(firstOffset, lastOffset, types, undelivered, undelivered ? 0 : GROUP_BACKOFF);
    }

    /** The same release with its own delay. */
    public Acknowledgement withDelayMs(int ownMs) {
        return new Acknowledgement(firstOffset, lastOffset, types, undelivered, ownMs);
    }

    /** The same acknowledgement for records that never reached the application. */
    public Acknowledgement asUndelivered() {
        return new Acknowledgement(firstOffset, lastOffset, types, true);
    }

    /** Whether the records could not be read, and stay locked. */
    public boolean isFailedRead() {
        return undelivered && types.contains(RENEW);
    }

    /** The same type for the whole range. */
    public static Acknowledgement of(long firstOffset, long lastOffset, byte type) {
        return new Acknowledgement(firstOffset, lastOffset, List.of(type));
    }
}
