package io.mlog.broker.security;

import io.mlog.config.ConfigRefusedException;
import io.mlog.config.SecurityConfig;
import io.mlog.kafka.security.KerberosNames;
import io.mlog.model.Principals;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/**
 * Accepts Kerberos tickets with the broker's keytab. It needs no connection to the KDC. Any thread.
 */
final class Kerberos {
    static final String NAME = "GSSAPI";

    private final String service;
    private final KerberosNames names;
    private final SharedNames sharedNames;
    private final Subject subject = new Subject();

    /**
     * Reads the keytab.
     *
     * <p>Throws {@link ConfigRefusedException} if the keytab or the rules cannot be used.
     */
    Kerberos(SecurityConfig.Kerberos config, SharedNames sharedNames) {
        this.sharedNames = sharedNames;
        KerberosPrincipal principal = new KerberosPrincipal(config.principal());
        this.service = config.principal().substring(0, config.principal().indexOf('/'));
        try {
            this.names = new KerberosNames(principal.getRealm(), config.rules());
        } catch (IllegalArgumentException e) {
            throw new ConfigRefusedException(
                    "kerberos-rules '%s' is invalid: each rule must be DEFAULT or RULE:[N:FORMAT](PATTERN)s/FROM/TO/"
                            .formatted(config.rules()));
        }
        var _ = config.keytab().bytes(); // Java takes an unreadable keytab for an empty one.
        // An unbound keytab also accepts the broker's other host names.
        KeyTab keytab = KeyTab.getUnboundInstance(config.keytab().path().toFile());
        if (keytab.getKeys(principal).length == 0) {
            throw config.keytab()
                    .refused(
                            "has no usable key for "
                                    + config.principal()
                                    + ": check it with klist -ek");
        }
        subject.getPrivateCredentials().add(keytab);
    }

    /** One authentication. Its steps may read the keytab. */
    Exchange exchange() {
        return new Conversation();
    }

    private final class Conversation implements Exchange {
        private @Nullable SaslServer server;

        @Override
        public Outcome step(byte[] token) {
            return Subject.callAs(subject, () -> evaluate(token));
        }

        private Outcome evaluate(byte[] token) {
            try {
                if (server == null) {
                    server =
                            Sasl.createSaslServer(
                                    NAME,
                                    service,
                                    null,
                                    Map.of(Sasl.QOP, "auth"),
                                    Kerberos::authorize);
                }
                if (server == null) {
                    return new Failed(
                            "", "the broker's Java runtime lacks the module jdk.security.jgss");
                }
                byte[] challenge = server.evaluateResponse(token);
                return server.isComplete()
                        ? userOf(server.getAuthorizationID())
                        : new Challenge(
                                ByteBuffer.wrap(challenge == null ? new byte[0] : challenge));
            } catch (SaslException | RuntimeException e) {
                return new Failed(
                        "",
                        "the Kerberos ticket is not accepted (%.200s): check sasl.kerberos.service.name, the broker's host name, its keytab and the clocks"
                                .formatted(
                                        String.valueOf(
                                                        Objects.requireNonNullElse(e.getCause(), e)
                                                                .getMessage())
                                                .replaceAll("\\p{Cc}", " ")));
            }
        }

        private Outcome userOf(String principal) {
            return names.userOf(principal)
                    .filter(user -> !user.isEmpty() && !Principals.isReserved(user))
                    .map(this::unlessTaken)
                    .orElseGet(() ->
                            new Failed(
                                    "",
                                    "kerberos-rules gives the principal '%s' no user name, or a reserved one"
                                            .formatted(principal)));
        }

        private Outcome unlessTaken(String user) {
            Optional<Failed> taken = sharedNames.check(user, "kerberos-rules");
            return taken.isPresent() ? taken.get() : new Ticketed(user);
        }
    }

    /** As in Kafka, the ticket names the user, whatever authorization ID the client sends. */
    private static void authorize(Callback[] callbacks) {
        for (Callback callback : callbacks) {
            if (callback instanceof AuthorizeCallback request) {
                request.setAuthorized(true);
                request.setAuthorizedID(request.getAuthenticationID());
            }
        }
    }
}
