package io.mlog.cluster.gossip.wire;

import io.mlog.model.HostPort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages to one address: a bounded queue and the thread that sends from it, over a
 * connection made when needed. A message that cannot be sent is lost; gossip repeats itself. The
 * thread is a platform thread because a name lookup would block the carrier of a virtual one.
 */
final class PeerLine {
    static final int MAX_WAITING = 128;
    static final long IDLE_MS = 60_000;

    /** The services that a line needs from its owner. */
    interface Owner extends PeerLink.Owner {
        /** Whether the line may end because it was idle; no message follows a true. */
        boolean retire(PeerLine line);
    }

    /**
     * @param afresh whether to replace a connection that is not young
     */
    private record Outgoing(byte[] message, boolean afresh, CompletableFuture<Void> sent) {}

    private final HostPort peer;
    private final Owner owner;
    private final BlockingQueue<Outgoing> waiting = new ArrayBlockingQueue<>(MAX_WAITING);
    private volatile boolean closed;
    private volatile @Nullable PeerLink link;
    private final Thread thread;

    PeerLine(HostPort peer, Owner owner) {
        this.peer = peer;
        this.owner = owner;
        this.thread =
                Thread.ofPlatform().daemon().name("mlog-gossip-to-" + peer).unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    HostPort peer() {
        return peer;
    }

    boolean isIdle() {
        return waiting.isEmpty();
    }

    /**
     * Completes when the message was given to the network; fails when that was not possible.
     *
     * @param afresh whether to replace a connection that is not young, even when it is stuck
     */
    CompletableFuture<Void> send(byte[] message, boolean afresh) {
        Outgoing outgoing = new Outgoing(message, afresh, new CompletableFuture<>());
        PeerLink present = link;
        if (afresh && present != null && present.isStuck()) {
            present.close();
        }
        if (!waiting.offer(outgoing)) {
            outgoing.sent.completeExceptionally(
                    new IOException(
                            "%d messages to %s are already queued".formatted(MAX_WAITING, peer)));
        }
        return outgoing.sent;
    }

    /** Ends the thread; waiting messages are lost. */
    void close() {
        closed = true;
        thread.interrupt();
        drop();
    }

    void awaitEnd(long ms) throws InterruptedException {
        thread.join(ms);
    }

    private void run() {
        try {
            while (!closed) {
                Outgoing next = waiting.poll(IDLE_MS, TimeUnit.MILLISECONDS);
                if (next != null) {
                    deliver(next);
                } else if (owner.retire(this)) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            closed = true;
            drop();
            failWaiting(new IOException("the connection to " + peer + " was closed"));
        }
    }

    private void deliver(Outgoing outgoing) {
        try {
            connected(outgoing.afresh).write(outgoing.message);
            outgoing.sent.complete(null);
        } catch (IOException | RuntimeException e) {
            drop();
            outgoing.sent.completeExceptionally(e);
            failWaiting(e);
        }
    }

    private PeerLink connected(boolean afresh) throws IOException {
        PeerLink present = link;
        if (present != null && present.isOpen() && !(afresh && !present.isYoung())) {
            return present;
        }
        drop();
        PeerLink fresh = new PeerLink(peer, owner);
        link = fresh;
        if (closed) {
            fresh.close();
        }
        fresh.open();
        return fresh;
    }

    private void drop() {
        PeerLink present = link;
        if (present != null) {
            present.close();
        }
    }

    private void failWaiting(Exception cause) {
        List<Outgoing> lost = new ArrayList<>();
        waiting.drainTo(lost);
        lost.forEach(each -> each.sent.completeExceptionally(cause));
    }
}
