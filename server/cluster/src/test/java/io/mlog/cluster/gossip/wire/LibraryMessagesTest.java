package io.mlog.cluster.gossip.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.cluster.gossip.wire.MemberStatusRecord.Status;
import io.mlog.cluster.gossip.wire.Packet.MembershipGossip;
import io.mlog.cluster.gossip.wire.Packet.Ping;
import io.mlog.cluster.gossip.wire.Packet.Presence;
import io.mlog.cluster.gossip.wire.Packet.Step;
import io.mlog.cluster.gossip.wire.Packet.Sync;
import io.mlog.cluster.gossip.wire.Packet.TagsRequest;
import io.scalecube.cluster.transport.api.Message;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Against the library's own types: their words show which field went where. */
class LibraryMessagesTest {
    @Test
    void packetsOfAllKindsComeBackFromTheLibrarysMessages() {
        for (GossipMessage sent : TestMessages.ofAllKinds()) {
            Message message = LibraryMessages.message(sent);
            GossipMessage back =
                    new GossipMessage(
                            sent.clusterId(),
                            sent.sender(),
                            sent.correlation(),
                            LibraryMessages.packet(message));
            assertThat(TestMessages.shown(back)).isEqualTo(TestMessages.shown(sent));
            assertThat(message.sender()).isEqualTo(sent.sender().toString());
            assertThat(message.correlationId())
                    .isEqualTo(sent.correlation().isEmpty() ? null : sent.correlation());
        }
    }

    @Test
    void fieldsOfAPingAreWhereTheLibraryHasThem() {
        Message message =
                message(
                        new Ping(
                                Step.ANSWER,
                                TestMessages.ONE,
                                TestMessages.TWO,
                                Optional.of(TestMessages.THREE),
                                Optional.of(Presence.GONE)));
        assertThat(message.qualifier()).isEqualTo("sc/fdetector/pingAck");
        assertThat(message.<Object>data().toString())
                .containsSubsequence(
                        "from=", "17@node1.example:9092", "to=", "1800000000000@[::1]:9095")
                .containsSubsequence("originalIssuer=", "n_3.x", "ackType=DEST_GONE");
    }

    @Test
    void fieldsOfARecordAreWhereTheLibraryHasThem() {
        MemberStatusRecord record = new MemberStatusRecord(TestMessages.TWO, Status.LEAVING, 42);
        String shown = "1800000000000@[::1]:9095, s: LEAVING, inc: 42";

        Message sync = message(new Sync(false, List.of(record)));
        assertThat(sync.qualifier()).isEqualTo("sc/membership/sync");
        assertThat(sync.<Object>data().toString()).contains(shown);

        Message gossip = message(new MembershipGossip("node-1#17", 7, "node-9#1", record));
        assertThat(gossip.qualifier()).isEqualTo("sc/gossip/req");
        assertThat(gossip.<Object>data().toString())
                .contains("gossiperId='node-1#17'", "sequenceId=7", "from='node-9#1'");
    }

    @Test
    void messageThatTheLibraryDoesNotSendIsABug() {
        assertThatThrownBy(() -> LibraryMessages.packet(Message.fromQualifier("other")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("other");
        Message wrong =
                Message.with(message(new TagsRequest(TestMessages.ONE)))
                        .qualifier("sc/membership/sync")
                        .build();
        assertThatThrownBy(() -> LibraryMessages.packet(wrong))
                .isInstanceOf(ClassCastException.class);
    }

    private static Message message(Packet packet) {
        return LibraryMessages.message(
                new GossipMessage("C", TestMessages.ONE.address(), "c", packet));
    }
}
