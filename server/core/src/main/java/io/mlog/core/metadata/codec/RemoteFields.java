package io.mlog.core.metadata.codec;

import io.mlog.core.metadata.command.MetadataCommand.CommitRemote;
import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.RemoteImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.StoreIdentity;
import io.mlog.model.OffsetGap;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The fields of remote logs and their commands, from metadata version 10 on. */
final class RemoteFields {
    static final int LOG_BYTES = 8 * Long.BYTES + 4 * Integer.BYTES;
    private static final int LEAST_CHANGE_BYTES = 2 * Long.BYTES + 2 * Integer.BYTES + 1;
    private static final int DELETED = 0;
    private static final int UPLOADED = 1;
    private static final int REBUILT = 2;
    private static final int RELEASED = 3;
    private static final int BACKLOG_BYTES = 3 * Long.BYTES + Integer.BYTES;
    private static final int SKIPPED = 4;
    private static final int TRUNCATED = 5;
    private static final int KEPT = 6;

    /** No start offset has this value. It precedes the gaps of a log, from metadata version 11. */
    private static final long GAPS = -1;

    private static final int LEAST_TOPIC_BYTES = 2 * Long.BYTES + Integer.BYTES;
    static final Comparator<TopicId> BY_BITS =
            Comparator.comparingLong(TopicId::mostSignificantBits)
                    .thenComparingLong(TopicId::leastSignificantBits);

    private RemoteFields() {}

    static void put(RemoteImage remote, int level, FieldWriter out) {
        out.putList(
                remote.logs().keySet().stream().sorted(BY_BITS).toList(),
                topic -> {
                    out.putTopicId(topic);
                    out.putMap(
                            remote.of(topic),
                            (partition, log) -> {
                                out.putInt(partition);
                                put(log, out);
                            });
                });
        out.putOptional(remote.restore().orElse(null), state -> RestoreFields.put(state, out));
        if (level >= MetadataLevel.SAFEGUARDS) {
            put(remote.identity(), out);
            putBacklogs(remote.backlogs(), out);
        }
    }

    static RemoteImage takeImage(FieldReader in, int level) {
        return new RemoteImage(
                in.takeMap(
                        LEAST_TOPIC_BYTES,
                        in::takeTopicId,
                        () ->
                                Map.copyOf(
                                        in.takeMap(
                                                Integer.BYTES + LOG_BYTES,
                                                in::takeInt,
                                                () -> takeLog(in)))),
                Optional.ofNullable(in.takeOptional(() -> RestoreFields.takeState(in))),
                level >= MetadataLevel.SAFEGUARDS ? takeIdentity(in) : StoreIdentity.NONE,
                level >= MetadataLevel.SAFEGUARDS ? takeBacklogs(in) : Map.of());
    }

    static void put(StoreIdentity identity, FieldWriter out) {
        out.putLong(identity.id());
        out.putLong(identity.sequence());
        out.putLong(identity.nonce());
        out.putByte(identity.contested() ? 1 : 0);
    }

    static StoreIdentity takeIdentity(FieldReader in) {
        return new StoreIdentity(in.takeLong(), in.takeLong(), in.takeLong(), in.takeFlag());
    }

    static void putBacklogs(Map<TopicIdPartition, Long> backlogs, FieldWriter out) {
        Comparator<TopicIdPartition> order =
                Comparator.comparing(TopicIdPartition::topicId, BY_BITS)
                        .thenComparingInt(TopicIdPartition::partition);
        out.putList(
                backlogs.entrySet().stream().sorted(Map.Entry.comparingByKey(order)).toList(),
                backlog -> {
                    out.putPartitionId(backlog.getKey());
                    out.putLong(backlog.getValue());
                });
    }

    static Map<TopicIdPartition, Long> takeBacklogs(FieldReader in) {
        return in.takeMap(BACKLOG_BYTES, in::takePartitionId, in::takeLong);
    }

