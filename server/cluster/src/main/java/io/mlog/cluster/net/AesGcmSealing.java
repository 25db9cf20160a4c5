package io.mlog.cluster.net;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;

/**
 * AES-256-GCM with a key for this connection only, made by HKDF from the cluster key and random
 * bytes of both ends. The nonce of a frame is its number, so no nonce is used twice under a key,
 * and a frame that is repeated, left out or sent on another connection does not open. Not thread
 * safe.
 */
public final class AesGcmSealing implements FrameCipher {
    /** What sealing adds to a message. */
    public static final int TAG_BYTES = 16;

    private static final int KEY_BYTES = 32;

    private final SecretKey key;
    private final Cipher cipher;
    private long frames;

    /** Each wire and direction has keys of its own, so that no frame opens on another. */
    public enum Purpose {
        GOSSIP("mlog gossip 1"),
        RAFT_CALLS("mlog raft calls 1"),
        RAFT_REPLIES("mlog raft replies 1"),
        BACKUP("mlog backup 1");

        private final String label;

        Purpose(String label) {
            this.label = label;
        }
    }

    private AesGcmSealing(SecretKey key) throws GeneralSecurityException {
        this.key = key;
        this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
    }

    /** The cipher of one direction of a connection; both ends make the same. */
    public static FrameCipher of(
            Purpose purpose, ClusterKey clusterKey, byte[] clientRandom, byte[] serverRandom) {
        HKDFParameterSpec derivation =
                HKDFParameterSpec.ofExtract()
                        .addIKM(clusterKey.secret())
                        .addSalt(clientRandom)
                        .addSalt(serverRandom)
                        .thenExpand(purpose.label.getBytes(StandardCharsets.US_ASCII), KEY_BYTES);
        try {
            return new AesGcmSealing(KDF.getInstance("HKDF-SHA256").deriveKey("AES", derivation));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(
                    "this Java runtime does not support AES-GCM or HKDF", e);
        }
    }

    @Override
    public byte[] seal(byte[] message) {
        try {
            cipher.init(Cipher.ENCRYPT_MODE, key, nextNonce());
            return cipher.doFinal(message);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a message could not be encrypted", e);
        }
    }

    @Override
    public byte[] open(byte[] frame) throws GeneralSecurityException {
        cipher.init(Cipher.DECRYPT_MODE, key, nextNonce());
        return cipher.doFinal(frame);
    }

    private GCMParameterSpec nextNonce() {
        byte[] nonce = ByteBuffer.allocate(12).putInt(0).putLong(frames++).array();
        return new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce);
    }
}
