package io.mlog.client;

import io.mlog.model.ScramMechanism;
import io.mlog.protocol.Authenticate;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NodeLogin;
import io.mlog.protocol.ScramClient;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** A SASL mechanism with its credentials. Immutable. {@link #toString} never includes a secret. */
public final class Login {
    private final String mechanism;
    private final String who;
    private final Proof proof;
    private final Optional<Authenticate.OnBehalfOf> onBehalfOf;
    private final List<String> groups;
    private final Optional<String> warning;
    private final String failureHint;
    private final boolean allowsPlaintext;

    /** What is sent. */
    sealed interface Proof {
        /** A challenge is answered; the password stays here. */
        record Scram(Supplier<ScramClient> exchanges) implements Proof {}

        /**
         * One message that holds the secret.
         *
         * @param blocks whether the supplier can wait for the network
         */
        record Secret(Supplier<String> message, boolean blocks) implements Proof {}
    }

    private Login(
            String mechanism,
            String who,
            Proof proof,
            Optional<Authenticate.OnBehalfOf> onBehalfOf) {
        this(mechanism, who, proof, onBehalfOf, List.of(), Optional.empty(), "", false);
    }

    private Login(
            String mechanism,
            String who,
            Proof proof,
            Optional<Authenticate.OnBehalfOf> onBehalfOf,
            List<String> groups,
            Optional<String> warning,
            String failureHint,
            boolean allowsPlaintext) {
        this.mechanism = mechanism;
        this.who = who;
        this.proof = proof;
        this.onBehalfOf = onBehalfOf;
        this.groups = groups;
        this.warning = warning;
        this.failureHint = failureHint;
        this.allowsPlaintext = allowsPlaintext;
    }

    /** Authenticates with SCRAM-SHA-256. */
    public static Login scram(String user, String password) {
        checkText("password", password);
        return scram(ScramMechanism.SHA_256, user, _ -> password);
    }

    /**
     * Authenticates with SCRAM. For each authentication, {@code passwordBySalt} is called on the
     * client's I/O thread with the broker's salt.
     */
    public static Login scram(
            ScramMechanism mechanism, String user, Function<byte[], String> passwordBySalt) {
        return ofUser(
                mechanism.saslName(),
                user,
                new Proof.Scram(() -> new ScramClient(mechanism, user, passwordBySalt)));
    }

    /** Authenticates with PLAIN, which requires TLS. */
    public static Login plain(String user, String password) {
        checkText("password", password);
        return ofUser("PLAIN", user, new Proof.Secret(() -> "\0" + user + "\0" + password, false));
    }

    /**
     * Authenticates with OAUTHBEARER, which requires TLS. For each authentication, {@code tokens}
     * is called on the client's I/O thread.
     */
    public static Login token(Supplier<String> tokens) {
        return token(tokens, false);
    }

    /** The same, but a supplier that blocks is called on a thread of its own. */
    static Login token(Supplier<String> tokens, boolean blocks) {
        // RFC 7628, section 3.1.
        return new Login(
                "OAUTHBEARER",
                "with a token",
                new Proof.Secret(() -> "n,,\1auth=Bearer " + tokens.get().strip() + "\1\1", blocks),
                Optional.empty());
    }

    /**
     * Authenticates as a broker, which has all permissions. Uses whichever of the cluster keys the
     * broker accepts.
     *
     * @hidden For mlog's own modules.
     */
    public static Login node(List<String> clusterKeys) {
        List<String> keys = List.copyOf(clusterKeys);
        if (keys.isEmpty()) {
            throw new IllegalArgumentException(
                    "authenticating as a broker requires a cluster key, but none is set");
        }
        return scram(NodeLogin.MECHANISM, NodeLogin.USER, salt -> NodeLogin.keyOf(salt, keys));
    }

    /**
     * The same for a user with groups. Authentication fails at a broker that cannot receive them.
     *
     * @hidden For mlog's own modules.
     */
    public Login onBehalfOf(String principal, List<String> userGroups, String host) {
        return new Login(
                mechanism,
                who,
                proof,
                Optional.of(new Authenticate.OnBehalfOf(principal, host)),
                List.copyOf(userGroups),
                warning,
                failureHint,
                allowsPlaintext);
    }

    @Override
    public String toString() {
        return mechanism + " authentication " + who;
    }

    /** These credentials, with what is suspicious about the text that they were read from. */
    Login withDiagnostics(Optional<String> warning, String failureHint) {
        return new Login(
                mechanism, who, proof, onBehalfOf, groups, warning, failureHint, allowsPlaintext);
    }

    /** These credentials, which may be sent without TLS if they use the given mechanism. */
    Login allowingPlaintextFor(String allowed) {
        return new Login(
                mechanism,
                who,
                proof,
                onBehalfOf,
                groups,
                warning,
                failureHint,
                mechanism.equals(allowed));
    }

    /** A warning to report before connecting. */
    Optional<String> warning() {
        return warning;
    }

    /** Text to append to the message of a failed authentication; usually empty. */
    String failureHint() {
        return failureHint;
    }

    /** The groups of the user on whose behalf a broker authenticates. */
    List<String> groups() {
        return groups;
    }

    Proof proof() {
        return proof;
    }

    boolean requiresTls() {
        return proof instanceof Proof.Secret && !allowsPlaintext;
    }

    Authenticate.Request request(byte[] token) {
        return new Authenticate.Request(mechanism, Bytes.of(token), onBehalfOf);
    }

    private static Login ofUser(String mechanism, String user, Proof proof) {
        checkText("user", user);
        return new Login(mechanism, "as '" + user + "'", proof, Optional.empty());
    }

    private static void checkText(String what, String text) {
        if (text.isEmpty() || text.contains("\0")) {
            throw new IllegalArgumentException(
                    "the " + what + " must not be empty or contain a NUL character");
        }
    }
}
