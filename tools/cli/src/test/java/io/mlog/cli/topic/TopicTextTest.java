package io.mlog.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.HostPort;
import io.mlog.model.TopicId;
import io.mlog.protocol.CreateTopic;
import io.mlog.protocol.DescribeTopic;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class TopicTextTest {
    private static final TopicId ID = new TopicId(1, 2);
    private static final DescribeTopic.Response ORDERS =
            new DescribeTopic.Response(
                    "orders",
                    ID,
                    1,
                    List.of(
                            new DescribeTopic.Config("flush", Optional.of("group"), "default"),
                            new DescribeTopic.Config("odd", Optional.empty(), "topic")),
                    List.of(
                            partition(
                                    0,
                                    Optional.of(
                                            new DescribeTopic.Log(
                                                    3,
                                                    10,
                                                    12,
                                                    11,
                                                    4096,
                                                    2,
                                                    List.of(
                                                            new DescribeTopic.Follower(
                                                                    "node-2", true, 4, 7)),
                                                    true,
                                                    Optional.empty(),
                                                    List.of(),
                                                    OptionalLong.empty(),
                                                    List.of(),
                                                    Optional.empty()))),
                            partition(
                                    1,
                                    Optional.of(
                                            new DescribeTopic.Log(
                                                    0,
                                                    0,
                                                    0,
                                                    0,
                                                    0,
                                                    1,
                                                    List.of(),
                                                    false,
                                                    Optional.of("fsync \"failed\""),
                                                    List.of(),
                                                    OptionalLong.empty(),
                                                    List.of(),
                                                    Optional.empty()))),
                            partition(2, Optional.empty())),
                    Optional.empty());

    @Test
    void creationSaysWhatWasMade() {
        assertThat(
                        TopicText.created(
                                new CreateTopic.Response(
                                        "orders",
                                        ID,
                                        List.of(
                                                new CreateTopic.Placement(
                                                        0, Optional.of("n"), List.of("n"))))))
                .isEqualTo("created orders: 1 partition, 1 replica each");
    }

    @Test
    void descriptionHasALineForEachPartitionAndEachConfiguration() {
        assertThat(TopicText.describe(ORDERS, true))
                .contains("topic orders   id " + ID + "   replication factor 1\n")
                .containsPattern(
                        "0 +node-1 +7 +node-1 +node-1 +3 +10 +12 +11 +4096 +2 +node-2:4 +online\n")
                .contains("OFFLINE: fsync \"failed\"\n")
                .contains("log details unavailable\n")
                .containsPattern("flush +group +default\n")
                .containsPattern("odd +- +topic\n");
    }

    @Test
    void configsWithTheirDefaultsAreLeftOutUnlessAllAreWanted() {
        assertThat(TopicText.describe(ORDERS, false))
                .containsPattern("odd +- +topic\n")
                .doesNotContain("flush ")
                .endsWith("The other configs have their default values; --all shows them.\n");
    }

    @Test
    void jsonHasTheFieldsOfTheRpcAndNullForWhatIsEmpty() {
        assertThat(TopicJson.of(ORDERS))
                .startsWith("{\"topic\":\"orders\",\"topicId\":\"" + ID + "\",\"replicas\":1,")
                .contains("\"leaderAddr\":\"127.0.0.1:9094\"")
                .contains("\"highWatermark\":10,")
                .contains("\"problem\":\"fsync \\\"failed\\\"\"")
                .contains("\"log\":null")
                .endsWith("{\"name\":\"odd\",\"value\":null,\"source\":\"topic\"}]}");
    }

    private static DescribeTopic.Partition partition(int number, Optional<DescribeTopic.Log> log) {
        return new DescribeTopic.Partition(
                number,
                Optional.of("node-1"),
                Optional.of(new HostPort("127.0.0.1", 9094)),
                7,
                List.of("node-1"),
                List.of("node-1"),
                log,
                List.of(),
                List.of());
    }

    @Test
    void aTieredTopicHasASecondTableAndAFieldInJson() {
        DescribeTopic.Remote remote =
                new DescribeTopic.Remote(
                        70, 90, 8192, 512, 61_000, true, false, Optional.of("403 \u001b[2J"));
        DescribeTopic.Log log =
                new DescribeTopic.Log(
                        0,
                        95,
                        95,
                        95,
                        1024,
                        1,
                        List.of(),
                        true,
                        Optional.empty(),
                        List.of(),
                        OptionalLong.empty(),
                        List.of(),
                        Optional.of(remote));
        DescribeTopic.Response tiered =
                new DescribeTopic.Response(
                        "orders",
                        ID,
                        1,
                        List.of(),
                        List.of(partition(0, Optional.of(log))),
                        Optional.empty());

        assertThat(TopicText.describe(tiered, false))
                .containsPattern(
                        "PARTITION +LOCAL START +REMOTE END +REMOTE BYTES +WAITING BYTES +UPLOAD LAG +REMOTE STATE\n *0 +70 +90 +8192 +512 +1 min +FAILING: 403")
                .doesNotContain("\u001b");
        assertThat(TopicJson.of(tiered))
                .contains(
                        "\"remote\":{\"localStartOffset\":70,\"endOffset\":90,\"sizeBytes\":8192,\"waitingBytes\":512,\"waitingMs\":61000,\"overdue\":true,");
    }
}
