package io.mlog.broker;

import io.mlog.broker.life.ClusterIds;
import io.mlog.broker.net.GossipPort;
import io.mlog.broker.net.ListenAddress;
import io.mlog.config.BoundListener;
import io.mlog.config.BrokerConfig;
import io.mlog.config.Exposure;
import io.mlog.config.GossipPortMode;
import io.mlog.config.NamedListener;
import io.mlog.config.Settings;
import io.mlog.model.HostPort;
import io.mlog.services.cluster.AdvertisedAddresses;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The ports on which this broker serves clients, and the address that it advertises for each. */
final class BrokerPorts {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerPorts.class);

    private final BrokerConfig config;
    private final Optional<GossipPort> gossip;
    private final Map<String, Integer> ports = new HashMap<>();
    private final Map<String, HostPort> advertised = new HashMap<>();

    /**
     * The ports after they were bound.
     *
     * @param boundPort the port of each listener of {@link #toBind}
     */
    BrokerPorts(BrokerConfig config, Optional<GossipPort> gossip, ToIntFunction<String> boundPort) {
        this.config = config;
        this.gossip = gossip;
        for (ListenAddress bound : toBind(config, gossip)) {
            ports.put(bound.listener(), boundPort.applyAsInt(bound.listener()));
        }
        config.network()
                .advertisedClientAddress()
                .ifPresent(address -> advertise(AdvertisedAddresses.CLIENT_PORT, address));
        if (ports.containsKey(AdvertisedAddresses.GOSSIP_PORT)) {
            if (hasClientAddress()) {
                advertised.put(
                        AdvertisedAddresses.GOSSIP_PORT,
                        advertised(AdvertisedAddresses.CLIENT_PORT).orElseThrow());
            } else {
                config.node()
                        .advertisedHost()
                        .ifPresent(host ->
                                advertise(AdvertisedAddresses.GOSSIP_PORT, new HostPort(host, 0)));
            }
        }
        for (NamedListener listener : config.network().listeners()) {
            hostOf(listener)
                    .ifPresent(host ->
                            advertise(
                                    listener.name(),
                                    new HostPort(host, listener.advertised().port())));
        }
    }

    private void advertise(String listener, HostPort address) {
        advertised.put(
                listener,
                address.port() == 0 ? new HostPort(address.host(), port(listener)) : address);
    }

    private Optional<String> hostOf(NamedListener listener) {
        return Optional.of(listener.advertised().host())
                .filter(host -> !host.isEmpty())
                .or(() ->
                        Optional.of(listener.address().host())
                                .filter(host -> !HostPort.isEveryAddress(host)))
                .or(config.node()::advertisedHost);
    }

    private boolean hasClientAddress() {
        return config.settings().find(Settings.ADVERTISE_CLIENT_ADDR).isPresent();
    }

    /**
     * Checks that no named listener is open to other machines by mistake, and tells the gossip port
     * whether to serve clients if the settings decide that. Called before the ports are bound.
     */
    static void prepare(BrokerConfig config, Optional<GossipPort> gossip) {
        for (Exposure exposure : Exposure.ofListeners(config)) {
            exposure.requireSecureOrMeant();
            exposure.warning().ifPresent(LOG::warn);
        }
        GossipPortMode mode = config.network().gossipPortMode();
        boolean shared =
                toBind(config, gossip).stream()
                        .noneMatch(address ->
                                address.listener().equals(AdvertisedAddresses.GOSSIP_PORT));
        if (shared
                || mode != GossipPortMode.AUTO
                || Exposure.isLoopback(config.node().gossipAddress())) {
            gossip.ifPresent(port -> port.serveClients(shared || mode != GossipPortMode.OFF));
        }
    }

    /** The addresses to listen on. Gossip shares the socket of a listener with the same port. */
    static List<ListenAddress> toBind(BrokerConfig config, Optional<GossipPort> gossip) {
        Map<String, HostPort> addresses = new LinkedHashMap<>();
        addresses.put(AdvertisedAddresses.CLIENT_PORT, config.network().clientAddress());
        config.network().listeners().forEach(named -> addresses.put(named.name(), named.address()));
        HostPort gossipAddress = config.node().gossipAddress();
        List<ListenAddress> all = new ArrayList<>();
        addresses.forEach((name, address) ->
                all.add(
                        new ListenAddress(
                                address,
                                name,
                                gossip.filter(
                                        _ -> NamedListener.overlap(address, gossipAddress)))));
        if (gossip.isPresent() && all.stream().allMatch(address -> address.gossip().isEmpty())) {
            all.add(0, new ListenAddress(gossipAddress, AdvertisedAddresses.GOSSIP_PORT, gossip));
        }
        return all;
    }

    /** The cluster decides about the gossip port if the settings have not. */
    void belongTo(String clusterId) {
        gossip.ifPresent(
                port -> port.serveClients(ClusterIds.servesClientsOnGossipPort(clusterId)));
    }

    int clientPort() {
        return port(AdvertisedAddresses.CLIENT_PORT);
    }

    private int port(String listener) {
        return Objects.requireNonNull(ports.get(listener), listener);
    }

    private boolean gossipPortServes() {
        return ports.containsKey(AdvertisedAddresses.GOSSIP_PORT)
                && gossip.orElseThrow().servesClients();
    }

    /** The port that other brokers advertise for this one on their gossip ports; 0 for none. */
    int registeredGossipPort() {
        return gossipPortServes() && !hasClientAddress()
                ? port(AdvertisedAddresses.GOSSIP_PORT)
                : 0;
    }

    /** See {@link io.mlog.services.cluster.BrokerService#advertisedAddress}. */
    Optional<HostPort> advertised(String listener) {
        return Optional.ofNullable(advertised.get(listener));
    }

    /** The address that other brokers advertise for each named listener of this one. */
    Map<String, HostPort> namedAddresses() {
        Map<String, HostPort> all = new LinkedHashMap<>();
        for (NamedListener listener : config.network().listeners()) {
            all.put(listener.name(), advertisedOrOwn(listener.name()));
        }
        return all;
    }

    private HostPort advertisedOrOwn(String listener) {
        String host = config.network().clientAddress().host();
        return advertised(listener)
                .orElse(
                        new HostPort(
                                HostPort.isEveryAddress(host) ? "localhost" : host,
                                port(listener)));
    }

    /** Every listener that serves clients, the client port last. */
    List<BoundListener> bound() {
        List<BoundListener> all = new ArrayList<>();
        String host = config.network().clientAddress().host();
        config.network()
                .listeners()
                .forEach(named -> all.add(bound(named.name(), named.address().host())));
        if (gossipPortServes()) {
            all.add(bound(AdvertisedAddresses.GOSSIP_PORT, host));
        }
        all.add(bound(AdvertisedAddresses.CLIENT_PORT, host));
        return all;
    }

    private BoundListener bound(String listener, String host) {
        return new BoundListener(
                listener,
                new HostPort(host, port(listener)),
                advertisedOrOwn(listener),
                config.security().rulesOf(listener).protocol());
    }
}
