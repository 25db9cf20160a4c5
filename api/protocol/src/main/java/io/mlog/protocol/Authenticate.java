package io.mlog.protocol;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * One step of SASL authentication on a connection. No other request may be sent until
 * authentication is complete.
 */
public final class Authenticate {
    private Authenticate() {}

    /** The principal and IP address on whose behalf a broker uses the connection. */
    public record OnBehalfOf(String principal, String host) {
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
     * @param mechanism such as {@code SCRAM-SHA-256}, the same in every step
     * @param onBehalfOf allowed only with {@link NodeLogin}; may be sent in any step
     */
    public record Request(String mechanism, Bytes token, Optional<OnBehalfOf> onBehalfOf)
            implements RpcRequest<Response> {
        @Override
        public String type() {
            return "Authenticate";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.string("mechanism", mechanism);
            out.bytes("token", token);
            if (onBehalfOf.isPresent()) {
                out.stringMap(
                        "onBehalfOf",
                        Map.of(
                                "principal",
                                onBehalfOf.get().principal(),
                                "host",
                                onBehalfOf.get().host()));
            }
        }

        static Request read(JsonReader in) throws IOException {
            String mechanism = null;
            Bytes token = null;
            Optional<OnBehalfOf> onBehalfOf = Optional.empty();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "mechanism" -> mechanism = in.string();
                    case "token" -> token = in.bytesOrNull();
                    case "onBehalfOf" -> onBehalfOf = Optional.of(OnBehalfOf.read(in));
                    default -> in.skip();
                }
            }
            return new Request(
                    in.required("mechanism", mechanism), in.required("token", token), onBehalfOf);
        }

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
     * @param lifetimeMs the time within which the client must reauthenticate; 0 if the session
     *     never expires
     */
    public record Response(Bytes token, boolean complete, String principal, long lifetimeMs)
            implements RpcResponse {
        @Override
        public String type() {
            return "AuthenticateResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.bytes("token", token);
            out.bool("complete", complete);
            out.string("principal", principal);
            out.number("lifetimeMs", lifetimeMs);
        }

        static Response read(JsonReader in) throws IOException {
            Bytes token = null;
            Boolean complete = null;
            String principal = null;
            long lifetimeMs = 0;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "token" -> token = in.bytesOrNull();
                    case "complete" -> complete = in.bool();
                    case "principal" -> principal = in.string();
                    case "lifetimeMs" -> lifetimeMs = in.int64(0, Long.MAX_VALUE);
                    default -> in.skip();
                }
            }
            return new Response(
                    in.required("token", token),
                    in.required("complete", complete),
                    in.required("principal", principal),
                    lifetimeMs);
        }
    }
}
