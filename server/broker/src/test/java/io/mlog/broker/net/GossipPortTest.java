package io.mlog.broker.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.broker.net.sockets.Sockets;
import io.mlog.model.HostPort;
import io.mlog.services.cluster.AdvertisedAddresses;
import io.mlog.services.metrics.Metrics;
import io.mlog.services.metrics.RequestMetrics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Connections to a port that gossip shares with clients, on both kinds of sockets. */
final class GossipPortTest {
    private final GossipPort gossip = new GossipPort(new HostPort("127.0.0.1", 0));

    @ParameterizedTest
    @EnumSource
    void aPeerReachesGossipAndIsNoClientConnection(Sockets sockets) throws IOException {
        byte[] sent = new byte[300_000];
        new Random(1).nextBytes(sent);
        gossip.serveClients(true);
        try (Listener listener = bind(sockets);
                Socket peer = greeted(connect(listener));
                Socket accepted = gossip.accept()) {
            assertThat(accepted.getInputStream().read()).isEqualTo('m');
            accepted.getOutputStream().write('m');
            assertThat(peer.getInputStream().read()).isEqualTo('m');

            CompletableFuture<Void> written =
                    CompletableFuture.runAsync(() -> writeAndEnd(peer, sent));

            assertThat(accepted.getInputStream().readAllBytes()).isEqualTo(sent);
            written.join();
            assertThat(listener.connections()).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aClientOfAStartingBrokerWaitsForTheDecision(Sockets sockets) throws IOException {
        try (Listener listener = bind(sockets);
                Socket client = connect(listener)) {
            client.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(UTF_8));
            client.setSoTimeout(200);
            assertThatThrownBy(client.getInputStream()::read)
                    .isInstanceOf(SocketTimeoutException.class);

            gossip.serveClients(true);

            client.setSoTimeout(0);
            assertThat(client.getInputStream().readAllBytes()).asString(UTF_8).isEqualTo("HTTP!");
        }
    }

    private static Socket greeted(Socket socket) throws IOException {
        socket.getOutputStream().write('m');
        return socket;
    }

    private static void writeAndEnd(Socket socket, byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
            socket.shutdownOutput();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Listener bind(Sockets sockets) throws IOException {
        return Listener.bind(
                List.of(
                        new ListenAddress(
                                gossip.address(),
                                AdvertisedAddresses.CLIENT_PORT,
                                Optional.of(gossip))),
                sockets,
                1,
                ConnectionLimits.DEFAULT,
                ListenerFixture.beforeReady(new Metrics(), new RequestMetrics()));
    }

    private static Socket connect(Listener listener) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), listener.port());
    }
}
