package io.mlog.cluster.raft.rpc;

import io.mlog.cluster.net.BoundPort;
import io.mlog.model.HostPort;
import java.io.IOException;
import java.net.Socket;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The bound port of {@code --raft-addr}. Any thread. */
public final class RaftPort implements AutoCloseable {
    private final BoundPort port;
    private volatile Consumer<OtherQuorum> otherQuorums = _ -> {};
    private volatile @Nullable OtherQuorum lastOther;

    private RaftPort(BoundPort port) {
        this.port = port;
    }

    /**
     * Binds an address.
     *
     * @param wanted port 0 takes any free one
     * @throws IOException as {@link BoundPort#bind}
     */
    public static RaftPort bind(HostPort wanted) throws IOException {
        return new RaftPort(BoundPort.bind(wanted, "--raft-addr"));
    }

    /** The address as given, with the port that was bound. */
    public HostPort address() {
        return port.address();
    }

    /**
     * Reports each request of another cluster for this broker's node ID, beginning with the last
     * one before this call. The listener runs on the connection's thread.
     */
    public void reportOtherQuorums(Consumer<OtherQuorum> listener) {
        otherQuorums = listener;
        OtherQuorum last = lastOther;
        if (last != null) {
            listener.accept(last);
        }
    }

    void calledBy(OtherQuorum other) {
        lastOther = other;
        otherQuorums.accept(other);
    }

    /** The next connection; blocks. Fails once closed. */
    Socket accept() throws IOException {
        return port.accept();
    }

    @Override
    public void close() throws IOException {
        port.close();
    }
}
