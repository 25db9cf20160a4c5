package io.mlog.cluster.gossip.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.cluster.net.AesGcmSealing;
import io.mlog.cluster.net.AesGcmSealing.Purpose;
import io.mlog.cluster.net.ClusterKey;
import io.mlog.cluster.net.FrameCipher;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import org.junit.jupiter.api.Test;

class FrameCipherTest {
    private static final ClusterKey KEY = ClusterKey.of("a-key-of-the-cluster-that-is-long");
    private static final byte[] CLIENT = Handshake.of(true).random();
    private static final byte[] SERVER = Handshake.of(true).random();
    private static final byte[] MESSAGE = "a message".getBytes(StandardCharsets.US_ASCII);

    @Test
    void framesOpenInTheOrderInWhichTheyWereSealed() throws Exception {
        FrameCipher sender = AesGcmSealing.of(Purpose.GOSSIP, KEY, CLIENT, SERVER);
        FrameCipher receiver = AesGcmSealing.of(Purpose.GOSSIP, KEY, CLIENT, SERVER);
        for (int i = 0; i < 100; i++) {
            byte[] frame = sender.seal(MESSAGE);
            assertThat(new String(frame, StandardCharsets.ISO_8859_1)).doesNotContain("message");
            assertThat(receiver.open(frame)).isEqualTo(MESSAGE);
        }
    }

    @Test
    void sameLetterNeverLooksTheSame() throws Exception {
        FrameCipher sender = AesGcmSealing.of(Purpose.GOSSIP, KEY, CLIENT, SERVER);
        assertThat(sender.seal(MESSAGE)).isNotEqualTo(sender.seal(MESSAGE));
    }

    @Test
    void framesThatAreRepeatedLeftOutOrChangedDoNotOpen() throws Exception {
        FrameCipher sender = AesGcmSealing.of(Purpose.GOSSIP, KEY, CLIENT, SERVER);
        byte[] first = sender.seal(MESSAGE);
        byte[] second = sender.seal(MESSAGE);

        assertRefused(AesGcmSealing.of(Purpose.GOSSIP, KEY, CLIENT, SERVER), second);
        FrameCipher receiver = AesGcmSealing.of(Purpose.GOSSIP, KEY, CLIENT, SERVER);
        assertThat(receiver.open(first)).isEqualTo(MESSAGE);
        assertRefused(receiver, first);

        for (int i = 0; i < first.length; i++) {
            byte[] changed = first.clone();
            changed[i] ^= 1;
            assertRefused(AesGcmSealing.of(Purpose.GOSSIP, KEY, CLIENT, SERVER), changed);
        }
    }

    @Test
    void framesOfAnotherKeyOrConnectionDoNotOpen() throws Exception {
        byte[] frame = AesGcmSealing.of(Purpose.GOSSIP, KEY, CLIENT, SERVER).seal(MESSAGE);
        byte[] other = Handshake.of(true).random();
        assertRefused(
                AesGcmSealing.of(
                        Purpose.GOSSIP,
                        ClusterKey.of("another-key-of-the-cluster"),
                        CLIENT,
                        SERVER),
                frame);
        assertRefused(AesGcmSealing.of(Purpose.GOSSIP, KEY, other, SERVER), frame);
        assertRefused(AesGcmSealing.of(Purpose.GOSSIP, KEY, CLIENT, other), frame);
        assertRefused(AesGcmSealing.of(Purpose.GOSSIP, KEY, SERVER, CLIENT), frame);
    }

    @Test
    void framesOfAnotherWireOrDirectionDoNotOpen() {
        byte[] call = AesGcmSealing.of(Purpose.RAFT_CALLS, KEY, CLIENT, SERVER).seal(MESSAGE);
        assertRefused(AesGcmSealing.of(Purpose.RAFT_REPLIES, KEY, CLIENT, SERVER), call);
        assertRefused(AesGcmSealing.of(Purpose.GOSSIP, KEY, CLIENT, SERVER), call);
    }

    @Test
    void keyIsLongAndNeverShown() {
        assertThatThrownBy(() -> ClusterKey.of("short-and-secret"))
                .hasMessageContaining("22 to 256")
                .hasMessageNotContaining("secret");
        assertThatThrownBy(() -> ClusterKey.of("one-key-of-22-characters,another"))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(KEY.toString()).doesNotContain("long");
    }

    private static void assertRefused(FrameCipher receiver, byte[] frame) {
        assertThatThrownBy(() -> receiver.open(frame)).isInstanceOf(GeneralSecurityException.class);
    }
}
