package io.mlog.console;

import io.mlog.client.AdminClient;
import io.mlog.client.ConnectionConfig;
import io.mlog.client.Login;
import io.mlog.client.Tls;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.Pages;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A client of the brokers for each visitor, logged in as that visitor; without logins one for all.
 * Those that nobody uses are closed after a minute, or when there are too many. Guarded by its
 * monitor.
 */
final class Visits implements AutoCloseable {
    private static final int MAX_OPEN = 16;
    private static final Duration IDLE = Duration.ofMinutes(1);

    private final Pages.Network network;

    /** The one that was used longest ago first. */
    private final Map<List<String>, Open> open = new LinkedHashMap<>(MAX_OPEN, 1, true);

    private boolean sweeping;
    private boolean closed;

    private static final class Open {
        final Visit visit;
        int users;
        long usedNanos;

        Open(Visit visit) {
            this.visit = visit;
        }
    }

    Visits(Pages.Network network) {
        this.network = network;
    }

    <T> T with(Pages.Visitor visitor, Function<Visit, T> work) {
        Open taken = take(visitor);
        try {
            return work.apply(taken.visit);
        } finally {
            giveBack(taken);
        }
    }

    private synchronized Open take(Pages.Visitor visitor) {
        if (closed) {
            throw new MlogException(ErrorCode.NOT_READY, "the broker is stopping");
        }
        List<String> who =
                network.clusterKeys().isEmpty()
                        ? List.of()
                        : List.of(visitor.principal(), visitor.host());
        Open taken = open.computeIfAbsent(who, _ -> new Open(connect(visitor)));
        taken.users++;
        closeUnused();
        return taken;
    }

    private synchronized void giveBack(Open taken) {
        taken.users--;
        taken.usedNanos = System.nanoTime();
    }

    private void closeUnused() {
        for (Iterator<Open> all = open.values().iterator(); all.hasNext(); ) {
            Open each = all.next();
            if (each.users == 0
                    && (open.size() > MAX_OPEN
                            || System.nanoTime() - each.usedNanos > IDLE.toNanos())) {
                all.remove();
                each.visit.admin().close();
            }
        }
        if (!sweeping && !open.isEmpty()) {
            sweeping = true;
            CompletableFuture.delayedExecutor(IDLE.toSeconds(), TimeUnit.SECONDS)
                    .execute(this::sweep);
        }
    }

    private synchronized void sweep() {
        sweeping = false;
        closeUnused();
    }

    private Visit connect(Pages.Visitor visitor) {
        return new Visit(
                client(login -> login.onBehalfOf(visitor.principal(), visitor.host())),
                network.self(),
                !network.clusterKeys().isEmpty());
    }

    /** Returns a client with the broker's own permissions, which the caller closes. */
    AdminClient connectAsBroker() {
        return client(login -> login);
    }

    private AdminClient client(UnaryOperator<Login> identity) {
        ConnectionConfig.Builder config =
                ConnectionConfig.builder().addresses(List.of(network.self()));
        network.tls().map(Tls::of).ifPresent(config::tls);
        if (!network.clusterKeys().isEmpty()) {
            config.login(identity.apply(Login.node(network.clusterKeys())));
        }
        return AdminClient.connect(config.build(), network.routes());
    }

    @Override
    public synchronized void close() {
        closed = true;
        open.values().forEach(each -> each.visit.admin().close());
        open.clear();
    }
}
