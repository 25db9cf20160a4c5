package io.mlog.rest;

import io.mlog.client.AdminClient;
import io.mlog.client.ConnectionConfig;
import io.mlog.client.Login;
import io.mlog.client.Tls;
import io.mlog.model.ErrorCode;
import io.mlog.services.Pages;
import io.mlog.services.RecordApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A client of the brokers for each principal and, if the brokers can use it, IP address. A client
 * is closed after a minute without use, or when its place is needed. Guarded by its monitor.
 */
final class Clients implements AutoCloseable {
    static final int MAX_OPEN = 64;
    private static final Duration IDLE = Duration.ofMinutes(1);
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private static final long POLL_NANOS = Duration.ofMillis(200).toNanos();

    private final Pages.Network network;
    private final RestMemory memory;

    /** The least recently used first. */
    private final Map<List<String>, Open> open = new LinkedHashMap<>(MAX_OPEN, 1, true);

    private boolean sweeping;
    private boolean closed;

    /** One caller's use of its clients. */
    final class Session {
        private final RecordApi.Client caller;
        private final Open clients;

        private Session(RecordApi.Client caller, Open clients) {
            this.caller = caller;
            this.clients = clients;
        }

        RecordApi.Client caller() {
            return caller;
        }

        AdminClient admin() {
            return clients.admin;
        }

        /**
         * The client for fetching. Its low frame limit bounds the memory of a fetch, which {@code
         * max.message.bytes} does not do for compressed batches.
         */
        AdminClient reader() {
            synchronized (Clients.this) {
                checkOpen();
                if (clients.reader == null) {
                    clients.reader = connectFor(caller, memory.readFrameBytes());
                    memory.countClients(1);
                }
                return clients.reader;
            }
        }

        /**
         * Runs work that fetches records and uses them. A response above the reader's frame limit
         * fails all fetches on its connection. Each is then repeated on a connection of its own,
         * with the memory for a large record.
         */
        <T> T fetching(Function<AdminClient, T> work) {
            try {
                return work.apply(reader());
            } catch (Problem problem) {
                if (!exceedsFrame(problem)) {
                    throw problem;
                }
            }
            return fetchingLarge(work);
        }

        /** Runs work that fetches a record which is known to exceed the reader's frame limit. */
        <T> T fetchingLarge(Function<AdminClient, T> work) {
            return memory.forLargeRead(caller, () -> fetchingAlone(work));
        }

        private <T> T fetchingAlone(Function<AdminClient, T> work) {
            try (AdminClient own = connectFor(caller, memory.maxFrameBytes())) {
                return work.apply(own);
            } catch (Problem problem) {
                throw exceedsFrame(problem)
                        ? new Problem(
                                500,
                                ErrorCode.MESSAGE_TOO_LARGE,
                                "a record is too large to be read over HTTP with this broker's heap: use a Kafka client, or raise MLOG_HEAP")
                        : problem;
            }
        }

        /** The client reports such a response only as the end of a connection. */
        private static boolean exceedsFrame(Problem problem) {
            return problem.detail().contains("frame length exceeds");
        }
    }

    private static final class Open {
        final AdminClient admin;
        @Nullable AdminClient reader;
        int users;
        long usedNanos;

        Open(AdminClient admin) {
            this.admin = admin;
        }
    }

    Clients(Pages.Network network, RestMemory memory) {
        this.network = network;
        this.memory = memory;
    }

    /** Runs blocking work with the caller's client. */
    <T> T with(RecordApi.Client caller, Function<Session, T> work) {
        List<Open> evicted = new ArrayList<>();
        Open taken = take(caller, evicted);
        try {
            evicted.forEach(this::closeClient);
            return work.apply(new Session(caller, taken));
        } finally {
            giveBack(taken);
        }
    }

    /** The same for a request's own work, which also waits for the memory of a request. */
    <T> T forRequest(RecordApi.Client caller, Function<Session, T> work) {
        return memory.forRequest(caller, () -> with(caller, work));
    }

