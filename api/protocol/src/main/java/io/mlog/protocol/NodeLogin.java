package io.mlog.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.model.Principals;
import io.mlog.model.ScramMechanism;
import java.util.Arrays;
import java.util.List;

/**
 * Inter-broker authentication: SCRAM with the cluster key as the password. A broker accepts only
 * its first key, and its salt tells the other side which key that is.
 *
 * @hidden For mlog's own modules.
 */
public final class NodeLogin {
    /** The user name of brokers. */
    public static final String USER = Principals.userOf(Principals.NODE);

    /** The mechanism that brokers use. */
    public static final ScramMechanism MECHANISM = ScramMechanism.SHA_256;

    private NodeLogin() {}

    /** The salt that a broker with this first key sends. */
    public static byte[] salt(String clusterKey) {
        return MECHANISM.derivedSalt(clusterKey.getBytes(UTF_8), "the salt of mlog-node");
    }

    /**
     * Returns the key that matches the salt. If none matches, returns the first key, and
     * authentication then fails.
     */
    public static String keyOf(byte[] salt, List<String> clusterKeys) {
        return clusterKeys.stream()
                .filter(key -> Arrays.equals(salt(key), salt))
                .findFirst()
                .orElse(clusterKeys.get(0));
    }
}
