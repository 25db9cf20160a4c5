package io.mlog.rest;

import io.mlog.client.AdminClient;
import io.mlog.client.ConnectionConfig;
import io.mlog.client.Login;
import io.mlog.client.Tls;
import io.mlog.services.Pages;
import io.mlog.services.RecordApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A client of the brokers for each principal and IP address; without authentication, one for all. A
 * client is closed after a minute without use, or when its place is needed. Guarded by its monitor.
 */
final class Clients implements AutoCloseable {
    static final int MAX_OPEN = 64;
    private static final Duration IDLE = Duration.ofMinutes(1);
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private final Pages.Network network;
    private final RestMemory memory;

    /** The least recently used first. */
    private final Map<List<String>, Open> open = new LinkedHashMap<>(MAX_OPEN, 1, true);

    private boolean sweeping;
    private boolean closed;

    /**
     * One caller's client. The permits keep a caller that its quota slows down from occupying the
     * memory of all.
     */
    record Session(AdminClient admin, Semaphore requests, Semaphore reads) {}

    private static final class Open {
        final Session session;
        int users;
        long usedNanos;

        Open(AdminClient admin) {
            this.session = new Session(admin, new Semaphore(64, true), new Semaphore(4, true));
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
            return work.apply(taken.session);
        } finally {
            giveBack(taken);
        }
    }

    /** The same for a request's own work, which also waits for the memory of a request. */
    <T> T forRequest(RecordApi.Client caller, Function<Session, T> work) {
        return with(caller, session -> memory.forRequest(session, () -> work.apply(session)));
    }

    /** A new client with the broker's own permissions, which the caller closes. */
    AdminClient connectAsBroker() {
        return connect(UnaryOperator.identity());
    }

    private synchronized Open take(RecordApi.Client caller, List<Open> evicted) {
        List<String> who =
                network.clusterKeys().isEmpty()
                        ? List.of()
                        : List.of(caller.principal(), caller.host());
        long deadlineNanos = System.nanoTime() + MAX_WAIT.toNanos();
        while (!closed && !open.containsKey(who) && open.size() >= MAX_OPEN) {
            Optional<Open> unused =
                    open.values().stream().filter(each -> each.users == 0).findFirst();
            if (unused.isPresent()) {
                open.values().remove(unused.get());
                evicted.add(unused.get());
            } else {
                awaitUnused(deadlineNanos);
            }
        }
        if (closed) {
            throw Problem.busy("the broker is stopping");
        }
        Open taken = open.computeIfAbsent(who, _ -> openFor(caller));
        taken.users++;
        scheduleSweep();
        return taken;
    }

    private Open openFor(RecordApi.Client caller) {
        Open opened =
                new Open(connect(login -> login.onBehalfOf(caller.principal(), caller.host())));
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
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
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

    private AdminClient connect(UnaryOperator<Login> identity) {
        ConnectionConfig.Builder config =
                ConnectionConfig.builder()
                        .addresses(List.of(network.self()))
                        .maxFrameBytes(memory.maxFrameBytes());
        network.tls().map(Tls::of).ifPresent(config::tls);
        if (!network.clusterKeys().isEmpty()) {
            config.login(identity.apply(Login.node(network.clusterKeys())));
        }
        return AdminClient.connect(config.build(), network.routes());
    }

    /** Blocks, so it is called outside the monitor. */
    private void closeClient(Open unused) {
        unused.session.admin().close();
        memory.countClients(-1);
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
