package io.mlog.core.producer;

import java.util.Optional;

/**
 * One partition's part of the broker's memory for producer state. Called by the owner of the {@link
 * ProducerStates}; never blocks on I/O. The defaults set no limit.
 */
public interface ProducerAccount {
    /** For state that is not a broker's, such as that of a tool. */
    ProducerAccount UNLIMITED = new ProducerAccount() {};

    /** How much producer state the whole broker holds. */
    enum Pressure {
        /** No more than the broker's share. */
        NONE,
        /** More than leaders admit, so some replayed producers are not really active. */
        OVER_SHARE,
        /** So much that the heap is in danger. */
        CRITICAL
    }

    /** Reports the heap that the partition's producers take now. */
    default void holds(long bytes) {}

    /** Reports how many guards and late starts the partition's leader keeps now. */
    default void holdsStarts(int count) {}

    /** How many guards, and how many late starts, the partition's leader may keep. */
    default int mostStarts() {
        return Integer.MAX_VALUE;
    }

    default Pressure pressure() {
        return Pressure.NONE;
    }

    /** What the partition keeps under any pressure. */
    default long fairBytes() {
        return Long.MAX_VALUE;
    }

    /**
     * The error message if the leader has no room for a producer that the partition does not know.
     *
     * @param continues whether the producer has written before, and may have been evicted
     * @param known how many producers the partition knows
     */
    default Optional<String> rejection(
            String principal, long producerId, boolean continues, int known) {
        return Optional.empty();
    }

    /** Whether there is room to remember the marker of a producer that never wrote here. */
    default boolean hasRoomForMarker(int known) {
        return true;
    }

    /** The partition is deleted, or could not be opened. Any thread. */
    default void close() {}
}
