package io.mlog.cluster.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.cluster.net.Sealing;
import io.mlog.model.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

/** A connection to a peer that another node may be mistaken for. */
class PeerConnectionTest {
    private static final int LIMIT_MS = 30_000;

    @Test
    void aPeerThatIsElsewhereIsNotAskedWhereItWas() throws Exception {
        try (Peer another = new Peer("this is node log2 and not node-1");
                Peer wanted = new Peer("")) {
            AtomicReference<HostPort> where = new AtomicReference<>(another.address());
            try (PeerConnection connection =
                    new PeerConnection(where::get, Sealing.NONE, () -> {})) {
                assertThatThrownBy(() -> ask(connection)).hasMessageContaining("and not node-1");
                where.set(wanted.address());
                assertThatThrownBy(() -> ask(connection)).hasMessageContaining("and not node-1");
                assertThat(ask(connection)).isEqualTo(ByteString.copyFromUtf8("here"));
            }
        }
    }

    private static ByteString ask(PeerConnection connection) throws IOException {
        return connection.call(RaftCall.WHO_LEADS, ByteString.EMPTY, LIMIT_MS);
    }

    /** Answers every request of its one caller: with a refusal, unless that is empty. */
    private record Peer(ServerSocket socket) implements AutoCloseable {
        Peer(String refusal) throws IOException {
            this(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            Thread.ofVirtual().start(() -> answer(refusal));
        }

        private void answer(String refusal) {
            try (Socket caller = socket.accept()) {
                RaftFrames frames = RaftGreeting.accept(caller, Sealing.NONE, LIMIT_MS);
                while (true) {
                    frames.read();
                    if (refusal.isEmpty()) {
                        frames.write(RaftFrames.DONE, ByteString.copyFromUtf8("here"));
                    } else {
                        frames.writeFailure(refusal);
                    }
                }
            } catch (IOException e) {
                // The caller has left, or nobody came.
            }
        }

        HostPort address() {
            return new HostPort(socket.getInetAddress().getHostAddress(), socket.getLocalPort());
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
