package io.mlog.client;

import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.protocol.DiscardDeletedTopics;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.mlog.protocol.UndeleteTopic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Lists, undeletes and discards the data that the cluster keeps after a deletion. {@link
 * AdminClient#deletedTopics} returns it. Thread-safe; every method blocks and can be repeated.
 *
 * <p>Every method throws {@link MlogException} on failure. The code is UNSUPPORTED_VERSION if the
 * broker's release or the cluster's metadata version keeps no deleted data.
 */
public final class DeletedTopics {
    private final ClusterCaller caller;

    DeletedTopics(ClusterCaller caller) {
        this.caller = caller;
    }

    /**
     * Returns all pages as one response, sorted by name and then by age, oldest first.
     *
     * @param topic if present, only the entries with this former name
     */
    public ListDeletedTopics.Response list(Optional<String> topic) {
        return list(topic, false);
    }

    /** As {@link #list}, but faster: without local sizes, and without data that was set aside. */
    public ListDeletedTopics.Response listFromMetadata(Optional<String> topic) {
        return list(topic, true);
    }

    /**
     * Returns what an undeletion would do, and changes nothing. Show its warnings before you pass
     * it to {@link #undelete}.
     *
     * @param topicId the entry; required if several entries have the name
     * @param newName empty to let the broker choose the former name or a free one
     * @throws MlogException UNKNOWN_TOPIC_OR_PARTITION if there is no such entry
     */
    public UndeleteTopic.Response planUndelete(
            String topic, Optional<TopicId> topicId, Optional<String> newName) {
        return call(new UndeleteTopic.Request(topic, topicId, newName, List.of(), true));
    }

    /**
     * Carries out a plan, and accepts its warnings. Partitions may have no leader yet; call this
     * method again until {@code waitingFor} is empty.
     *
     * @throws MlogException POLICY_VIOLATION if there is a warning that the plan did not have
     */
    public UndeleteTopic.Response undelete(UndeleteTopic.Response plan) {
        return call(
                new UndeleteTopic.Request(
                        plan.topic(),
                        Optional.of(plan.topicId()),
                        Optional.of(plan.newName()),
                        plan.warnings(),
                        false));
    }

    /**
     * As {@link #planUndelete}, for giving a deleted or undeleted topic its former name. The
     * warnings name each topic that would be renamed. Pass the plan to {@link #reclaimName}.
     */
    public UndeleteTopic.Response planReclaimName(String topic, Optional<TopicId> topicId) {
        return call(
                new UndeleteTopic.Request(
                        topic, topicId, Optional.of(topic), List.of(), true, true));
    }

    /** As {@link #undelete}, for a plan of {@link #planReclaimName}. */
    public UndeleteTopic.Response reclaimName(UndeleteTopic.Response plan) {
        return call(
                new UndeleteTopic.Request(
                        plan.topic(),
                        Optional.of(plan.topicId()),
                        Optional.of(plan.topic()),
                        plan.warnings(),
                        false,
                        true));
    }

    /** Permanently deletes the data of these entries, and returns what is still pending. */
    public DiscardDeletedTopics.Response discard(List<ListDeletedTopics.Entry> entries) {
        List<DiscardDeletedTopics.Entry> all =
                entries.stream()
                        .map(each ->
                                new DiscardDeletedTopics.Entry(
                                        each.topic(), each.topicId(), each.isSetAside()))
                        .toList();
        List<ListDeletedTopics.Discard> pending = new ArrayList<>();
        SortedSet<String> unreachable = new TreeSet<>();
        for (var some : Chunks.of(all, DiscardDeletedTopics.MAX_ENTRIES)) {
            DiscardDeletedTopics.Response response = call(new DiscardDeletedTopics.Request(some));
            pending.addAll(response.pending());
            unreachable.addAll(response.unreachable());
        }
        return new DiscardDeletedTopics.Response(pending, List.copyOf(unreachable));
    }

    /** Permanently deletes the data of one entry. An entry that does not exist is ignored. */
    public DiscardDeletedTopics.Response discard(DiscardDeletedTopics.Entry entry) {
        return call(new DiscardDeletedTopics.Request(List.of(entry)));
    }

    private ListDeletedTopics.Response list(Optional<String> topic, boolean metadataOnly) {
        List<ListDeletedTopics.Entry> entries = new ArrayList<>();
        List<ListDeletedTopics.Discard> discards = new ArrayList<>();
        SortedSet<String> unreachable = new TreeSet<>();
        Optional<TopicId> after = Optional.empty();
        ListDeletedTopics.Response page;
        do {
            page = call(new ListDeletedTopics.Request(topic, after, metadataOnly));
            entries.addAll(page.entries());
            discards.addAll(page.discards());
            unreachable.addAll(page.unreachable());
            after = page.next();
        } while (after.isPresent());
        entries.sort(
                Comparator.comparing(ListDeletedTopics.Entry::topic)
                        .thenComparingLong(ListDeletedTopics.Entry::index));
        discards.sort(Comparator.comparing(ListDeletedTopics.Discard::topic));
        return new ListDeletedTopics.Response(
                page.windowMs(), entries, discards, List.copyOf(unreachable), Optional.empty());
    }

    private <R extends RpcResponse> R call(RpcRequest<R> request) {
        return caller.await(caller.slow(request));
    }
}
