package io.mlog.broker.net;

import io.mlog.cluster.net.Acceptor;
import io.mlog.model.HostPort;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/**
 * Passes the gossip connections that the {@link Listener} accepts on to gossip, and knows whether
 * the same port serves clients. Any thread.
 */
public final class GossipPort implements Acceptor {
    /** Connections that may wait for gossip to start, like a socket's backlog. */
    private static final int BACKLOG = 64;

    private final Deque<Socket> waiting = new ArrayDeque<>(); // guarded by this
    private final CompletableFuture<Boolean> servesClients = new CompletableFuture<>();
    private final InetSocketAddress resolved;
    private volatile HostPort address;
    private boolean closed; // guarded by this

    /** The port for the value of {@code bind-addr}. May ask the system's resolver. */
    public GossipPort(HostPort address) {
        this.address = address;
        this.resolved = new InetSocketAddress(address.host(), 0);
    }

    /** Decides whether clients are served. Only the first call counts. */
    public void serveClients(boolean yes) {
        servesClients.complete(yes);
    }

    /** False also before the decision. */
    public boolean servesClients() {
        return servesClients.getNow(false);
    }

    CompletableFuture<Boolean> decision() {
        return servesClients;
    }

    /** False where a named listener has opened the port on more interfaces than bind-addr names. */
    boolean takesGossipAt(SocketAddress local) {
        InetAddress configured = resolved.getAddress();
        return configured != null
                && (configured.isAnyLocalAddress()
                        || (local instanceof InetSocketAddress reached
                                && configured.equals(reached.getAddress())));
    }

    void bound(int port) {
        address = new HostPort(address.host(), port);
    }

    /** Returns false if the connection is not taken, and must be closed. */
    synchronized boolean offer(Socket connection) {
        if (closed || waiting.size() == BACKLOG) {
            return false;
        }
        waiting.add(connection);
        notifyAll();
        return true;
    }

    @Override
    public HostPort address() {
        return address;
    }

    @Override
    public synchronized Socket accept() throws IOException {
        try {
            while (waiting.isEmpty() && !closed) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
        if (closed) {
            throw new SocketException("the gossip port is closed");
        }
        return waiting.remove();
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        notifyAll();
        while (!waiting.isEmpty()) {
            waiting.remove().close();
        }
    }
}
