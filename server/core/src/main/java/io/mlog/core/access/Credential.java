package io.mlog.core.access;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.ScramMechanism;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * What the cluster keeps of a password: enough to check it, too little to log in. Immutable. Not a
 * record, so that nothing that prints fields shows them.
 */
public final class Credential {
    private static final int MAX_SALT_BYTES = 128;

    private final ScramMechanism mechanism;
    private final byte[] salt;
    private final int iterations;
    private final byte[] storedKey;
    private final byte[] serverKey;

    /** As it was stored. */
    public Credential(
            ScramMechanism mechanism,
            byte[] salt,
            int iterations,
            byte[] storedKey,
            byte[] serverKey) {
        this.mechanism = mechanism;
        this.salt = salt.clone();
        this.iterations = iterations;
        this.storedKey = storedKey.clone();
        this.serverKey = serverKey.clone();
    }

    /**
     * From what an admin client sends.
     *
     * @throws MlogException UNACCEPTABLE_CREDENTIAL
     */
    public static Credential ofSalted(
            ScramMechanism mechanism, byte[] salt, int iterations, byte[] saltedPassword) {
        within(
                "iterations",
                iterations,
                ScramMechanism.MIN_ITERATIONS,
                ScramMechanism.MAX_ITERATIONS);
        within("bytes of salt", salt.length, 1, MAX_SALT_BYTES);
        within(
                "bytes of salted password",
                saltedPassword.length,
                mechanism.sizeBytes(),
                mechanism.sizeBytes());
        return new Credential(
                mechanism,
                salt,
                iterations,
                mechanism.hash(mechanism.clientKey(saltedPassword)),
                mechanism.serverKey(saltedPassword));
    }

    /** With the usual number of iterations; computes for some milliseconds. */
    public static Credential ofPassword(ScramMechanism mechanism, byte[] salt, String password) {
        int iterations = ScramMechanism.MIN_ITERATIONS;
        return ofSalted(
                mechanism, salt, iterations, mechanism.saltedPassword(password, salt, iterations));
    }

    private static void within(String what, int value, int least, int most) {
        if (value < least || value > most) {
            throw new MlogException(
                    ErrorCode.UNACCEPTABLE_CREDENTIAL,
                    "the credential has %d %s; the allowed range is %d to %d"
                            .formatted(value, what, least, most));
        }
    }

    /** Whether this is the password's credential; computes for some milliseconds. */
    public boolean accepts(String password) {
        return isOf(mechanism.clientKey(mechanism.saltedPassword(password, salt, iterations)));
    }

    /** Whether the proof was made from the password for this conversation. */
    public boolean acceptsProof(byte[] proof, byte[] conversation) {
        return proof.length == mechanism.sizeBytes()
                && isOf(mechanism.masked(proof, storedKey, conversation));
    }

    private boolean isOf(byte[] clientKey) {
        return MessageDigest.isEqual(storedKey, mechanism.hash(clientKey));
    }

    public ScramMechanism mechanism() {
        return mechanism;
    }

    public byte[] salt() {
        return salt.clone();
    }

    public int iterations() {
        return iterations;
    }

    public byte[] storedKey() {
        return storedKey.clone();
    }

    public byte[] serverKey() {
        return serverKey.clone();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Credential that
                && mechanism == that.mechanism
                && iterations == that.iterations
                && Arrays.equals(salt, that.salt)
                && Arrays.equals(storedKey, that.storedKey)
                && Arrays.equals(serverKey, that.serverKey);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(salt);
    }

    @Override
    public String toString() {
        return "(secret, %s, %d iterations)".formatted(mechanism.saslName(), iterations);
    }
}
