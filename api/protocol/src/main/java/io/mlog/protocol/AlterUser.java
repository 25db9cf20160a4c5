package io.mlog.protocol;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.ScramMechanism;
import java.io.IOException;
import java.util.List;

/** Creates a user, replaces a user's password, or deletes a user. */
public final class AlterUser {
    private AlterUser() {}

    /**
     * A salted SCRAM password (RFC 5802, section 3). Keep it secret: it is sufficient to
     * authenticate.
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

        void write(JsonWriter out) throws IOException {
            out.beginObject();
            out.string("mechanism", mechanism.saslName());
            out.bytes("salt", salt);
            out.number("iterations", iterations);
            out.bytes("saltedPassword", saltedPassword);
            out.endObject();
        }

        static Salted read(JsonReader in) throws IOException {
            in.object();
            ScramMechanism mechanism = null;
            Bytes salt = null;
            Integer iterations = null;
            Bytes saltedPassword = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "mechanism" -> mechanism = AccessFields.mechanism(in);
                    case "salt" -> salt = in.bytesOrNull();
                    case "iterations" -> iterations = in.int32(0, Integer.MAX_VALUE);
                    case "saltedPassword" -> saltedPassword = in.bytesOrNull();
                    default -> in.skip();
                }
            }
            return new Salted(
                    in.required("mechanism", mechanism),
                    in.required("salt", salt),
                    in.required("iterations", iterations),
                    in.required("saltedPassword", saltedPassword));
        }
    }

    /** The request. The credentials replace all existing ones; an empty list deletes the user. */
    public record Request(String user, List<Salted> credentials) implements RpcRequest<Response> {
        public Request {
            credentials = List.copyOf(credentials);
        }

        @Override
        public String type() {
            return "AlterUser";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.string("user", user);
            out.list("credentials", credentials, (to, each) -> each.write(to));
        }

        static Request read(JsonReader in) throws IOException {
            String user = null;
            List<Salted> credentials = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "user" -> user = in.string();
                    case "credentials" -> credentials = in.list(Salted::read);
                    default -> in.skip();
                }
            }
            return new Request(in.required("user", user), in.required("credentials", credentials));
        }
    }

    /** The change is in effect on all online brokers. */
    public record Response(boolean existed) implements RpcResponse {
        @Override
        public String type() {
            return "AlterUserResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.bool("existed", existed);
        }

        static Response read(JsonReader in) throws IOException {
            Boolean existed = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "existed" -> existed = in.bool();
                    default -> in.skip();
                }
            }
            return new Response(in.required("existed", existed));
        }
    }
}
