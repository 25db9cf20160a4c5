package io.mlog.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.config.Secret;
import io.mlog.core.access.AccessImage;
import io.mlog.core.access.Credential;
import io.mlog.model.ScramMechanism;
import io.mlog.protocol.NodeLogin;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The credential to check a name's password against. Every name has one: that of an unknown user
 * accepts nothing, looks like a real one and is the same on every broker. Any thread.
 */
final class Passwords {
    private final List<Secret> clusterKeys;
    private final Supplier<AccessImage> access;
    private final Map<ScramMechanism, Credential> ofNodes = new ConcurrentHashMap<>();

    /** There is a key wherever there are logins. */
    Passwords(List<Secret> clusterKeys, Supplier<AccessImage> access) {
        this.clusterKeys = clusterKeys;
        this.access = access;
    }

    boolean hasClusterKey() {
        return !clusterKeys.isEmpty();
    }

    /** The user's stored credentials; empty for an unknown user. */
    Map<ScramMechanism, Credential> stored(String user) {
        return access.get().credentials(user);
    }

    Credential credential(String user, ScramMechanism mechanism) {
        String key = clusterKeys.getFirst().text();
        if (user.equals(NodeLogin.USER)) {
            return ofNodes.computeIfAbsent(
                    mechanism, _ -> Credential.ofPassword(mechanism, NodeLogin.salt(key), key));
        }
        AccessImage image = access.get();
        int usualIterations =
                image.users().values().stream()
                        .map(its -> its.get(mechanism))
                        .filter(Objects::nonNull)
                        .mapToInt(Credential::iterations)
                        .findFirst()
                        .orElse(ScramMechanism.MIN_ITERATIONS);
        byte[] hashOfNothing = new byte[mechanism.sizeBytes()];
        Credential decoy =
                new Credential(
                        mechanism,
                        mechanism.derivedSalt(key.getBytes(UTF_8), "unknown user " + user),
                        usualIterations,
                        hashOfNothing,
                        hashOfNothing);
        return image.credentials(user).getOrDefault(mechanism, decoy);
    }

    /** Computes for some milliseconds; a wrong password costs the same for every name. */
    boolean accept(String user, String password) {
        return !password.isEmpty()
                && Stream.of(ScramMechanism.values())
                        .anyMatch(mechanism -> credential(user, mechanism).accepts(password));
    }
}
