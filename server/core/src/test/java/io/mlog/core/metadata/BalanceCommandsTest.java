package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.MarkLeaving;
import io.mlog.core.metadata.command.MetadataCommand.MovePartitions;
import io.mlog.core.metadata.command.MetadataCommand.PartitionMove;
import io.mlog.core.metadata.command.MetadataCommand.ReassignPartitions;
import io.mlog.core.metadata.command.MetadataCommand.Reassignment;
import io.mlog.core.metadata.command.MetadataCommand.SetBalanceProgress;
import io.mlog.core.metadata.image.AssignmentOrigin;
import io.mlog.core.metadata.image.AssignmentOrigin.Factor;
import io.mlog.core.metadata.image.BalanceGoal;
import io.mlog.core.metadata.image.BalanceImage;
import io.mlog.core.metadata.image.BalanceProgress;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rules of metadata version 9: pins, the balancer's moves and leaving brokers. */
class BalanceCommandsTest {
    private static final TopicPartition T0 = new TopicPartition("t", 0);

    private final Commands cluster = Commands.clusterOf(5).withTopic(1, 2, 3);

    @Test
    void onlyExplicitAssignmentsPin() {
        cluster.done(cluster.topic("placed", 1, 2));
        cluster.done(new MetadataCommand.CreatePartitions("placed", 2, List.of(List.of(1, 2))));
        assertThat(cluster.topic("placed").partitions())
                .extracting(each -> each.origin().pinned())
                .containsExactly(false, true);

        unpin();
        cluster.done(
                new MetadataCommand.ResizePartitions(List.of(new Reassignment(T0, List.of(1, 2)))));
        assertThat(partition().origin()).isEqualTo(AssignmentOrigin.CLUSTER.with(Factor.CHOSEN));

        cluster.done(new ReassignPartitions(List.of(new Reassignment(T0, List.of(1, 2)))));
        assertThat(partition().origin()).isEqualTo(AssignmentOrigin.OPERATOR.with(Factor.CHOSEN));
    }

    @Test
    void aMoveKeepsItsGoalUntilItEnds() {
        unpin();
        assertThat(result(move(BalanceGoal.DISK, 4, 2, 3))).isEqualTo("changed");
        assertThat(partition().origin().movingFor()).isEqualTo(BalanceGoal.DISK);

        cluster.inSync("t", 0, 1, 2, 3, 4);

        assertThat(partition().replicas()).containsExactly(4, 2, 3);
        assertThat(partition().origin()).isEqualTo(AssignmentOrigin.CLUSTER.with(Factor.CHOSEN));
    }

    @Test
    void aMoveThatWasPlannedBeforeAnOperatorsChangeIsRejected() {
        unpin();
        MovePartitions late = move(BalanceGoal.DRAIN, 4, 2, 3);
        cluster.done(new ReassignPartitions(List.of(new Reassignment(T0, List.of(1, 2, 3)))));

        assertThat(result(late)).contains("has changed in the meantime");
    }

    @Test
    void unsafeMovesAreRejected() {
        assertThat(result(move(BalanceGoal.RACKS, 4, 2, 3))).contains("pinned");
        assertThat(result(move(BalanceGoal.DRAIN, 2, 3)))
                .contains("replication factor would change");
        cluster.fence(4);
        cluster.done(new MarkLeaving(5, true));
        assertThat(result(move(BalanceGoal.DRAIN, 4, 2, 3)))
                .contains("broker 4 is offline or leaving");
        assertThat(result(move(BalanceGoal.DRAIN, 5, 2, 3)))
                .contains("broker 5 is offline or leaving");
        cluster.unfence(4);
        cluster.fence(1, 2, 3);
        assertThat(result(move(BalanceGoal.REPLACE_OFFLINE, 4, 2, 3))).contains("no leader");
    }

    @Test
    void theBalancerCancelsNeitherAnOperatorsMoveNorOneThatWritesDependOn() {
        cluster.done(new ReassignPartitions(List.of(new Reassignment(T0, List.of(1, 2, 4)))));
        assertThat(result(move(BalanceGoal.DRAIN))).contains("the balancer is not moving it");

        cluster.done(new ReassignPartitions(List.of(new Reassignment(T0, List.of()))));
        assertThat(result(move(BalanceGoal.DRAIN, 1, 4, 5))).isEqualTo("changed");
        cluster.inSync("t", 0, 1, 4);

        assertThat(result(move(BalanceGoal.DRAIN))).contains("min.insync.replicas");
    }

    @Test
    void aBrokerStaysLeavingThroughARestart() {
        cluster.done(new MarkLeaving(2, true));

        cluster.restart(2);
        cluster.unfence(2);

        assertThat(cluster.broker(2).leaving()).isTrue();
    }

    @Test
    void snapshotsKeepTheBalancersState() {
        cluster.done(new MarkLeaving(1, true));
        cluster.done(move(BalanceGoal.DRAIN, 4, 2, 3));
        cluster.done(new SetBalanceProgress(new BalanceProgress(true, false, true, List.of(3, 2))));

        MetadataImage read = ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(cluster.image())));

        assertThat(read).isEqualTo(cluster.image());
        assertThat(read.balance())
                .isEqualTo(
                        new BalanceImage(
                                true, new BalanceProgress(true, false, true, List.of(2, 3))));
    }

    @Test
    void version8RejectsTheNewCommandsAndPinsNothing() {
        Commands older = Commands.clusterOf(4, 8).withTopic(1, 2, 3);
        List<Reassignment> wish = List.of(new Reassignment(T0, List.of(3, 2, 1)));

        assertThat(
                        List.of(
                                new MarkLeaving(1, true),
                                new SetBalanceProgress(BalanceProgress.NONE),
                                new MetadataCommand.ResizePartitions(wish),
                                new MetadataCommand.UnpinPartitions(List.of(T0)),
                                move(BalanceGoal.DRAIN, 4, 2, 3)))
                .allMatch(
                        command -> older.refused(command).code() == ErrorCode.UNSUPPORTED_VERSION);
        older.done(new ReassignPartitions(wish));
        assertThat(older.topic("t").partitions().getFirst().origin())
                .isEqualTo(AssignmentOrigin.CLUSTER);
    }

    private void unpin() {
        cluster.done(new MetadataCommand.UnpinPartitions(List.of(T0)));
    }

    private PartitionImage partition() {
        return cluster.topic("t").partitions().getFirst();
    }

    private MovePartitions move(BalanceGoal goal, Integer... replicas) {
        return new MovePartitions(
                List.of(
                        new PartitionMove(
                                cluster.id("t", 0),
                                partition().partitionEpoch(),
                                List.of(replicas),
                                goal)));
    }

    private String result(MovePartitions command) {
        return cluster.results(command).getFirst()
                        instanceof CommandResult.PartitionResult.Unchanged rejected
                ? rejected.message()
                : "changed";
    }
}
