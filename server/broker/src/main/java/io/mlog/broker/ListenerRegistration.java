package io.mlog.broker;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.features.FeatureContext;
import io.mlog.model.HostPort;
import io.mlog.services.Feature;
import io.mlog.services.cluster.AdvertisedAddresses;
import io.mlog.services.runtime.Retry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Keeps the addresses of this broker's named listeners in the metadata, where the other brokers
 * find them. It also restores them after a client has replaced the broker's configs. A broker
 * without named listeners writes nothing.
 */
final class ListenerRegistration implements Feature {
    private static final Retry RETRY = Retry.every(500);

    private final FeatureContext broker;
    private final ConfigOwner owner;
    private final Map<String, String> wanted = new HashMap<>();
    private final AtomicBoolean writing = new AtomicBoolean();
    private volatile boolean closed;

    ListenerRegistration(FeatureContext broker, Map<String, HostPort> addresses) {
        this.broker = broker;
        this.owner = ConfigOwner.broker(broker.self().brokerId());
        addresses.forEach((name, address) ->
                wanted.put(AdvertisedAddresses.CONFIG_PREFIX + name, address.toString()));
        // This precedes the command that puts the broker into service.
        write();
    }

    @Override
    public void published(MetadataImage image) {
        if (!edits(image).isEmpty()) {
            broker.timer().after(0, this::write);
        }
    }

    private void write() {
        List<ConfigEdit> edits = edits(broker.log().image());
        if (!edits.isEmpty() && writing.compareAndSet(false, true)) {
            broker.log()
                    .submit(new MetadataCommand.SetConfigs(owner, false, edits))
                    .whenComplete((_, _) -> {
                        if (!closed) {
                            broker.timer().after(RETRY.delayMs(1), this::checkAgain);
                        }
                    });
        }
    }

    private void checkAgain() {
        writing.set(false);
        write();
    }

    private List<ConfigEdit> edits(MetadataImage image) {
        BrokerImage registered = image.brokers().get(broker.self().brokerId());
        if (closed || registered == null || registered.bootEpoch() != broker.self().bootEpoch()) {
            return List.of();
        }
        Map<String, String> stored = image.configs(owner);
        List<ConfigEdit> edits = new ArrayList<>();
        for (String name : stored.keySet()) {
            if (name.startsWith(AdvertisedAddresses.CONFIG_PREFIX) && !wanted.containsKey(name)) {
                edits.add(new ConfigEdit.Reset(name));
            }
        }
        wanted.forEach((name, address) -> {
            if (!address.equals(stored.get(name))) {
                edits.add(new ConfigEdit.Put(name, address));
            }
        });
        return List.copyOf(edits);
    }

    @Override
    public void close() {
        closed = true;
    }
}
