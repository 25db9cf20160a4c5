package io.mlog.core.metadata.codec;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.AllocateProducerIds;
import io.mlog.core.metadata.command.MetadataCommand.BeginShutdown;
import io.mlog.core.metadata.command.MetadataCommand.ChangePartitions;
import io.mlog.core.metadata.command.MetadataCommand.CompareImage;
import io.mlog.core.metadata.command.MetadataCommand.CreateCluster;
import io.mlog.core.metadata.command.MetadataCommand.CreatePartitions;
import io.mlog.core.metadata.command.MetadataCommand.CreateTopic;
import io.mlog.core.metadata.command.MetadataCommand.DeleteTopic;
import io.mlog.core.metadata.command.MetadataCommand.ElectLeaders;
import io.mlog.core.metadata.command.MetadataCommand.FenceBroker;
import io.mlog.core.metadata.command.MetadataCommand.MarkLeaving;
import io.mlog.core.metadata.command.MetadataCommand.MovePartitions;
import io.mlog.core.metadata.command.MetadataCommand.RaiseLevel;
import io.mlog.core.metadata.command.MetadataCommand.ReassignPartitions;
import io.mlog.core.metadata.command.MetadataCommand.RegisterBroker;
import io.mlog.core.metadata.command.MetadataCommand.ReplaceTopicConfigs;
import io.mlog.core.metadata.command.MetadataCommand.ReportLogs;
import io.mlog.core.metadata.command.MetadataCommand.ResizePartitions;
import io.mlog.core.metadata.command.MetadataCommand.Retired;
import io.mlog.core.metadata.command.MetadataCommand.SetBalanceProgress;
import io.mlog.core.metadata.command.MetadataCommand.SetConfigs;
import io.mlog.core.metadata.command.MetadataCommand.SetTopicConfigs;
import io.mlog.core.metadata.command.MetadataCommand.UnfenceBroker;
import io.mlog.core.metadata.command.MetadataCommand.UnpinPartitions;
import io.mlog.core.metadata.command.MetadataCommand.UnregisterBroker;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.MetadataFormatException;
import io.mlog.core.metadata.image.MetadataLevel;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Commands as bytes, as the metadata log keeps them. A format that was ever written stays readable;
 * a command's number is never given to another.
 *
 * <table>
 * <caption>A command</caption>
 * <tr><td>1 byte</td><td>format, now 1</td></tr>
 * <tr><td>1 byte</td><td>number of the command</td></tr>
 * <tr><td>rest</td><td>its fields in the order of the record, see {@link FieldWriter}</td></tr>
 * </table>
 */
public final class CommandCodec {
    /** What {@link #encode} writes. */
    public static final int FORMAT = 1;

    /** Founded a cluster of level 1. */
    private static final int CREATE_CLUSTER_OF_LEVEL_1 = 1;

    private static final int REGISTER_BROKER = 2;
    private static final int CREATE_TOPIC = 3;
    private static final int DELETE_TOPIC = 4;
    private static final int CREATE_PARTITIONS = 5;
    private static final int SET_TOPIC_CONFIGS = 6;
    private static final int REPLACE_TOPIC_CONFIGS = 7;
    private static final int ALLOCATE_PRODUCER_IDS = 8;
    private static final int RAISE_SCHEMA_IDS = 45;
    private static final int RESTORE_MIN_ISR = 46;
    private static final int DECLARE_DEFAULTS = 51;
    private static final int CHANGE_LINK = 52;
    private static final int ALLOCATE_OWN_PRODUCER_IDS = 53;
    private static final int CHANGE_KEPT = 54;
    private static final int SET_REPLICATION_FACTOR = 55;
    private static final int SET_MISSED_OFFSETS = 50;
    private static final int SET_STORED_SCHEMA_IDS = 47;

    /** Stored committed group offsets in the metadata. */
    private static final int COMMIT_GROUP_OFFSETS = 9;

    /** Compared the hash of an image that contained group offsets. */
    private static final int COMPARE_IMAGE_WITH_GROUPS = 10;

