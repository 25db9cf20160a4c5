package io.mlog.core.metadata.command;

import io.mlog.core.metadata.image.MetadataImage;
import java.util.Optional;

/**
 * The controller's check of an administrative command before the command enters the log. It is not
 * part of the replicated decision: a committed command is applied whatever this check would say, so
 * the check may differ between releases and may use local state. Any thread; does not block.
 */
@FunctionalInterface
public interface CommandAdmission {
    /** Admits everything. */
    CommandAdmission ALL = (command, before, after) -> Optional.empty();

    /** Why the command, which turns {@code before} into {@code after}, must not be appended. */
    Optional<CommandResult.Refused> rejection(
            MetadataCommand command, MetadataImage before, MetadataImage after);

    /** Admits what both admit. */
    default CommandAdmission and(CommandAdmission other) {
        return (command, before, after) ->
                rejection(command, before, after).or(() -> other.rejection(command, before, after));
    }

    /**
     * Whether the command changes topics, assignments, configs or permissions. The commands that
     * keep the cluster running are never checked or delayed.
     */
    static boolean appliesTo(MetadataCommand command) {
        return command instanceof MetadataCommand.CreateTopic
                || command instanceof MetadataCommand.Restore
                || command instanceof MetadataCommand.DeleteTopic
                || command instanceof MetadataCommand.CreatePartitions
                || command instanceof MetadataCommand.ReassignPartitions
                || command instanceof MetadataCommand.ResizePartitions
                || command instanceof MetadataCommand.SetReplicationFactor
                || command instanceof MetadataCommand.MovePartitions
                || command instanceof MetadataCommand.SetTopicConfigs
                || command instanceof MetadataCommand.ReplaceTopicConfigs
                || command instanceof MetadataCommand.SetConfigs
                || command instanceof MetadataCommand.ChangeAccess
                || (command instanceof MetadataCommand.ChangeKept(KeptStep step)
                        && (step instanceof KeptStep.Undelete
                                || step instanceof KeptStep.Reclaim
                                || step instanceof KeptStep.Adopt))
                || (command instanceof MetadataCommand.ChangeLink change
                        && change.steps().stream().anyMatch(CommandAdmission::isOptional));
    }

    /** A full broker must still stop a partition, and finish a cutover or a failover. */
    private static boolean isOptional(LinkStep step) {
        return !(step instanceof LinkStep.Transition
                || step instanceof LinkStep.Stop
                || step instanceof LinkStep.RaiseEpoch
                || step instanceof LinkStep.FenceFor
                || step instanceof LinkStep.UnfenceFor
                || step instanceof LinkStep.AdoptTopic);
    }
}
