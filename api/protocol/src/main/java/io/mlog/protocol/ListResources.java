package io.mlog.protocol;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lists topics, groups or the cluster's settings in pages, with the configs that they set. It omits
 * those on which the client lacks DESCRIBE_CONFIGS.
 */
public final class ListResources {
    private ListResources() {}

    /**
     * What to list. The cluster is one resource, whose configs are the settings for all brokers.
     */
    public enum Kind {
        TOPIC,
        GROUP,
        CLUSTER;

        @Codec
        static void write(JsonWriter out, Kind value) throws IOException {
            out.value(value.name());
        }

        @Codec
        static Kind read(JsonReader in) throws IOException {
            return in.oneOf(values(), Kind::name);
        }
    }

    /**
     * The request.
     *
     * @param kind {@code TOPIC}, {@code GROUP} or {@code CLUSTER}
     * @param after the last name of the previous page
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.READ)
    @Requires.Nothing("The handler omits what the caller may not see.")
    public record Request(Kind kind, Optional<String> after) implements RpcRequest<Response> {}

    /**
     * One page, sorted by name.
     *
     * @param more whether another page follows
     * @param restricted whether ACLs may hide resources from the client
     * @param defaults the values that a new resource of this kind gets
     * @param principal the client's principal
     * @param host the client's IP address, as ACLs match it
     */
    public record Response(
            List<Resource> resources,
            @OmitDefault boolean more,
            @OmitDefault boolean restricted,
            Map<String, String> defaults,
            String principal,
            String host)
            implements RpcResponse {
        public Response {
            resources = List.copyOf(resources);
            defaults = Map.copyOf(defaults);
        }
    }

    /**
     * A resource. Only a topic has more than a name and configs.
     *
     * @param automaticReplicas whether the replication factor follows the cluster's size
     * @param unknownConfigs whether configs that mlog does not know were omitted; they may hold
     *     secrets
     * @param linked whether the topic belongs to a cluster link
     * @param readOnly whether that link prevents writes
     */
    public record Resource(
            String name,
            Map<String, String> configs,
            @OmitDefault int partitions,
            @OmitDefault int replicas,
            @OmitDefault boolean automaticReplicas,
            @OmitDefault boolean unknownConfigs,
            @OmitDefault boolean internal,
            @OmitDefault boolean linked,
            @OmitDefault boolean readOnly) {
        public Resource {
            configs = Map.copyOf(configs);
        }
    }
}
