package io.mlog.core.controller;

/** An action that {@link BrokerWatch} asks for. */
public sealed interface WatchStep {
    /** Try to connect to this boot of the broker and report the result. */
    record Probe(int brokerId, long bootEpoch) implements WatchStep {}

    /** Take this boot of the broker out of service. */
    record Fence(int brokerId, long bootEpoch, String reason) implements WatchStep {}
}
