package io.mlog.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicPartition;
import io.mlog.protocol.RestoreCluster.Phase;
import io.mlog.protocol.RestoreCluster.Response;
import io.mlog.protocol.RestoreCluster.Topic;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RestoreTextTest {
    private static final Topic WHOLE = topic("payments", true);
    private static final Topic PARTIAL = topic("orders", true, 0, 2);
    private static final Topic EMPTY = topic("scratch", false);

    private static Topic topic(String name, boolean withRecords, int... leftOut) {
        return new Topic(
                name,
                3,
                withRecords,
                100,
                OptionalLong.of(5000),
                IntStream.of(leftOut).mapToObj(each -> new TopicPartition(name, each)).toList());
    }

    private static Response response(Phase phase, List<Topic> topics) {
        return new Response("source", 1, 0, phase, 9, 9, false, topics, List.of(), 0, 0);
    }

    private static String lastOutput(List<Topic> planned) {
        return RestoreText.progress(response(Phase.DONE, List.of()), planned);
    }

    @Test
    void thePlanNamesThePartitionsThatAreLeftOut() {
        assertThat(RestoreText.plan(response(Phase.PLANNED, List.of(WHOLE, PARTIAL, EMPTY)), false))
                .containsPattern("orders .* 5 s ago; partitions left out: 0, 2\n")
                .containsPattern("payments .* 5 s ago\n")
                .contains(
                        "1 topic comes back empty", "2 partitions of other topics come back empty");
    }

    @Test
    void thePlanNamesTheTopicsOfWhichTheBackupHasNoRecords() {
        List<Topic> topics =
                List.of(
                        WHOLE,
                        new Topic("fresh", 1, true, 0, OptionalLong.empty(), List.of()),
                        new Topic("scratch", 1, false, 0, OptionalLong.empty(), List.of()),
                        new Topic(
                                "__consumer_offsets", 1, true, 0, OptionalLong.empty(), List.of()));

        assertThat(RestoreText.plan(response(Phase.PLANNED, topics), false).lines())
                .contains("the backup has no records of: fresh, scratch");
    }

    @Test
    void theLastOutputSaysHowToResetTheGroupsOfEmptyTopics() {
        assertThat(lastOutput(List.of(WHOLE, EMPTY)))
                .contains("restored empty: scratch\n", "auto.offset.reset=latest")
                .endsWith("mlog group seek GROUP --topic scratch --start");
    }

    @Test
    void theResetOfAPartialTopicSparesItsOtherPartitions() {
        assertThat(lastOutput(List.of(EMPTY, PARTIAL)))
                .contains("restored empty: scratch, orders:0, orders:2\n")
                .endsWith(
                        "mlog group seek GROUP --topic orders --partition 0 --partition 2 --start");
    }

    @Test
    void theLastOutputNamesOnlyTheFirstOfManyEmptyTopics() {
        assertThat(
                        lastOutput(
                                IntStream.range(0, 1000)
                                        .mapToObj(i -> topic("t" + i, false))
                                        .toList()))
                .contains("t9 and 990 more")
                .doesNotContain("t10");
    }

    @Test
    void noGroupIsResetIfEveryTopicOfTheUserHasItsRecords() {
        assertThat(lastOutput(List.of(WHOLE, topic("__consumer_offsets", false))))
                .doesNotContain("empty", "seek");
    }
}