    private static final int UNFENCE_BROKER = 11;
    private static final int FENCE_BROKER = 12;
    private static final int BEGIN_SHUTDOWN = 13;
    private static final int UNREGISTER_BROKER = 14;
    private static final int CHANGE_PARTITIONS = 15;
    private static final int ELECT_LEADERS = 16;
    private static final int REASSIGN_PARTITIONS = 17;
    private static final int COMPARE_IMAGE = 18;
    private static final int CREATE_CLUSTER = 19;
    private static final int RAISE_LEVEL = 20;
    private static final int REPORT_LOGS = 21;
    private static final int SET_CONFIGS = 22;
    private static final int CHANGE_ACCESS = 23;
    private static final int RESIZE_PARTITIONS = 24;
    private static final int MOVE_PARTITIONS = 25;
    private static final int UNPIN_PARTITIONS = 26;
    private static final int MARK_LEAVING = 27;
    private static final int SET_BALANCE_PROGRESS = 28;
    private static final int COMMIT_REMOTE = 29;
    private static final int RESTORE = 30;
    private static final int END_BACKLOGS = 31;
    private static final int SET_STORE_IDENTITY = 40;
    private static final int BACK_UP_ALL_TOPICS = 57;

    private static final int PUT = 0;
    private static final int RESET = 1;
    private static final int APPEND = 2;
    private static final int SUBTRACT = 3;

    private CommandCodec() {}

