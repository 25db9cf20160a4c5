package io.mlog.cluster.gossip.wire;

import static io.mlog.fixtures.Await.eventually;

import io.mlog.cluster.net.BoundPort;
import io.mlog.cluster.net.ClusterKey;
import io.mlog.cluster.net.Sealing;
import io.mlog.core.membership.OtherCluster;
import io.mlog.model.HostPort;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** A transport on a free port of loopback, with all that came to it. */
final class RecordingTransport implements TransportListener, AutoCloseable {
    final GossipTransport transport;
    final List<GossipMessage> messages = new CopyOnWriteArrayList<>();
    final List<HostPort> broken = new CopyOnWriteArrayList<>();
    final List<Refusal> refusals = new CopyOnWriteArrayList<>();
    volatile boolean sendsPings = true;
    private final String clusterId;

    private RecordingTransport(String clusterId, BoundPort port, String... keys) {
        this.clusterId = clusterId;
        transport =
                new GossipTransport(
                        port,
                        new WireSettings(
                                port.address(),
                                Sealing.required(Arrays.stream(keys).map(ClusterKey::of).toList())),
                        this);
        transport.start().block();
    }

    static RecordingTransport of(String clusterId, String... keys) throws IOException {
        return at(new HostPort("127.0.0.1", 0), clusterId, keys);
    }

    static RecordingTransport at(HostPort address, String clusterId, String... keys)
            throws IOException {
        return new RecordingTransport(clusterId, BoundPort.bind(address, "--bind-addr"), keys);
    }

    HostPort address() {
        return transport.settings().advertised();
    }

    /** Sends a message that names its sender; returns when the network has it. */
    void sendTo(RecordingTransport other) throws Exception {
        introduceTo(other.address()).get(30, TimeUnit.SECONDS);
    }

    /** Likewise, to someone who refuses it: perhaps before all of it is sent. */
    void sendInVain(HostPort other) {
        var _ = introduceTo(other);
    }

    private CompletableFuture<Void> introduceTo(HostPort other) {
        return transport.contact(other, new Packet.TagsRequest(boot()));
    }

    BootIdentity boot() {
        return new BootIdentity("node-1", 1, address());
    }

    void awaitLetterOf(RecordingTransport sender) throws Exception {
        eventually(
                "a message of " + sender.address(),
                () ->
                        messages.stream()
                                .anyMatch(message -> message.sender().equals(sender.address())));
    }

    void awaitRefusal(Refusal refusal) throws Exception {
        eventually(refusal + " among " + refusals, () -> refusals.contains(refusal));
    }

    /** The next connection to a port that only greets as a transport does. */
    static Socket greeted(ServerSocket server) throws IOException {
        Socket socket = server.accept();
        Handshake.of(false).write(socket.getOutputStream());
        var _ = Handshake.read(new DataInputStream(socket.getInputStream()));
        return socket;
    }

    @Override
    public String clusterId() {
        return clusterId;
    }

    @Override
    public Optional<Packet> admit(GossipMessage message) {
        messages.add(message);
        return Optional.of(message.packet());
    }

    @Override
    public void sending(Packet packet) {
        // Of no interest here.
    }

    @Override
    public void attempted(HostPort peer, boolean accepted) {
        // Of no interest here.
    }

    @Override
    public boolean sendsPings() {
        return sendsPings;
    }

    @Override
    public void broken(HostPort peer) {
        broken.add(peer);
    }

    @Override
    public void refused(HostPort peer, Refusal refusal) {
        refusals.add(refusal);
    }

    @Override
    public void otherCluster(OtherCluster other) {
        // Of no interest here.
    }

    @Override
    public void close() {
        transport.close();
    }
}
