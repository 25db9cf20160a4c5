package io.mlog.rest;

import io.mlog.client.ShareMember;
import io.mlog.client.ShareStart;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.services.http.HttpSender;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The member of a share group that stands for one user's HTTP workers of one topic on this broker.
 * It sends heartbeats while requests use it, and leaves soon after the last one. Any thread; the
 * mutable fields are guarded by its monitor.
 */
final class Membership {
    /** The group may have assigned partitions to this member alone, so it must not stay long. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Duration HEARTBEAT_RETRY = Duration.ofSeconds(1);

    /** Further partitions are only polled. */
    private static final int MAX_WATCHED = 256;

    private final Clients clients;
    private final EndWatchers watchers;
    private final Key key;
    private final ShareMember member;
    private final CompletableFuture<Integer> partitions = new CompletableFuture<>();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    /** One waiting request polls at a time, so that a new record does not wake all of them. */
    private final Semaphore turn = new Semaphore(1, true);

    private final Semaphore wakeups = new Semaphore(0);
    private final Runnable listener = this::wake;
    private volatile boolean startChosen;

    /** The heartbeats use the permissions of a recent request. */
    private HttpSender caller;

    private int users;
    private long usedNanos = System.nanoTime();
    private int watched;
    private boolean closing;

    record Key(String principal, List<String> userGroups, String group, String topic) {}

    Membership(Clients clients, EndWatchers watchers, Key key, HttpSender caller) {
        this.clients = clients;
        this.watchers = watchers;
        this.key = key;
        this.caller = caller;
        this.member = new ShareMember(key.group, key.topic);
    }

    ShareMember member() {
        return member;
    }

    /** Counts a request until its {@link #exit}. False if the member is leaving. */
    synchronized boolean enter() {
        if (!closing) {
            users++;
        }
        return !closing;
    }

    synchronized void exit() {
        users--;
        usedNanos = System.nanoTime();
    }

    /** Waits until the member has joined, and throws if it cannot. */
    void awaitJoined(HttpSender request, boolean fromStart) {
        Problem.await(partitions, request);
        if (fromStart && !startChosen) {
            startChosen =
                    clients.with(
                            request,
                            session -> {
                                ShareStart.atBeginning(session.admin(), key.group, key.topic);
                                return true;
                            });
        }
    }

    /** A request has fetched successfully, so its address is allowed to use the group. */
    synchronized void servedTo(HttpSender request) {
        caller = request;
    }

    /**
     * Joins, sends heartbeats and leaves. Runs on a thread of its own.
     *
     * @param fromEnd whether a new group starts at the latest offset
     */
    void run(RestMemory memory, boolean fromEnd) {
        try {
            int count =
                    clients.with(
                            caller(),
                            session -> {
                                int found =
                                        session.admin()
                                                .describeTopic(key.topic)
                                                .partitions()
                                                .size();
                                if (fromEnd) {
                                    ShareStart.atEnd(session.admin(), key.group);
                                }
                                return found;
                            });
            try (FollowerMemory.Lease _ = memory.forMembership(key.principal, count)) {
                Duration interval = heartbeat();
                partitions.complete(count);
                while (awaitNextHeartbeat(interval)) {
                    interval = heartbeatOrRetry();
                }
            }
        } catch (RuntimeException e) {
            // The next request creates another member, and gets the error if it lasts.
            stop();
            partitions.completeExceptionally(e);
        } finally {
            leave();
        }
    }

    private Duration heartbeat() {
        return clients.with(caller(), session -> Problem.await(member.heartbeat(session.admin())));
    }

    private Duration heartbeatOrRetry() {
        try {
            return heartbeat();
        } catch (Problem problem) {
            if (problem.status() != 503) {
                throw problem;
            }
            return HEARTBEAT_RETRY;
        }
    }

    /** False when the member is to leave. */
    private synchronized boolean awaitNextHeartbeat(Duration interval) {
        long dueNanos = System.nanoTime() + interval.toNanos();
        try {
            while (!closing && dueNanos - System.nanoTime() > 0) {
                long idleLeftNanos =
                        users > 0 ? IDLE_NANOS : usedNanos + IDLE_NANOS - System.nanoTime();
                closing = idleLeftNanos <= 0;
                TimeUnit.NANOSECONDS.timedWait(
                        this, Math.min(idleLeftNanos, dueNanos - System.nanoTime()));
            }
        } catch (InterruptedException e) {
            throw Problem.interrupted(e);
        }
        return !closing;
    }

    private void leave() {
        unwatch();
        try {
            if (!partitions.isCompletedExceptionally()) {
                clients.with(
                        caller(),
                        session -> {
                            member.leave(session.admin());
                            return session;
                        });
            }
        } catch (Problem | MlogException stopping) {
            // The coordinator removes the member after the session timeout.
        } finally {
            ended.complete(true);
        }
    }

    /** Makes the member leave. The future completes when it has. */
    synchronized CompletableFuture<Boolean> stop() {
        closing = true;
        notifyAll();
        return ended;
    }

    private synchronized HttpSender caller() {
        return caller;
    }

    /**
     * Waits until the calling request is the one that polls. It must then call {@link #endTurn}.
     */
    boolean awaitTurn(long nanos) throws InterruptedException {
        watch();
        return turn.tryAcquire(nanos, TimeUnit.NANOSECONDS);
    }

    void endTurn() {
        turn.release();
    }

    /** Waits until a partition has new records, or for that time. */
    void awaitRecords(long nanos) throws InterruptedException {
        if (wakeups.tryAcquire(nanos, TimeUnit.NANOSECONDS)) {
            wakeups.drainPermits();
        }
    }

    void wake() {
        if (wakeups.availablePermits() == 0) {
            wakeups.release();
        }
    }

    private synchronized void watch() {
        try {
            for (; !closing && watched < Math.min(partitions.join(), MAX_WATCHED); watched++) {
                watchers.add(key.principal, new TopicPartition(key.topic, watched), listener);
            }
        } catch (Problem noMemory) {
            // Polling finds the records too, only later.
        }
    }

    private synchronized void unwatch() {
        while (watched > 0) {
            watchers.remove(new TopicPartition(key.topic, --watched), listener);
        }
    }
}