    /** A new client with the broker's own permissions, which the caller closes. */
    AdminClient connectAsBroker() {
        return connect(UnaryOperator.identity(), memory.maxFrameBytes());
    }

    private synchronized Open take(RecordApi.Client caller, List<Open> evicted) {
        List<String> who =
                network.clusterKeys().isEmpty()
                        ? List.of()
                        : List.of(caller.principal(), caller.isKnownByHost() ? caller.host() : "");
        long deadlineNanos = System.nanoTime() + MAX_WAIT.toNanos();
        while (!closed && !open.containsKey(who) && open.size() >= MAX_OPEN) {
            Optional<Open> unused =
                    open.values().stream().filter(each -> each.users == 0).findFirst();
            if (unused.isPresent()) {
                open.values().remove(unused.get());
                evicted.add(unused.get());
            } else {
                Problem.checkConnected(caller);
                awaitUnused(deadlineNanos);
            }
        }
        checkOpen();
        Open taken = open.computeIfAbsent(who, _ -> openFor(caller));
        taken.users++;
        scheduleSweep();
        return taken;
    }

    private void checkOpen() {
        if (closed) {
            throw Problem.busy("the broker is stopping");
        }
    }

    private Open openFor(RecordApi.Client caller) {
        Open opened = new Open(connectFor(caller, memory.maxFrameBytes()));
        memory.countClients(1);
        return opened;
    }

    private void awaitUnused(long deadlineNanos) {
        long leftNanos = deadlineNanos - System.nanoTime();
        if (leftNanos <= 0) {
            throw Problem.busy(
                    "requests of %d other users or addresses are in progress; try again"
                            .formatted(MAX_OPEN));
        }
        try {
            TimeUnit.NANOSECONDS.timedWait(this, Math.min(leftNanos, POLL_NANOS));
        } catch (InterruptedException e) {
            throw Problem.interrupted(e);
        }
    }

    private synchronized void giveBack(Open taken) {
        taken.usedNanos = System.nanoTime();
        if (--taken.users == 0) {
            notifyAll();
        }
    }

    private void scheduleSweep() {
        if (!sweeping && !open.isEmpty()) {
            sweeping = true;
            CompletableFuture.delayedExecutor(IDLE.toSeconds(), TimeUnit.SECONDS)
                    .execute(() -> removeIdle().forEach(this::closeClient));
        }
    }

    private synchronized List<Open> removeIdle() {
        List<Open> idle =
                open.values().stream()
                        .filter(each ->
                                each.users == 0
                                        && System.nanoTime() - each.usedNanos > IDLE.toNanos())
                        .toList();
        open.values().removeAll(idle);
        sweeping = false;
        scheduleSweep();
        return idle;
    }

    private AdminClient connectFor(RecordApi.Client caller, int maxFrameBytes) {
        return connect(login -> login.onBehalfOf(caller.principal(), caller.host()), maxFrameBytes);
    }

    private AdminClient connect(UnaryOperator<Login> identity, int maxFrameBytes) {
        ConnectionConfig.Builder config =
                ConnectionConfig.builder()
                        .addresses(List.of(network.self()))
                        .maxFrameBytes(maxFrameBytes);
        network.tls().map(Tls::of).ifPresent(config::tls);
        if (!network.clusterKeys().isEmpty()) {
            config.login(identity.apply(Login.node(network.clusterKeys())));
        }
        return AdminClient.connect(config.build(), network.routes());
    }

    /** Blocks, so it is called outside the monitor. */
    private void closeClient(Open unused) {
        unused.admin.close();
        memory.countClients(-1);
        if (unused.reader != null) {
            unused.reader.close();
            memory.countClients(-1);
        }
    }

    @Override
    public void close() {
        List<Open> all;
        synchronized (this) {
            closed = true;
            all = List.copyOf(open.values());
            open.clear();
            notifyAll();
        }
        all.forEach(this::closeClient);
    }
}
