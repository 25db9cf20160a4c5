package io.mlog.core.controller;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.model.TopicPartition;

/** An action that {@link BrokerWatch} or {@link SilenceWatch} asks for. */
public sealed interface WatchStep {
    /** Try to connect to this boot of the broker and report the result. */
    record Probe(int brokerId, long bootEpoch) implements WatchStep {}

    /** Make the witness ping the suspect, and report the result. */
    record Ping(BrokerImage witness, BrokerImage suspect, long timeoutMs) implements WatchStep {}

    /**
     * Report that a silent broker keeps its session, because no other replica can lead the
     * partition.
     */
    record Spare(int brokerId, TopicPartition partition) implements WatchStep {}

    /** Take this boot of the broker out of service. */
    record Fence(int brokerId, long bootEpoch, String reason) implements WatchStep {}
}
