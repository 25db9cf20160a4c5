package io.mlog.core.metadata.codec;

import io.mlog.core.metadata.command.MetadataCommand.Restore;
import io.mlog.core.metadata.command.RestoreStep;
import io.mlog.core.metadata.image.AssignmentOrigin.Factor;
import io.mlog.core.metadata.image.RestoreState;

/** The fields of a restore and its command, from metadata version 10 on. */
final class RestoreFields {
    private static final int BEGIN = 0;
    private static final int TOPIC = 1;
    private static final int FINISH = 2;
    private static final int TAKE_OVER = 3;

    /** From metadata version 13 on: a topic, after the origin of its replication factor. */
    private static final int TOPIC_WITH_FACTOR = 4;

    private RestoreFields() {}

    static void put(RestoreState state, FieldWriter out) {
        out.putText(state.source());
        out.putLong(state.backupIndex());
        out.putLong(state.backupTimeMs());
        out.putList(state.ancestors(), out::putText);
        out.putLong(state.firstProducerId());
        out.putByte(state.finished() ? 1 : 0);
        out.putByte(state.takenOver() ? 1 : 0);
    }

    static RestoreState takeState(FieldReader in) {
        return new RestoreState(
                in.takeText(),
                in.takeLong(),
                in.takeLong(),
                in.takeList(Integer.BYTES, in::takeText),
                in.takeLong(),
                in.takeFlag(),
                in.takeFlag());
    }

    static void put(Restore command, FieldWriter out) {
        out.putText(command.source());
        out.putLong(command.backupIndex());
        out.putList(command.steps(), step -> put(step, out));
    }

    static Restore takeCommand(FieldReader in) {
        return new Restore(in.takeText(), in.takeLong(), in.takeList(1, () -> takeStep(in)));
    }

    private static void put(RestoreStep step, FieldWriter out) {
        switch (step) {
            case RestoreStep.Begin begin -> {
                out.putByte(BEGIN);
                out.putLong(begin.backupTimeMs());
                out.putList(begin.ancestors(), out::putText);
                out.putLong(begin.nextProducerId());
                out.putList(begin.unused(), out::putTopicId);
            }
            case RestoreStep.Topic topic -> {
                if (topic.factor() == Factor.UNKNOWN) {
                    out.putByte(TOPIC);
                } else {
                    out.putByte(TOPIC_WITH_FACTOR);
                    out.putByte(BalanceFields.numberOf(topic.factor()));
                }
                out.putText(topic.name());
                out.putTopicId(topic.id());
                out.putInt(topic.replicas());
                out.putTexts(topic.configs());
                out.putInt(topic.leaderEpoch());
                out.putList(topic.logs(), log -> RemoteFields.put(log, out));
            }
            case RestoreStep.Finish _ -> out.putByte(FINISH);
            case RestoreStep.TakeOver _ -> out.putByte(TAKE_OVER);
        }
    }

    private static RestoreStep takeStep(FieldReader in) {
        int kind = in.takeByte();
        return switch (kind) {
            case BEGIN ->
                    new RestoreStep.Begin(
                            in.takeLong(),
                            in.takeList(Integer.BYTES, in::takeText),
                            in.takeLong(),
                            in.takeList(2 * Long.BYTES, in::takeTopicId));
            case TOPIC -> takeTopic(Factor.UNKNOWN, in);
            case TOPIC_WITH_FACTOR -> takeTopic(BalanceFields.factor(in.takeByte(), in), in);
            case FINISH -> new RestoreStep.Finish();
            case TAKE_OVER -> new RestoreStep.TakeOver();
            default -> throw in.damaged("an unknown step of a restore " + kind);
        };
    }

    private static RestoreStep takeTopic(Factor factor, FieldReader in) {
        return new RestoreStep.Topic(
                in.takeText(),
                in.takeTopicId(),
                in.takeInt(),
                factor,
                in.takeTexts(),
                in.takeInt(),
                in.takeList(RemoteFields.LOG_BYTES, () -> RemoteFields.takeLog(in)));
    }
}
