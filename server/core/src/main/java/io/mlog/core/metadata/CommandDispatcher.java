package io.mlog.core.metadata;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.ImageReplay;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.ArrayList;
import java.util.List;

/**
 * Routes each command to its decider. The deciders are part of the metadata format: all nodes must
 * reach the same decision, so every change to a decider is gated by the metadata version, {@link
 * MetadataImage#level}.
 */
final class CommandDispatcher {
    private CommandDispatcher() {}

    static Decision decide(MetadataImage image, MetadataCommand command) {
        Decision decision = dispatch(image, command);
        if (image.level() < MetadataLevel.KEPT_TOPICS
                || !changesConfigs(image, command)
                || !(decision instanceof Decision.Accepted(var records, var outcome))) {
            return decision;
        }
        List<MetadataRecord> all = new ArrayList<>(records);
        all.addAll(KeptDecider.shortenings(image, ImageReplay.replay(image, records)));
        return new Decision.Accepted(all, outcome);
    }

    private static boolean changesConfigs(MetadataImage image, MetadataCommand command) {
        return command instanceof MetadataCommand.SetTopicConfigs
                || command instanceof MetadataCommand.ReplaceTopicConfigs
                || command instanceof MetadataCommand.SetConfigs
                || command instanceof MetadataCommand.ChangeLink
                || command instanceof MetadataCommand.UnregisterBroker
                || (command instanceof MetadataCommand.DeclareDefaults declaration
                        && !DefaultsDecider.isFirstOfRetention(image, declaration));
    }

    private static Decision dispatch(MetadataImage image, MetadataCommand command) {
        return Decision.of(() ->
                switch (command) {
                    case MetadataCommand.CreateCluster c -> BrokerDecider.found(image, c);
                    case MetadataCommand.RaiseLevel c -> LevelDecider.raise(image, c);
                    case MetadataCommand.RegisterBroker c -> BrokerDecider.register(image, c);
                    case MetadataCommand.CreateTopic c ->
                            TopicDecider.create(RestoreDecider.unlessRestoring(image), c);
                    case MetadataCommand.DeleteTopic c ->
                            TopicDecider.delete(RestoreDecider.unlessRestoring(image), c);
                    case MetadataCommand.CreatePartitions c ->
                            TopicDecider.addPartitions(
                                    KeyRules.unlessPartitioned(
                                            LinkedTopicDecider.unlessReadOnly(image, c.topic()),
                                            c.topic()),
                                    c);
                    case MetadataCommand.SetTopicConfigs c -> TopicConfigDecider.edit(image, c);
                    case MetadataCommand.ReplaceTopicConfigs c ->
                            TopicConfigDecider.replace(image, c);
                    case MetadataCommand.SetConfigs c -> StoredConfigDecider.change(image, c);
                    case MetadataCommand.DeclareDefaults c -> DefaultsDecider.declare(image, c);
                    case MetadataCommand.ChangeAccess c -> AccessDecider.change(image, c);
                    case MetadataCommand.AllocateProducerIds c ->
                            ProducerIdDecider.allocate(image, c);
                    case MetadataCommand.RaiseSchemaIds c -> SchemaIdDecider.raise(image, c);
                    case MetadataCommand.SetStoredSchemaIds c ->
                            SchemaIdDecider.setStored(image, c);
                    case MetadataCommand.RestoreMinIsr _ -> MinIsrDecider.restore(image);
                    case MetadataCommand.SetMissedOffsets c -> MissedOffsetsDecider.set(image, c);
                    case MetadataCommand.UnfenceBroker c -> FencingDecider.unfence(image, c);
                    case MetadataCommand.FenceBroker c -> FencingDecider.fence(image, c);
                    case MetadataCommand.BeginShutdown c -> FencingDecider.beginShutdown(image, c);
                    case MetadataCommand.UnregisterBroker c -> BrokerDecider.unregister(image, c);
                    case MetadataCommand.ChangePartitions c -> IsrDecider.change(image, c);
                    case MetadataCommand.ElectLeaders c -> ElectionDecider.elect(image, c);
                    case MetadataCommand.ReportLogs c -> LogReportDecider.report(image, c);
                    case MetadataCommand.ReassignPartitions c ->
                            ReassignmentDecider.reassign(image, c);
                    case MetadataCommand.ResizePartitions c -> ReassignmentDecider.resize(image, c);
                    case MetadataCommand.SetReplicationFactor c ->
                            ReassignmentDecider.setFactor(image, c);
                    case MetadataCommand.UnpinPartitions c -> ReassignmentDecider.unpin(image, c);
                    case MetadataCommand.MovePartitions c -> BalanceDecider.move(image, c);
                    case MetadataCommand.SetBalanceProgress c -> BalanceDecider.progress(image, c);
                    case MetadataCommand.MarkLeaving c -> BrokerDecider.markLeaving(image, c);
                    case MetadataCommand.SetStoreIdentity c -> RemoteDecider.identify(image, c);
                    case MetadataCommand.BackUpAllTopics _ -> BackupDecider.backUpAll(image);
                    case MetadataCommand.EndBacklogs c -> BacklogDecider.end(image, c);
                    case MetadataCommand.CommitRemote c -> RemoteDecider.commit(image, c);
                    case MetadataCommand.Restore c -> RestoreDecider.restore(image, c);
                    case MetadataCommand.ChangeLink c -> LinkDecider.change(image, c);
                    case MetadataCommand.ChangeKept c -> KeptDecider.change(image, c.step());
                    case MetadataCommand.CompareImage c -> Decision.accept(List.of());
                    case MetadataCommand.Retired c ->
                            throw new MlogException(
                                    ErrorCode.UNSUPPORTED_VERSION,
                                    "metadata command number %d comes from an older version of mlog: run the same version on every broker"
                                            .formatted(c.number()));
                });
    }
}
