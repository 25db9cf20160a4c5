package io.mlog.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The two SCRAM mechanisms, with the functions of RFC 5802, sections 2.2 and 3. As in Kafka,
 * passwords are encoded in UTF-8 and are not normalized.
 */
public enum ScramMechanism {
    SHA_256(1, 256),
    SHA_512(2, 512);

    /** The minimum and default iteration count of a credential. */
    public static final int MIN_ITERATIONS = 4096;

    /** The maximum iteration count of a credential. */
    public static final int MAX_ITERATIONS = 16384;

    private static final int RANDOM_BITS = 130;

    private final byte kafkaCode;
    private final int bits;

    ScramMechanism(int kafkaCode, int bits) {
        this.kafkaCode = (byte) kafkaCode;
        this.bits = bits;
    }

    /** The mechanism with that number. */
    public static Optional<ScramMechanism> ofKafkaCode(int code) {
        return Stream.of(values()).filter(each -> each.kafkaCode == code).findAny();
    }

    /** Returns a new random nonce, whose bytes can also be used as a salt. */
    public static String randomText() {
        return text(new BigInteger(RANDOM_BITS, new SecureRandom()));
    }

    /**
     * Derives a deterministic salt from the secret and the purpose. It is indistinguishable from a
     * random salt.
     */
    public byte[] derivedSalt(byte[] secret, String purpose) {
        return text(new BigInteger(1, hmac(secret, purpose.getBytes(UTF_8)))
                        .shiftRight(bits - RANDOM_BITS))
                .getBytes(UTF_8);
    }

    /**
     * Of the form that Kafka's tools give their salts, so that a salt does not tell who made it.
     */
    private static String text(BigInteger number) {
        return number.toString(Character.MAX_RADIX);
    }

    /** Its number in the Kafka protocol. */
    public byte kafkaCode() {
        return kafkaCode;
    }

    /** The SASL name, such as {@code SCRAM-SHA-256}. */
    public String saslName() {
        return "SCRAM-SHA-" + bits;
    }

    /** The size of hashes, keys and salted passwords. */
    public int sizeBytes() {
        return bits / Byte.SIZE;
    }

    /** Computes SaltedPassword, which takes a few milliseconds. */
    public byte[] saltedPassword(String password, byte[] salt, int iterations) {
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + bits)
                    .generateSecret(new PBEKeySpec(password.toCharArray(), salt, iterations, bits))
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw missing(e);
        }
    }

    /** Computes ClientKey, which the client proves it has. The broker stores its {@link #hash}. */
    public byte[] clientKey(byte[] saltedPassword) {
        return hmac(saltedPassword, "Client Key".getBytes(UTF_8));
    }

    /** Computes ServerKey, which the broker proves it has. */
    public byte[] serverKey(byte[] saltedPassword) {
        return hmac(saltedPassword, "Server Key".getBytes(UTF_8));
    }

    /** Turns a client key into the proof for one conversation, and a proof back into the key. */
    public byte[] masked(byte[] keyOrProof, byte[] storedKey, byte[] conversation) {
        byte[] masked = hmac(storedKey, conversation);
        for (int i = 0; i < masked.length; i++) {
            masked[i] = (byte) (masked[i] ^ keyOrProof[i]);
        }
        return masked;
    }

    /** Computes the HMAC of {@code bytes}. */
    public byte[] hmac(byte[] key, byte[] bytes) {
        try {
            Mac mac = Mac.getInstance("HmacSHA" + bits);
            mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
            return mac.doFinal(bytes);
        } catch (GeneralSecurityException e) {
            throw missing(e);
        }
    }

    /** Computes the hash of {@code bytes}. */
    public byte[] hash(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-" + bits).digest(bytes);
        } catch (GeneralSecurityException e) {
            throw missing(e);
        }
    }

    private IllegalStateException missing(GeneralSecurityException cause) {
        return new IllegalStateException("this Java runtime does not support " + saslName(), cause);
    }
}
