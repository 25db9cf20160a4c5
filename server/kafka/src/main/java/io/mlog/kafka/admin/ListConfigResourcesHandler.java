package io.mlog.kafka.admin;

import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.model.ErrorCode;
import io.mlog.model.Operation;
import io.mlog.services.cluster.BrokerService;
import io.mlog.services.topics.TopicService;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/**
 * ListConfigResources: the resources with a configuration, by type: topics, brokers, and groups
 * that have one. There are none of Kafka's other types; version 0 asks only for one of those,
 * client metrics.
 */
public final class ListConfigResourcesHandler
        implements ApiHandler<ListConfigResourcesRequestData> {
    private static final ApiVersionRange VERSIONS =
            ApiVersionRange.of(ApiKeys.LIST_CONFIG_RESOURCES, 0, 1);

    private static final byte BROKER_LOGGER = 8;
    private static final byte CLIENT_METRICS = 16;

    /** The types that version 1 means by an empty list. */
    private static final Set<Byte> ALL =
            Set.of(
                    ConfigResource.TOPIC,
                    ConfigResource.BROKER,
                    BROKER_LOGGER,
                    CLIENT_METRICS,
                    ConfigResource.GROUP);

    private final TopicService topics;
    private final BrokerService broker;

    public ListConfigResourcesHandler(TopicService topics, BrokerService broker) {
        this.topics = topics;
        this.broker = broker;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public ListConfigResourcesRequestData parse(Readable request, short version) {
        return new ListConfigResourcesRequestData(request, version);
    }

    @Override
    public void handle(ListConfigResourcesRequestData request, Call call) {
        ListConfigResourcesResponseData response = new ListConfigResourcesResponseData();
        if (!call.caller().checkCluster(Operation.DESCRIBE_CONFIGS)) {
            call.reply(response.setErrorCode(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.kafkaCode()));
            return;
        }
        Set<Byte> types = new HashSet<>(request.resourceTypes());
        if (!ALL.containsAll(types)) {
            call.reply(response.setErrorCode(ErrorCode.UNSUPPORTED_VERSION.kafkaCode()));
            return;
        }
        if (types.isEmpty()) {
            types = call.version() == 0 ? Set.of(CLIENT_METRICS) : ALL;
        }
        if (types.contains(ConfigResource.TOPIC)) {
            list(response, ConfigResource.TOPIC, topics.metadata().topicsByName().keySet());
        }
        if (types.contains(ConfigResource.BROKER)) {
            list(response, ConfigResource.BROKER, brokers());
        }
        if (types.contains(ConfigResource.GROUP)) {
            list(response, ConfigResource.GROUP, groups());
        }
        call.reply(response);
    }

    private Set<String> groups() {
        return topics.metadata().configs().keySet().stream()
                .filter(owner -> owner.kind() == ConfigOwner.Kind.GROUP)
                .map(ConfigOwner::name)
                .collect(Collectors.toSet());
    }

    private Set<String> brokers() {
        Set<String> ids = new HashSet<>();
        ids.add(Integer.toString(broker.brokerId()));
        topics.metadata().brokers().keySet().forEach(id -> ids.add(Integer.toString(id)));
        return ids;
    }

    private static void list(
            ListConfigResourcesResponseData response, byte type, Set<String> names) {
        for (String name : new TreeSet<>(names)) {
            response.configResources()
                    .add(
                            new ListConfigResourcesResponseData.ConfigResource()
                                    .setResourceName(name)
                                    .setResourceType(type));
        }
    }
}
