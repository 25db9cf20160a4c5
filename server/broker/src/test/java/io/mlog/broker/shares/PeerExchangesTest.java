package io.mlog.broker.shares;

import static io.mlog.fixtures.Await.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.mlog.broker.config.BrokerConfig;
import io.mlog.broker.net.PeerSecurity;
import io.mlog.broker.net.Sockets;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Requests to a server socket on which the test plays the other broker. Each frame is a number. */
final class PeerExchangesTest {
    private static final int PATIENCE_MS = 30_000;
    private static final long NEVER_MS = 3_600_000;
    private static final PeerSecurity PLAINTEXT =
            new PeerSecurity(BrokerConfig.ofFlags(), Optional.empty());

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    private final HostPort address = new HostPort("127.0.0.1", server.getLocalPort());
    private PeerExchanges peers = start(NEVER_MS);

    PeerExchangesTest() throws IOException {
        server.setSoTimeout(PATIENCE_MS);
    }

    @AfterEach
    void stop() throws IOException {
        peers.close();
        server.close();
    }

    @Test
    void pipelinedRequestsGetTheirResponsesInOrder() throws Exception {
        var responses = IntStream.range(0, 100).mapToObj(i -> send(0, i)).toList();

        try (Socket socket = accept()) {
            for (int i = 0; i < 100; i++) {
                assertThat(read(socket)).isEqualTo(i);
            }
            for (int i = 0; i < 100; i++) {
                write(socket, -i);
            }
            for (int i = 0; i < 100; i++) {
                assertThat(number(responses.get(i))).isEqualTo(-i);
            }
        }
    }

    @Test
    void aLaneDoesNotWaitForAnother() throws Exception {
        var slow = send(0, 1);
        try (Socket first = accept()) {
            assertThat(read(first)).isEqualTo(1);
            var quick = send(1, 2);
            try (Socket second = accept()) {
                write(second, read(second));

                assertThat(number(quick)).isEqualTo(2);
                assertThat(slow).isNotDone();
            }
        }
    }

    @Test
    void aBrokenConnectionFailsItsRequestsAndTheNextOneConnectsAgain() throws Exception {
        var answered = send(0, 1);
        var lost = send(0, 2);
        try (Socket socket = accept()) {
            write(socket, read(socket));
            assertThat(read(socket)).isEqualTo(2);
            assertThat(number(answered)).isEqualTo(1);
        }

        assertThat(failure(lost).code()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
        assertThat(failure(lost).reason()).contains(address.toString());
        assertNextRequestSucceeds();
    }

    @Test
    void silenceEndsTheConnectionSoThatALateResponseReachesNoOtherRequest() throws Exception {
        peers = start(1_000);
        var unanswered = send(0, 1);

        try (Socket socket = accept()) {
            assertThat(read(socket)).isEqualTo(1);
            assertThat(failure(unanswered).reason()).contains("no response within 1000 ms");
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
        var next = send(0, 2);
        try (Socket socket = accept()) {
            assertThat(read(socket)).isEqualTo(2);
            assertThat(failure(next).reason())
                    .as("the timeout applies again")
                    .contains("no response");
        }
    }

    @Test
    void theNumberOfPendingRequestsIsLimited() {
        var admitted =
                IntStream.range(0, PeerExchanges.MAX_PENDING).mapToObj(i -> send(0, i)).toList();

        assertThat(failure(send(0, -1)).reason()).contains("too many requests");
        assertThat(admitted).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void closingFailsPendingAndLaterRequests() throws Exception {
        var pending = send(0, 1);
        try (Socket socket = accept()) {
            assertThat(read(socket)).isEqualTo(1);

            peers.close();

            assertThat(failure(pending).code()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
            assertThat(failure(send(0, 2)).code()).isEqualTo(ErrorCode.NOT_READY);
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    /** A callback keeps the event loop busy, so that the requests are still in its queue. */
    @Test
    void requestsThatAreQueuedDuringTheCloseFailToo() throws Exception {
        CompletableFuture<Void> busy = new CompletableFuture<>();
        CompletableFuture<Void> resume = new CompletableFuture<>();
        var _ =
                send(0, 1)
                        .thenRun(() -> {
                            busy.complete(null);
                            resume.join();
                        });
        List<CompletableFuture<ByteBuffer>> queued = new ArrayList<>();
        Thread closer = new Thread(peers::close);
        try (Socket socket = accept()) {
            write(socket, read(socket));
            busy.get(PATIENCE_MS, TimeUnit.MILLISECONDS);
            queued.add(send(0, 2));
            queued.add(send(1, 3));
            closer.start();
            eventually(
                    "close waits for the event loop",
                    () -> closer.getState() == Thread.State.WAITING);
            queued.add(send(0, 4));
        } finally {
            resume.complete(null);
        }
        closer.join(PATIENCE_MS);

        assertThat(queued).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    private void assertNextRequestSucceeds() throws Exception {
        var next = send(0, 7);
        try (Socket socket = accept()) {
            write(socket, read(socket));
            assertThat(number(next)).isEqualTo(7);
        }
    }

    private static PeerExchanges start(long silenceMs) {
        return new PeerExchanges(Sockets.FASTEST, PLAINTEXT, silenceMs);
    }

    private CompletableFuture<ByteBuffer> send(int lane, int number) {
        return peers.exchange(address, lane, frame(number));
    }

    private Socket accept() throws IOException {
        Socket socket = server.accept();
        socket.setSoTimeout(PATIENCE_MS);
        return socket;
    }

    private static ByteBuffer frame(int number) {
        return ByteBuffer.allocate(8).putInt(Integer.BYTES).putInt(number).flip();
    }

    private static int read(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        assertThat(in.readInt()).as("length").isEqualTo(Integer.BYTES);
        return in.readInt();
    }

    private static void write(Socket socket, int number) throws IOException {
        byte[] bytes = new byte[8];
        frame(number).get(bytes);
        socket.getOutputStream().write(bytes);
    }

    private static int number(CompletableFuture<ByteBuffer> response) throws Exception {
        ByteBuffer payload = response.get(PATIENCE_MS, TimeUnit.MILLISECONDS);
        assertThat(payload.remaining()).isEqualTo(Integer.BYTES);
        return payload.getInt();
    }

    private static MlogException failure(CompletableFuture<ByteBuffer> response) {
        Throwable thrown = catchThrowable(() -> response.get(PATIENCE_MS, TimeUnit.MILLISECONDS));
        return assertThat(thrown).cause().asInstanceOf(type(MlogException.class)).actual();
    }
}
