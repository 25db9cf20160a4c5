package io.mlog.cluster.raft.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.cluster.net.ClusterKey;
import io.mlog.cluster.net.Sealing;
import io.mlog.model.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

/** The greeting against ends that do not keep to it. */
class RaftGreetingTest {
    private static final ClusterKey KEY = ClusterKey.of("one-key-of-22-characters");
    private static final int LIMIT_MS = 30_000;

    @Test
    void aGreetingThatNeverEndsIsGivenUp() throws Exception {
        try (ServerSocket port = port();
                Socket client = to(port);
                Socket server = port.accept()) {
            client.getOutputStream().write("mlograf2, random bytes, half a proof".getBytes(UTF_8));
            assertThatThrownBy(
                            () -> RaftGreeting.accept(server, Sealing.required(List.of(KEY)), 100))
                    .isInstanceOf(SocketTimeoutException.class);
        }
    }

    @Test
    void aServerThatCannotProveTheKeyGetsNoCall() throws Exception {
        try (ServerSocket port = port();
                Socket client = to(port);
                Socket server = port.accept()) {
            server.getOutputStream().write(new byte[32]);
            assertThatThrownBy(() -> RaftGreeting.offerSealed(client, KEY, LIMIT_MS))
                    .hasMessageContaining("did not prove");
        }
    }

    @Test
    void aSealedCallCannotBeReadOnItsWayNorSentBackAsTheReply() throws Exception {
        try (ServerSocket port = port();
                Socket client = to(port);
                Socket server = port.accept();
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<RaftFrames> accepted =
                    threads.submit(() ->
                            RaftGreeting.accept(server, Sealing.required(List.of(KEY)), LIMIT_MS));
            RaftFrames frames = RaftGreeting.offerSealed(client, KEY, LIMIT_MS).orElseThrow();
            accepted.get();
            frames.write(0, ByteString.copyFromUtf8("credentials"));
            client.shutdownOutput();

            byte[] sent = server.getInputStream().readAllBytes();
            assertThat(new String(sent, StandardCharsets.ISO_8859_1)).doesNotContain("credentials");
            server.getOutputStream().write(sent);
            assertThatThrownBy(frames::read).hasMessageContaining("modified, replayed or dropped");
        }
    }

    @Test
    void aCallThatWaitsForTheGreetingEndsWhenItsConnectionIsDropped() throws Exception {
        try (ServerSocket port = port();
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                PeerConnection connection =
                        new PeerConnection(
                                () ->
                                        new HostPort(
                                                port.getInetAddress().getHostAddress(),
                                                port.getLocalPort()),
                                Sealing.required(List.of(KEY)),
                                () -> {})) {
            Future<ByteString> call =
                    threads.submit(() ->
                            connection.call(
                                    RaftCall.WHO_LEADS, ByteString.EMPTY, Integer.MAX_VALUE));
            try (Socket _ = port.accept()) {
                connection.drop();
                assertThatThrownBy(call::get).hasCauseInstanceOf(NotSentException.class);
            }
        }
    }

    private static ServerSocket port() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    private static Socket to(ServerSocket port) throws IOException {
        return new Socket(port.getInetAddress(), port.getLocalPort());
    }
}
