package io.mlog.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.ScramMechanism;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The client side of one SCRAM exchange (RFC 5802). Call {@link #first}, {@link #proof} and {@link
 * #verify} in that order. An invalid token from the broker causes {@link MlogException}
 * SASL_AUTHENTICATION_FAILED. Not thread-safe.
 *
 * @hidden For mlog's own modules.
 */
public final class ScramClient {
    private static final Pattern CHALLENGE =
            Pattern.compile("r=([^,]+),s=([A-Za-z0-9+/]{2,}={0,2}),i=(\\d{1,9})");

    /** No channel binding and no other identity; and the same in base 64. */
    private static final String HEADER = "n,,";

    private static final String ENCODED_HEADER = "biws";

    private final ScramMechanism mechanism;
    private final Function<byte[], String> passwordBySalt;
    private final String nonce;
    private final String opening;
    private byte @Nullable [] expected;

    /**
     * Creates an exchange for {@code user}. The function returns the password for the broker's
     * salt.
     */
    public ScramClient(
            ScramMechanism mechanism, String user, Function<byte[], String> passwordBySalt) {
        this(mechanism, user, passwordBySalt, ScramMechanism.randomText());
    }

    ScramClient(
            ScramMechanism mechanism,
            String user,
            Function<byte[], String> passwordBySalt,
            String nonce) {
        this.mechanism = mechanism;
        this.passwordBySalt = passwordBySalt;
        this.nonce = nonce;
        this.opening = "n=" + user.replace("=", "=3D").replace(",", "=2C") + ",r=" + nonce;
    }

    /**
     * Runs the whole exchange, and returns the broker's last response.
     *
     * @param send sends a token to the broker
     * @param tokenOf extracts the broker's token from its response
     */
    public <R> CompletableFuture<R> run(
            Function<byte[], CompletableFuture<R>> send, Function<R, byte[]> tokenOf) {
        return send.apply(first())
                .thenCompose(challenge -> send.apply(proof(tokenOf.apply(challenge))))
                .thenApply(last -> {
                    verify(tokenOf.apply(last));
                    return last;
                });
    }

    /** The first token. */
    public byte[] first() {
        return (HEADER + opening).getBytes(UTF_8);
    }

    /** Computes the second token from the broker's challenge, which takes a few milliseconds. */
    public byte[] proof(byte[] challenge) {
        Matcher parts = CHALLENGE.matcher(new String(challenge, UTF_8));
        if (!parts.matches() || !parts.group(1).startsWith(nonce)) {
            throw failed("its SCRAM challenge does not match this authentication attempt");
        }
        int iterations = Integer.parseInt(parts.group(3));
        if (iterations < ScramMechanism.MIN_ITERATIONS
                || iterations > ScramMechanism.MAX_ITERATIONS) {
            throw failed("it requested an unsupported SCRAM iteration count of " + iterations);
        }
        byte[] salt = salt(parts.group(2));
        byte[] salted = mechanism.saltedPassword(passwordBySalt.apply(salt), salt, iterations);
        String closing = "c=" + ENCODED_HEADER + ",r=" + parts.group(1);
        byte[] conversation = String.join(",", opening, parts.group(), closing).getBytes(UTF_8);
        expected = token("v=", mechanism.hmac(mechanism.serverKey(salted), conversation));
        byte[] key = mechanism.clientKey(salted);
        return token(closing + ",p=", mechanism.masked(key, mechanism.hash(key), conversation));
    }

    /** Verifies the broker's signature, which proves that the broker also knows the credentials. */
    public void verify(byte[] signature) {
        if (expected == null || !MessageDigest.isEqual(expected, signature)) {
            throw failed("it could not prove that it knows this user's credentials");
        }
    }

    private static byte[] salt(String base64) {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            throw failed("its SCRAM salt is not valid base64");
        }
    }

    private static byte[] token(String text, byte[] value) {
        return (text + Base64.getEncoder().encodeToString(value)).getBytes(UTF_8);
    }

    private static MlogException failed(String why) {
        return new MlogException(
                ErrorCode.SASL_AUTHENTICATION_FAILED, "the broker is not trusted: " + why);
    }
}
