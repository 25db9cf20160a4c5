package io.mlog.admin;

import io.mlog.client.AdminClient;
import io.mlog.client.ConnectionConfig;
import io.mlog.client.Login;
import io.mlog.client.Tls;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.http.Frontends;
import io.mlog.services.http.HttpSender;
import io.mlog.services.http.Pages;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.runtime.Timer;
import io.mlog.services.runtime.Workers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The broker clients that act for the senders of HTTP requests: an entry for each principal with
 * its groups and, if the brokers can use it, IP address. An entry is closed after a minute without
 * use, or when its place is needed. Guarded by its monitor.
 */
public final class ClientPool implements AutoCloseable {
    private static final long CLIENT_BYTES = 12 << 10;
    private static final Duration IDLE = Duration.ofMinutes(1);
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private static final long POLL_NANOS = Duration.ofMillis(200).toNanos();

    /**
     * Lanes have their own connections and limits, so that the console works while the record
     * routes are throttled or overloaded.
     */
    public enum Lane {
        CONSOLE(16),
        RECORDS(64);

        /** The number of senders that can have clients at a time. */
        public final int maxEntries;

        Lane(int maxEntries) {
            this.maxEntries = maxEntries;
        }
    }

    private record Key(Lane lane, String principal, List<String> groups, String host) {}

    private final Pages.Network network;
    private final BooleanSupplier mayHaveSchemas;
    private final MemoryBudget memory;
    private final Timer timer;
    private final Executor sweeper;

    /** The least recently used first. */
    private final Map<Key, Entry> entries = new LinkedHashMap<>(16, 1, true);

    private boolean sweeping;
    private boolean closed;

    /** The clients of one sender. Use them only within {@link #with}. */
    public final class Entry {
        private final Lane lane;
        private final UnaryOperator<Login> identity;
        private final Map<String, AdminClient> clients = new HashMap<>();
        private @Nullable Object attachment;
        private int users;
        private long usedMs;

        private Entry(Lane lane, String principal, List<String> groups, String host) {
            this.lane = lane;
            this.identity = login -> login.onBehalfOf(principal, groups, host);
        }

        /** The client with this name, which is created on first use. */
        public AdminClient client(String name, int maxFrameBytes) {
            return client(name, maxFrameBytes, _ -> {});
        }

        /** The same for a client that reports the size of each response before it reads it. */
        public AdminClient client(String name, int maxFrameBytes, IntConsumer beforeResponse) {
            synchronized (ClientPool.this) {
                checkOpen();
                return clients.computeIfAbsent(
                        name,
                        _ -> {
                            AdminClient client = connect(identity, maxFrameBytes, beforeResponse);
                            memory.add(MemoryKind.WAITING_REQUESTS, CLIENT_BYTES);
                            return client;
                        });
            }
        }

        /** A client outside the pool, which the caller closes. */
        public AdminClient newClient(int maxFrameBytes) {
            return connect(identity, maxFrameBytes, _ -> {});
        }

        /** State of the sender that is kept as long as its clients, such as cached results. */
        public <T> T attachment(Class<T> type, Supplier<T> create) {
            synchronized (ClientPool.this) {
                if (attachment == null) {
                    attachment = create.get();
                }
                return type.cast(attachment);
            }
        }

        /** Blocks, so it is called outside the monitor. */
        private void close() {
            clients.values().forEach(AdminClient::close);
            memory.add(MemoryKind.WAITING_REQUESTS, -CLIENT_BYTES * clients.size());
        }
    }

    /** Connects only when a client is used. */
    public ClientPool(Frontends.Context broker) {
        this.network = broker.network();
        this.mayHaveSchemas = broker.mayHaveSchemas();
        this.memory = broker.memory();
        this.timer = broker.timer();
        this.sweeper = broker.workers().coalescing("mlog-http-clients", Workers.OnFailure.LOG);
    }

    public MemoryBudget memory() {
        return memory;
    }

    public Pages.Network network() {
        return network;
    }

    public boolean mayHaveSchemas() {
        return mayHaveSchemas.getAsBoolean();
    }

