package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.CommandResult.PartitionResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.ElectLeaders;
import io.mlog.core.metadata.command.MetadataCommand.Election;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Who may lead after brokers died: the last in-sync set, the longest log first. */
class LastSetTest {
    private static final TopicPartition T0 = new TopicPartition("t", 0);
    private static final ElectLeaders WAIT_IS_OVER =
            new ElectLeaders(Election.LONGEST_LOG, List.of(T0), 0);
    private static final ElectLeaders UNCLEAN = new ElectLeaders(Election.UNCLEAN, List.of(T0), 0);

    /** Three brokers; partition t-0 on 1, 2 and 3, all in sync, led by 1 with epochs 0/0. */
    @ParameterizedTest(name = "{0}: {2}")
    @MethodSource("table")
    void aPartitionFollowsItsBrokers(String what, Consumer<Commands> change, String expected) {
        Commands cluster = Commands.clusterOf(3).withTopic(1, 2, 3);

        change.accept(cluster);

        assertThat(cluster.shown("t", 0)).isEqualTo(expected);
    }

    static Stream<Arguments> table() {
        return Stream.of(
                row(
                        "a follower goes",
                        c -> c.fence(2),
                        "1,2,3 isr 1,3 leader 1 epochs 0/1 eligible 2"),
                row(
                        "and the leader goes on without it",
                        c -> {
                            c.fence(2);
                            c.inSync("t", 0, 1, 3);
                        },
                        "1,2,3 isr 1,3 leader 1 epochs 0/2"),
                row(
                        "with too few in sync nothing is committed, so others remain eligible",
                        c -> {
                            c.fence(2);
                            c.inSync("t", 0, 1, 3);
                            c.fence(3);
                            c.inSync("t", 0, 1);
                        },
                        "1,2,3 isr 1 leader 1 epochs 0/4 eligible 3"),
                row(
                        "a leader finds that one is too slow while that leaves too few",
                        c -> c.inSync("t", 0, 1),
                        "1,2,3 isr 1 leader 1 epochs 0/1 eligible 2,3"),
                row(
                        "all go",
                        c -> c.fence(1, 2, 3),
                        "1,2,3 isr 3 leader none epochs 3/3 eligible 1,2"),
                row(
                        "all restart, and nobody leads before all logs are known",
                        c -> {
                            allRestart(c);
                            c.tell(3, 0, 90);
                            c.tell(1, 0, 100);
                        },
                        "1,2,3 isr 3 leader none epochs 3/5 eligible 1,2 told 1,3"),
                row(
                        "the longest log leads",
                        c -> {
                            allRestart(c);
                            c.tell(3, 0, 90);
                            c.tell(1, 0, 99);
                            c.tell(2, 0, 100);
                        },
                        "1,2,3 isr 2 leader 2 epochs 4/6 eligible 1,3"),
                row(
                        "a later epoch is longer than any earlier one",
                        c -> {
                            allRestart(c);
                            c.tell(3, 2, 90);
                            c.tell(1, 1, 99);
                            c.tell(2, 1, 100);
                        },
                        "1,2,3 isr 3 leader 3 epochs 4/6 eligible 1,2"),
                row(
                        "of equal logs the first replica's",
                        c -> {
                            allRestart(c);
                            c.tell(3, 1, 90);
                            c.tell(2, 1, 90);
                            c.tell(1, 1, 90);
                        },
                        "1,2,3 isr 1 leader 1 epochs 4/6 eligible 2,3"),
                row(
                        "one stays dead: the longest of the others leads when the wait is over",
                        c -> {
                            c.restart(1);
                            c.restart(2);
                            c.fence(3);
                            c.unfence(1, 2);
                            c.tell(1, 0, 80);
                            c.tell(2, 0, 90);
                            c.results(WAIT_IS_OVER);
                        },
                        "1,2,3 isr 2 leader 2 epochs 4/6 eligible 1,3"),
                row(
                        "one comes with an empty disk: it does not count",
                        c -> {
                            c.fence(1, 2, 3);
                            c.restart(1);
                            c.restart(2);
                            c.restartOn(3, "new");
                            c.unfence(1, 2, 3);
                            c.tell(3, -1, 0);
                            c.tell(1, 0, 80);
                            c.tell(2, 0, 90);
                        },
                        "1,2,3 isr 2 leader 2 epochs 4/7 eligible 1"),
                row(
                        "nor does it with a longer log, nor when it has its disk again",
                        c -> {
                            c.fence(1, 2, 3);
                            c.restartOn(3, "new");
                            c.restartOn(3, "dir-of-node-3");
                            c.restart(1);
                            c.restart(2);
                            c.unfence(1, 2, 3);
                            c.tell(3, 5, 100);
                            c.tell(1, 0, 80);
                            c.tell(2, 0, 90);
                        },
                        "1,2,3 isr 2 leader 2 epochs 4/7 eligible 1"),
                row(
                        "the only one that has everything leads without being asked",
                        c -> {
                            onlyOneLeft(c);
                            c.restart(1);
                            c.unfence(1);
                        },
                        "1,2,3 isr 1 leader 1 epochs 2/3"),
                row(
                        "nobody leads in its place",
                        c -> {
                            onlyOneLeft(c);
                            c.fence(1);
                            c.tell(2, 0, 100);
                            c.tell(3, 0, 100);
                        },
                        "1,2,3 isr 1 leader none epochs 1/4 told 2,3"),
                row(
                        "its disk is lost",
                        c -> {
                            onlyOneLeft(c);
                            c.restartOn(1, "new");
                            c.unfence(1);
                        },
                        "1,2,3 isr 1 leader none epochs 1/2 lost dir-of-node-1"),
                row(
                        "what a boot told is forgotten with it",
                        c -> {
                            allRestart(c);
                            c.tell(3, 0, 90);
                            c.restart(3);
                        },
                        "1,2,3 isr 3 leader none epochs 3/5 eligible 1,2"),
                row(
                        "a leader that cannot use its copy gives up",
                        c -> c.tellUnusable(1),
                        "1,2,3 isr 2,3 leader 2 epochs 1/1"),
                row(
                        "also when nobody else is in sync",
                        c -> {
                            onlyOneLeft(c);
                            c.tellUnusable(1);
                        },
                        "1,2,3 isr 1 leader none epochs 1/2 told 1"),
                row(
                        "nobody waits for a copy that cannot be used",
                        c -> {
                            allRestart(c);
                            c.tellUnusable(1);
                            c.tell(2, 0, 80);
                            c.tell(3, 0, 70);
                        },
                        "1,2,3 isr 2 leader 2 epochs 4/6 eligible 1,3"),
                row(
                        "a follower that cannot use its copy is not counted on",
                        c -> {
                            c.tellUnusable(2);
                            c.fence(1);
                        },
                        "1,2,3 isr 3 leader 3 epochs 1/2 eligible 1"),
                row(
                        "what a follower has is of no interest while somebody leads",
                        c -> c.tell(2, 7, 1000),
                        "1,2,3 isr 1,2,3 leader 1 epochs 0/0"),
                row(
                        "a leader that gives up is not counted on",
                        c -> {
                            c.inSync("t", 0, 1, 2);
                            c.done(c.isrChange("t", 0, 2));
                        },
                        "1,2,3 isr 2 leader 2 epochs 1/2"));
    }

