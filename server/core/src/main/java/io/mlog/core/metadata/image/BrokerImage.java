package io.mlog.core.metadata.image;

import io.mlog.model.HostPort;
import org.jspecify.annotations.Nullable;

/**
 * A registered broker.
 *
 * @param id permanent number that Kafka clients see, given at the first registration
 * @param nodeId the operator's name for the node
 * @param directoryId random name of its data directory: a wiped disk has another one
 * @param bootEpoch number of the process's life, rising with every start
 * @param clientAddress address for clients; null when each client gets the address that it
 *     connected to
 * @param rpcAddress where other brokers reach it
 * @param raftAddress where its Raft transport listens
 * @param rack for placement, null when none
 * @param version of mlog that registered
 * @param gossipPort for clients of the gossip port; 0 if they get the address of the client port
 * @param budgetBytes the size of its memory budget
 * @param fenced registered, but may not lead, and is in an ISR only as its last member
 * @param shuttingDown this boot is stopping: it gets no leadership and no new replica
 * @param leaving the broker is being decommissioned; the mark survives its restarts
 * @param lost a quorum recovery gave up its data directory
 */
public record BrokerImage(
        int id,
        String nodeId,
        String directoryId,
        long bootEpoch,
        @Nullable HostPort clientAddress,
        HostPort rpcAddress,
        HostPort raftAddress,
        @Nullable String rack,
        String version,
        int gossipPort,
        long budgetBytes,
        boolean fenced,
        boolean shuttingDown,
        boolean leaving,
        boolean lost) {
    /** The port or budget of a broker whose release registered none. */
    public static final int UNREGISTERED = -1;

    /** A broker without a port or budget, which is not being decommissioned. */
    public BrokerImage(
            int id,
            String nodeId,
            String directoryId,
            long bootEpoch,
            @Nullable HostPort clientAddress,
            HostPort rpcAddress,
            HostPort raftAddress,
            @Nullable String rack,
            String version,
            boolean fenced,
            boolean shuttingDown) {
        this(
                id,
                nodeId,
                directoryId,
                bootEpoch,
                clientAddress,
                rpcAddress,
                raftAddress,
                rack,
                version,
                UNREGISTERED,
                UNREGISTERED,
                fenced,
                shuttingDown,
                false,
                false);
    }

    /** Whether the broker may be given leaderships and replicas. */
    public boolean active() {
        return !fenced && !shuttingDown;
    }

    /** The broker's rack. A broker without a rack counts as a rack of its own. */
    public String failureDomain() {
        return rack == null ? "/" + id : rack;
    }

    /** This broker, fenced until it registers with another data directory. */
    public BrokerImage asLost() {
        return in(true, false, leaving, true);
    }

    /**
     * The directory that may return with the broker's replicas. None matches that of a lost broker.
     */
    public String acceptedDirectory() {
        return lost ? "lost-in-recovery" : directoryId;
    }

    public BrokerImage withLeaving(boolean nowLeaving) {
        return in(fenced, shuttingDown, nowLeaving, lost);
    }

    public BrokerImage in(boolean nowFenced, boolean nowShuttingDown) {
        return in(nowFenced, nowShuttingDown, leaving, lost);
    }

    private BrokerImage in(
            boolean nowFenced, boolean nowShuttingDown, boolean nowLeaving, boolean nowLost) {
        return new BrokerImage(
                id,
                nodeId,
                directoryId,
                bootEpoch,
                clientAddress,
                rpcAddress,
                raftAddress,
                rack,
                version,
                gossipPort,
                budgetBytes,
                nowFenced,
                nowShuttingDown,
                nowLeaving,
                nowLost);
    }
}
