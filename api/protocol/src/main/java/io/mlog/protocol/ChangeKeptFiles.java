package io.mlog.protocol;

import io.mlog.model.Operation;
import io.mlog.model.TopicId;
import java.util.List;

/**
 * Prepares this broker's kept logs for an undeletion, or deletes data that it has set aside.
 * Brokers send it to each other.
 *
 * <p>Internal: not part of the Java API.
 *
 * @hidden For mlog's own modules.
 */
public final class ChangeKeptFiles {
    private ChangeKeptFiles() {}

    /**
     * The request. Repeating it changes nothing.
     *
     * @param index the broker first acts on the metadata up to this index
     * @param copy ranges of the prepared retention entry, which their holders first copy
     * @param discard an entry is ignored unless the broker has set it aside under that name
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.CHANGE, by = Sender.BROKER)
    @Requires.Cluster(Operation.CLUSTER_ACTION)
    public record Request(
            long index,
            @OmitDefault List<TopicId> prepare,
            @OmitDefault List<Copy> copy,
            @OmitDefault List<DiscardDeletedTopics.Entry> discard)
            implements RpcRequest<Response> {
        public Request {
            prepare = List.copyOf(prepare);
            copy = List.copyOf(copy);
            discard = List.copyOf(discard);
        }
    }

    /**
     * Offsets that one broker lacks and another has kept.
     *
     * @param holder the ID of the broker that copies them; other brokers ignore this range
     * @param source the ID of the broker that has them
     */
    public record Copy(int partition, int holder, int source, long startOffset, long endOffset) {}

    /**
     * The change is durable.
     *
     * @param discarded the IDs of the data that the broker had and has deleted
     */
    public record Response(@OmitDefault List<TopicId> discarded) implements RpcResponse {
        public Response {
            discarded = List.copyOf(discarded);
        }
    }
}
