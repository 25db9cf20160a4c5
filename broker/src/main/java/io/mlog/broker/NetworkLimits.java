package io.mlog.broker;

import io.mlog.broker.config.NetworkConfig;
import io.mlog.broker.net.ConnectionLimits;
import io.mlog.broker.net.FileDescriptors;

/** Computes the listener's bounds from the configuration. */
final class NetworkLimits {
    private static final long FIRST_FRAME_MS = 30_000;

    private NetworkLimits() {}

    static ConnectionLimits of(NetworkConfig network) {
        return new ConnectionLimits(
                network.maxFrameBytes(),
                network.maxIdleMs(),
                Math.min(FIRST_FRAME_MS, network.maxIdleMs()),
                network.stallMs(),
                FileDescriptors.ofProcess().forConnections(network.maxConnections()),
                network.maxRequests(),
                network.maxResponseBytes());
    }

    static int eventLoops(NetworkConfig network) {
        return network.eventLoops() > 0
                ? network.eventLoops()
                : Math.min(8, Runtime.getRuntime().availableProcessors());
    }
}
