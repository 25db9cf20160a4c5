package io.mlog.core.metadata.codec;

import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.KeptImage.Discarded;
import io.mlog.core.metadata.image.KeptImage.Returned;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.KeptTransactions;
import io.mlog.core.metadata.image.RetentionPolicy;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The fields of the {@link KeptImage} and of its steps, from metadata version 12 on. The image is
 * three maps by topic ID, and two more from version 13 on. A step and a cause begin with a byte for
 * their kind.
 */
final class KeptFields {
    private static final int ID_BYTES = 2 * Long.BYTES;

    private static final int DELETION = 0;
    private static final int RETENTION = 1;

    private static final int DATE = 0;
    private static final int DISCARD = 1;
    private static final int CONFIRM = 2;
    private static final int UNDELETE = 3;
    private static final int ADOPT = 4;
    private static final int ERASE = 5;
    private static final int END_TRANSACTION = 6;
    private static final int RECLAIM = 7;
    private static final int END_GRACE = 9;

    private KeptFields() {}

    static void put(KeptImage kept, FieldWriter out) {
        putById(kept.topics(), topic -> put(topic, out), out);
        putById(
                kept.discarded(),
                discarded -> {
                    out.putText(discarded.name());
                    out.putTopicId(discarded.source());
                    out.putLong(discarded.index());
                    out.putByte(discarded.requested() ? 1 : 0);
                    out.putList(discarded.brokers().stream().sorted().toList(), out::putInt);
                    out.putByte(discarded.store() ? 1 : 0);
                },
                out);
        putById(
                kept.returned(),
                returned -> {
                    out.putText(returned.formerName());
                    out.putLong(returned.index());
                    out.putInt(returned.leaderEpoch());
                },
                out);
    }

    static KeptImage takeImage(FieldReader in) {
        return KeptImage.of(
                in.takeMap(ID_BYTES, in::takeTopicId, () -> takeTopic(in)),
                in.takeMap(
                        ID_BYTES,
                        in::takeTopicId,
                        () ->
                                new Discarded(
                                        in.takeText(),
                                        in.takeTopicId(),
                                        in.takeLong(),
                                        in.takeFlag(),
                                        Set.copyOf(in.takeList(Integer.BYTES, in::takeInt)),
                                        in.takeFlag())),
                in.takeMap(
                        ID_BYTES,
                        in::takeTopicId,
                        () -> new Returned(in.takeText(), in.takeLong(), in.takeInt())));
    }

    static void putTransactions(KeptImage kept, FieldWriter out) {
        putById(
                kept.transactions(),
                transactions -> {
                    out.putMap(
                            transactions.abortBelow(),
                            (partition, epoch) -> {
                                out.putInt(partition);
                                out.putInt(epoch);
                            });
                    out.putList(transactions.outcomes(), outcome -> put(outcome, out));
                },
                out);
    }

    static void putGraces(KeptImage kept, FieldWriter out) {
        putById(
                kept.graces(),
                grace -> {
                    out.putLong(grace.index());
                    out.putLong(grace.sinceMs());
                },
                out);
    }

    static Map<TopicId, KeptTransactions> takeTransactions(FieldReader in) {
        return in.takeMap(
                ID_BYTES,
                in::takeTopicId,
                () ->
                        new KeptTransactions(
                                in.takeMap(2 * Integer.BYTES, in::takeInt, in::takeInt),
                                in.takeList(Long.BYTES, () -> takeOutcome(in))));
    }

    private static void put(KeptTransactions.Outcome outcome, FieldWriter out) {
        out.putLong(outcome.producerId());
        out.putInt(outcome.lastEpoch());
        out.putByte(outcome.commit() ? 1 : 0);
    }

    private static KeptTransactions.Outcome takeOutcome(FieldReader in) {
        return new KeptTransactions.Outcome(in.takeLong(), in.takeInt(), in.takeFlag());
    }

    static Map<TopicId, KeptImage.Grace> takeGraces(FieldReader in) {
        return in.takeMap(
                ID_BYTES, in::takeTopicId, () -> new KeptImage.Grace(in.takeLong(), in.takeLong()));
    }

    private static <V> void putById(Map<TopicId, V> map, Consumer<V> put, FieldWriter out) {
        out.putList(
                map.entrySet().stream()
                        .sorted(Map.Entry.comparingByKey(RemoteFields.BY_BITS))
                        .toList(),
                entry -> {
                    out.putTopicId(entry.getKey());
                    put.accept(entry.getValue());
                });
    }

    private static void put(KeptTopic kept, FieldWriter out) {
        ImageCodec.put(
                new TopicImage(kept.name(), kept.id(), kept.partitions(), kept.configs()), out);
        switch (kept.cause()) {
            case KeptTopic.Deletion _ -> out.putByte(DELETION);
            case KeptTopic.Retention retention -> {
                out.putByte(RETENTION);
                out.putTopicId(retention.source());
                out.putLong(retention.former().ms());
                out.putLong(retention.former().bytes());
                out.putMap(
                        retention.floors(),
                        (partition, offset) -> {
                            out.putInt(partition);
                            out.putLong(offset);
                        });
            }
        }
        out.putLong(kept.index());
        out.putLong(kept.sinceMs());
        out.putMap(
                kept.remote(),
                (partition, log) -> {
                    out.putInt(partition);
                    RemoteFields.put(log, out);
                });
    }

