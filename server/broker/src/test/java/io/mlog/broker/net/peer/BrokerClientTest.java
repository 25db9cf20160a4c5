package io.mlog.broker.net.peer;

import static io.mlog.fixtures.Await.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.mlog.broker.net.sockets.Sockets;
import io.mlog.config.BrokerConfig;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.features.client.Lane;
import io.mlog.features.client.PeerRequest;
import io.mlog.features.client.Route;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.ResponseCodec;
import io.mlog.services.memory.MemoryBudget;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Requests to a server socket on which the test plays the other broker. A Kafka frame is a
 * correlation ID and a number.
 */
final class BrokerClientTest {
    private static final int PATIENCE_MS = 30_000;
    private static final long NEVER_MS = 3_600_000;
    private static final PeerSecurity PLAINTEXT =
            new PeerSecurity(BrokerConfig.ofFlags(), Optional.empty());

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    private final HostPort address = new HostPort("127.0.0.1", server.getLocalPort());
    private final NetworkBrokerClient client =
            new NetworkBrokerClient(
                    Sockets.FASTEST,
                    PLAINTEXT,
                    System::nanoTime,
                    MemoryBudget.ofWholeHeap().buffers());
    private final Map<Socket, Integer> responsesSent = new HashMap<>();
    private Lane lane = Lane.kafka("test", "test-peer", 1024);
    private Route route = Route.to(address);
    private long timeoutMs = NEVER_MS;

