package io.mlog.rest;

import io.mlog.services.http.HttpSender;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * A request that waits for new records. It holds a client of the brokers, and memory for records,
 * only while it reads. Owned by one thread at a time.
 */
record Follower(Clients clients, HttpSender caller, TopicReader reader, Subscription subscription) {
    /** A partition without a leader delays the others by this much. */
    private static final Duration PATIENCE = Duration.ofMillis(500);

    /** Returns when the output has a record, the deadline has passed, or the caller has gone. */
    void awaitRecords(RecordLines out, long deadlineNanos) {
        subscription.cover(reader);
        while (out.records() == 0
                && deadlineNanos - System.nanoTime() > 0
                && !subscription.isClosed()) {
            subscription.await(reader, deadlineNanos);
            if (!reader.isCaughtUp() && !subscription.isClosed()) {
                RestMemory.awaitRoomForRecords(caller);
                active(session -> reader.step(session, out, PATIENCE));
            }
        }
    }

    /** See {@link TopicReader#refresh}. */
    void refresh() {
        active(session -> reader.refresh(session.reader()));
    }

    private void active(Consumer<Clients.Session> work) {
        clients.with(
                caller,
                session -> {
                    work.accept(session);
                    return session;
                });
    }
}
