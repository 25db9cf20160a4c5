package io.mlog.broker.net.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.broker.BrokerServer;
import io.mlog.broker.life.ClusterInMemory;
import io.mlog.broker.net.sockets.Sockets;
import io.mlog.broker.net.tls.Certificates;
import io.mlog.broker.pki.Authority;
import io.mlog.broker.pki.Validity;
import io.mlog.config.BrokerConfig;
import io.mlog.features.client.Lane;
import io.mlog.features.client.PeerRequest;
import io.mlog.features.client.Route;
import io.mlog.protocol.DescribeCluster;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.storage.file.RealFileStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A broker as the client of a real other one, in both ways in which it connects. */
@Timeout(300)
@Tag("long")
class PeerSecurityTest {
    private static final String KEY = "one-key-of-22-characters";
    private static final String OTHER_KEY = "another-key-of-22-characters";
    private static final String LOGIN = " --login=required --cluster-key=";
    private static final int LIMIT_MS = 30_000;

    /** Metadata, version 1, of no topics: answered only after a login, where one is required. */
    private static final String METADATA =
            "0000000e" + "00030001" + "00000007" + "ffff" + "00000000";

    @TempDir Path root;
    private final Authority authority = Authority.create(Validity.forDays(100));

    PeerSecurityTest() throws IOException {}

    @Test
    void theLoginTakesWhicheverOfOurKeysIsThePeersFirst() throws Exception {
        String tls = tls(authority, "127.0.0.1", authority);
        try (BrokerServer peer = start(tls + " --tls-client-certificates=off" + LOGIN + KEY)) {
            assertServed(peer, tls + LOGIN + KEY);
            assertServed(peer, tls + LOGIN + OTHER_KEY + "," + KEY);
            assertRefused(
                    peer,
                    tls + LOGIN + OTHER_KEY,
                    "its first cluster-key must be one of this broker's keys");
        }
    }

    @Test
    void aPeerWithoutTlsOrLoginsIsUsedOnlyWhereTheyAreOptional() throws Exception {
        String tls = tls(authority, "127.0.0.1", authority);
        try (BrokerServer peer = start("")) {
            assertServed(peer, tls + " --tls=optional --login=optional --cluster-key=" + KEY);
            assertRefused(peer, tls, "handshake_failure");
            assertRefused(peer, LOGIN + KEY, "that broker has login=off");
        }
    }

    @Test
    void aWrongKeyIsNoReasonToGoOnWithoutALogin() throws Exception {
        try (BrokerServer peer = start(" --login=optional --cluster-key=" + KEY)) {
            assertRefused(
                    peer, " --login=optional --cluster-key=" + OTHER_KEY, "authentication to");
        }
    }

    @Test
    void aCertificateOfAnotherHostIsNoReasonToGoOnInClear() throws Exception {
        String tls = tls(authority, "elsewhere.example.org", authority) + " --tls=optional";
        try (BrokerServer peer = start(tls)) {
            assertRefused(peer, tls, "matching IP address 127.0.0.1");
        }
    }

    @Test
    void anotherAuthorityCountsOnceItIsBesideOurs() throws Exception {
        Authority next = Authority.create(Validity.forDays(100));
        try (BrokerServer peer =
                start(
                        tls(next, "127.0.0.1", authority, next)
                                + " --tls-client-certificates=required")) {
            assertRefused(peer, tls(authority, "127.0.0.1", authority), "PKIX");
            assertServed(peer, tls(authority, "127.0.0.1", authority, next));
        }
    }

