package io.mlog.cluster.gossip.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.cluster.gossip.wire.MemberStatusRecord.Status;
import io.mlog.cluster.gossip.wire.Packet.MembershipGossip;
import io.mlog.cluster.gossip.wire.Packet.Sync;
import io.mlog.cluster.gossip.wire.Packet.TagsAnswer;
import io.mlog.model.HostPort;
import io.mlog.scale.Scale;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class GossipMessageCodecTest {
    @Test
    void messagesOfAllKindsAreReadAsTheyWereWritten() throws IOException {
        for (GossipMessage message : TestMessages.ofAllKinds()) {
            GossipMessage read = GossipMessageCodec.decode(GossipMessageCodec.encode(message));
            assertThat(TestMessages.shown(read)).isEqualTo(TestMessages.shown(message));
        }
    }

    @Test
    void messagesThatEndTooSoonOrTooLateAreRefused() throws IOException {
        for (GossipMessage message : TestMessages.ofAllKinds()) {
            byte[] whole = GossipMessageCodec.encode(message);
            for (int length = 0; length < whole.length; length++) {
                byte[] part = Arrays.copyOf(whole, length);
                assertThatThrownBy(() -> GossipMessageCodec.decode(part))
                        .isInstanceOf(IOException.class);
            }
            byte[] longer = Arrays.copyOf(whole, whole.length + 1);
            assertThatThrownBy(() -> GossipMessageCodec.decode(longer))
                    .hasMessage("1 unexpected trailing byte");
        }
    }

    /** A stranger's bytes are refused or are a message that we could have written; nothing else. */
    @Test
    @Tag("scaled")
    void changedBytesAreRefusedOrAreALetter() throws IOException {
        int messages = 0;
        for (long seed = 0; seed < Scale.of(5_000, 20_000); seed++) {
            Random random = new Random(seed);
            byte[] bytes =
                    GossipMessageCodec.encode(
                            TestMessages.ofAllKinds()
                                    .get(random.nextInt(TestMessages.ofAllKinds().size())));
            for (int change = 0; change <= random.nextInt(4); change++) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            try {
                GossipMessage read = GossipMessageCodec.decode(bytes);
                assertThat(
                                TestMessages.shown(
                                        GossipMessageCodec.decode(GossipMessageCodec.encode(read))))
                        .as("seed %d", seed)
                        .isEqualTo(TestMessages.shown(read));
                messages++;
            } catch (IOException e) {
                assertThat(e.getMessage() == null ? "" : e.getMessage())
                        .as("seed %d: a stranger's text must not get into the log", seed)
                        .matches("[ -~]*");
            }
        }
        assertThat(messages).isBetween(100, 19_900);
    }

    @Test
    void whatIsOutOfBoundsIsRefusedWithoutItsText() throws IOException {
        assertRefused(
                new GossipMessage("C\nFATAL", TestMessages.ONE.address(), "", packet()),
                "a string of 7");
        assertRefused(
                new GossipMessage("C", new HostPort("host\nFATAL", 1), "", packet()),
                "invalid host name");
        assertRefused(
                new GossipMessage(
                        "C",
                        TestMessages.ONE.address(),
                        "",
                        new MembershipGossip(
                                "x".repeat(101),
                                1,
                                "y",
                                new MemberStatusRecord(TestMessages.ONE, Status.DEAD, 1))),
                "a string of 101");
        byte[] version =
                GossipMessageCodec.encode(
                        new GossipMessage("C", TestMessages.ONE.address(), "", packet()));
        version[0] = 2;
        assertThatThrownBy(() -> GossipMessageCodec.decode(version))
                .hasMessage("unsupported message version 2");
    }

    @Test
    void packetsOutOfBoundsCannotBeMade() {
        assertThatThrownBy(() -> new BootIdentity("no spaces", 1, TestMessages.ONE.address()))
                .hasMessage("invalid node id");
        assertThatThrownBy(() -> new BootIdentity("node-1", -1, TestMessages.ONE.address()))
                .hasMessage("boot epoch -1 is below 0");
        assertThatThrownBy(() -> BootIdentity.parse("node-1", TestMessages.ONE.address()))
                .hasMessage("the member id has no boot epoch");
        assertThatThrownBy(() -> BootIdentity.parse("node-1#\nx", TestMessages.ONE.address()))
                .hasMessage("the boot epoch is not a number");
        assertThatThrownBy(() ->
                        new MemberStatusRecord(TestMessages.ONE, Status.ALIVE, Integer.MAX_VALUE))
                .hasMessageContaining("incarnation 2147483647");
        assertThatThrownBy(() -> new TagsAnswer(TestMessages.ONE, new byte[4097]))
                .hasMessage("tags of 4097 bytes exceed the limit of 4096");
        assertThatThrownBy(() ->
                        new Sync(
                                false,
                                Collections.nCopies(
                                        2001,
                                        new MemberStatusRecord(TestMessages.ONE, Status.ALIVE, 1))))
                .hasMessage("2001 members in one packet exceed the limit of 2000");
    }

    private static Packet packet() {
        return new Packet.TagsRequest(TestMessages.ONE);
    }

    private static void assertRefused(GossipMessage message, String why) throws IOException {
        byte[] bytes = GossipMessageCodec.encode(message);
        assertThatThrownBy(() -> GossipMessageCodec.decode(bytes))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(why)
                .hasMessageNotContaining("FATAL");
    }
}