    /**
     * Runs blocking work with the sender's clients. Waits while all entries of the lane are in use.
     *
     * @throws MlogException REQUEST_TIMED_OUT if that wait is too long, or the broker is stopping
     */
    public <T> T with(Lane lane, HttpSender sender, Function<Entry, T> work) {
        List<Entry> evicted = new ArrayList<>();
        Entry taken = take(lane, sender, evicted);
        try {
            evicted.forEach(Entry::close);
            return work.apply(taken);
        } finally {
            giveBack(taken);
        }
    }

    /** A new client with the broker's own permissions, which the caller closes. */
    public AdminClient connectAsBroker(int maxFrameBytes) {
        return connectAsBroker(maxFrameBytes, _ -> {});
    }

    /** The same for a client that reports the size of each response before it reads it. */
    public AdminClient connectAsBroker(int maxFrameBytes, IntConsumer beforeResponse) {
        return connect(UnaryOperator.identity(), maxFrameBytes, beforeResponse);
    }

    private synchronized Entry take(Lane lane, HttpSender sender, List<Entry> evicted) {
        Key key =
                network.clusterKeys().isEmpty()
                        ? new Key(lane, "", List.of(), "")
                        : new Key(
                                lane,
                                sender.principal(),
                                sender.groups(),
                                sender.isKnownByHost() ? sender.host() : "");
        long deadlineNanos = System.nanoTime() + MAX_WAIT.toNanos();
        while (!entries.containsKey(key) && entriesOf(lane).count() >= lane.maxEntries) {
            Optional<Entry> unused = entriesOf(lane).filter(each -> each.users == 0).findFirst();
            if (unused.isPresent()) {
                entries.values().remove(unused.get());
                evicted.add(unused.get());
            } else {
                awaitUnused(lane, sender, deadlineNanos);
            }
        }
        checkOpen();
        Entry taken =
                entries.computeIfAbsent(
                        key,
                        _ -> new Entry(lane, sender.principal(), sender.groups(), sender.host()));
        taken.users++;
        scheduleSweep();
        return taken;
    }

    private Stream<Entry> entriesOf(Lane lane) {
        return entries.values().stream().filter(each -> each.lane == lane);
    }

    private void checkOpen() {
        if (closed) {
            throw busy("the broker is stopping");
        }
    }

    private void awaitUnused(Lane lane, HttpSender sender, long deadlineNanos) {
        long leftNanos = deadlineNanos - System.nanoTime();
        if (leftNanos <= 0 || sender.finished().isDone()) {
            throw busy(
                    "requests of %d other users or addresses are in progress; try again"
                            .formatted(lane.maxEntries));
        }
        try {
            TimeUnit.NANOSECONDS.timedWait(this, Math.min(leftNanos, POLL_NANOS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw busy("the broker is stopping");
        }
    }

    private static MlogException busy(String message) {
        return new MlogException(ErrorCode.REQUEST_TIMED_OUT, message);
    }

    private synchronized void giveBack(Entry taken) {
        taken.usedMs = timer.nowMs();
        if (--taken.users == 0) {
            notifyAll();
        }
    }

    private void scheduleSweep() {
        if (!sweeping && !entries.isEmpty()) {
            sweeping = true;
            timer.after(
                    IDLE.toMillis(),
                    () -> sweeper.execute(() -> removeIdle().forEach(Entry::close)));
        }
    }

    private synchronized List<Entry> removeIdle() {
        List<Entry> idle =
                entries.values().stream()
                        .filter(each ->
                                each.users == 0 && timer.nowMs() - each.usedMs >= IDLE.toMillis())
                        .toList();
        entries.values().removeAll(idle);
        sweeping = false;
        scheduleSweep();
        return idle;
    }

    private AdminClient connect(
            UnaryOperator<Login> identity, int maxFrameBytes, IntConsumer beforeResponse) {
        ConnectionConfig.Builder config =
                ConnectionConfig.builder()
                        .addresses(List.of(network.self()))
                        .maxFrameBytes(maxFrameBytes);
        network.tls().map(Tls::of).ifPresent(config::tls);
        if (!network.clusterKeys().isEmpty()) {
            config.login(identity.apply(Login.node(network.clusterKeys())));
        }
        return AdminClient.connect(
                config.build(), network.routes(), network.inProcess(), beforeResponse);
    }

    @Override
    public void close() {
        List<Entry> all;
        synchronized (this) {
            closed = true;
            all = List.copyOf(entries.values());
            entries.clear();
            notifyAll();
        }
        all.forEach(Entry::close);
    }
}
