package io.mlog.broker.topics;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.CommandResult.PartitionResult;
import io.mlog.core.metadata.command.MetadataCommand.ChangePartitions;
import io.mlog.core.metadata.command.MetadataCommand.IsrChange;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.replication.IsrMember;
import io.mlog.core.replication.IsrProposal;
import io.mlog.model.Plural;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.IsrProposals;
import io.mlog.services.runtime.Timer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the proposals of leaders to the metadata log. Failed proposals are dropped: leaders repeat
 * a proposal as long as they need it, and see its success only in the image. Any thread.
 */
public final class IsrProposalSender implements IsrProposals {
    private static final Logger LOG = LoggerFactory.getLogger(IsrProposalSender.class);

    private final GatheredCommands<IsrChange> changes;

    /** Sends proposals for the partitions that {@code self} leads. */
    public IsrProposalSender(IsrMember self, MetadataLog log, Timer timer) {
        this.changes =
                new GatheredCommands<>(
                        log,
                        timer,
                        next -> new ChangePartitions(self.brokerId(), self.bootEpoch(), next),
                        IsrProposalSender::tell);
    }

    @Override
    public void propose(TopicPartition partition, TopicId topicId, IsrProposal proposal) {
        TopicIdPartition id = new TopicIdPartition(topicId, partition.partition());
        changes.add(id, new IsrChange(id, proposal));
    }

    private static void tell(
            List<IsrChange> changes, @Nullable CommandResult result, @Nullable Throwable failure) {
        switch (result) {
            case CommandResult.Done(
                            long index,
                            CommandResult.Outcome.PartitionResults(List<PartitionResult> each)) -> {
                for (int i = 0; i < each.size(); i++) {
                    if (each.get(i) instanceof PartitionResult.Unchanged(var code, String why)) {
                        LOG.debug("{} was rejected: {}: {}", changes.get(i), code, why);
                    }
                }
            }
            case CommandResult.Done done ->
                    LOG.error(
                            "internal error: the result of ISR changes has the unexpected type {}",
                            done.outcome().getClass().getSimpleName());
            case CommandResult.Refused refused ->
                    LOG.info(
                            "the controller rejected {}: {}",
                            Plural.of(changes.size(), "ISR change"),
                            refused.message());
            case null ->
                    LOG.info(
                            "{} failed: {}",
                            Plural.of(changes.size(), "ISR change"),
                            String.valueOf(failure));
        }
    }
}
