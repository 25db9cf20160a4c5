package io.mlog.cluster.gossip.wire;

import io.mlog.cluster.net.Acceptor;
import io.mlog.cluster.net.RateLimitedLog;
import io.mlog.cluster.net.TimedInput;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the gossip port: one platform thread accepts, one virtual thread per connection reads its
 * messages. Bounds: {@link #MAX_CONNECTIONS} at a time, of which {@link #MAX_STRANGERS} may be
 * strangers, which have not yet sent an accepted message; a stranger has {@link #STRANGER_MS} for
 * its first one. A client that breaks the protocol gets the reason as one byte and is disconnected.
 */
final class GossipListener {
    static final int MAX_CONNECTIONS = 1024;
    static final int MAX_STRANGERS = 64;
    static final int STRANGER_MS = 5_000;
    static final int IDLE_MS = 300_000;

    private static final int LINGER_MS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger(GossipListener.class);

    /** The owner of the received messages. */
    interface Context {
        WireSettings settings();

        String clusterId();

        /** Whether this node itself sent a handshake with these bytes. */
        boolean isOurs(byte[] random);

        void take(GossipMessage message);

        /** A message of another cluster is about to be rejected. */
        void otherCluster(GossipMessage message, boolean authenticated);
    }

    private final Acceptor port;
    private final Context context;
    private final RateLimitedLog complaints = new RateLimitedLog(LOG, System::nanoTime);
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    private final Set<Socket> strangers = ConcurrentHashMap.newKeySet();
    private final Thread thread =
            Thread.ofPlatform().daemon().name("mlog-gossip-accept").unstarted(this::acceptAll);
    private volatile boolean closed;

    GossipListener(Acceptor port, Context context) {
        this.port = port;
        this.context = context;
    }

    void start() {
        thread.start();
    }

    /** Stops accepting, closes all connections and frees the port. */
    void close() throws IOException {
        closed = true;
        port.close();
        connections.forEach(GossipListener::closeQuietly);
    }

    void awaitEnd() throws InterruptedException {
        thread.join(LINGER_MS);
    }

    private void acceptAll() {
        while (!closed) {
            try {
                admit(port.accept());
            } catch (IOException e) {
                if (!closed) {
                    LOG.warn(
                            "cannot accept a connection on gossip port {}: {}",
                            port.address(),
                            e.toString());
                    pause();
                }
            }
        }
    }

    private void admit(Socket socket) {
        if (connections.size() >= MAX_CONNECTIONS || strangers.size() >= MAX_STRANGERS) {
            complaints.warn(
                    "crowded",
                    "rejected gossip from %s: too many connections (%d open, %d from unidentified peers)"
                            .formatted(peer(socket), connections.size(), strangers.size()));
            closeQuietly(socket);
            return;
        }
        connections.add(socket);
        strangers.add(socket);
        if (closed) {
            closeQuietly(socket);
        }
        Thread.ofVirtual().name("gossip-peer").start(() -> serve(socket));
    }

    private void serve(Socket socket) {
        try (socket) {
            TimedInput input = new TimedInput(socket, STRANGER_MS);
            try {
                converse(socket, input);
            } catch (RefusedException e) {
                refuse(socket, input, e);
            }
        } catch (EOFException e) {
            LOG.debug("gossip peer {} left", peer(socket));
        } catch (IOException e) {
            LOG.debug("gossip peer {} is disconnected: {}", peer(socket), e.toString());
        } finally {
            strangers.remove(socket);
            connections.remove(socket);
        }
    }

    private void converse(Socket socket, TimedInput input) throws IOException {
        socket.setTcpNoDelay(true);
        DataInputStream in = new DataInputStream(new BufferedInputStream(input));
        Handshake ours = Handshake.of(context.settings().sealing().hasKey());
        ours.write(socket.getOutputStream());
        IncomingMessages messages = new IncomingMessages(ours, Handshake.read(in), context);
        while (!closed) {
            GossipMessage message = messages.next(Frames.read(in));
            strangers.remove(socket);
            context.take(message);
            input.expectWithin(IDLE_MS);
        }
    }

    private void refuse(Socket socket, TimedInput input, RefusedException refused)
            throws IOException {
        if (refused.refusal() != Refusal.OURSELVES) {
            complaints.warn(
                    socket.getInetAddress().getHostAddress() + refused.refusal().name(),
                    "rejected gossip from %s: %s".formatted(peer(socket), refused.getMessage()));
        }
        socket.getOutputStream().write(refused.refusal().number());
        socket.shutdownOutput();
        // Unread bytes at the close of a socket would make it drop the refusal byte.
        input.expectWithin(LINGER_MS);
        byte[] waste = new byte[1024];
        while (input.read(waste, 0, waste.length) >= 0) {
            // Reads until the other end closes or the time is over.
        }
    }

    private static String peer(Socket socket) {
        return socket.getRemoteSocketAddress() instanceof InetSocketAddress address
                ? address.getAddress().getHostAddress() + ":" + address.getPort()
                : "a disconnected peer";
    }

    /** Prevents a busy loop when the process is out of file descriptors. */
    private static void pause() {
        try {
            Thread.sleep(100);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("closing a connection failed", e);
        }
    }
}
