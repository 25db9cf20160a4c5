package io.mlog.cluster.raft.rpc;

import io.mlog.cluster.net.RateLimitedLog;
import io.mlog.cluster.net.Sealing;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Serves the Raft port: one platform thread accepts, one virtual thread per connection answers its
 * calls in order. At most {@link #MAX_CONNECTIONS}; a peer that sends nothing for {@link #IDLE_MS},
 * uses another protocol or sends a frame out of bounds is disconnected. A stranger, who has not
 * finished the {@link RaftGreeting}, has {@link #GREETING_MS} for it; of more than {@link
 * #MAX_STRANGERS} the oldest goes, so that they keep no node out.
 */
final class RaftListener implements Closeable {
    static final int MAX_CONNECTIONS = 256;
    static final int MAX_STRANGERS = 64;
    static final int GREETING_MS = 5_000;
    static final int IDLE_MS = 300_000;

    private static final Logger LOG = LoggerFactory.getLogger(RaftListener.class);

    private final RaftPort port;
    private final Sealing sealing;
    private final Supplier<RaftSession> sessions;
    private final TransportEvents events;
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    private final Queue<Socket> strangers = new ArrayBlockingQueue<>(MAX_STRANGERS);
    private final RateLimitedLog complaints = new RateLimitedLog(LOG, System::nanoTime);
    private volatile boolean closed;

    /**
     * @param sessions creates the object that answers the calls of a connection
     */
    RaftListener(
            RaftPort port,
            Sealing sealing,
            Supplier<RaftSession> sessions,
            TransportEvents events) {
        this.port = port;
        this.sealing = sealing;
        this.sessions = sessions;
        this.events = events;
    }

    void start() {
        Thread.ofPlatform().name("raft-accept").daemon().start(this::acceptAll);
    }

    /** Stops accepting and closes all connections; the port is free when this returns. */
    @Override
    public void close() throws IOException {
        closed = true;
        port.close();
        connections.forEach(RaftListener::closeQuietly);
    }

    private void acceptAll() {
        while (!closed) {
            try {
                admit(port.accept());
            } catch (IOException e) {
                if (!closed) {
                    LOG.warn(
                            "cannot accept a connection on Raft port {}: {}",
                            port.address(),
                            e.toString());
                    pause();
                }
            }
        }
    }

    private void admit(Socket socket) {
        connections.add(socket);
        if (closed || connections.size() > MAX_CONNECTIONS) {
            connections.remove(socket);
            closeQuietly(socket);
            return;
        }
        while (!strangers.offer(socket)) {
            Socket oldest = strangers.poll();
            if (oldest != null) {
                connections.remove(oldest);
                closeQuietly(oldest);
            }
        }
        Thread.ofPlatform().name("raft-greeting").daemon().start(() -> greet(socket));
    }

    /**
     * Closing a connection that ends before its greeting is the response to a {@linkplain
     * SocketPings ping}. That needs a platform thread, because file I/O or computation can occupy
     * all carriers of virtual threads.
     */
    private void greet(Socket socket) {
        boolean served = false;
        try {
            socket.setTcpNoDelay(true);
            RaftFrames frames = RaftGreeting.accept(socket, sealing, GREETING_MS);
            Thread.ofVirtual().name("raft-peer").start(() -> serve(socket, frames));
            served = true;
        } catch (RaftGreeting.RefusedException e) {
            complain(socket, e);
        } catch (IOException e) {
            LOG.debug("raft peer {} did not finish its greeting", socket.getRemoteSocketAddress());
        } finally {
            strangers.remove(socket);
            if (!served) {
                connections.remove(socket);
                closeQuietly(socket);
            }
        }
    }

    private void serve(Socket socket, RaftFrames frames) {
        RaftSession session = sessions.get();
        try (socket) {
            converse(socket, frames, session);
        } catch (RaftGreeting.RefusedException e) {
            complain(socket, e);
        } catch (EOFException e) {
            LOG.debug("raft peer {} left", socket.getRemoteSocketAddress());
        } catch (IOException e) {
            if (!closed) {
                // Only a leader is worth a line: strangers could fill the log.
                LOG.atLevel(session.leader().isPresent() ? Level.INFO : Level.DEBUG)
                        .log(
                                "raft peer {} is disconnected: {}",
                                socket.getRemoteSocketAddress(),
                                e.getMessage());
            }
        } finally {
            connections.remove(socket);
            if (!closed) {
                session.leader().ifPresent(events::leaderHungUp);
            }
        }
    }

    private void converse(Socket socket, RaftFrames frames, RaftSession session)
            throws IOException {
        socket.setSoTimeout(IDLE_MS);
        while (!closed) {
            byte[] frame = frames.read();
            if (!frames.isAllowedBy(sealing)) {
                throw new RaftGreeting.RefusedException(RaftGreeting.IN_CLEAR);
            }
            answer(session, frame, frames);
        }
    }

    private void complain(Socket socket, RaftGreeting.RefusedException why) {
        String host = socket.getInetAddress().getHostAddress();
        complaints.warn(
                host + why.getMessage(),
                "rejected a Raft connection from %s:%d: %s"
                        .formatted(host, socket.getPort(), why.getMessage()));
    }

    private static void answer(RaftSession session, byte[] frame, RaftFrames frames)
            throws IOException {
        ByteString reply;
        try {
            reply = session.answer(frame);
        } catch (IOException | RuntimeException e) {
            frames.writeFailure(e.toString());
            return;
        }
        frames.write(RaftFrames.DONE, reply);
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
