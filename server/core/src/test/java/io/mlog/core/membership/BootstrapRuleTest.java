package io.mlog.core.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.mlog.core.membership.BootstrapRule.Step;
import io.mlog.core.membership.PeerContact.Responded;
import io.mlog.core.membership.PeerContact.Silent;
import io.mlog.core.membership.PeerContact.Unreachable;
import io.mlog.core.membership.PeerContact.Untried;
import io.mlog.model.HostPort;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** When a node with an empty data directory bootstraps a cluster, joins one or waits. */
class BootstrapRuleTest {
    private static final String CLUSTER = "mlog-existing";
    private static final String BOOTSTRAPS = "bootstraps";

    /** What node 1 knows about its only peer, and its steps with bootstrap and bootstrap-expect. */
    static Stream<Arguments> peers() {
        List<Member> alone = List.of(node(1));
        String untried = "waits: peer host-2:7946 has not been reached yet";
        String silent = "waits: peer host-2:7946 accepted the connection and has not responded";
        String belongs = "waits: peer host-2:7946 belongs to cluster " + CLUSTER;
        String joins = "joins " + CLUSTER;
        List<Member> withCluster = List.of(node(1), node(2).withClusterId(CLUSTER));
        Responded inCluster = new Responded(address(2), address(2), CLUSTER);
        return Stream.of(
                arguments(new Untried(address(2)), alone, untried, untried),
                arguments(new Silent(address(2)), alone, silent, silent),
                arguments(
                        new Unreachable(address(2)),
                        alone,
                        BOOTSTRAPS,
                        "waits: peer host-2:7946 is unreachable"),
                arguments(responded(2), alone, BOOTSTRAPS, "waits: peer host-2:7946 is offline"),
                arguments(
                        responded(2),
                        List.of(node(1), node(2)),
                        BOOTSTRAPS,
                        "confirms: waiting for node-2 to confirm"),
                arguments(inCluster, alone, belongs, belongs),
                // The member list is older than the response.
                arguments(inCluster, List.of(node(1), node(2)), belongs, belongs),
                arguments(inCluster, withCluster, joins, joins),
                // A node that is not a configured peer knows the cluster.
                arguments(
                        new Unreachable(address(2)),
                        List.of(node(1), node(3).withClusterId(CLUSTER)),
                        joins,
                        joins));
    }

    @ParameterizedTest
    @MethodSource("peers")
    void aPeerThatMayHaveAClusterPreventsTheBootstrap(
            PeerContact peer, List<Member> members, String ofFirstNode, String ofExpected) {
        assertThat(described(BootstrapRule.ofFirstNode(members, List.of(peer))))
                .startsWith(ofFirstNode);
        assertThat(described(BootstrapRule.ofExpected(2, node(1), members, List.of(peer))))
                .startsWith(ofExpected);
    }

    /** The deciding node, the states of the two other nodes, and the step. */
    static Stream<Arguments> confirmations() {
        String same = confirmation(1, 2, 3);
        String other = confirmation(1, 3, 4);
        String waits = "confirms: waiting for node-1 to bootstrap";
        return Stream.of(
                arguments(1, same, same, BOOTSTRAPS),
                arguments(2, same, same, waits),
                arguments(3, same, same, waits),
                arguments(1, MemberState.JOINING, same, "confirms: waiting for node-2 to confirm"),
                arguments(1, same, other, "confirms: waiting for node-3 to confirm"));
    }

    @ParameterizedTest
    @MethodSource("confirmations")
    void onlyTheLowestNodeIdBootstrapsAndOnlyWhenAllConfirmTheSameNodes(
            int self, String lowerState, String higherState, String expected) {
        int lower = self == 1 ? 2 : 1;
        int higher = self == 3 ? 2 : 3;
        List<Member> members =
                List.of(
                        node(higher).withState(higherState),
                        node(self),
                        node(lower).withState(lowerState));

        Step step =
                BootstrapRule.ofExpected(
                        3, node(self), members, List.of(responded(higher), responded(lower)));

        assertThat(described(step)).startsWith(expected);
    }

    @Test
    void oneSilentPeerAmongUnreachableOnesKeepsTheFirstNodeWaiting() {
        List<PeerContact> peers = List.of(new Unreachable(address(2)), new Silent(address(3)));

        assertThat(described(BootstrapRule.ofFirstNode(List.of(node(1)), peers)))
                .startsWith("waits: peer host-3:7946");
    }

    @Test
    void morePeersThanExpectedAreRejected() {
        List<Member> members = List.of(node(1), node(2), node(3));

        Step step =
                BootstrapRule.ofExpected(2, node(1), members, List.of(responded(2), responded(3)));

        assertThat(described(step))
                .startsWith("rejects: bootstrap-expect is 2")
                .contains("node-1, node-2, node-3");
    }

    @Test
    void twoNamesOfOnePeerCountAsOneNode() {
        List<PeerContact> peers =
                List.of(responded(2), new Responded(new HostPort("alias", 7946), address(2), ""));

        Step step = BootstrapRule.ofExpected(3, node(1), List.of(node(1), node(2)), peers);

        assertThat(described(step)).startsWith("rejects:").contains("are 2 nodes");
    }

    private static String described(Step step) {
        return switch (step) {
            case Step.Bootstrap() -> BOOTSTRAPS;
            case Step.Join(String clusterId) -> "joins " + clusterId;
            case Step.Reject(String reason) -> "rejects: " + reason;
            case Step.Wait(String state, String reason) ->
                    (BootstrapRule.isConfirmation(state) ? "confirms: " : "waits: ") + reason;
        };
    }

    /** The gossip state that the first of these nodes publishes after the others have responded. */
    private static String confirmation(int... nodes) {
        Step step =
                BootstrapRule.ofExpected(
                        nodes.length,
                        node(nodes[0]),
                        Arrays.stream(nodes).mapToObj(BootstrapRuleTest::node).toList(),
                        Arrays.stream(nodes)
                                .skip(1)
                                .mapToObj(BootstrapRuleTest::responded)
                                .toList());
        return ((Step.Wait) step).state();
    }

    private static PeerContact responded(int node) {
        return new Responded(address(node), address(node), "");
    }

    private static HostPort address(int node) {
        return new HostPort("host-" + node, 7946);
    }

    private static Member node(int node) {
        HostPort address = address(node);
        return new Member(
                "node-" + node, 1, "", "disk", address, address, address, "1", MemberState.JOINING);
    }
}
