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
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/**
 * IncrementalAlterConfigs: changes single values of the configurations of topics, brokers and
 * groups.
 */
public final class IncrementalAlterConfigsHandler implements ApiHandler<AlterConfigsRequest> {
    private static final ApiVersionRange VERSIONS =
            ApiVersionRange.of(ApiKeys.INCREMENTAL_ALTER_CONFIGS, 0, 1);

    private final TopicService topics;
    private final ConfigService configs;
    private final KafkaLimits limits;

    public IncrementalAlterConfigsHandler(
            TopicService topics, ConfigService configs, KafkaLimits limits) {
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
        return AlterConfigsRequest.read(request, ApiKeys.INCREMENTAL_ALTER_CONFIGS, version);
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
                                return alter(
                                        call.caller(),
                                        resource.target(),
                                        changes(resource),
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
                        .thenApply(done ->
                                new IncrementalAlterConfigsResponseData().setResponses(done)));
    }

    private CompletableFuture<?> alter(
            Caller caller,
            ConfigResource target,
            List<ConfigChange> changes,
            boolean validateOnly) {
        if (!target.isTopic()) {
            return configs.changeBy(caller, target.owner(), changes, false, validateOnly);
        }
        String topic = target.name();
        Set<String> set =
                topics.metadata()
                        .topic(topic)
                        .map(known -> known.configs().keySet())
                        .orElse(Set.of());
        return topics.by(caller)
                .alterConfigs(
                        topic,
                        changes.stream()
                                .filter(change -> !isDelete(change) || set.contains(change.name()))
                                .toList(),
                        validateOnly);
    }

    private static boolean isDelete(ConfigChange change) {
        return change.operation() == Operation.DELETE;
    }

    private static List<ConfigChange> changes(AlterConfigsRequest.Resource resource) {
        List<ConfigChange> changes = new ArrayList<>(resource.configs().size());
        Set<String> names = new HashSet<>();
        for (AlterConfigsRequest.Config config : resource.configs()) {
            if (!names.add(config.name())) {
                throw new MlogException(
                        ErrorCode.INVALID_REQUEST,
                        "'" + config.name() + "' is changed more than once in one request");
            }
            changes.add(change(config));
        }
        return changes;
    }

    private static ConfigChange change(AlterConfigsRequest.Config config) {
        Operation operation =
                switch (config.operation()) {
                    case 0 -> Operation.SET;
                    case 1 -> Operation.DELETE;
                    case 2 -> Operation.APPEND;
                    case 3 -> Operation.SUBTRACT;
                    default ->
                            throw new MlogException(
                                    ErrorCode.INVALID_REQUEST,
                                    "operation "
                                            + config.operation()
                                            + " on '"
                                            + config.name()
                                            + "' is unknown; use 0 (set), 1 (delete), 2 (append) or 3 (subtract)");
                };
        if (operation == Operation.DELETE) {
            return new ConfigChange(config.name(), operation, null);
        }
        if (config.value() == null) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "'" + config.name() + "' has no value; use delete to return to the default");
        }
        return new ConfigChange(config.name(), operation, config.value());
    }

    private static AlterConfigsResourceResponse result(AlterConfigsRequest.Resource resource) {
        return new AlterConfigsResourceResponse()
                .setResourceType(resource.target().type())
                .setResourceName(resource.target().name())
                .setErrorMessage(null);
    }
}
