package io.mlog.systemtests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Identifying callers must be cheap, or connections time out in the proxy's accept queue. */
class SocketOwnersTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int NODE = 2;

    private final List<Socket> sockets = new ArrayList<>();
    private final AtomicInteger scans = new AtomicInteger();
    private final AtomicLong nanos = new AtomicLong();
    private final ReentrantLock pause = new ReentrantLock();
    private final SocketOwners owners = new SocketOwners(this::processes, nanos::get);

    @AfterEach
    void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Test
    void oneScanIdentifiesAllWaitingConnections() throws IOException {
        for (Socket accepted : List.of(connect(), connect(), connect())) {
            assertThat(owners.of(accepted)).isEqualTo(NODE);
        }
        assertThat(scans).hasValue(1);
    }

    @Test
    void anExpiredScanIsRepeated() throws IOException {
        for (Socket accepted : List.of(connect(), connect())) {
            assertThat(owners.of(accepted)).isEqualTo(NODE);
            nanos.addAndGet(SocketOwners.SCAN_VALID_NANOS + 1);
        }
        assertThat(scans).hasValue(2);
    }

    @Test
    void aScanForANewConnectionDoesNotDelayAKnownOne() throws Exception {
        Socket known = connect();
        assertThat(owners.of(connect())).isEqualTo(NODE);
        Socket later = connect();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            pause.lock();
            Future<Integer> scanning = threads.submit(() -> owners.of(later));
            try {
                Await.until(LIMIT, "the second scan", pause::hasQueuedThreads);
                assertThat(threads.submit(() -> owners.of(known)))
                        .succeedsWithin(LIMIT)
                        .isEqualTo(NODE);
            } finally {
                pause.unlock();
            }
            assertThat(scanning.get()).isEqualTo(NODE);
        }
    }

    private Map<Integer, Long> processes() {
        pause.lock();
        try {
            scans.incrementAndGet();
            return Map.of(NODE, ProcessHandle.current().pid());
        } finally {
            pause.unlock();
        }
    }

    /** Returns the accepted side of a new connection from this process. */
    private Socket connect() throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            sockets.add(new Socket(listener.getInetAddress(), listener.getLocalPort()));
            sockets.add(listener.accept());
            return sockets.getLast();
        }
    }
}