    static void put(CommitRemote command, FieldWriter out) {
        out.putList(
                command.changes(),
                change -> {
                    out.putPartitionId(change.partition());
                    switch (change) {
                        case RemoteChange.Uploaded uploaded -> {
                            out.putByte(UPLOADED);
                            put(uploaded.log(), out);
                        }
                        case RemoteChange.Kept kept -> {
                            out.putByte(KEPT);
                            put(kept.uploaded().log(), out);
                            out.putTopicId(kept.entry());
                            put(kept.log(), out);
                        }
                        case RemoteChange.Deleted deleted -> {
                            out.putByte(DELETED);
                            out.putInt(deleted.leaderEpoch());
                            out.putLong(deleted.start());
                        }
                        case RemoteChange.Released released -> {
                            out.putByte(RELEASED);
                            out.putInt(released.leaderEpoch());
                        }
                        case RemoteChange.Skipped skipped -> {
                            out.putByte(SKIPPED);
                            out.putInt(skipped.leaderEpoch());
                            put(skipped.gap(), out);
                        }
                        case RemoteChange.Truncated truncated -> {
                            out.putByte(TRUNCATED);
                            out.putInt(truncated.leaderEpoch());
                        }
                        case RemoteChange.Rebuilt rebuilt -> {
                            out.putByte(REBUILT);
                            out.putInt(rebuilt.leaderEpoch());
                        }
                    }
                });
    }

    static CommitRemote takeCommit(FieldReader in) {
        return new CommitRemote(in.takeList(LEAST_CHANGE_BYTES, () -> takeChange(in)));
    }

    private static RemoteChange takeChange(FieldReader in) {
        TopicIdPartition partition = in.takePartitionId();
        int kind = in.takeByte();
        return switch (kind) {
            case DELETED -> new RemoteChange.Deleted(partition, in.takeInt(), in.takeLong());
            case UPLOADED -> new RemoteChange.Uploaded(partition, takeLog(in));
            case KEPT ->
                    new RemoteChange.Kept(
                            new RemoteChange.Uploaded(partition, takeLog(in)),
                            in.takeTopicId(),
                            takeLog(in));
            case RELEASED -> new RemoteChange.Released(partition, in.takeInt());
            case SKIPPED -> new RemoteChange.Skipped(partition, in.takeInt(), takeGap(in));
            case TRUNCATED -> new RemoteChange.Truncated(partition, in.takeInt());
            case REBUILT -> new RemoteChange.Rebuilt(partition, in.takeInt());
            default -> throw in.damaged("an unknown change of a remote log " + kind);
        };
    }

    static void put(RemoteLog log, FieldWriter out) {
        if (!log.gaps().isEmpty()) {
            out.putLong(GAPS);
            out.putList(log.gaps(), gap -> put(gap, out));
        }
        out.putLong(log.start());
        out.putLong(log.end());
        out.putInt(log.lastEpoch());
        out.putLong(log.bytes());
        out.putLong(log.maxTimestampMs());
        out.putLong(log.uploadedMs());
        out.putInt(log.version().sequence());
        out.putInt(log.version().leaderEpoch());
        out.putLong(log.version().nonce());
        out.putLong(log.oldest().end());
        out.putInt(log.oldest().bytes());
        out.putLong(log.oldest().ageFromMs());
    }

    static RemoteLog takeLog(FieldReader in) {
        long first = in.takeLong();
        List<OffsetGap> gaps =
                first == GAPS ? in.takeList(2 * Long.BYTES, () -> takeGap(in)) : List.of();
        return new RemoteLog(
                first == GAPS ? in.takeLong() : first,
                in.takeLong(),
                in.takeInt(),
                in.takeLong(),
                in.takeLong(),
                in.takeLong(),
                new RemoteLog.Version(in.takeInt(), in.takeInt(), in.takeLong()),
                new RemoteLog.Oldest(in.takeLong(), in.takeInt(), in.takeLong()),
                gaps);
    }

    private static void put(OffsetGap gap, FieldWriter out) {
        out.putLong(gap.from());
        out.putLong(gap.to());
    }

    private static OffsetGap takeGap(FieldReader in) {
        return new OffsetGap(in.takeLong(), in.takeLong());
    }
}
