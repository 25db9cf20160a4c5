package io.mlog.protocol;

import io.mlog.model.Operation;
import io.mlog.model.TopicId;
import java.util.List;

/**
 * Permanently deletes entries of ListDeletedTopics from all brokers and from the remote store. Any
 * broker responds. Repeat the request to learn which deletions are still pending.
 */
public final class DiscardDeletedTopics {
    /** The maximum number of entries in a request. */
    public static final int MAX_ENTRIES = 500;

    private DiscardDeletedTopics() {}

    /**
     * The request.
     *
     * @param entries at most 500; an entry that does not exist is ignored
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.IDEMPOTENT_CHANGE)
    @Requires.ClusterOrTopic(value = Operation.DELETE, field = "entries.topic")
    public record Request(List<Entry> entries) implements RpcRequest<Response> {
        public Request {
            Range.check("the number of entries", entries.size(), 0, MAX_ENTRIES);
            entries = List.copyOf(entries);
        }
    }

    /**
     * An entry to discard.
     *
     * @param topic the former name
     * @param setAside true for data that brokers have set aside. Only the brokers that are online
     *     delete such data.
     */
    public record Entry(String topic, TopicId topicId, @OmitDefault boolean setAside) {}

    /**
     * The entries can no longer be undeleted.
     *
     * @param pending the entries whose data is not deleted everywhere yet; that continues
     *     automatically
     * @param unreachable the node IDs of the brokers that may still have data that was set aside.
     *     Repeat the request when they are online.
     */
    public record Response(
            @OmitDefault List<ListDeletedTopics.Discard> pending,
            @OmitDefault List<String> unreachable)
            implements RpcResponse {
        public Response {
            pending = List.copyOf(pending);
            unreachable = List.copyOf(unreachable);
        }
    }
}
