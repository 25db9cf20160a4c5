package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.codec.CommandCodec;
import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.AllocateProducerIds;
import io.mlog.core.metadata.command.MetadataCommand.DeleteTopic;
import io.mlog.core.metadata.command.MetadataCommand.Restore;
import io.mlog.core.metadata.command.RestoreStep;
import io.mlog.core.metadata.image.AssignmentOrigin.Factor;
import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.RestoreState;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.TopicId;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RestoreCommandsTest {
    private static final TopicId ORDERS = new TopicId(1, 2);
    private static final RemoteLog LOG =
            new RemoteLog(
                    5,
                    90,
                    3,
                    700,
                    11,
                    12,
                    new RemoteLog.Version(1, 1000, 77),
                    new RemoteLog.Oldest(9, 600, 11));
    private static final RestoreStep BEGIN =
            new RestoreStep.Begin(123, List.of("older"), 5000, List.of());
    private static final RestoreStep FINISH = new RestoreStep.Finish();
    private static final RestoreStep TAKE_OVER = new RestoreStep.TakeOver();

    private final Commands cluster = Commands.clusterOf(2);

    private static Restore restore(RestoreStep... steps) {
        return new Restore("source", 40, List.of(steps));
    }

    private static RestoreStep orders(int partitions) {
        return new RestoreStep.Topic(
                "orders",
                ORDERS,
                3,
                Factor.UNKNOWN,
                Map.of("min.insync.replicas", "3", "retention.ms", "9"),
                1000,
                Collections.nCopies(partitions, LOG));
    }

    private RestoreState state() {
        return cluster.image().remote().restore().orElseThrow();
    }

    @Test
    void aTopicKeepsItsIdAndConfigsAndGetsItsLogsOnTheBrokersThatExist() {
        cluster.done(restore(BEGIN, orders(2)));

        assertThat(cluster.topic("orders").id()).isEqualTo(ORDERS);
        assertThat(cluster.topic("orders").configs())
                .isEqualTo(Map.of("min.insync.replicas", "2", "retention.ms", "9"));
        assertThat(cluster.topic("orders").partitions())
                .hasSize(2)
                .allMatch(each ->
                        each.replicas().size() == 2
                                && each.hasLeader()
                                && each.leaderEpoch() == 1000);
        assertThat(cluster.image().remote().of(ORDERS)).isEqualTo(Map.of(0, LOG, 1, LOG));
    }

    @Test
    void repeatedStepsChangeNothing() {
        cluster.done(restore(BEGIN, orders(1)));
        cluster.done(new AllocateProducerIds(10));

        cluster.done(restore(BEGIN, orders(2)));

        assertThat(cluster.topic("orders").partitions()).hasSize(1);
        assertThat(cluster.image().nextProducerId()).isEqualTo(5010);
    }

    @Test
    void lateStepsNeitherCloseTheClusterAgainNorBringBackADeletedTopic() {
        cluster.done(restore(BEGIN, orders(1), FINISH));
        cluster.done(new DeleteTopic("orders", ORDERS));

        cluster.done(restore(BEGIN, orders(1)));

        assertThat(cluster.image().topicsByName()).isEmpty();
        assertThat(cluster.image().remote().isRestoring()).isFalse();
    }

    @Test
    void topicsCannotBeCreatedOrDeletedUntilTheEnd() {
        cluster.done(restore(BEGIN, orders(1)));

        assertThat(cluster.refused(cluster.topic("t", 1, 1)).code()).matches(ErrorCode::retriable);
        assertThat(cluster.refused(new DeleteTopic("orders", ORDERS)).code())
                .matches(ErrorCode::retriable);

        cluster.done(restore(FINISH));
        cluster.done(cluster.topic("t", 1, 1));
    }

    @Test
    void onlyAClusterWithoutUsedTopicsIsRestored() {
        cluster.done(cluster.topic(InternalTopics.CONSUMER_OFFSETS, 1, 1));
        cluster.done(cluster.topic(InternalTopics.TRANSACTION_STATE, 1, 1));
        cluster.done(cluster.topic("_schemas", 1, 1));
        assertThat(cluster.refused(restore(BEGIN)).message()).contains("1 topic (_schemas)");

        cluster.done(
                restore(
                        new RestoreStep.Begin(
                                1, List.of(), 1, List.of(cluster.topic("_schemas").id()))));

        assertThat(cluster.image().topicsByName())
                .containsOnlyKeys(InternalTopics.TRANSACTION_STATE);
    }

    @Test
    void stepsOfAnotherBackupOrWithoutABeginAreRejected() {
        cluster.refused(restore(orders(1)));
        cluster.refused(restore(TAKE_OVER));
        cluster.refused(new Restore(Commands.CLUSTER, 40, List.of(BEGIN)));
        Commands.clusterOf(1, 9).refused(restore(BEGIN));
        cluster.done(restore(BEGIN));

        assertThat(cluster.refused(new Restore("source", 41, List.of(BEGIN))).message())
                .contains("backup 40 of cluster source");
        cluster.refused(new Restore("other", 40, List.of(FINISH)));
    }

    @Test
    void objectsAreInheritedOnlyAfterBothTheEndAndTheTakeOver() {
        cluster.done(restore(BEGIN, FINISH));
        assertThat(state().inherited()).isEmpty();

        cluster.done(restore(TAKE_OVER));

        assertThat(state().inherited()).containsExactly("source", "older");
        Commands unfinished = Commands.clusterOf(1);
        unfinished.done(restore(BEGIN, TAKE_OVER));
        assertThat(unfinished.image().remote().restore().orElseThrow().inherited()).isEmpty();
    }

    @Test
    void retentionSparesARestoredTopicFromTheEndOfTheRestore() {
        cluster.done(restore(BEGIN, orders(1)));
        cluster.done(new MetadataCommand.ChangeKept(new KeptStep.Date(Long.MAX_VALUE, 5)));
        cluster.done(restore(FINISH));
        cluster.done(new MetadataCommand.ChangeKept(new KeptStep.Date(Long.MAX_VALUE, 9)));

        assertThat(cluster.image().kept().graces().get(ORDERS).sinceMs()).isEqualTo(9);
    }

    @Test
    void theCommandAndTheStateSurviveTheirCodecs() {
        Restore command =
                restore(
                        new RestoreStep.Begin(1, List.of("a", "b"), 2, List.of(ORDERS)),
                        orders(2),
                        TAKE_OVER,
                        FINISH);
        cluster.done(restore(BEGIN, orders(2), TAKE_OVER));

        assertThat(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))))
                .isEqualTo(command);
        assertThat(ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(cluster.image()))))
                .isEqualTo(cluster.image());
    }

    @Test
    void theLargestTopicLeavesRoomForItsConfigsInACommandOf900KiB() {
        assertThat(
                        CommandCodec.encode(
                                        restore(orders(MetadataLimits.PARTITIONS_OF_TOPIC), FINISH))
                                .length)
                .isLessThan(800 << 10);
    }
}
