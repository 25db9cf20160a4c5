package io.mlog.broker.replica;

import io.mlog.broker.net.PeerConnections;
import java.util.function.LongSupplier;

/** Connects to leaders on their one port, with Kafka's Fetch request. Any thread. */
public final class KafkaReplicaTransport implements ReplicaTransport {
    private final PeerConnections lines;
    private final LongSupplier nanoTime;
    private final long graceMs;

    /**
     * Uses the connections and threads of {@code lines}, which must be closed after this.
     *
     * @param graceMs how much longer than a request's wait time a leader may be silent
     */
    public KafkaReplicaTransport(PeerConnections lines, LongSupplier nanoTime, long graceMs) {
        this.lines = lines;
        this.nanoTime = nanoTime;
        this.graceMs = graceMs;
    }

    @Override
    public ReplicaLink link(BrokerEndpoint leader) {
        return new KafkaReplicaLink(lines, leader, nanoTime, graceMs);
    }
}