    private static void allRestart(Commands cluster) {
        cluster.restart(1);
        cluster.restart(2);
        cluster.restart(3);
        cluster.unfence(1, 2, 3);
    }

    /** The leader has gone on by itself: with one in sync that is enough. */
    private static void onlyOneLeft(Commands cluster) {
        cluster.done(
                new MetadataCommand.SetTopicConfigs(
                        "t", List.of(new ConfigEdit.Put(TopicConfigs.MIN_INSYNC_REPLICAS, "1"))));
        cluster.inSync("t", 0, 1);
    }

    private static Arguments row(String what, Consumer<Commands> change, String expected) {
        return Arguments.of(what, change, expected);
    }

    @Test
    void anUncleanElectionTakesTheLongestLogOfWhoeverLives() {
        Commands cluster = Commands.clusterOf(3).withTopic(1, 2, 3);
        onlyOneLeft(cluster);
        cluster.fence(1);
        assertThat(refused(cluster, UNCLEAN).code())
                .isEqualTo(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE);
        cluster.tell(2, 0, 40);
        cluster.tell(3, 0, 50);
        assertThat(refused(cluster, WAIT_IS_OVER).message()).contains("[1]", "t-0");

        cluster.results(UNCLEAN);

        assertThat(cluster.shown("t", 0)).isEqualTo("1,2,3 isr 3 leader 3 epochs 2/5");
        cluster.restart(1);
        cluster.unfence(1);
        assertThat(cluster.shown("t", 0)).isEqualTo("1,2,3 isr 3 leader 3 epochs 2/5");
    }

    @Test
    void anEmptyDiskIsElectedOnlyWhenThereIsNoOther() {
        Commands cluster = Commands.clusterOf(1).withTopic(1);
        cluster.restartOn(1, "new");
        cluster.unfence(1);
        cluster.tell(1, -1, 0);
        assertThat(cluster.shown("t", 0))
                .isEqualTo("1 isr 1 leader none epochs 1/2 lost dir-of-node-1 told 1");

        cluster.results(new ElectLeaders(Election.UNCLEAN, List.of(), 5));

        assertThat(cluster.shown("t", 0)).isEqualTo("1 isr 1 leader 1 epochs 2/3");
    }

    @Test
    void aTopicThatAllowsItIsLedByTheLongestLogOfTheLiving() {
        Commands cluster =
                Commands.clusterOf(3)
                        .withTopic(Map.of(TopicConfigs.UNCLEAN_LEADER_ELECTION, "true"), 1, 2, 3);
        onlyOneLeft(cluster);
        cluster.fence(1);
        cluster.tell(2, 0, 40);
        assertThat(cluster.topic("t").partitions().getFirst().hasLeader()).isFalse();

        cluster.tell(3, 0, 50);

        assertThat(cluster.shown("t", 0)).isEqualTo("1,2,3 isr 3 leader 3 epochs 2/4");
    }

    private static PartitionResult.Unchanged refused(Commands cluster, ElectLeaders election) {
        return (PartitionResult.Unchanged) cluster.results(election).getFirst();
    }
}
