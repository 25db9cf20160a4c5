package io.mlog.broker.life;

import io.mlog.model.TopicId;
import java.util.random.RandomGenerator;

/**
 * The permanent names of clusters: 16 bytes in base 64, as Kafka's are. Those of earlier builds are
 * random throughout. The beginning of newer ones says that the cluster is secure by default, which
 * a node so knows before it joins or opens its metadata (decision 39).
 */
public final class ClusterIds {
    private static final String MARK = "mlog-";

    /** The beginning of clusters that were bootstrapped with clients on the gossip port. */
    private static final String SHARED_PORT_MARK = MARK + "9092";

    private ClusterIds() {}

    static String next(RandomGenerator random) {
        return SHARED_PORT_MARK
                + new TopicId(random.nextLong(), random.nextLong())
                        .toString()
                        .substring(SHARED_PORT_MARK.length());
    }

    /** False for an upgraded cluster, whose firewall may treat the gossip port differently. */
    public static boolean servesClientsOnGossipPort(String clusterId) {
        return clusterId.startsWith(SHARED_PORT_MARK);
    }

    /**
     * Whether the cluster was founded by a build that refuses to be open to other machines unasked.
     */
    public static boolean isSecureByDefault(String clusterId) {
        return clusterId.startsWith(MARK);
    }
}
