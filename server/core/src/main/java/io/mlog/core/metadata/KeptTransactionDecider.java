package io.mlog.core.metadata;

import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.KeptTransactions;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.MetadataRecord.KeptTransactionsChanged;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides the {@link KeptTransactions} of a topic. An undeleted topic without them aborts every
 * transaction from before its undeletion.
 */
final class KeptTransactionDecider {
    /**
     * The metadata cannot see that leaders have written the markers for earlier outcomes, so a
     * deletion forgets these outcomes only beyond this number.
     */
    private static final int MAX_EARLIER_OUTCOMES = 10_000;

    private KeptTransactionDecider() {}

    /** The records that follow the deletion of a topic whose logs are kept. */
    static List<MetadataRecord> deletion(MetadataImage image, TopicImage topic) {
        LinkedTopic linked = image.links().topics().get(topic.id());
        if (image.level() < MetadataLevel.KEPT_TRANSACTIONS || isCopy(linked)) {
            return List.of();
        }
        KeptTransactions next = image.kept().transactions().get(topic.id());
        if (next == null || next.outcomes().size() > MAX_EARLIER_OUTCOMES) {
            KeptImage.Returned returned = image.kept().returned().get(topic.id());
            next =
                    KeptTransactions.NONE.aborting(
                            topic.partitions(), returned == null ? 0 : returned.leaderEpoch());
        }
        int promotionEpoch =
                linked == null
                        ? image.links().promotionEpochs().getOrDefault(topic.id(), 0)
                        : linked.promotionEpoch();
        return List.of(
                new KeptTransactionsChanged(
                        topic.id(), next.aborting(topic.partitions(), promotionEpoch)));
    }

    /** The coordinators of copied transactions are in another cluster. */
    private static boolean isCopy(@Nullable LinkedTopic linked) {
        return linked != null
                && (linked.state() == LinkState.FOLLOWING || linked.state() == LinkState.PROMOTING);
    }

    /**
     * A log from outside the last ISR can lack markers that their coordinators will not send again.
     *
     * @param leaderEpoch the first epoch after the undeletion
     */
    static List<MetadataRecord> undeletion(
            MetadataImage image, KeptTopic kept, List<KeptStep.Holders> holders, int leaderEpoch) {
        KeptTransactions known = image.kept().transactions().get(kept.id());
        if (known == null) {
            return List.of();
        }
        List<PartitionImage> incomplete =
                kept.partitions().stream()
                        .filter(last ->
                                Collections.disjoint(
                                        last.lastSet(), holders.get(last.partition()).brokers()))
                        .toList();
        return List.of(
                new KeptTransactionsChanged(kept.id(), known.aborting(incomplete, leaderEpoch)));
    }

    static List<MetadataRecord> end(MetadataImage image, KeptStep.EndTransaction step) {
        LevelDecider.require(image, MetadataLevel.KEPT_TRANSACTIONS);
        // A former coordinator may repeat the outcome of a transaction that has a successor.
        var state = new TopicPartition(InternalTopics.TRANSACTION_STATE, step.statePartition());
        int epoch = image.partition(state).map(PartitionImage::leaderEpoch).orElse(-1);
        if (epoch != step.coordinatorEpoch()) {
            throw new MlogException(
                    ErrorCode.TRANSACTION_COORDINATOR_FENCED,
                    "the coordinator has epoch %d, but %s has leader epoch %d"
                            .formatted(step.coordinatorEpoch(), state, epoch));
        }
        KeptTopic kept = image.kept().topics().get(step.topic());
        KeptTransactions known = image.kept().transactions().get(step.topic());
        if (kept == null || known == null || kept.lastEpoch() != step.outcome().lastEpoch()) {
            throw new MlogException(
                    ErrorCode.UNKNOWN_TOPIC_ID,
                    "the deleted topic with ID %s was undeleted or discarded"
                            .formatted(step.topic()));
        }
        return List.of(new KeptTransactionsChanged(step.topic(), known.with(step.outcome())));
    }
}
