package io.mlog.services;

import io.mlog.core.kept.KeptReplica;
import io.mlog.model.TopicId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The logs that this broker keeps but does not serve. Any thread; no method blocks, and each can be
 * repeated. Each first waits until the broker has acted on its current metadata.
 */
public interface KeptFiles {
    /**
     * The logs with these IDs. An empty set gives all logs, but only the sizes of those that were
     * set aside.
     */
    CompletableFuture<List<KeptReplica>> list(Set<TopicId> ids);

    /** Makes the logs with this ID ready to be opened as a topic. It loses no record. */
    CompletableFuture<Void> prepare(TopicId id);

    /** Deletes data that was set aside. Entries of the metadata are discarded there instead. */
    CompletableFuture<Void> discard(TopicId id);
}
