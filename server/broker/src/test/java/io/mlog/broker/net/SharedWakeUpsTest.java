package io.mlog.broker.net;

import static io.mlog.fixtures.Await.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.broker.net.sockets.Sockets;
import io.mlog.broker.net.sockets.Transport;
import io.mlog.services.metrics.Metrics;
import io.mlog.services.metrics.RequestMetrics;
import io.mlog.services.runtime.WakeUps;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Counts the wake-ups between one event loop and a thread that stands for the journal's. */
@ExtendWith(Leaks.class)
final class SharedWakeUpsTest implements WakeUps.Receiver<String> {
    private static final int CLIENTS = 10;

    private final FakeServices services = new FakeServices();
    private final Transport transport = Transport.of(Sockets.FASTEST, 1, Listener.THREADS);
    private final SingleThreadEventExecutor loop =
            (SingleThreadEventExecutor) transport.loops().next();
    private final List<Peer> clients = new ArrayList<>();
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();

    /** The number of requests in each wake-up of the journal. */
    private final List<Integer> wakeUps = new CopyOnWriteArrayList<>();

    private final Listener listener;

    SharedWakeUpsTest() throws IOException {
        listener =
                Listener.bind(
                        List.of(ListenerFixture.FREE_PORT),
                        transport,
                        ConnectionLimits.DEFAULT,
                        ListenerFixture.beforeReady(new Metrics(), new RequestMetrics()),
                        0);
    }

    @Override
    public void schedule(String request) {
        wakeUps.add(1);
    }

    @Override
    public void scheduleAll(List<String> requests) {
        wakeUps.add(requests.size());
    }

    @BeforeEach
    void connect() throws IOException {
        listener.serve(
                new RequestServices(
                        services::json,
                        (request, connection, reply) -> {
                            WakeUps.handOff(this, "flush");
                            return services.kafka(request, connection, reply);
                        }));
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(Peer.connect(listener.port()));
            clients.getLast().sendFrame(FakeServices.kafkaRequest("hello"));
            clients.getLast().readFrame();
        }
        loop.submit(wakeUps::clear).syncUninterruptibly();
    }

    @AfterEach
    void close() throws IOException {
        resumed.complete(null);
        for (Peer client : clients) {
            client.close();
        }
        listener.close();
    }

    private void pauseLoop() {
        CompletableFuture<Void> paused = new CompletableFuture<>();
        loop.execute(() -> {
            paused.complete(null);
            resumed.join();
        });
        paused.join();
    }

    private void sendFromAll(String padding) throws IOException {
        for (int i = 0; i < CLIENTS; i++) {
            clients.get(i).sendFrame(FakeServices.kafkaRequest("hold " + i + padding));
        }
    }

    private void awaitRequests() {
        eventually("all are taken", () -> services.heldKafka.size() == CLIENTS);
        loop.submit(() -> {}).syncUninterruptibly();
    }

    @Test
    void smallRequestsThatAreReadyTogetherWakeTheJournalOnce() throws IOException {
        pauseLoop();
        sendFromAll("");
        resumed.complete(null);
        awaitRequests();

        assertThat(wakeUps).containsExactly(CLIENTS);
    }

    @Test
    void theFlushOfALargeRequestDoesNotWaitForOtherRequests() throws IOException {
        pauseLoop();
        sendFromAll(" ".repeat(10_000));
        resumed.complete(null);
        awaitRequests();

        assertThat(wakeUps).hasSize(CLIENTS);
    }

    @Test
    void theResponsesOfOneRoundWakeTheEventLoopOnce() throws IOException {
        sendFromAll("");
        awaitRequests();
        pauseLoop();

        WakeUps.after(
                () -> List.copyOf(services.heldKafka.keySet()).forEach(services::answerKafka));

        assertThat(loop.pendingTasks()).isEqualTo(1);
        resumed.complete(null);
        for (int i = 0; i < CLIENTS; i++) {
            assertThat(clients.get(i).readTextFrame()).isEqualTo(String.valueOf(i));
        }
    }
}
