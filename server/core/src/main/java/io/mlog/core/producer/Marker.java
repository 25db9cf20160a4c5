package io.mlog.core.producer;

/**
 * The end of a producer's transaction in one partition.
 *
 * @param raisesEpoch whether {@code epoch} is the one after the transaction's, as in version 2 of
 *     the protocol (KIP-890)
 */
public record Marker(long producerId, short epoch, int coordinatorEpoch, boolean raisesEpoch) {}
