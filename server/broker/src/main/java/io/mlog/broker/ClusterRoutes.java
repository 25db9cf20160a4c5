package io.mlog.broker;

import io.mlog.broker.http.HttpSite;
import io.mlog.broker.net.peer.PeerSecurity;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.model.HostPort;
import io.mlog.services.cluster.AdvertisedAddresses;
import io.mlog.services.http.Pages;
import java.net.InetAddress;
import java.net.SocketAddress;
import java.util.Map;

/**
 * How the console and the record routes reach the brokers. They use the addresses that brokers use,
 * because those advertised to clients may be unreachable from here, as in a container. They reach
 * this broker without a socket.
 */
final class ClusterRoutes {
    private ClusterRoutes() {}

    static Pages.Network network(
            HostPort bound,
            SocketAddress inProcess,
            HttpSite.Services services,
            PeerSecurity peers) {
        HostPort self =
                HostPort.isEveryAddress(bound.host())
                        ? new HostPort(
                                InetAddress.getLoopbackAddress().getHostAddress(), bound.port())
                        : bound;
        // Not this address itself, which may be what clients are told of another broker.
        HostPort first =
                services.broker().advertisedAddress(AdvertisedAddresses.CLIENT_PORT).orElse(self);
        return new Pages.Network(
                first,
                told -> route(told, self, services),
                Map.of(self, inProcess),
                peers.certificates().map(tls -> tls::jdkClientOfSelfToo),
                peers.clusterKeys());
    }

    private static HostPort route(HostPort told, HostPort self, HttpSite.Services services) {
        if (services.broker()
                .advertisedAddress(AdvertisedAddresses.CLIENT_PORT)
                .filter(told::equals)
                .isPresent()) {
            return self;
        }
        return services.topics().metadata().brokers().values().stream()
                .filter(broker -> told.equals(broker.clientAddress()))
                .findFirst()
                .map(BrokerImage::rpcAddress)
                .orElse(told);
    }
}
