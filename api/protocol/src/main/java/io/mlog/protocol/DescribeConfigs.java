package io.mlog.protocol;

import io.mlog.model.AccessCheck;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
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
    @Sent(to = Destination.ANY_BROKER, impact = Impact.READ)
    public record Request(Optional<String> group) implements RpcRequest<Response> {
        @Override
        public void authorize(AccessCheck access) {
            group.ifPresentOrElse(
                    name -> access.require(Operation.DESCRIBE_CONFIGS, ResourceType.GROUP, name),
                    () -> access.requireCluster(Operation.DESCRIBE_CONFIGS));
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
            @NullIfEmpty Optional<String> value,
            String source,
            @Default boolean changeable,
            @Default String meaning) {}
}
