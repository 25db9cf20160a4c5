package io.mlog.kafka.admin;

import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.services.cluster.BrokerService;
import io.mlog.services.security.Caller;
import io.mlog.services.topics.ConfigEntry;
import io.mlog.services.topics.ConfigService;
import io.mlog.services.topics.TopicService;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;
import org.jspecify.annotations.Nullable;

/** DescribeConfigs: of topics, of this broker, of all brokers, and of groups. */
public final class DescribeConfigsHandler implements ApiHandler<DescribeConfigsRequestData> {
    private static final ApiVersionRange VERSIONS =
            ApiVersionRange.of(ApiKeys.DESCRIBE_CONFIGS, 1, 4);

    private final TopicService topics;
    private final BrokerService broker;
    private final ConfigService configs;

    public DescribeConfigsHandler(
            TopicService topics, BrokerService broker, ConfigService configs) {
        this.topics = topics;
        this.broker = broker;
        this.configs = configs;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public DescribeConfigsRequestData parse(Readable request, short version) {
        return new DescribeConfigsRequestData(request, version);
    }

    @Override
    public void handle(DescribeConfigsRequestData request, Call call) {
        DescribeConfigsResponseData response = describeAll(request, call);
        short unknown = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.kafkaCode();
        if (response.results().stream().anyMatch(result -> result.errorCode() == unknown)) {
            // Admin clients do not retry this error, and the topic may just have been created.
            call.replyWhen(topics.caughtUp().thenApply(_ -> describeAll(request, call)));
        } else {
            call.reply(response);
        }
    }

    private DescribeConfigsResponseData describeAll(DescribeConfigsRequestData request, Call call) {
        List<DescribeConfigsResult> results = new ArrayList<>(request.resources().size());
        Map<Byte, Set<String>> described = new HashMap<>();
        for (DescribeConfigsResource resource : request.resources()) {
            boolean first =
                    described
                            .computeIfAbsent(resource.resourceType(), type -> new HashSet<>())
                            .add(resource.resourceName());
            results.add(describe(resource, first, request, call.caller()));
        }
        return new DescribeConfigsResponseData().setResults(results);
    }

    private DescribeConfigsResult describe(
            DescribeConfigsResource resource,
            boolean first,
            DescribeConfigsRequestData request,
            Caller caller) {
        DescribeConfigsResult result =
                new DescribeConfigsResult()
                        .setResourceType(resource.resourceType())
                        .setResourceName(resource.resourceName())
                        .setErrorMessage(null);
        try {
            if (!first) {
                throw repeated(resource);
            }
            List<String> wanted = resource.configurationKeys();
            List<DescribeConfigsResourceResult> configs = new ArrayList<>();
            for (ConfigEntry entry : entries(resource, caller)) {
                if (wanted == null || wanted.isEmpty() || wanted.contains(entry.name())) {
                    configs.add(config(entry, request));
                }
            }
            return result.setConfigs(configs);
        } catch (MlogException e) {
            return result.setErrorCode(e.code().kafkaCode()).setErrorMessage(e.reason());
        }
    }

    /** Each resource may be named once: the answer is many times larger than the request. */
    private static MlogException repeated(DescribeConfigsResource resource) {
        return new MlogException(
                ErrorCode.INVALID_REQUEST,
                "'" + resource.resourceName() + "' is in the request more than once");
    }

    private List<ConfigEntry> entries(DescribeConfigsResource resource, Caller caller) {
        String name = resource.resourceName();
        ConfigResource target = new ConfigResource(resource.resourceType(), name);
        if (!target.isTopic()) {
            ConfigService.require(caller, Operation.DESCRIBE_CONFIGS, target.owner());
            return configs.describe(target.owner());
        }
        caller.require(Operation.DESCRIBE_CONFIGS, ResourceType.TOPIC, name);
        return topics.metadata()
                .topic(name)
                .map(broker::topicConfigs)
                .orElseThrow(() ->
                        new MlogException(
                                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                                "topic '" + name + "' does not exist"));
    }

    private static DescribeConfigsResourceResult config(
            ConfigEntry entry, DescribeConfigsRequestData request) {
        byte source = ConfigCodes.source(entry.source());
        DescribeConfigsResourceResult config =
                new DescribeConfigsResourceResult()
                        .setName(entry.name())
                        .setValue(entry.value())
                        .setReadOnly(entry.readOnly())
                        .setConfigSource(source)
                        .setConfigType(ConfigCodes.type(entry.type()))
                        .setDocumentation(
                                request.includeDocumentation() ? entry.documentation() : null);
        if (request.includeSynonyms()) {
            config.synonyms().add(synonym(entry, entry.value(), entry.source()));
            entry.fallbacks()
                    .forEach(other ->
                            config.synonyms().add(synonym(entry, other.value(), other.source())));
        }
        return config;
    }

    private static DescribeConfigsSynonym synonym(
            ConfigEntry entry, @Nullable String value, ConfigEntry.Source source) {
        return new DescribeConfigsSynonym()
                .setName(source == ConfigEntry.Source.TOPIC ? entry.name() : entry.defaultName())
                .setValue(value)
                .setSource(ConfigCodes.source(source));
    }
}
