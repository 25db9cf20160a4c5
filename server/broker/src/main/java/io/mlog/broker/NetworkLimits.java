package io.mlog.broker;

import io.mlog.broker.net.ConnectionLimits;
import io.mlog.broker.net.sockets.FileDescriptors;
import io.mlog.config.NetworkConfig;
import io.mlog.services.memory.MemoryBudget;

/** Computes the listener's bounds from the configuration. */
final class NetworkLimits {
    private static final long FIRST_FRAME_MS = 30_000;

    /**
     * One connection is allowed for so many bytes of the memory budget, which gives the default of
     * 10,000 from a heap of 256 MiB on. Their fixed cost then takes about a tenth of the heap.
     */
    private static final long BUDGET_BYTES_PER_CONNECTION = 15_000;

    private NetworkLimits() {}

    static ConnectionLimits of(NetworkConfig network, MemoryBudget memory) {
        int connections =
                Math.clamp(
                        memory.totalBytes() / BUDGET_BYTES_PER_CONNECTION,
                        1,
                        network.maxConnections());
        return new ConnectionLimits(
                network.maxFrameBytes(),
                network.maxIdleMs(),
                Math.min(FIRST_FRAME_MS, network.maxIdleMs()),
                network.stallMs(),
                FileDescriptors.ofProcess().forConnections(connections),
                network.maxRequests(),
                network.maxResponseBytes());
    }

    static int eventLoops(NetworkConfig network) {
        return network.eventLoops() > 0
                ? network.eventLoops()
                : Math.min(8, Runtime.getRuntime().availableProcessors());
    }
}
