package io.mlog.rpc;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.DeadLetterConfigs;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.AlterConfigs;
import io.mlog.protocol.DescribeConfigs;
import io.mlog.services.Services;
import io.mlog.services.topics.ConfigChange;
import io.mlog.services.topics.ConfigEntry;
import java.util.List;
import java.util.Optional;

/** DescribeConfigs and AlterConfigs. */
final class ConfigHandler {
    private final Services services;

    ConfigHandler(Services services) {
        this.services = services;
    }

    void addTo(RequestHandlers requests) {
        requests.on(DescribeConfigs.Request.class, this::describe)
                .on(AlterConfigs.Request.class, this::alter);
    }

    void describe(DescribeConfigs.Request request, Call call) {
        ConfigOwner self = ConfigOwner.broker(services.broker().brokerId());
        Optional<ConfigOwner> group = request.group().map(ConfigOwner::group);
        call.answer(
                new DescribeConfigs.Response(
                        nodeId(),
                        services.configs().describe(group.orElse(self)).stream()
                                .filter(entry ->
                                        group.isPresent()
                                                || services.configs().isSetting(entry.name()))
                                .map(ConfigHandler::config)
                                .toList()));
    }

    private String nodeId() {
        int self = services.broker().brokerId();
        return Optional.ofNullable(services.topics().metadata().brokers().get(self))
                .map(BrokerImage::nodeId)
                .orElseGet(() -> Integer.toString(self));
    }

    void alter(AlterConfigs.Request request, Call call) {
        if (request.configs().isEmpty()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST, "'configs' is empty: there is nothing to alter");
        }
        ConfigOwner owner = owner(request);
        requireKnown(request);
        List<ConfigChange> changes =
                request.configs().entrySet().stream()
                        .map(each -> change(each.getKey(), each.getValue()))
                        .toList();
        call.answerWhenDone(
                services.configs().changeBy(call.caller(), owner, changes, false, false),
                _ ->
                        new AlterConfigs.Response(
                                DeadLetterConfigs.withoutAuthors(
                                        services.topics().metadata().configs(owner))));
    }

    /** A reset of what does not exist is a person's typing error. */
    private void requireKnown(AlterConfigs.Request request) {
        ConfigOwner listed =
                request.group()
                        .map(ConfigOwner::group)
                        .orElseGet(() -> ConfigOwner.broker(services.broker().brokerId()));
        List<String> known =
                services.configs().describe(listed).stream()
                        .filter(entry -> !entry.readOnly())
                        .map(ConfigEntry::name)
                        .toList();
        request.configs()
                .forEach((name, value) -> {
                    if (value.isEmpty() && !known.contains(name)) {
                        throw new MlogException(
                                ErrorCode.INVALID_REQUEST,
                                "'%s' is not a setting that can be changed; 'mlog config' lists the settings"
                                        .formatted(name));
                    }
                });
    }

    private ConfigOwner owner(AlterConfigs.Request request) {
        if (request.group().isPresent() && request.node().isPresent()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "'node' and 'group' cannot be used together: a group's configs apply on every broker");
        }
        return request.group()
                .map(ConfigOwner::group)
                .orElseGet(
                        () -> request.node().map(this::brokerOf).orElse(ConfigOwner.ALL_BROKERS));
    }

    private ConfigOwner brokerOf(String nodeId) {
        MetadataImage image = services.topics().metadata();
        return image.broker(nodeId)
                .map(broker -> ConfigOwner.broker(broker.id()))
                .orElseThrow(() ->
                        new MlogException(
                                ErrorCode.INVALID_REQUEST,
                                "there is no node '%s'; the nodes are %s"
                                        .formatted(
                                                nodeId,
                                                image.brokers().values().stream()
                                                        .map(BrokerImage::nodeId)
                                                        .sorted()
                                                        .toList())));
    }

    static ConfigChange change(String name, Optional<String> value) {
        return value.map(text -> new ConfigChange(name, ConfigChange.Operation.SET, text))
                .orElseGet(() -> new ConfigChange(name, ConfigChange.Operation.DELETE, null));
    }

    private static DescribeConfigs.Config config(ConfigEntry entry) {
        return new DescribeConfigs.Config(
                entry.name(),
                Optional.ofNullable(entry.value()),
                switch (entry.source()) {
                    case TOPIC -> "topic";
                    case GROUP -> "group";
                    case THIS_BROKER -> "node";
                    case ALL_BROKERS -> "cluster";
                    case BROKER -> "start";
                    case DEFAULT -> "default";
                },
                !entry.readOnly(),
                entry.documentation());
    }
}
