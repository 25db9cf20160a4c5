package io.mlog.cluster.raft.rpc;

import io.mlog.cluster.net.Sealing;
import io.mlog.model.HostPort;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection to one lane of one peer: one call at a time. It is opened when first needed
 * and again after a failure, each time to the peer's present address. Any thread; calls queue on a
 * lock.
 */
final class PeerConnection implements Closeable {
    /** The present address of the peer. */
    @FunctionalInterface
    interface Whereabouts {
        HostPort now() throws IOException;
    }

    private static final int MOST_CONNECT_MS = 1000;

    /**
     * Well below the time after which the peer closes an idle connection, so that no call meets a
     * closed one.
     */
    private static final long MOST_IDLE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final Whereabouts whereabouts;
    private final Sealing sealing;
    private final Runnable lost;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable Link link; // Guarded by the lock; of no use once its socket is closed.
    private volatile @Nullable Socket socket; // Of the link, or of the one that is being made.
    private volatile boolean closed;

    /**
     * @param lost called when a connection broke or could not be made
     */
    PeerConnection(Whereabouts whereabouts, Sealing sealing, Runnable lost) {
        this.whereabouts = whereabouts;
        this.sealing = sealing;
        this.lost = lost;
    }

    /**
     * The peer's response. Fails with {@link NotSentException} when the request certainly did not
     * reach it, and with the peer's message when the peer failed.
     *
     * @param timeoutMs bounds the wait for an earlier call, for the connection, and for the
     *     response
     */
    ByteString call(RaftCall call, ByteString request, int timeoutMs) throws IOException {
        awaitTurn(call, timeoutMs);
        try {
            return connected(timeoutMs).call(call, request, timeoutMs);
        } catch (NotSentException e) {
            throw e;
        } catch (RejectedByPeerException e) {
            dropIfElsewhere();
            throw e;
        } catch (SocketTimeoutException e) {
            drop();
            // Not an InterruptedIOException, after which Ratis would take the peer for a new one.
            throw new TimeoutIOException(
                    "no response to %s within %d ms".formatted(call, timeoutMs), e);
        } catch (IOException e) {
            drop();
            lost.run();
            throw e;
        } finally {
            lock.unlock();
        }
    }

    /** Fails a call that is waiting for its response; the next one connects again. */
    void drop() {
        Socket present = socket;
        if (present != null) {
            try {
                present.close();
            } catch (IOException e) {
                // A failed close of an abandoned socket loses nothing.
            }
        }
    }

    /** Fails a call that is waiting, and every later one. */
    @Override
    public void close() {
        closed = true;
        drop();
    }

    /**
     * Another node responds where the peer was, such as this one itself at a loopback address with
     * which the peer founded the cluster.
     */
    private void dropIfElsewhere() throws IOException {
        Link present = link;
        if (present != null && !present.address.equals(whereabouts.now())) {
            drop();
        }
    }

    private void awaitTurn(RaftCall call, int timeoutMs) throws IOException {
        try {
            if (!lock.tryLock(timeoutMs, TimeUnit.MILLISECONDS)) {
                throw new NotSentException(
                        "%s waited %d ms for an earlier call".formatted(call, timeoutMs));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotSentException(call + " was interrupted");
        }
    }

    private Link connected(int timeoutMs) throws NotSentException {
        Link present = link;
        if (present != null
                && !present.socket.isClosed()
                && !present.isIdleFor(MOST_IDLE_NANOS)
                && present.frames.isAllowedBy(sealing)) {
            return present;
        }
        try {
            Link fresh = greeted(whereabouts.now(), timeoutMs);
            link = fresh;
            return fresh;
        } catch (IOException e) {
            drop();
            if (closed) {
                throw new NotSentException("the connection was closed");
            }
            lost.run();
            throw new NotSentException("no connection", e);
        }
    }

    private Link greeted(HostPort address, int timeoutMs) throws IOException {
        if (sealing.hasKey()) {
            Socket first = connect(address, timeoutMs);
            Optional<RaftFrames> sealed =
                    RaftGreeting.offerSealed(first, sealing.keys().getFirst(), timeoutMs);
            if (sealed.isPresent()) {
                return new Link(address, first, sealed.get());
            }
            if (!sealing.allowsClear()) {
                throw new IOException(
                        address
                                + " did not accept an encrypted connection: it has no --cluster-key, or is stopping");
            }
        }
        Socket clear = connect(address, timeoutMs);
        return new Link(address, clear, RaftGreeting.offerClear(clear));
    }

    private Socket connect(HostPort address, int timeoutMs) throws IOException {
        drop();
        Socket fresh = new Socket();
        socket = fresh;
        if (closed) {
            fresh.close();
        }
        fresh.setTcpNoDelay(true);
        fresh.connect(
                new InetSocketAddress(address.host(), address.port()),
                Math.min(timeoutMs, MOST_CONNECT_MS));
        return fresh;
    }

    /** The peer is alive and responded that it failed. */
    private static final class RejectedByPeerException extends IOException {
        private static final long serialVersionUID = 1L;

        RejectedByPeerException(String sentence) {
            super(sentence);
        }
    }

    private static final class Link {
        private final HostPort address;
        private final Socket socket;
        private final RaftFrames frames;
        private long usedNanos = System.nanoTime(); // Owned by the thread that holds the lock.

        Link(HostPort address, Socket socket, RaftFrames frames) {
            this.address = address;
            this.socket = socket;
            this.frames = frames;
        }

        boolean isIdleFor(long nanos) {
            return System.nanoTime() - usedNanos > nanos;
        }

        ByteString call(RaftCall call, ByteString request, int timeoutMs) throws IOException {
            socket.setSoTimeout(timeoutMs);
            frames.write(call.number(), request);
            byte[] reply = frames.read();
            usedNanos = System.nanoTime();
            if (reply[0] != RaftFrames.DONE) {
                throw new RejectedByPeerException(
                        new String(reply, 1, reply.length - 1, StandardCharsets.UTF_8));
            }
            return ByteString.copyFrom(reply, 1, reply.length - 1);
        }
    }
}