    private static KeptTopic takeTopic(FieldReader in) {
        TopicImage topic = ImageCodec.takeTopic(in);
        int kind = in.takeByte();
        KeptTopic.Cause cause =
                switch (kind) {
                    case DELETION -> new KeptTopic.Deletion();
                    case RETENTION ->
                            new KeptTopic.Retention(
                                    in.takeTopicId(),
                                    new RetentionPolicy(in.takeLong(), in.takeLong()),
                                    in.takeMap(Long.BYTES, in::takeInt, in::takeLong));
                    default -> throw in.damaged("a kept topic with the unknown cause " + kind);
                };
        return new KeptTopic(
                topic.id(),
                topic.name(),
                cause,
                in.takeLong(),
                in.takeLong(),
                topic.configs(),
                topic.partitions(),
                in.takeMap(RemoteFields.LOG_BYTES, in::takeInt, () -> RemoteFields.takeLog(in)));
    }

    static void put(KeptStep step, FieldWriter out) {
        switch (step) {
            case KeptStep.Date date -> {
                out.putByte(DATE);
                out.putLong(date.upToIndex());
                out.putLong(date.nowMs());
            }
            case KeptStep.Discard discard -> {
                out.putByte(DISCARD);
                out.putList(discard.ids(), out::putTopicId);
                out.putByte(discard.requested() ? 1 : 0);
                out.putLong(discard.upToIndex());
            }
            case KeptStep.EndGrace end -> {
                out.putByte(END_GRACE);
                out.putList(end.ids(), out::putTopicId);
                out.putLong(end.upToIndex());
            }
            case KeptStep.Confirm confirm -> {
                out.putByte(CONFIRM);
                out.putInt(confirm.brokerId());
                out.putList(confirm.ids(), out::putTopicId);
            }
            case KeptStep.Erase erase -> {
                out.putByte(ERASE);
                out.putList(
                        erase.floors(),
                        floor -> {
                            out.putTopicId(floor.topic());
                            out.putInt(floor.partition());
                            out.putLong(floor.offset());
                        });
            }
            case KeptStep.EndTransaction end -> {
                out.putByte(END_TRANSACTION);
                out.putTopicId(end.topic());
                put(end.outcome(), out);
                out.putInt(end.statePartition());
                out.putInt(end.coordinatorEpoch());
            }
            case KeptStep.Undelete undelete -> {
                out.putByte(UNDELETE);
                out.putTopicId(undelete.id());
                out.putText(undelete.name());
                put(undelete.partitions(), out);
            }
            case KeptStep.Reclaim reclaim -> {
                out.putByte(RECLAIM);
                out.putTopicId(reclaim.id());
                out.putText(reclaim.name());
                put(reclaim.partitions(), out);
                out.putTopicId(reclaim.displaced());
                out.putText(reclaim.displacedName());
            }
            case KeptStep.Adopt adopt -> {
                out.putByte(ADOPT);
                out.putTopicId(adopt.id());
                out.putText(adopt.formerName());
                out.putText(adopt.name());
                put(adopt.partitions(), out);
            }
        }
    }

    static KeptStep takeStep(FieldReader in) {
        int kind = in.takeByte();
        return switch (kind) {
            case DATE -> new KeptStep.Date(in.takeLong(), in.takeLong());
            case DISCARD ->
                    new KeptStep.Discard(
                            in.takeList(ID_BYTES, in::takeTopicId), in.takeFlag(), in.takeLong());
            case END_GRACE ->
                    new KeptStep.EndGrace(in.takeList(ID_BYTES, in::takeTopicId), in.takeLong());
            case CONFIRM ->
                    new KeptStep.Confirm(in.takeInt(), in.takeList(ID_BYTES, in::takeTopicId));
            case ERASE ->
                    new KeptStep.Erase(
                            in.takeList(
                                    ID_BYTES,
                                    () ->
                                            new KeptStep.Floor(
                                                    in.takeTopicId(),
                                                    in.takeInt(),
                                                    in.takeLong())));
            case END_TRANSACTION ->
                    new KeptStep.EndTransaction(
                            in.takeTopicId(), takeOutcome(in), in.takeInt(), in.takeInt());
            case UNDELETE ->
                    new KeptStep.Undelete(in.takeTopicId(), in.takeText(), takeHolders(in));
            case RECLAIM ->
                    new KeptStep.Reclaim(
                            in.takeTopicId(),
                            in.takeText(),
                            takeHolders(in),
                            in.takeTopicId(),
                            in.takeText());
            case ADOPT ->
                    new KeptStep.Adopt(
                            in.takeTopicId(), in.takeText(), in.takeText(), takeHolders(in));
            default -> throw in.damaged("the unknown step " + kind + " for kept topics");
        };
    }

    private static void put(List<KeptStep.Holders> partitions, FieldWriter out) {
        out.putList(
                partitions,
                holders -> {
                    out.putList(holders.brokers(), out::putInt);
                    out.putInt(holders.lastEpoch());
                });
    }

    private static List<KeptStep.Holders> takeHolders(FieldReader in) {
        return in.takeList(
                2 * Integer.BYTES,
                () -> new KeptStep.Holders(in.takeList(Integer.BYTES, in::takeInt), in.takeInt()));
    }
}
