package io.mlog.services.topics;

import io.mlog.core.kept.KeptReplica;
import io.mlog.core.kept.ReturnPlan;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The logs that this broker keeps but does not serve. Any thread; no method blocks, and each can be
 * repeated. Each first waits until the broker has acted on its current metadata.
 */
public interface KeptFiles {
    /**
     * Whole batches of one segment, from the start of their array.
     *
     * @param nextPosition where the segment continues, or 0
     */
    record Chunk(ByteBuffer batches, int nextPosition, long newestMs) {}

    /** The logs with these IDs. */
    CompletableFuture<List<KeptReplica>> list(Set<TopicId> ids);

    /** The logs of these entries of the metadata, and the sizes of all that were set aside. */
    CompletableFuture<List<KeptReplica>> overview(Set<TopicId> entries);

    /** The live topics among these whose files this broker would drop if they were deleted now. */
    CompletableFuture<Set<TopicId>> wouldDrop(Set<TopicId> topics);

    /** The logs with this ID. For a deleted topic, it also looks for corrupt batches. */
    CompletableFuture<List<KeptReplica>> verify(TopicId id);

    /** Copies the ranges of a retention entry whose holder is this broker. */
    CompletableFuture<Void> copy(TopicId id, List<ReturnPlan.Copy> copies);

    /** Reads a retention entry's batches for another broker's {@link #copy}, without waiting. */
    CompletableFuture<Chunk> read(TopicIdPartition partition, long offset, int position);

    /** Makes the logs with this ID ready to be opened as a topic. It loses no record. */
    CompletableFuture<Void> prepare(TopicId id);

    /** Deletes data that was set aside. Entries of the metadata are discarded there instead. */
    CompletableFuture<Void> discard(TopicId id);
}
