package io.mlog.protocol;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Describes the settings of the responding broker, or the configs of a group. */
public final class DescribeConfigs {
    private DescribeConfigs() {}

    /**
     * The request.
     *
     * @param group the group, empty for the broker's settings
     */
    public record Request(Optional<String> group) implements RpcRequest<Response> {
        @Override
        public String type() {
            return "DescribeConfigs";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.optional("group", group);
        }

        static Request read(JsonReader in) throws IOException {
            Optional<String> group = Optional.empty();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "group" -> group = in.optionalString();
                    default -> in.skip();
                }
            }
            return new Request(group);
        }
    }

    /**
     * All effective values.
     *
     * @param node the node ID of the responding broker
     */
    public record Response(String node, List<Config> configs) implements RpcResponse {
        public Response {
            configs = List.copyOf(configs);
        }

        @Override
        public String type() {
            return "DescribeConfigsResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.string("node", node);
            out.list("configs", configs, Config::write);
        }

        static Response read(JsonReader in) throws IOException {
            String node = null;
            List<Config> configs = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "node" -> node = in.string();
                    case "configs" -> configs = in.list(Config::read);
                    default -> in.skip();
                }
            }
            return new Response(in.required("node", node), in.required("configs", configs));
        }
    }

    /**
     * A setting or config.
     *
     * @param value empty if no value is set
     * @param source {@code group}, {@code node} or {@code cluster} for an override on that group,
     *     this broker or all brokers; {@code start} for a value given at startup; otherwise {@code
     *     default}
     * @param changeable whether the value can be changed without a restart
     * @param meaning a human-readable description
     */
    public record Config(
            String name,
            Optional<String> value,
            String source,
            boolean changeable,
            String meaning) {
        static Config read(JsonReader in) throws IOException {
            in.object();
            String name = null;
            Optional<String> value = Optional.empty();
            String source = null;
            boolean changeable = false;
            String meaning = "";
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "name" -> name = in.string();
                    case "value" -> value = in.optionalString();
                    case "source" -> source = in.string();
                    case "changeable" -> changeable = in.bool();
                    case "meaning" -> meaning = in.string();
                    default -> in.skip();
                }
            }
            return new Config(
                    in.required("name", name),
                    value,
                    in.required("source", source),
                    changeable,
                    meaning);
        }

        static void write(JsonWriter out, Config element) throws IOException {
            out.beginObject();
            out.string("name", element.name);
            out.stringOrNull("value", element.value);
            out.string("source", element.source);
            out.bool("changeable", element.changeable);
            out.string("meaning", element.meaning);
            out.endObject();
        }
    }
}
