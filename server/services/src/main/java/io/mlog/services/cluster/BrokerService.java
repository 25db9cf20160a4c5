package io.mlog.services.cluster;

import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.metadata.quorum.QuorumView;
import io.mlog.model.HostPort;
import io.mlog.services.topics.ConfigEntry;
import io.mlog.services.transactions.ProducerIdentity;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** This broker's data about itself and its cluster beyond the metadata image. Never blocks. */
public interface BrokerService {
    /** The cluster's permanent ID. */
    String clusterId();

    /** The setting {@code cluster-name}. */
    default Optional<String> clusterName() {
        return Optional.empty();
    }

    /** This broker's number, as Kafka clients see it. */
    int brokerId();

    /**
     * This broker's address for the clients of a listener; empty if each client is told the address
     * that it connected to.
     *
     * @param listener see {@link AdvertisedAddresses}
     */
    Optional<HostPort> advertisedAddress(String listener);

    /** Node id of the present Raft leader. */
    Optional<String> raftLeaderNodeId();

    /** Number of the present Raft leadership. */
    long raftTerm();

    /** Node ids of the Raft voters. */
    List<String> raftVoters();

    /**
     * The metadata quorum as its leader knows it, with how far each member is.
     *
     * @param mayAsk whether to ask the leader when this node does not lead; it fails with
     *     NOT_CONTROLLER otherwise, and when nobody leads
     */
    CompletableFuture<QuorumView> quorum(boolean mayAsk);

    /**
     * Whether the node's process runs, as far as gossip knows; true for every node before this
     * broker takes part in gossip.
     */
    boolean isThere(String nodeId);

    /**
     * A producer id that was never given out before; fails with {@link
     * io.mlog.model.MlogException}.
     */
    CompletableFuture<ProducerIdentity> newProducerId();

    /** Every configuration value of a topic, which need not exist yet, with its source. */
    List<ConfigEntry> topicConfigs(TopicImage topic);

    /** This broker's log directory, and how full its disk was a moment ago. */
    LogDirectory logDirectory();

    /** The time that this broker trusts, in ms since the epoch; 0 if it has none. */
    default long trustedTimeMs() {
        return 0;
    }

    /** The health of this broker. */
    Health health();

    /**
     * Takes another broker's report that its disk is slow, and returns whether this broker's disk
     * is healthy.
     *
     * @param avoid whether that broker is to stay out of the ISRs that can do without it
     */
    default CompletableFuture<Boolean> slowDiskReported(int brokerId, boolean avoid) {
        return CompletableFuture.completedFuture(false);
    }

    /** Whether requests for unknown topics may create them. */
    boolean autoCreateTopics();

    /** Adds the findings of this broker's features. */
    default void report(FindingReport report) {}
}
