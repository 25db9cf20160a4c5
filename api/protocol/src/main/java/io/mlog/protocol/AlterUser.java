package io.mlog.protocol;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ScramMechanism;
import java.util.List;

/** Creates a user or replaces all of a user's credentials. An empty list deletes the user. */
public final class AlterUser {
    private AlterUser() {}

    /**
     * A salted SCRAM password (RFC 5802, section 3). Keep it secret: it is sufficient to
     * authenticate.
     *
     * @param iterations {@value io.mlog.model.ScramMechanism#MIN_ITERATIONS} to {@value
     *     io.mlog.model.ScramMechanism#MAX_ITERATIONS}
     * @param saltedPassword as in RFC 5802; it is sufficient to authenticate, so send it only over
     *     TLS
     */
    public record Salted(
            ScramMechanism mechanism, Bytes salt, int iterations, Bytes saltedPassword) {
        /** Salts a password with a new random salt, which takes a few milliseconds. */
        public static Salted of(ScramMechanism mechanism, String password) {
            if (password.isEmpty()) {
                throw new MlogException(
                        ErrorCode.UNACCEPTABLE_CREDENTIAL, "a password cannot be empty");
            }
            Bytes salt = Bytes.utf8(ScramMechanism.randomText());
            int iterations = ScramMechanism.MIN_ITERATIONS;
            return new Salted(
                    mechanism,
                    salt,
                    iterations,
                    Bytes.of(mechanism.saltedPassword(password, salt.toByteArray(), iterations)));
        }

        @Override
        public String toString() {
            return "(secret, " + mechanism.saslName() + ")";
        }
    }

    /** The request. The credentials replace all existing ones; an empty list deletes the user. */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.CHANGE, by = Sender.CONSOLE)
    @Requires.Cluster(Operation.ALTER)
    public record Request(String user, List<Salted> credentials) implements RpcRequest<Response> {
        public Request {
            credentials = List.copyOf(credentials);
        }
    }

    /** The change is in effect on all online brokers. */
    public record Response(boolean existed) implements RpcResponse {}
}