    @Test
    void aConnectionIsNotReusedAfterTheCertificatesWereReloaded() throws Exception {
        String tls = tls(authority, "127.0.0.1", authority);
        PeerSecurity security = security(tls);
        try (BrokerServer peer = start(tls(authority, "127.0.0.1", authority));
                NetworkBrokerClient client =
                        new NetworkBrokerClient(
                                Sockets.FASTEST,
                                security,
                                System::nanoTime,
                                MemoryBudget.ofWholeHeap().buffers())) {
            Callable<?> call =
                    () ->
                            client.call(
                                            peer.clientAddress(),
                                            new DescribeCluster.Request(),
                                            LIMIT_MS)
                                    .get();
            call.call();

            Path trusted = Path.of(tls.substring(tls.lastIndexOf('=') + 1));
            Files.writeString(
                    trusted, Authority.create(Validity.forDays(100)).identity().certificatePem());
            security.certificates().orElseThrow().refresh();
            assertThatThrownBy(call::call).hasMessageContaining("PKIX");

            Files.writeString(trusted, authority.identity().certificatePem());
            security.certificates().orElseThrow().refresh();
            call.call();
        }
    }

    private String tls(Authority signer, String host, Authority... trusted) throws IOException {
        Path folder = Files.createTempDirectory(root, "tls");
        Path own =
                Files.writeString(
                        folder.resolve("node.pem"),
                        signer.issue("CN=node", List.of(host), Validity.forDays(50)).pem());
        Path ca =
                Files.write(
                        folder.resolve("ca.pem"),
                        Stream.of(trusted).map(each -> each.identity().certificatePem()).toList());
        return " --tls-certificate=%s --tls-key=%s --tls-ca=%s".formatted(own, own, ca);
    }

    private BrokerConfig config(String flags) {
        return BrokerConfig.ofFlags(
                ("--rpc-port=0 --data-dir=" + root.resolve("data") + flags).split(" (?=--)", -1));
    }

    private BrokerServer start(String flags) throws IOException {
        return BrokerServer.start(
                config(flags),
                new BrokerServer.Host(
                        new RealFileStore(), new ClusterInMemory(), Sockets.FASTEST, bug -> {}));
    }

    private PeerSecurity security(String flags) {
        BrokerConfig config = config(flags);
        return new PeerSecurity(
                config,
                config.security()
                        .tls()
                        .map(tls -> new Certificates(tls, true, InstantSource.system())));
    }

    private void assertServed(BrokerServer peer, String flags) throws Exception {
        PeerSecurity security = security(flags);
        assertThat(call(peer, security)).isEqualTo(peer.clusterId());
        assertThat(send(peer, security)).isEqualTo("served");
    }

    private void assertRefused(BrokerServer peer, String flags, String why) throws Exception {
        PeerSecurity security = security(flags);
        assertThatThrownBy(() -> call(peer, security)).message().containsIgnoringCase(why);
        assertThat(send(peer, security)).containsIgnoringCase(why);
    }

    private static String call(BrokerServer peer, PeerSecurity security) throws Exception {
        try (NetworkBrokerClient client =
                new NetworkBrokerClient(
                        Sockets.FASTEST,
                        security,
                        System::nanoTime,
                        MemoryBudget.ofWholeHeap().buffers())) {
            return client.call(peer.clientAddress(), new DescribeCluster.Request(), LIMIT_MS)
                    .get()
                    .clusterId();
        }
    }

    private static String send(BrokerServer peer, PeerSecurity security) throws Exception {
        try (NetworkBrokerClient client =
                new NetworkBrokerClient(
                        Sockets.FASTEST,
                        security,
                        System::nanoTime,
                        MemoryBudget.ofWholeHeap().buffers())) {
            PeerRequest<String> metadata =
                    new PeerRequest<>(
                            "Metadata",
                            OptionalInt.empty(),
                            LIMIT_MS,
                            id -> ByteBuffer.wrap(HexFormat.of().parseHex(METADATA)).putInt(8, id),
                            (_, _) -> "served");
            return client.send(
                            Lane.kafka("test", "test-peer", 1 << 20),
                            Route.to(peer.clientAddress()),
                            metadata)
                    .exceptionally(Throwable::toString)
                    .get();
        }
    }
}
