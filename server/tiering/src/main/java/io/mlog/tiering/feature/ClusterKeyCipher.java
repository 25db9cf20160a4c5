package io.mlog.tiering.feature;

import io.mlog.cluster.net.AesGcmSealing;
import io.mlog.cluster.net.ClusterKey;
import io.mlog.cluster.net.FrameCipher;
import io.mlog.config.BrokerConfig;
import io.mlog.config.Secret;
import io.mlog.tiering.backup.BackupCipher;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Encrypts with AES-256-GCM under a key that is derived from the cluster key and a random salt. The
 * salt precedes the ciphertext.
 *
 * @param keys the first encrypts, and all are accepted for decryption
 */
record ClusterKeyCipher(List<ClusterKey> keys) implements BackupCipher {
    private static final int SALT_BYTES = 32;

    static ClusterKeyCipher of(BrokerConfig config) {
        return new ClusterKeyCipher(
                config.node().clusterKeys().stream()
                        .map(Secret::text)
                        .map(ClusterKey::of)
                        .toList());
    }

    @Override
    public Optional<byte[]> encrypt(byte[] plaintext) {
        if (keys.isEmpty()) {
            return Optional.empty();
        }
        byte[] salt = new byte[SALT_BYTES];
        new SecureRandom().nextBytes(salt);
        byte[] sealed = cipher(keys.getFirst(), salt).seal(plaintext);
        return Optional.of(
                ByteBuffer.allocate(SALT_BYTES + sealed.length).put(salt).put(sealed).array());
    }

    @Override
    public Optional<byte[]> decrypt(byte[] encrypted) {
        if (encrypted.length < SALT_BYTES + AesGcmSealing.TAG_BYTES) {
            return Optional.empty();
        }
        byte[] salt = Arrays.copyOf(encrypted, SALT_BYTES);
        byte[] sealed = Arrays.copyOfRange(encrypted, SALT_BYTES, encrypted.length);
        return keys.stream().flatMap(key -> open(cipher(key, salt), sealed).stream()).findFirst();
    }

    private static Optional<byte[]> open(FrameCipher cipher, byte[] sealed) {
        try {
            return Optional.of(cipher.open(sealed));
        } catch (GeneralSecurityException otherKey) {
            return Optional.empty();
        }
    }

    private static FrameCipher cipher(ClusterKey key, byte[] salt) {
        return AesGcmSealing.of(
                AesGcmSealing.Purpose.BACKUP,
                key,
                Arrays.copyOf(salt, SALT_BYTES / 2),
                Arrays.copyOfRange(salt, SALT_BYTES / 2, SALT_BYTES));
    }
}
