package io.mlog.cluster.gossip.wire;

import io.mlog.cluster.net.AesGcmSealing;
import io.mlog.cluster.net.AesGcmSealing.Purpose;
import io.mlog.cluster.net.FrameCipher;
import io.mlog.cluster.net.Sealing;
import io.mlog.cluster.net.TimedInput;
import io.mlog.model.HostPort;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a peer. It carries messages to the peer; the peer sends nothing but the byte of
 * a refusal, or closes it. A virtual thread waits for either. One thread writes, any thread closes.
 */
final class PeerLink {
    static final int CONNECT_MS = 1_000;
    static final int GREETING_MS = 2_000;
    static final long YOUNG_MS = 2_000;
    static final long STUCK_MS = 2_000;

    /** The services that a connection needs from its owner. */
    interface Owner {
        WireSettings settings();

        /** From now on an incoming handshake with these bytes is our own. */
        void greeted(byte[] random);

        void forget(byte[] random);

        /** An attempt to connect has ended, before any handshake. */
        void attempted(HostPort peer, boolean accepted);

        /**
         * The peer has closed the connection, or it broke; not called when this node closed it
         * first. Called once, on a thread of the connection.
         */
        void ended(HostPort peer, Optional<Refusal> refusal);
    }

    /** The cause of the connection's end. */
    private enum End {
        CLOSED_HERE,
        CLOSED_OR_BROKEN_THERE
    }

    private final HostPort peer;
    private final Owner owner;
    private final Socket socket = new Socket();
    private final Handshake greeting;
    private volatile @Nullable DataOutputStream out;
    private FrameCipher sealing = FrameCipher.NONE;
    private final long madeNanos = System.nanoTime();
    private volatile long writingSinceNanos;
    private volatile boolean isWriting;
    private final AtomicReference<@Nullable End> end = new AtomicReference<>();

    PeerLink(HostPort peer, Owner owner) {
        this.peer = peer;
        this.owner = owner;
        this.greeting = Handshake.of(owner.settings().sealing().hasKey());
    }

    /** Connects and exchanges handshakes; blocks for {@link #CONNECT_MS} and the handshake. */
    void open() throws IOException {
        owner.greeted(greeting.random());
        try {
            socket.setTcpNoDelay(true);
            connect();
            sealing = greet(owner.settings().sealing());
            socket.setSoTimeout(0);
            out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        } catch (IOException | RuntimeException e) {
            close();
            owner.forget(greeting.random());
            throw e;
        }
        Thread.ofVirtual().name("gossip-end").start(this::awaitEnd);
    }

    private void connect() throws IOException {
        try {
            socket.connect(new InetSocketAddress(peer.host(), peer.port()), CONNECT_MS);
        } finally {
            owner.attempted(peer, socket.isConnected());
        }
    }

    boolean isOpen() {
        return out != null && !socket.isClosed();
    }

    /** Whether the connection was made a moment ago. */
    boolean isYoung() {
        return msSince(madeNanos) < YOUNG_MS;
    }

    /** Whether a write has been blocked for a while because the peer reads nothing. */
    boolean isStuck() {
        return isWriting && msSince(writingSinceNanos) >= STUCK_MS;
    }

    /** Blocks while the peer reads nothing. */
    void write(byte[] message) throws IOException {
        DataOutputStream open = out;
        if (open == null) {
            throw new IllegalStateException("the connection to " + peer + " was not opened");
        }
        writingSinceNanos = System.nanoTime();
        isWriting = true;
        try {
            Frames.write(open, sealing.seal(message));
        } catch (IOException e) {
            // The writing thread closes the connection now, maybe before the waiting thread has
            // noticed its end.
            ended(End.CLOSED_OR_BROKEN_THERE);
            throw e;

        } finally {
            isWriting = false;
        }
    }

    void close() {
        ended(End.CLOSED_HERE);
        closeSocket();
    }

    /** Only the first cause counts. */
    private void ended(End cause) {
        end.compareAndSet(null, cause);
    }

    /** A node that has the choice hears first whether the peer has a key. */
    private FrameCipher greet(Sealing wanted) throws IOException {
        DataInputStream in = new DataInputStream(new TimedInput(socket, GREETING_MS));
        Handshake ours = greeting;
        Handshake theirs;
        if (wanted.hasKey() && wanted.allowsClear()) {
            Handshake.writeBeginning(socket.getOutputStream());
            theirs = Handshake.read(in);
            ours = new Handshake(theirs.sealed(), greeting.random());
            ours.writeRest(socket.getOutputStream());
        } else {
            ours.write(socket.getOutputStream());
            theirs = Handshake.read(in);
        }
        return ours.sealed()
                ? AesGcmSealing.of(
                        Purpose.GOSSIP, wanted.keys().getFirst(), ours.random(), theirs.random())
                : FrameCipher.NONE;
    }

    private void awaitEnd() {
        int told = -1;
        try {
            told = socket.getInputStream().read();
        } catch (IOException e) {
            // An error ends the connection, too.
        }
        ended(End.CLOSED_OR_BROKEN_THERE);
        closeSocket();
        owner.forget(greeting.random());
        if (end.get() == End.CLOSED_OR_BROKEN_THERE) {
            owner.ended(peer, Refusal.of(told));
        }
    }

    private static long msSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    private void closeSocket() {
        try {
            socket.close();
        } catch (IOException e) {
            // A failed close of an abandoned socket loses nothing.
        }
    }
}
