package io.mlog.core.metadata.image;

import io.mlog.model.TopicId;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A {@link KeptImage} during the replay of one command. A null value removes an entry. */
final class KeptDraft {
    private final KeptImage before;
    private final Map<TopicId, @Nullable KeptTopic> topics = new HashMap<>();
    private final Map<TopicId, KeptImage.@Nullable Discarded> discarded = new HashMap<>();
    private final Map<TopicId, KeptImage.@Nullable Returned> returned = new HashMap<>();
    private final Map<TopicId, KeptImage.@Nullable Grace> graces = new HashMap<>();
    private final Map<TopicId, @Nullable TopicId> retentions = new HashMap<>();
    private final Map<TopicId, @Nullable KeptTransactions> transactions = new HashMap<>();

    KeptDraft(KeptImage before) {
        this.before = before;
    }

    void put(MetadataRecord.KeptChanged change) {
        KeptTopic next = change.topic();
        KeptTopic any = next == null ? before.topics().get(change.id()) : next;
        if (any != null && any.cause() instanceof KeptTopic.Retention) {
            retentions.put(any.source(), next == null ? null : next.id());
        }
        topics.put(change.id(), next);
    }

    void put(MetadataRecord.DiscardChanged change) {
        discarded.put(change.id(), change.discarded());
        forgetTransactions(change.id());
    }

    void put(MetadataRecord.TopicReturned change) {
        returned.put(change.id(), change.returned());
    }

    void put(MetadataRecord.GraceChanged change) {
        graces.put(change.id(), change.grace());
    }

    void put(MetadataRecord.KeptTransactionsChanged change) {
        transactions.put(change.id(), change.transactions());
    }

    private void forgetTransactions(TopicId id) {
        if (before.transactions().containsKey(id)) {
            transactions.put(id, null);
        }
    }

    void topicDeleted(TopicId id) {
        forgetTransactions(id);
        if (before.graces().containsKey(id)) {
            graces.put(id, null);
        }
        if (before.returned().containsKey(id)) {
            returned.put(id, null);
        }
    }

    KeptImage image() {
        if (topics.isEmpty()
                && discarded.isEmpty()
                && returned.isEmpty()
                && graces.isEmpty()
                && transactions.isEmpty()) {
            return before;
        }
        return new KeptImage(
                SharedMap.copyOf(before.topics()).with(topics),
                SharedMap.copyOf(before.discarded()).with(discarded),
                SharedMap.copyOf(before.returned()).with(returned),
                SharedMap.copyOf(before.graces()).with(graces),
                SharedMap.copyOf(before.retentions()).with(retentions),
                SharedMap.copyOf(before.transactions()).with(transactions));
    }
}
