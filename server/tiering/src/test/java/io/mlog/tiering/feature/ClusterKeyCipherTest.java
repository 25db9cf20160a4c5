package io.mlog.tiering.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.cluster.net.ClusterKey;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterKeyCipherTest {
    private static final ClusterKey OLD = ClusterKey.of("the-key-of-the-old-cluster");
    private static final ClusterKey NEW = ClusterKey.of("the-key-of-the-new-cluster");
    private static final byte[] PLAINTEXT = {1, 2, 3, 4, 5, 6, 7, 8};

    private final ClusterKeyCipher source = new ClusterKeyCipher(List.of(OLD, NEW));
    private final byte[] encrypted = source.encrypt(PLAINTEXT).orElseThrow();

    @Test
    void theFirstKeyEncryptsAndAnyKeyDecrypts() {
        assertThat(new ClusterKeyCipher(List.of(NEW, OLD)).decrypt(encrypted)).contains(PLAINTEXT);
        assertThat(new ClusterKeyCipher(List.of(NEW)).decrypt(encrypted)).isEmpty();
        assertThat(new ClusterKeyCipher(List.of()).encrypt(PLAINTEXT)).isEmpty();
    }

    @Test
    void noTwoBackupsShareAKeyStream() {
        byte[] again = source.encrypt(PLAINTEXT).orElseThrow();

        assertThat(Arrays.mismatch(encrypted, 32, 40, again, 32, 40)).isNotNegative();
    }

    @Test
    void changedOrTruncatedBytesAreRejected() {
        encrypted[33] ^= 1;

        assertThat(source.decrypt(encrypted)).isEmpty();
        assertThat(source.decrypt(new byte[3])).isEmpty();
    }
}
