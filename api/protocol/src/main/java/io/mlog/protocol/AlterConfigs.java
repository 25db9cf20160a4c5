package io.mlog.protocol;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** Changes settings of running brokers, or the configs of a group. */
public final class AlterConfigs {
    private AlterConfigs() {}

    /**
     * The request. The changes are applied atomically.
     *
     * @param node the node ID of the broker to change; if both this and {@code group} are empty,
     *     all brokers are changed
     * @param group the group whose configs to change
     * @param configs the new values by name; an empty value removes the override
     */
    public record Request(
            Optional<String> node, Optional<String> group, Map<String, Optional<String>> configs)
            implements RpcRequest<Response> {
        public Request {
            configs = Map.copyOf(configs);
        }

        @Override
        public String type() {
            return "AlterConfigs";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.optional("node", node);
            out.optional("group", group);
            out.optionalStringMap("configs", configs);
        }

        static Request read(JsonReader in) throws IOException {
            Optional<String> node = Optional.empty();
            Optional<String> group = Optional.empty();
            Map<String, Optional<String>> configs = Map.of();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "node" -> node = in.optionalString();
                    case "group" -> group = in.optionalString();
                    case "configs" -> configs = in.optionalStringMap();
                    default -> in.skip();
                }
            }
            return new Request(node, group, configs);
        }
    }

    /**
     * The changes are in effect on the responding broker. Other brokers apply them shortly
     * afterwards.
     *
     * @param configs all overrides for the broker, the cluster or the group
     */
    public record Response(Map<String, String> configs) implements RpcResponse {
        public Response {
            configs = Map.copyOf(configs);
        }

        @Override
        public String type() {
            return "AlterConfigsResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.stringMap("configs", configs);
        }

        static Response read(JsonReader in) throws IOException {
            Map<String, String> configs = Map.of();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "configs" -> configs = in.stringMap();
                    default -> in.skip();
                }
            }
            return new Response(configs);
        }
    }
}