    /** The command's bytes; equal commands give equal bytes. */
    public static byte[] encode(MetadataCommand command) {
        FieldWriter out = new FieldWriter();
        out.putByte(FORMAT);
        switch (command) {
            case CreateCluster c -> {
                out.putByte(CREATE_CLUSTER);
                out.putText(c.clusterId());
                out.putInt(c.level());
            }
            case RaiseLevel c -> {
                out.putByte(RAISE_LEVEL);
                out.putInt(c.level());
                if (c.withoutOffline()) {
                    // The number stays, so that an old broker reports the level that it lacks.
                    out.putByte(1);
                }
            }
            case RegisterBroker c -> {
                out.putByte(REGISTER_BROKER);
                ClusterCommandFields.put(c, out);
            }
            case CreateTopic c -> put(c, out);
            case DeleteTopic c -> {
                out.putByte(DELETE_TOPIC);
                out.putText(c.name());
                out.putTopicId(c.expectedId());
            }
            case CreatePartitions c -> {
                out.putByte(CREATE_PARTITIONS);
                out.putText(c.topic());
                out.putInt(c.total());
                putAssignments(c.assignments(), out);
            }
            case SetTopicConfigs c -> {
                out.putByte(SET_TOPIC_CONFIGS);
                out.putText(c.topic());
                out.putList(c.edits(), edit -> put(edit, out));
            }
            case ReplaceTopicConfigs c -> {
                out.putByte(REPLACE_TOPIC_CONFIGS);
                out.putText(c.topic());
                out.putTexts(c.configs());
            }
            case SetConfigs c -> {
                out.putByte(SET_CONFIGS);
                ConfigOwnerField.put(c.owner(), out);
                out.putByte(c.replace() ? 1 : 0);
                out.putList(c.edits(), edit -> put(edit, out));
            }
            case MetadataCommand.ChangeAccess c -> {
                out.putByte(CHANGE_ACCESS);
                AccessFields.put(c.edits(), out);
                out.putByte(c.onlyWithoutUsers() ? 1 : 0);
            }
            case MetadataCommand.RaiseSchemaIds c -> {
                out.putByte(RAISE_SCHEMA_IDS);
                SafeguardFields.put(c.ids(), out);
            }
            case MetadataCommand.SetStoredSchemaIds c -> {
                out.putByte(SET_STORED_SCHEMA_IDS);
                SafeguardFields.putNumbers(c.ids(), out);
            }
            case MetadataCommand.RestoreMinIsr _ -> out.putByte(RESTORE_MIN_ISR);
            case MetadataCommand.ChangeLink c -> {
                out.putByte(CHANGE_LINK);
                out.putList(c.steps(), step -> LinkStepFields.put(step, out));
            }
            case MetadataCommand.ChangeKept c -> {
                out.putByte(CHANGE_KEPT);
                KeptFields.put(c.step(), out);
            }
            case MetadataCommand.DeclareDefaults c -> {
                out.putByte(DECLARE_DEFAULTS);
                out.putInt(c.brokerId());
                out.putLong(c.bootEpoch());
                out.putTexts(c.values());
            }
            case MetadataCommand.SetMissedOffsets c -> {
                out.putByte(SET_MISSED_OFFSETS);
                out.putText(c.group());
                out.putOptional(c.offsets(), offsets -> SafeguardFields.put(offsets, out));
            }
            case AllocateProducerIds c -> {
                out.putByte(c.ownRange() ? ALLOCATE_OWN_PRODUCER_IDS : ALLOCATE_PRODUCER_IDS);
                out.putInt(c.count());
            }
            case Retired c ->
                    throw new IllegalArgumentException(
                            "metadata command number %d is no longer written"
                                    .formatted(c.number()));
            case CompareImage c -> {
                out.putByte(COMPARE_IMAGE);
                out.putLong(c.commandCount());
                out.putLong(c.imageHash());
            }
            case UnfenceBroker c -> {
                out.putByte(UNFENCE_BROKER);
                ClusterCommandFields.put(c, out);
            }
            case FenceBroker c -> {
                out.putByte(FENCE_BROKER);
                out.putInt(c.brokerId());
                out.putLong(c.bootEpoch());
            }
            case BeginShutdown c -> {
                out.putByte(BEGIN_SHUTDOWN);
                out.putInt(c.brokerId());
                out.putLong(c.bootEpoch());
            }
            case UnregisterBroker c -> {
                out.putByte(UNREGISTER_BROKER);
                out.putInt(c.brokerId());
            }
            case ChangePartitions c -> {
                out.putByte(CHANGE_PARTITIONS);
                ClusterCommandFields.put(c, out);
            }
            case ElectLeaders c -> {
                out.putByte(ELECT_LEADERS);
                ClusterCommandFields.put(c, out);
            }
            case ReportLogs c -> {
                out.putByte(REPORT_LOGS);
                ClusterCommandFields.put(c, out);
            }
            case ReassignPartitions c -> {
                out.putByte(REASSIGN_PARTITIONS);
                ClusterCommandFields.putReassignments(c.reassignments(), out);
            }
            case ResizePartitions c -> {
                out.putByte(RESIZE_PARTITIONS);
                ClusterCommandFields.putReassignments(c.reassignments(), out);
            }
            case MetadataCommand.SetReplicationFactor c -> {
                out.putByte(SET_REPLICATION_FACTOR);
                ClusterCommandFields.putReassignments(c.reassignments(), out);
            }
            case MovePartitions c -> {
                out.putByte(MOVE_PARTITIONS);
                BalanceFields.put(c, out);
            }
            case UnpinPartitions c -> {
                out.putByte(UNPIN_PARTITIONS);
                out.putList(c.partitions(), out::putPartition);
            }
            case MetadataCommand.BackUpAllTopics _ -> out.putByte(BACK_UP_ALL_TOPICS);
            case MetadataCommand.EndBacklogs c -> {
                out.putByte(END_BACKLOGS);
                RemoteFields.putBacklogs(c.backlogs(), out);
            }
            case MetadataCommand.SetStoreIdentity c -> {
                out.putByte(SET_STORE_IDENTITY);
                RemoteFields.put(c.expected(), out);
                RemoteFields.put(c.next(), out);
            }
            case MetadataCommand.CommitRemote c -> {
                out.putByte(COMMIT_REMOTE);
                RemoteFields.put(c, out);
            }
            case MetadataCommand.Restore c -> {
                out.putByte(RESTORE);
                RestoreFields.put(c, out);
            }
            case MarkLeaving c -> {
                out.putByte(MARK_LEAVING);
                out.putInt(c.brokerId());
                out.putByte(c.leaving() ? 1 : 0);
            }
            case SetBalanceProgress c -> {
                out.putByte(SET_BALANCE_PROGRESS);
                BalanceFields.put(c.progress(), out);
            }
        }
        return out.bytes();
    }

