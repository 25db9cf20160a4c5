package io.mlog.core.metadata.codec;

import io.mlog.core.metadata.command.LinkStep;
import io.mlog.model.TopicId;

/** The steps of links as bytes: for each a byte with its number, then the fields of its record. */
final class LinkStepFields {
    private static final int CREATE = 0;
    private static final int ALTER = 1;
    private static final int DELETE = 2;
    private static final int COPY_ACCESS = 3;
    private static final int MOVE_GROUPS = 4;
    private static final int ADD_TOPIC = 5;
    private static final int ADOPT_TOPIC = 6;
    private static final int FENCE_FOR = 7;
    private static final int UNFENCE_FOR = 8;
    private static final int ADD_PARTITIONS = 9;
    private static final int SET_CONFIGS = 10;
    private static final int RAISE_EPOCH = 11;
    private static final int STOP = 12;
    private static final int RESUME = 13;
    private static final int RECOPY = 14;
    private static final int RECORD_FENCE = 15;
    private static final int CLEAR_FENCE = 16;
    private static final int CUT_OVER = 17;
    private static final int BEGIN_FAILOVER = 18;
    private static final int FINISH_FAILOVER = 19;
    private static final int BEGIN_ROLLBACK = 20;
    private static final int ABORT_ROLLBACK = 21;
    private static final int FINISH_ROLLBACK = 22;
    private static final int RECORD_RETURNED = 23;

    private LinkStepFields() {}

    static void put(LinkStep step, FieldWriter out) {
        switch (step) {
            case LinkStep.Create s -> {
                out.putByte(CREATE);
                LinkFields.put(s.link(), out);
            }
            case LinkStep.Alter s -> {
                out.putByte(ALTER);
                LinkFields.put(s.expected(), out);
                LinkFields.put(s.next(), out);
            }
            case LinkStep.Delete s -> {
                out.putByte(DELETE);
                out.putText(s.link());
                out.putByte(s.deleteFollowing() ? 1 : 0);
            }
            case LinkStep.CopyAccess s -> {
                out.putByte(COPY_ACCESS);
                out.putText(s.link());
                AccessFields.put(s.edits(), out);
            }
            case LinkStep.MoveGroups s -> {
                out.putByte(MOVE_GROUPS);
                out.putText(s.link());
                LinkFields.putGroups(s.add(), out);
                LinkFields.putGroups(s.remove(), out);
            }
            case LinkStep.AddTopic s -> {
                out.putByte(ADD_TOPIC);
                out.putText(s.link());
                out.putText(s.name());
                out.putTopicId(s.topic());
                out.putInt(s.partitions());
                out.putTexts(s.configs());
                out.putInt(s.sourceEpoch());
            }
            case LinkStep.AdoptTopic s -> {
                out.putByte(ADOPT_TOPIC);
                out.putText(s.link());
                out.putTopicId(s.topic());
                out.putInt(s.sourceEpoch());
            }
            case LinkStep.FenceFor s -> {
                begin(FENCE_FOR, s.topic(), out);
                out.putText(s.clusterId());
            }
            case LinkStep.UnfenceFor s -> {
                begin(UNFENCE_FOR, s.topic(), out);
                out.putText(s.clusterId());
            }
            case LinkStep.AddPartitions s -> {
                begin(ADD_PARTITIONS, s.topic(), out);
                out.putInt(s.total());
                out.putInt(s.sourceEpoch());
            }
            case LinkStep.SetConfigs s -> {
                begin(SET_CONFIGS, s.topic(), out);
                out.putTexts(s.configs());
            }
            case LinkStep.RaiseEpoch s -> {
                begin(RAISE_EPOCH, s.topic(), out);
                out.putInt(s.sourceEpoch());
            }
            case LinkStep.Stop s -> {
                begin(STOP, s.topic(), out);
                out.putInt(s.partition());
                out.putInt(s.leaderEpoch());
                LinkFields.put(s.stop(), out);
            }
            case LinkStep.Resume s -> begin(RESUME, s.topic(), out);
            case LinkStep.Recopy s -> {
                begin(RECOPY, s.topic(), out);
                LinkFields.putTruncations(s.partitions(), out);
            }
            case LinkStep.RecordFence s -> {
                begin(RECORD_FENCE, s.topic(), out);
                LinkFields.put(s.fence(), out);
            }
            case LinkStep.ClearFence s -> begin(CLEAR_FENCE, s.topic(), out);
            case LinkStep.CutOver s -> {
                begin(CUT_OVER, s.topic(), out);
                out.putList(s.offsets(), out::putLong);
                out.putByte(s.fenced() ? 1 : 0);
            }
            case LinkStep.BeginFailover s -> begin(BEGIN_FAILOVER, s.topic(), out);
            case LinkStep.FinishFailover s -> {
                begin(FINISH_FAILOVER, s.topic(), out);
                out.putList(s.offsets(), out::putLong);
            }
            case LinkStep.BeginRollback s -> begin(BEGIN_ROLLBACK, s.topic(), out);
            case LinkStep.AbortRollback s -> begin(ABORT_ROLLBACK, s.topic(), out);
            case LinkStep.FinishRollback s -> begin(FINISH_ROLLBACK, s.topic(), out);
            case LinkStep.RecordReturned s -> {
                begin(RECORD_RETURNED, s.topic(), out);
                out.putList(s.offsets(), out::putLong);
            }
        }
    }

