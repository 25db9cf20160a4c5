package io.mlog.broker.net.peer;

import io.mlog.broker.net.tls.Certificates;
import io.mlog.cluster.net.RateLimitedLog;
import io.mlog.config.BrokerConfig;
import io.mlog.config.ConnectionRules;
import io.mlog.config.Secret;
import io.mlog.config.SecurityConfig.Demand;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.protocol.NodeLogin;
import io.mlog.protocol.ScramClient;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How this broker connects to the client ports of others: with the TLS and the login that it offers
 * its own clients. What is optional for them it does without where a peer says that it has none,
 * but never where a peer has the wrong certificate or key. Any thread.
 */
public final class PeerSecurity {
    private static final Logger LOG = LoggerFactory.getLogger(PeerSecurity.class);

    private final ConnectionRules rules;
    private final Optional<Certificates> certificates;
    private final List<String> keys;
    private final RateLimitedLog complaints = new RateLimitedLog(LOG, System::nanoTime);

    /** For a broker of that configuration, with the certificates that it names. */
    public PeerSecurity(BrokerConfig config, Optional<Certificates> certificates) {
        this.rules = config.security().clientPort();
        this.certificates = certificates.filter(_ -> rules.tls() != Demand.OFF);
        this.keys = config.node().clusterKeys().stream().map(Secret::text).toList();
    }

    /** Empty without TLS. */
    public Optional<Certificates> certificates() {
        return certificates;
    }

    /**
     * Whether to connect again without TLS after a handshake that ended so; if not, the operator is
     * told.
     */
    public boolean doesWithoutTls(HostPort peer, Throwable failure) {
        if (!(failure instanceof SSLException)) {
            return false;
        }
        // The alert of TlsRefusal, which the JDK and BoringSSL give by its name only.
        boolean hasNone = failure.toString().toLowerCase(Locale.ROOT).contains("handshake_failure");
        if (hasNone && !rules.requiresTls()) {
            return true;
        }

        complaints.warn(
                peer + " tls",
                "TLS handshake with the broker at %s failed: %s"
                        .formatted(
                                peer,
                                hasNone
                                        ? "that broker has no certificate, or its key type is not supported by this broker; give it a certificate with an RSA or P-256 key, or allow plaintext with tls=optional on this broker"
                                        : "%s; its certificate must be valid for %s and be signed by a CA in this broker's tls-ca"
                                                .formatted(reason(failure), peer.host())));
        return false;
    }

    /** BoringSSL has what is wrong with a certificate in the cause. */
    static String reason(Throwable failure) {
        return Objects.requireNonNullElse(failure.getCause(), failure).toString();
    }

    /** The keys with which this broker authenticates; empty if it does not authenticate. */
    public List<String> clusterKeys() {
        return rules.login() != Demand.OFF
                        || certificates.filter(Certificates::needsClusterKey).isPresent()
                ? keys
                : List.of();
    }

    /** A new login as mlog-node; empty when logins are off. */
    public Optional<ScramClient> login() {
        return clusterKeys().isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new ScramClient(
                                NodeLogin.MECHANISM,
                                NodeLogin.USER,
                                salt -> NodeLogin.keyOf(salt, keys)));
    }

    /**
     * A peer has said that its logins are off.
     *
     * @throws MlogException when ours are required: only the login proves that the peer has the key
     */
    public void doWithoutLogin() {
        if (rules.login() == Demand.REQUIRED) {
            throw new MlogException(
                    ErrorCode.SASL_AUTHENTICATION_FAILED, "that broker has login=off");
        }
    }

    /** Tells the operator, and returns the line. */
    public String loginFailed(HostPort peer, Throwable why) {
        String line =
                "authentication to the broker at %s failed: %s; that broker must have login enabled, and its first cluster-key must be one of this broker's keys"
                        .formatted(peer, why.getMessage());
        complaints.warn(peer + " login", line);
        return line;
    }
}
