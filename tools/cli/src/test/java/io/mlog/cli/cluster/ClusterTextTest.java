package io.mlog.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.HostPort;
import io.mlog.protocol.DescribeCluster;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class ClusterTextTest {
    @Test
    void aClusterIsATableOfItsNodes() {
        assertThat(ClusterText.describe(cluster(Optional.of("node-1"), 2)))
                .isEqualTo(
                        """
                        cluster c1   controller node-1   term 7   voters node-1,node-2

                        NODE    BROKER ID  ADDRESS         STATE   ROLES         REPLICAS  LEADERS  OUT OF SYNC  LAG  VERSION
                        node-1  1          127.0.0.1:9094  up      broker,voter  4         3        0            -    0.1.0
                        node-2  2          127.0.0.1:9097  failed  broker        4         0        2            17   0.1.0

                        2 replicas are not in sync
                        """);
    }

    @Test
    void aBrokerThatIsBeingDecommissionedIsNotShownAsUp() {
        var leaving =
                new DescribeCluster.Response(
                        "c1",
                        List.of(leaving("node-1", "up"), leaving("node-2", "failed")),
                        new DescribeCluster.Raft(Optional.of("node-1"), 7, List.of("node-1")),
                        Optional.empty());

        assertThat(ClusterText.describe(leaving))
                .contains(" leaving ", " failed,leaving ")
                .doesNotContain(" up");
        assertThat(ClusterJson.of(leaving)).contains("\"state\":\"up\",\"leaving\":true");
    }

    private static DescribeCluster.Node leaving(String id, String state) {
        return new DescribeCluster.Node(
                id,
                1,
                new HostPort("127.0.0.1", 9094),
                state,
                "0.1.0",
                List.of("broker"),
                0,
                0,
                0,
                OptionalLong.empty(),
                Optional.of(List.of()),
                true);
    }

    @Test
    void aClusterInOrderSaysSo() {
        assertThat(ClusterText.describe(cluster(Optional.of("node-1"), 0)))
                .endsWith("\nall replicas are in sync\n");
    }

    @Test
    void withoutAControllerTheReplicasAreNotReportedAsInSync() {
        assertThat(ClusterText.describe(cluster(Optional.empty(), 0)))
                .contains("controller none", "the ISRs may be out of date")
                .doesNotContain("in sync");
    }

    @Test
    void scriptsGetTheFieldsOfTheProtocol() {
        assertThat(ClusterJson.of(cluster(Optional.empty(), 1)))
                .startsWith("{\"clusterId\":\"c1\",\"nodes\":[{\"id\":\"node-1\",\"brokerId\":1")
                .contains("\"outOfSync\":1,\"lag\":17")
                .endsWith(
                        "\"raft\":{\"leader\":null,\"term\":7,\"voters\":[\"node-1\",\"node-2\"]}}");
    }

    @Test
    void whatIsWrongWithANodeIsToldAndThatItSaidNothing() {
        assertThat(ClusterText.describe(cluster(Optional.of(List.of("its disk is full", "b")))))
                .endsWith("\nnode-1: its disk is full\nnode-1: b\n");
        assertThat(ClusterText.describe(cluster(Optional.empty())))
                .endsWith("\nnode-1 did not report its health\n");
        assertThat(ClusterJson.of(cluster(Optional.of(List.of("its disk is full")))))
                .contains("\"problems\":[\"its disk is full\"]", "\"problems\":null");
    }

    @Test
    void controlCharactersInAProblemAreEscaped() {
        assertThat(ClusterText.describe(cluster(Optional.of(List.of("a\033[2J\nb")))))
                .endsWith("\nnode-1: a\\u001b[2J\\u000ab\n");
    }

    private static DescribeCluster.Response cluster(Optional<String> leader, int outOfSync) {
        return cluster(leader, outOfSync, Optional.of(List.of()));
    }

    private static DescribeCluster.Response cluster(Optional<List<String>> said) {
        return cluster(Optional.empty(), 0, said);
    }

    private static DescribeCluster.Response cluster(
            Optional<String> leader, int outOfSync, Optional<List<String>> said) {
        return new DescribeCluster.Response(
                "c1",
                List.of(
                        new DescribeCluster.Node(
                                "node-1",
                                1,
                                new HostPort("127.0.0.1", 9094),
                                "up",
                                "0.1.0",
                                List.of("broker", "voter"),
                                4,
                                3,
                                0,
                                OptionalLong.empty(),
                                said,
                                false),
                        new DescribeCluster.Node(
                                "node-2",
                                2,
                                new HostPort("127.0.0.1", 9097),
                                "failed",
                                "0.1.0",
                                List.of("broker"),
                                4,
                                0,
                                outOfSync,
                                OptionalLong.of(17),
                                Optional.empty(),
                                false)),
                new DescribeCluster.Raft(leader, 7, List.of("node-1", "node-2")),
                Optional.empty());
    }
}
