package io.mlog.protocol;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * Performs one SASL step. PLAIN and OAUTHBEARER take one step, and SCRAM takes two. Send no other
 * request until {@code complete} is true. After SASL_AUTHENTICATION_FAILED, the broker closes the
 * connection.
 */
public final class Authenticate {
    private Authenticate() {}

    /** The principal and IP address on whose behalf a broker uses the connection. */
    public record OnBehalfOf(String principal, String host) {
        @Codec
        static void write(JsonWriter out, OnBehalfOf value) throws IOException {
            out.stringMap(Map.of("principal", value.principal, "host", value.host));
        }

        @Codec
        static OnBehalfOf read(JsonReader in) throws IOException {
            Map<String, String> fields = in.stringMap();
            return new OnBehalfOf(
                    in.required("principal", fields.get("principal")),
                    in.required("host", fields.get("host")));
        }
    }

    /**
     * The request.
     *
     * @param mechanism SCRAM-SHA-256, SCRAM-SHA-512, PLAIN or OAUTHBEARER
     * @param token the SASL message
     * @param onBehalfOf only for brokers, which may send it in any step
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.CHANGE)
    @Requires.Nothing("A client needs it to begin.")
    public record Request(
            String mechanism, Bytes token, @RejectNull Optional<OnBehalfOf> onBehalfOf)
            implements RpcRequest<Response> {
        /** Omits the token, which may contain a password. */
        @Override
        public String toString() {
            return "Authenticate by " + mechanism;
        }
    }

    /**
     * The broker's response to one step.
     *
     * @param principal the connection's current principal
     * @param lifetimeMs the time within which the client must reauthenticate as the same user; 0 if
     *     the session never expires
     */
    public record Response(
            Bytes token,
            boolean complete,
            String principal,
            @Default @Between(min = 0) long lifetimeMs)
            implements RpcResponse {}
}
