package io.mlog.services.replication;

import io.mlog.services.records.WaitingFetch;
import java.util.function.Consumer;

/** The service of this broker for the replicas of other brokers. */
public interface ReplicaService {
    /**
     * Takes the asks of one request. Answers it when there is news for any ask of its session, when
     * its wait is over, or when so many later requests of the session have arrived that the oldest
     * is due. May be called on an event loop: it does not block.
     *
     * @param done runs at most once (not at all when cancelled), on this thread or another (which
     *     must not be blocked), and then owns the slices
     * @return to be cancelled when the connection closes first, which ends the session
     */
    WaitingFetch fetch(ReplicaFetchCommand command, Consumer<ReplicaFetched> done);
}
