package io.mlog.kafka.admin;

import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.KafkaLimits;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.security.Caller;
import io.mlog.services.topics.ConfigChange;
import io.mlog.services.topics.ConfigChange.Operation;
import io.mlog.services.topics.ConfigService;
import io.mlog.services.topics.TopicService;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/** AlterConfigs, the old way: replaces the whole configurations of topics, brokers and groups. */
public final class AlterConfigsHandler implements ApiHandler<AlterConfigsRequest> {
    private static final ApiVersionRange VERSIONS = ApiVersionRange.of(ApiKeys.ALTER_CONFIGS, 0, 2);

    private final TopicService topics;
    private final ConfigService configs;
    private final KafkaLimits limits;

    public AlterConfigsHandler(TopicService topics, ConfigService configs, KafkaLimits limits) {
        this.topics = topics;
        this.configs = configs;
        this.limits = limits;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public AlterConfigsRequest parse(Readable request, short version) {
        return AlterConfigsRequest.read(request, ApiKeys.ALTER_CONFIGS, version);
    }

    @Override
    public void handle(AlterConfigsRequest request, Call call) {
        ChangeBudget budget = new ChangeBudget(limits);
        List<CompletableFuture<AlterConfigsResourceResponse>> results = new ArrayList<>();
        for (AlterConfigsRequest.Resource resource : request.resources()) {
            results.add(
                    ServiceFutures.settleChange(
                            () -> {
                                budget.take();
                                return replace(
                                        call.caller(),
                                        resource.target(),
                                        configs(resource),
                                        request.validateOnly());
                            },
                            done -> result(resource),
                            refusal ->
                                    result(resource)
                                            .setErrorCode(refusal.code())
                                            .setErrorMessage(refusal.message())));
        }
        call.replyWhen(
                ServiceFutures.all(results)
                        .thenApply(done -> new AlterConfigsResponseData().setResponses(done)));
    }

    private CompletableFuture<?> replace(
            Caller caller,
            ConfigResource target,
            Map<String, String> values,
            boolean validateOnly) {
        return target.isTopic()
                ? topics.by(caller).replaceConfigs(target.name(), values, validateOnly)
                : configs.changeBy(
                        caller,
                        target.owner(),
                        values.entrySet().stream()
                                .map(value ->
                                        new ConfigChange(
                                                value.getKey(), Operation.SET, value.getValue()))
                                .toList(),
                        true,
                        validateOnly);
    }

    private static Map<String, String> configs(AlterConfigsRequest.Resource resource) {
        Map<String, String> configs = new HashMap<>();
        for (AlterConfigsRequest.Config config : resource.configs()) {
            if (config.value() == null) {
                throw new MlogException(
                        ErrorCode.INVALID_REQUEST,
                        "'" + config.name() + "' has no value; omit it to use the default");
            }
            configs.put(config.name(), config.value());
        }
        return configs;
    }

    private static AlterConfigsResourceResponse result(AlterConfigsRequest.Resource resource) {
        return new AlterConfigsResourceResponse()
                .setResourceType(resource.target().type())
                .setResourceName(resource.target().name())
                .setErrorMessage(null);
    }
}
