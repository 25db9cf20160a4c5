package io.mlog.cluster.gossip.wire;

import static io.mlog.fixtures.Await.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.cluster.gossip.GossipMembership;
import io.mlog.cluster.gossip.GossipSettings;
import io.mlog.cluster.gossip.GossipTiming;
import io.mlog.cluster.gossip.wire.MemberStatusRecord.Status;
import io.mlog.cluster.gossip.wire.Packet.MembershipGossip;
import io.mlog.cluster.gossip.wire.Packet.Sync;
import io.mlog.cluster.net.BoundPort;
import io.mlog.cluster.net.Sealing;
import io.mlog.core.membership.Member;
import io.mlog.core.membership.MemberState;
import io.mlog.core.membership.Membership;
import io.mlog.model.HostPort;
import java.util.List;
import org.junit.jupiter.api.Test;

class IntroducedIncarnationTest {
    /** Otherwise whoever suspects it would not be convinced by its introduction. */
    @Test
    void nodeThatHeardOfASuspicionIntroducesItselfAsClearedOfIt() throws Exception {
        BoundPort port = BoundPort.bind(new HostPort("127.0.0.1", 0), "--bind-addr");
        BootIdentity suspect = new BootIdentity("node-1", 7, port.address());
        try (RecordingTransport other = RecordingTransport.of("C");
                Membership node =
                        GossipMembership.start(
                                port,
                                new GossipSettings(
                                        member(suspect),
                                        List.of(other.address()),
                                        Sealing.NONE,
                                        GossipTiming.local()),
                                event -> {})) {
            eventually("an introduction", () -> hasSightingOf(other, suspect, 0));
            var _ =
                    other.transport.contact(
                            port.address(),
                            new MembershipGossip(
                                    "node-2#1",
                                    1,
                                    "node-2#1",
                                    new MemberStatusRecord(suspect, Status.SUSPECT, 41)));
            var _ =
                    other.transport.contact(
                            port.address(),
                            new Sync(
                                    false,
                                    List.of(
                                            new MemberStatusRecord(
                                                    new BootIdentity("node-2", 1, other.address()),
                                                    Status.ALIVE,
                                                    0))));
            eventually("the next introduction", () -> hasSightingOf(other, suspect, 42));
            assertThat(node.members()).hasSize(1);
        }
    }

    private static boolean hasSightingOf(
            RecordingTransport post, BootIdentity boot, int incarnation) {
        return post.messages.stream()
                .anyMatch(message ->
                        message.packet() instanceof Sync sync
                                && !sync.isAnswer()
                                && sync.records()
                                        .contains(
                                                new MemberStatusRecord(
                                                        boot, Status.ALIVE, incarnation)));
    }

    private static Member member(BootIdentity boot) {
        return new Member(
                boot.nodeId(),
                boot.bootEpoch(),
                "C",
                "dir",
                boot.address(),
                boot.address(),
                boot.address(),
                "0.1.0",
                MemberState.SERVING);
    }
}
