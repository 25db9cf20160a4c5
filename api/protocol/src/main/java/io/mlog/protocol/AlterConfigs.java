package io.mlog.protocol;

import io.mlog.model.AccessCheck;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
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
     * @param configs the new values by name; no value (null in JSON) removes the override
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.CHANGE)
    public record Request(
            Optional<String> node,
            Optional<String> group,
            @Default Map<String, Optional<String>> configs)
            implements RpcRequest<Response> {
        public Request {
            configs = Map.copyOf(configs);
        }

        @Override
        public void authorize(AccessCheck access) {
            group.ifPresentOrElse(
                    name -> access.require(Operation.ALTER_CONFIGS, ResourceType.GROUP, name),
                    () -> access.requireCluster(Operation.ALTER_CONFIGS));
        }
    }

    /**
     * The changes are in effect on the responding broker. Other brokers apply them shortly
     * afterwards.
     *
     * @param configs all overrides for the broker, the cluster or the group
     */
    public record Response(@Default Map<String, String> configs) implements RpcResponse {
        public Response {
            configs = Map.copyOf(configs);
        }
    }
}