    /**
     * The command between position and limit, which do not move.
     *
     * @throws MetadataFormatException when the bytes are not a command, or of a newer format
     */
    public static MetadataCommand decode(ByteBuffer bytes) {
        FieldReader in = new FieldReader("a metadata command", bytes);
        int format = in.takeByte();
        if (format != FORMAT) {
            throw new MetadataFormatException(
                    "a metadata command has format %d, but this version of mlog supports format %d: run the version that wrote it or a newer one"
                            .formatted(format, FORMAT));
        }
        int number = in.takeByte();
        MetadataCommand command =
                switch (number) {
                    case CREATE_CLUSTER_OF_LEVEL_1 -> new CreateCluster(in.takeText(), 1);
                    case CREATE_CLUSTER ->
                            new CreateCluster(in.takeText(), MetadataLevel.known(in.takeInt()));
                    case RAISE_LEVEL ->
                            new RaiseLevel(
                                    MetadataLevel.known(in.takeInt()),
                                    in.hasMore() && in.takeFlag());
                    case REGISTER_BROKER -> ClusterCommandFields.takeRegistration(in);
                    case CREATE_TOPIC -> takeTopic(in);
                    case DELETE_TOPIC -> new DeleteTopic(in.takeText(), in.takeTopicId());
                    case CREATE_PARTITIONS ->
                            new CreatePartitions(in.takeText(), in.takeInt(), takeAssignments(in));
                    case SET_TOPIC_CONFIGS ->
                            new SetTopicConfigs(in.takeText(), in.takeList(5, () -> takeEdit(in)));
                    case REPLACE_TOPIC_CONFIGS ->
                            new ReplaceTopicConfigs(in.takeText(), in.takeTexts());
                    case SET_CONFIGS ->
                            new SetConfigs(
                                    ConfigOwnerField.take(in),
                                    in.takeFlag(),
                                    in.takeList(5, () -> takeEdit(in)));
                    case CHANGE_ACCESS ->
                            new MetadataCommand.ChangeAccess(AccessFields.take(in), in.takeFlag());
                    case RAISE_SCHEMA_IDS ->
                            new MetadataCommand.RaiseSchemaIds(SafeguardFields.takeSchemaIds(in));
                    case SET_STORED_SCHEMA_IDS ->
                            new MetadataCommand.SetStoredSchemaIds(SafeguardFields.takeNumbers(in));
                    case RESTORE_MIN_ISR -> new MetadataCommand.RestoreMinIsr();
                    case CHANGE_LINK ->
                            new MetadataCommand.ChangeLink(
                                    in.takeList(Integer.BYTES, () -> LinkStepFields.take(in)));
                    case CHANGE_KEPT -> new MetadataCommand.ChangeKept(KeptFields.takeStep(in));
                    case DECLARE_DEFAULTS ->
                            new MetadataCommand.DeclareDefaults(
                                    in.takeInt(), in.takeLong(), in.takeTexts());
                    case SET_MISSED_OFFSETS ->
                            new MetadataCommand.SetMissedOffsets(
                                    in.takeText(),
                                    in.takeOptional(() -> SafeguardFields.takeMissedOffsets(in)));
                    case ALLOCATE_PRODUCER_IDS -> new AllocateProducerIds(in.takeInt());
                    case ALLOCATE_OWN_PRODUCER_IDS -> new AllocateProducerIds(in.takeInt(), true);
                    case COMMIT_GROUP_OFFSETS -> {
                        in.takeText();
                        in.takeMap(16, in::takePartition, in::takeLong);
                        in.takeLong();
                        yield new Retired(number);
                    }
                    case COMPARE_IMAGE_WITH_GROUPS -> {
                        in.takeLong();
                        in.takeLong();
                        yield new Retired(number);
                    }
                    case COMPARE_IMAGE -> new CompareImage(in.takeLong(), in.takeLong());
                    case UNFENCE_BROKER -> ClusterCommandFields.takeUnfencing(in);
                    case FENCE_BROKER -> new FenceBroker(in.takeInt(), in.takeLong());
                    case BEGIN_SHUTDOWN -> new BeginShutdown(in.takeInt(), in.takeLong());
                    case UNREGISTER_BROKER -> new UnregisterBroker(in.takeInt());
                    case CHANGE_PARTITIONS -> ClusterCommandFields.takeIsrChanges(in);
                    case ELECT_LEADERS -> ClusterCommandFields.takeElection(in);
                    case REPORT_LOGS -> ClusterCommandFields.takeLogReports(in);
                    case REASSIGN_PARTITIONS ->
                            new ReassignPartitions(ClusterCommandFields.takeReassignments(in));
                    case RESIZE_PARTITIONS ->
                            new ResizePartitions(ClusterCommandFields.takeReassignments(in));
                    case SET_REPLICATION_FACTOR ->
                            new MetadataCommand.SetReplicationFactor(
                                    ClusterCommandFields.takeReassignments(in));
                    case MOVE_PARTITIONS -> BalanceFields.takeMoves(in);
                    case UNPIN_PARTITIONS ->
                            new UnpinPartitions(ClusterCommandFields.takePartitions(in));
                    case SET_STORE_IDENTITY ->
                            new MetadataCommand.SetStoreIdentity(
                                    RemoteFields.takeIdentity(in), RemoteFields.takeIdentity(in));
                    case BACK_UP_ALL_TOPICS -> new MetadataCommand.BackUpAllTopics();
                    case END_BACKLOGS ->
                            new MetadataCommand.EndBacklogs(RemoteFields.takeBacklogs(in));
                    case COMMIT_REMOTE -> RemoteFields.takeCommit(in);
                    case RESTORE -> RestoreFields.takeCommand(in);
                    case MARK_LEAVING -> new MarkLeaving(in.takeInt(), in.takeFlag());
                    case SET_BALANCE_PROGRESS ->
                            new SetBalanceProgress(BalanceFields.takeProgress(in));
                    default ->
                            throw new MetadataFormatException(
                                    "metadata command number %d is unknown to this version of mlog: run the version that wrote it or a newer one"
                                            .formatted(number));
                };
        in.end();
        return command;
    }

