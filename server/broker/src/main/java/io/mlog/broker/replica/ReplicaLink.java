package io.mlog.broker.replica;

import io.mlog.services.replication.ReplicaFetchCommand;
import java.util.function.Consumer;

/**
 * Requests of one fetcher to one leader, and the answers. One thread at a time, the owner, calls
 * {@link #fetch} and runs the callbacks; other threads use {@link #execute}.
 *
 * <p>Requests reach the leader in order or not at all: when one is lost, all unanswered ones are
 * lost, and the next one opens a new connection.
 */
public interface ReplicaLink {
    /**
     * Sends a request. Owner only; does not block.
     *
     * @param done called exactly once, by the owner and never within this call, in the order of the
     *     requests; after {@link #close} not at all. Its argument may be used only during the call.
     *     When a leader is silent for longer than the request's wait time and a few seconds, the
     *     request is lost.
     */
    void fetch(ReplicaFetchCommand command, Consumer<FetchOutcome> done);

    /** Runs a task on the owner, soon and never within this call. Any thread. */
    void execute(Runnable task);

    /** Closes the connection. Owner only; idempotent; {@link #execute} still works. */
    void close();
}
