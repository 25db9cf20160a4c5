package io.mlog.core.metadata.image;

import java.util.HashSet;
import java.util.Set;

/**
 * The live brokers, as one decision sees them. Owned by that decision.
 *
 * <p>An <em>active</em> broker may be given leaderships and replicas; a broker that shuts down is
 * alive until it is fenced. It may keep its leaderships, and gets another one only when no active
 * broker can lead.
 */
public final class LiveBrokers {
    private final Set<Integer> unfenced = new HashSet<>();
    private final Set<Integer> active = new HashSet<>();

    public LiveBrokers(MetadataImage image) {
        image.brokers().values().forEach(this::add);
    }

    /** The live brokers after the decision, which makes one broker {@code changed}. */
    public LiveBrokers(MetadataImage image, BrokerImage changed) {
        this(image);
        unfenced.remove(changed.id());
        active.remove(changed.id());
        add(changed);
    }

    public boolean isUnfenced(int broker) {
        return unfenced.contains(broker);
    }

    public boolean isActive(int broker) {
        return active.contains(broker);
    }

    private void add(BrokerImage broker) {
        if (!broker.fenced()) {
            unfenced.add(broker.id());
        }
        if (broker.active()) {
            active.add(broker.id());
        }
    }
}
