package io.mlog.storage.log;

/**
 * What a log may keep.
 *
 * @param ms most age of a segment's newest record; negative: any
 * @param bytes size the log may have; negative: any
 * @param limitOffset high watermark: only segments that end at or below it are dropped
 * @param keptOffset no segment that ends after it is dropped, though the active one may be closed
 * @param local whether these are the local limits of a tiered topic
 */
public record RetentionLimits(
        long ms, long bytes, long limitOffset, long keptOffset, boolean local) {
    public RetentionLimits(long ms, long bytes, long limitOffset) {
        this(ms, bytes, limitOffset, limitOffset, false);
    }

    boolean isOverAge(long ageMs) {
        return ms >= 0 && ageMs > ms;
    }
}
