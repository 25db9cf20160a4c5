package io.mlog.cluster.raft.rpc;

import io.mlog.core.controller.PingWait;
import io.mlog.core.metadata.quorum.Pings;
import io.mlog.model.HostPort;
import io.mlog.model.PeerId;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pings over the Raft port. The witness connects and ends its output. The kernel of a frozen
 * process still accepts that connection, but only a running process closes it. Any thread.
 *
 * <p>A node announces its expected pause in an extra Protobuf field of each append request and
 * response. Releases without pings ignore that field, and do not send it.
 *
 * <table>
 * <caption>The call PING</caption>
 * <tr><td>request</td><td>the receiver as in {@link QuorumCodec}, suspect (text), timeout in ms (8)</td></tr>
 * <tr><td>reply</td><td>the name of the result, in UTF-8</td></tr>
 * </table>
 */
public final class SocketPings implements Pings {
    private static final Logger LOG = LoggerFactory.getLogger(SocketPings.class);
    private static final int PAUSE_FIELD = 2000;
    private static final long TICK_MS = 20;
    private static final long MAX_TIMEOUT_MS = 60_000;
    private static final long CALL_MARGIN_MS = 1000;

    private final UUID group;
    private final PeerId self;
    private final PeerLines lines;
    private final Map<PeerId, Long> pausesMs = new ConcurrentHashMap<>();

    public SocketPings(UUID group, PeerId self, PeerLines lines) {
        this.group = group;
        this.self = self;
        this.lines = lines;
    }

    @Override
    public void ping(PeerId witness, PeerId suspect, long timeoutMs, Consumer<Result> done) {
        Thread.ofVirtual()
                .name("raft-ping")
                .start(() -> done.accept(result(witness, suspect, timeoutMs)));
    }

    @Override
    public OptionalLong announcedPauseMs(PeerId peer) {
        Long pauseMs = pausesMs.get(peer);
        return pauseMs == null ? OptionalLong.empty() : OptionalLong.of(pauseMs);
    }

    /** The field that announces this node's pause. */
    static UnknownFieldSet announcement() {
        return UnknownFieldSet.newBuilder()
                .mergeVarintField(PAUSE_FIELD, (int) CollectorPause.expectedMs())
                .build();
    }

    /** Takes the peer's announcement from an append request or response. */
    void received(PeerId peer, Message append) {
        List<Long> announced = append.getUnknownFields().getField(PAUSE_FIELD).getVarintList();
        if (announced.isEmpty()) {
            pausesMs.remove(peer);
        } else {
            pausesMs.put(peer, announced.getFirst());
        }
    }

    /** Serves the call PING; blocks until the result is known. */
    ByteString witness(ByteString request) throws IOException {
        DataInputStream in = new DataInputStream(request.newInput());
        new QuorumCodec.Receiver(group, self).check(in, (_, _) -> {});
        PeerId suspect = PeerId.parse(in.readUTF());
        return ByteString.copyFromUtf8(
                result(self, suspect, Math.min(in.readLong(), MAX_TIMEOUT_MS)).name());
    }

    private Result result(PeerId witness, PeerId suspect, long timeoutMs) {
        try {
            return witness.equals(self)
                    ? pingDirectly(suspect, timeoutMs)
                    : pingThrough(witness, suspect, timeoutMs);
        } catch (IOException | RuntimeException e) {
            LOG.debug("{} could not ping {}", witness, suspect, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Result.INCONCLUSIVE;
    }

    private Result pingThrough(PeerId witness, PeerId suspect, long timeoutMs) throws IOException {
        ByteString.Output request = ByteString.newOutput();
        DataOutputStream out = new DataOutputStream(request);
        new QuorumCodec.Receiver(group, witness).writeTo(out);
        out.writeUTF(suspect.toString());
        out.writeLong(timeoutMs);
        int callMs = Math.toIntExact(timeoutMs + CALL_MARGIN_MS);
        return Result.valueOf(
                lines.call(witness, RaftCall.PING, request.toByteString(), callMs).toStringUtf8());
    }

    private Result pingDirectly(PeerId suspect, long timeoutMs)
            throws IOException, InterruptedException {
        HostPort address = lines.addressOf(suspect).orElseThrow();
        try (SocketChannel channel = SocketChannel.open()) {
            channel.configureBlocking(false);
            if (channel.connect(new InetSocketAddress(address.host(), address.port()))) {
                channel.shutdownOutput();
            }
            PingWait wait = new PingWait(timeoutMs, TICK_MS, System.nanoTime() / 1_000_000);
            Optional<Result> result = Optional.empty();
            while (result.isEmpty()) {
                Thread.sleep(TICK_MS);
                result = wait.tick(hasResponded(channel), System.nanoTime() / 1_000_000);
            }
            return result.get();
        }
    }

    private static boolean hasResponded(SocketChannel channel) throws IOException {
        try {
            if (channel.isConnectionPending() && channel.finishConnect()) {
                channel.shutdownOutput();
            }
            return channel.isConnected() && channel.read(ByteBuffer.allocate(1)) != 0;
        } catch (NoRouteToHostException e) {
            return false; // A router reports a dead machine in this way. The channel is closed now.
        }
    }
}
