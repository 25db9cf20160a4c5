package io.mlog.rest;

import io.mlog.services.http.Http;
import io.mlog.services.http.Http.Response;
import io.mlog.services.http.HttpSender;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The routes of share groups, and the memberships that they need. Blocks; any thread. */
final class WorkerRoutes implements AutoCloseable {
    private static final int MAX_MEMBERSHIPS = 1000;

    private final Clients clients;
    private final RestMemory memory;
    private final EndWatchers watchers;
    private final Executor threads;

    /** Guarded by this object's monitor. */
    private final Map<Membership.Key, Membership> memberships = new HashMap<>();

    WorkerRoutes(Clients clients, RestMemory memory, EndWatchers watchers, Executor threads) {
        this.clients = clients;
        this.memory = memory;
        this.watchers = watchers;
        this.threads = threads;
    }

    Response receive(Http.Request request, Query query) {
        ReceiveOptions options = ReceiveOptions.of(query);
        HttpSender caller = request.client();
        Membership membership = enter(caller, options);
        try {
            return new Receive(clients, memory, membership, caller, options).respond();
        } finally {
            membership.exit();
        }
    }

    Response acknowledge(Route route, Http.Request request, Query query) {
        return clients.forRequest(
                request.client(),
                session ->
                        new Acknowledgements(
                                        session.admin().records()::acknowledge,
                                        query.variable("group"),
                                        query.variable("topic"),
                                        request.client().finished())
                                .respond(route, request, query));
    }

    private synchronized Membership enter(HttpSender caller, ReceiveOptions options) {
        Membership.Key key =
                new Membership.Key(
                        caller.principal(), caller.groups(), options.group(), options.topic());
        Membership present = memberships.get(key);
        if (present != null && present.enter()) {
            return present;
        }
        checkRoom(caller.principal());
        Membership created = new Membership(clients, watchers, key, caller);
        created.enter();
        threads.execute(() -> {
            try {
                created.run(memory, options.fromEnd());
            } finally {
                remove(key, created);
            }
        });
        memberships.put(key, created);
        return created;
    }

    /** As with memory, a user gets half, so that one user cannot exclude the others. */
    private void checkRoom(String principal) {
        long own =
                memberships.keySet().stream()
                        .filter(key -> key.principal().equals(principal))
                        .count();
        if (memberships.size() >= MAX_MEMBERSHIPS || own >= MAX_MEMBERSHIPS / 2) {
            throw Problem.busy(
                    "HTTP workers use too many combinations of group and topic on this broker (%d, and %d per user): use another broker"
                            .formatted(MAX_MEMBERSHIPS, MAX_MEMBERSHIPS / 2));
        }
    }

    private synchronized void remove(Membership.Key key, Membership membership) {
        memberships.remove(key, membership);
    }

    /** Gives the members a moment to leave, so that their partitions are reassigned at once. */
    @Override
    public void close() {
        CompletableFuture<?>[] leaving;
        synchronized (this) {
            leaving =
                    memberships.values().stream()
                            .map(Membership::stop)
                            .toArray(CompletableFuture<?>[]::new);
        }
        CompletableFuture.allOf(leaving).completeOnTimeout(null, 1, TimeUnit.SECONDS).join();
    }
}