    BrokerClientTest() throws IOException {
        server.setSoTimeout(PATIENCE_MS);
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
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
    void anOrderingKeyDoesNotWaitForAnother() throws Exception {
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
        timeoutMs = 1_000;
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
        var admitted = IntStream.range(0, lane.maxPending()).mapToObj(i -> send(0, i)).toList();

        assertThat(failure(send(0, -1)).reason()).contains("too many requests");
        assertThat(admitted).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void closingFailsPendingAndLaterRequests() throws Exception {
        var pending = send(0, 1);
        try (Socket socket = accept()) {
            assertThat(read(socket)).isEqualTo(1);

            client.close();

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
        Thread closer = new Thread(client::close);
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

    @Test
    void aSlowRequestKeepsItsConnectionAndTheOthersReuseASecond() throws Exception {
        try (Socket first = used()) {
            var slow = send(1);
            assertThat(read(first)).isEqualTo(1);
            try (Socket second = used()) {
                for (int i = 0; i < 200; i++) {
                    var quick = send(i);
                    write(second, read(second));
                    assertThat(number(quick)).isEqualTo(i);
                }
            }
            assertThat(slow).isNotDone();
        }
    }

    @Test
    void lanesShareNoConnection() throws Exception {
        try (Socket _ = used()) {
            lane = Lane.kafka("other", "test-peer", 1024);
            used().close();
        }
    }

    @Test
    void anIdleConnectionIsClosed() throws Exception {
        lane = new Lane("test", Lane.Protocol.KAFKA, "test-peer", 1024, 10, 50, false);
        for (int i = 0; i < 2; i++) {
            try (Socket socket = used()) {
                assertThat(socket.getInputStream().read()).isEqualTo(-1);
            }
        }
    }

    @Test
    void aRequestIsNotRepeatedUnlessItIsIdempotent() throws Exception {
        CompletableFuture<ByteBuffer> lost;
        try (Socket socket = used()) {
            lost = send(1);
            assertThat(read(socket)).isEqualTo(1);
        }
        assertThat(failure(lost).code()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
        assertNextRequestSucceeds();
    }

    @Test
    void anIdempotentRequestIsRepeatedOnceIfItsReusedConnectionBreaks() throws Exception {
        lane = lane.withRetries();
        CompletableFuture<ByteBuffer> repeated;
        try (Socket socket = used()) {
            repeated = send(1);
            assertThat(read(socket)).isEqualTo(1);
        }
        try (Socket socket = accept()) {
            assertThat(read(socket)).isEqualTo(1);
        }
        assertThat(failure(repeated).code()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    }

    @Test
    void aTimeoutOnAReusedConnectionClosesTheOtherIdleOnes() throws Exception {
        var earlier = send(1);
        try (Socket first = accept();
                Socket second = used()) {
            write(first, read(first));
            assertThat(number(earlier)).isEqualTo(1);

            timeoutMs = 50;
            assertThat(failure(send(2)).reason()).contains("no response within 50 ms");
            assertThat(second.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void anIdempotentRequestFollowsItsRouteToANewLeader() throws Exception {
        lane = lane.withRetries();
        try (ServerSocket old = new ServerSocket(0, 50, server.getInetAddress())) {
            old.setSoTimeout(PATIENCE_MS);
            var leader = new AtomicReference<>(new HostPort("127.0.0.1", old.getLocalPort()));
            route = leader::get;
            var response = send(1);
            leader.set(address);
            old.accept().close();

            try (Socket socket = accept()) {
                write(socket, read(socket));
                assertThat(number(response)).isEqualTo(1);
            }
        }
    }

    @Test
    void aPartitionWithoutALeaderFailsTheFuture() {
        route = Route.toLeader(() -> MetadataImage.EMPTY, new TopicPartition("orders", 0));
        assertThat(failure(send(1)).code()).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE);
    }

    @Test
    void aBlockedCallbackOfAJsonRequestDelaysNoOtherRequest() throws Exception {
        var request = new DescribeCluster.Request();
        var nested =
                client.call(address, request, PATIENCE_MS)
                        .exceptionally(_ -> client.call(address, request, PATIENCE_MS).join());
        try (Socket socket = accept()) {
            rejectJson(socket, ErrorCode.NOT_READY);
            rejectJson(socket, ErrorCode.UNKNOWN_TYPE);
            assertThat(failure(nested).code()).isEqualTo(ErrorCode.UNKNOWN_TYPE);
        }
    }

    private void assertNextRequestSucceeds() throws Exception {
        var next = send(0, 7);
        try (Socket socket = accept()) {
            write(socket, read(socket));
            assertThat(number(next)).isEqualTo(7);
        }
    }

    private CompletableFuture<ByteBuffer> send(int orderingKey, int number) {
        return send(OptionalInt.of(orderingKey), number);
    }

    private CompletableFuture<ByteBuffer> send(int number) {
        return send(OptionalInt.empty(), number);
    }

    private CompletableFuture<ByteBuffer> send(OptionalInt orderingKey, int number) {
        return client.send(
                lane,
                route,
                PeerRequest.undecoded("Test", orderingKey, timeoutMs, id -> frame(id, number)));
    }

    /** Opens a connection that is idle afterwards. */
    private Socket used() throws Exception {
        var response = send(0);
        Socket socket = accept();
        write(socket, read(socket));
        assertThat(number(response)).isZero();
        return socket;
    }

    private static void rejectJson(Socket socket, ErrorCode code) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        in.skipNBytes(in.readInt());
        ByteArrayOutputStream payload = new ByteArrayOutputStream();
        ResponseCodec.encode(OptionalLong.of(1), ErrorResponse.of(code, "no"), payload);
        new DataOutputStream(socket.getOutputStream()).writeInt(payload.size());
        payload.writeTo(socket.getOutputStream());
    }

    private Socket accept() throws IOException {
        Socket socket = server.accept();
        socket.setSoTimeout(PATIENCE_MS);
        return socket;
    }

    private static ByteBuffer frame(int correlationId, int number) {
        return ByteBuffer.allocate(12).putInt(8).putInt(correlationId).putInt(number).flip();
    }

    private static int read(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        assertThat(in.readInt()).as("length").isEqualTo(8);
        in.skipNBytes(Integer.BYTES);
        return in.readInt();
    }

    private void write(Socket socket, int number) throws IOException {
        byte[] bytes = new byte[12];
        frame(responsesSent.merge(socket, 1, Integer::sum), number).get(bytes);
        socket.getOutputStream().write(bytes);
    }

    private static int number(CompletableFuture<ByteBuffer> response) throws Exception {
        ByteBuffer payload = response.get(PATIENCE_MS, TimeUnit.MILLISECONDS);
        assertThat(payload.remaining()).isEqualTo(8);
        return payload.getInt(Integer.BYTES);
    }

    private static MlogException failure(CompletableFuture<?> response) {
        Throwable thrown = catchThrowable(() -> response.get(PATIENCE_MS, TimeUnit.MILLISECONDS));
        return assertThat(thrown).cause().asInstanceOf(type(MlogException.class)).actual();
    }
}
