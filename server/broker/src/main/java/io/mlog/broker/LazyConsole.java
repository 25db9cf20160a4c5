package io.mlog.broker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.broker.http.HttpSite;
import io.mlog.broker.net.PeerSecurity;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.model.HostPort;
import io.mlog.services.AdvertisedAddresses;
import io.mlog.services.Pages;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The console, made when it is first asked for, and its ways to the brokers: those of a broker,
 * since what clients are told may not be reachable from here, as in a container. Guarded by its
 * monitor.
 */
final class LazyConsole implements Pages {
    private final Supplier<Pages> make;
    private @Nullable Pages made;
    private boolean closed;

    LazyConsole(Supplier<Pages> make) {
        this.make = make;
    }

    static Pages.Network network(HostPort bound, HttpSite.Services services, PeerSecurity peers) {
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

    @Override
    public synchronized CompletableFuture<Pages.Answer> answer(Pages.Request request) {
        if (closed) {
            return CompletableFuture.completedFuture(
                    new Pages.Answer(503, "text/plain", UTF_8.encode("not ready: stopping\n")));
        }
        if (made == null) {
            made = make.get();
        }
        return made.answer(request);
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (made != null) {
            made.close();
        }
    }
}