    private static void put(CreateTopic c, FieldWriter out) {
        out.putByte(CREATE_TOPIC);
        out.putText(c.name());
        out.putTopicId(c.topicId());
        out.putInt(c.partitions());
        out.putInt(c.replicas());
        putAssignments(c.assignments(), out);
        out.putTexts(c.configs());
    }

    private static CreateTopic takeTopic(FieldReader in) {
        return new CreateTopic(
                in.takeText(),
                in.takeTopicId(),
                in.takeInt(),
                in.takeInt(),
                takeAssignments(in),
                in.takeTexts());
    }

    private static void putAssignments(List<List<Integer>> assignments, FieldWriter out) {
        out.putList(assignments, brokers -> out.putList(brokers, out::putInt));
    }

    private static List<List<Integer>> takeAssignments(FieldReader in) {
        return in.takeList(Integer.BYTES, () -> in.takeList(Integer.BYTES, in::takeInt));
    }

    private static void put(ConfigEdit edit, FieldWriter out) {
        switch (edit) {
            case ConfigEdit.Put(var name, var value) -> putEdit(PUT, name, value, out);
            case ConfigEdit.Reset(var name) -> {
                out.putByte(RESET);
                out.putText(name);
            }
            case ConfigEdit.Append(var name, var items) -> putEdit(APPEND, name, items, out);
            case ConfigEdit.Subtract(var name, var items) -> putEdit(SUBTRACT, name, items, out);
        }
    }

    private static void putEdit(int kind, String name, String value, FieldWriter out) {
        out.putByte(kind);
        out.putText(name);
        out.putText(value);
    }

    private static ConfigEdit takeEdit(FieldReader in) {
        int kind = in.takeByte();
        return switch (kind) {
            case PUT -> new ConfigEdit.Put(in.takeText(), in.takeText());
            case RESET -> new ConfigEdit.Reset(in.takeText());
            case APPEND -> new ConfigEdit.Append(in.takeText(), in.takeText());
            case SUBTRACT -> new ConfigEdit.Subtract(in.takeText(), in.takeText());
            default -> throw in.damaged("an unknown config edit type " + kind);
        };
    }
}
