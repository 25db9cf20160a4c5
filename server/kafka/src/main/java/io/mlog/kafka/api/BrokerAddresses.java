package io.mlog.kafka.api;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.HostPort;
import io.mlog.services.cluster.AdvertisedAddresses;
import io.mlog.services.cluster.BrokerService;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The brokers and addresses for answers to one client. This broker is always among them, registered
 * or not: with the advertised address when the operator set one, otherwise with the address at
 * which this client reached it.
 */
public final class BrokerAddresses {
    private final BrokerService broker;

    public BrokerAddresses(BrokerService broker) {
        this.broker = broker;
    }

    /**
     * A broker as clients see it.
     *
     * @param rack null when none
     */
    public record Node(int id, HostPort address, @Nullable String rack, boolean fenced) {}

    /** Every broker, fenced ones too, by id. */
    public List<Node> all(MetadataImage image, KafkaConnection connection) {
        List<Node> nodes = new ArrayList<>();
        nodes.add(self(image, connection));
        for (BrokerImage other : image.brokers().values()) {
            if (other.id() != broker.brokerId()) {
                nodes.add(other(other, image, connection));
            }
        }
        nodes.sort((a, b) -> Integer.compare(a.id(), b.id()));
        return nodes;
    }

    /** Every broker that is not fenced, by id. */
    public List<Node> live(MetadataImage image, KafkaConnection connection) {
        return all(image, connection).stream().filter(node -> !node.fenced()).toList();
    }

    /** The broker with this id, when there is one. */
    public Optional<Node> byId(int id, MetadataImage image, KafkaConnection connection) {
        if (isSelf(id)) {
            return Optional.of(self(image, connection));
        }
        return Optional.ofNullable(image.brokers().get(id))
                .map(other -> other(other, image, connection));
    }

    /** Whether this broker has that id. */
    public boolean isSelf(int id) {
        return id == broker.brokerId();
    }

    private Node self(MetadataImage image, KafkaConnection connection) {
        BrokerImage registered = image.brokers().get(broker.brokerId());
        return new Node(
                broker.brokerId(),
                broker.advertisedAddress(connection.listener()).orElseGet(connection::localAddress),
                registered == null ? null : registered.rack(),
                false);
    }

    private static Node other(BrokerImage other, MetadataImage image, KafkaConnection connection) {
        return new Node(
                other.id(),
                AdvertisedAddresses.of(other, connection.listener(), image),
                other.rack(),
                other.fenced());
    }
}