    private static void begin(int number, TopicId topic, FieldWriter out) {
        out.putByte(number);
        out.putTopicId(topic);
    }

    static LinkStep take(FieldReader in) {
        int number = in.takeByte();
        return switch (number) {
            case CREATE -> new LinkStep.Create(LinkFields.takeLink(in));
            case ALTER -> new LinkStep.Alter(LinkFields.takeLink(in), LinkFields.takeLink(in));
            case DELETE -> new LinkStep.Delete(in.takeText(), in.takeFlag());
            case COPY_ACCESS -> new LinkStep.CopyAccess(in.takeText(), AccessFields.take(in));
            case MOVE_GROUPS ->
                    new LinkStep.MoveGroups(
                            in.takeText(), LinkFields.takeGroups(in), LinkFields.takeGroups(in));
            case ADD_TOPIC ->
                    new LinkStep.AddTopic(
                            in.takeText(),
                            in.takeText(),
                            in.takeTopicId(),
                            in.takeInt(),
                            in.takeTexts(),
                            in.takeInt());
            case ADOPT_TOPIC ->
                    new LinkStep.AdoptTopic(in.takeText(), in.takeTopicId(), in.takeInt());
            case FENCE_FOR -> new LinkStep.FenceFor(in.takeTopicId(), in.takeText());
            case UNFENCE_FOR -> new LinkStep.UnfenceFor(in.takeTopicId(), in.takeText());
            case ADD_PARTITIONS ->
                    new LinkStep.AddPartitions(in.takeTopicId(), in.takeInt(), in.takeInt());
            case SET_CONFIGS -> new LinkStep.SetConfigs(in.takeTopicId(), in.takeTexts());
            case RAISE_EPOCH -> new LinkStep.RaiseEpoch(in.takeTopicId(), in.takeInt());
            case STOP ->
                    new LinkStep.Stop(
                            in.takeTopicId(), in.takeInt(), in.takeInt(), LinkFields.takeStop(in));
            case RESUME -> new LinkStep.Resume(in.takeTopicId());
            case RECOPY -> new LinkStep.Recopy(in.takeTopicId(), LinkFields.takeTruncations(in));
            case RECORD_FENCE ->
                    new LinkStep.RecordFence(in.takeTopicId(), LinkFields.takeFence(in));
            case CLEAR_FENCE -> new LinkStep.ClearFence(in.takeTopicId());
            case CUT_OVER ->
                    new LinkStep.CutOver(
                            in.takeTopicId(), in.takeList(Long.BYTES, in::takeLong), in.takeFlag());
            case BEGIN_FAILOVER -> new LinkStep.BeginFailover(in.takeTopicId());
            case FINISH_FAILOVER ->
                    new LinkStep.FinishFailover(
                            in.takeTopicId(), in.takeList(Long.BYTES, in::takeLong));
            case BEGIN_ROLLBACK -> new LinkStep.BeginRollback(in.takeTopicId());
            case ABORT_ROLLBACK -> new LinkStep.AbortRollback(in.takeTopicId());
            case FINISH_ROLLBACK -> new LinkStep.FinishRollback(in.takeTopicId());
            case RECORD_RETURNED ->
                    new LinkStep.RecordReturned(
                            in.takeTopicId(), in.takeList(Long.BYTES, in::takeLong));
            default -> throw in.damaged("an unknown link step " + number);
        };
    }
}
