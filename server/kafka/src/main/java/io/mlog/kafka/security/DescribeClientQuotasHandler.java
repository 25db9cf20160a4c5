package io.mlog.kafka.security;

import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.model.Operation;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.services.security.SecurityService;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntityData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntryData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.ValueData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;

/** DescribeClientQuotas: the quotas of the users and client ids that a filter matches. */
public final class DescribeClientQuotasHandler
        implements ApiHandler<DescribeClientQuotasRequestData> {
    private static final ApiVersionRange VERSIONS =
            ApiVersionRange.of(ApiKeys.DESCRIBE_CLIENT_QUOTAS, 0, 1);

    private final SecurityService security;

    public DescribeClientQuotasHandler(SecurityService security) {
        this.security = security;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public DescribeClientQuotasRequestData parse(Readable request, short version) {
        return new DescribeClientQuotasRequestData(request, version);
    }

    @Override
    public void handle(DescribeClientQuotasRequestData request, Call call) {
        var response = new DescribeClientQuotasResponseData();
        call.replyWhen(
                ServiceFutures.settle(
                        () -> {
                            call.caller().requireCluster(Operation.DESCRIBE_CONFIGS);
                            return security.read();
                        },
                        image ->
                                response.setEntries(
                                        new TreeMap<>(image.quotas())
                                                .entrySet().stream()
                                                        .map(each ->
                                                                entry(
                                                                        each.getKey(),
                                                                        each.getValue()))
                                                        .filter(entry ->
                                                                matches(request, entry.entity()))
                                                        .toList()),
                        refusal ->
                                response.setErrorCode(refusal.code())
                                        .setErrorMessage(refusal.message())));
    }

    private static boolean matches(
            DescribeClientQuotasRequestData request, List<EntityData> entity) {
        int unnamed = entity.size() - request.components().size();
        return (request.strict() ? unnamed == 0 : unnamed >= 0)
                && request.components().stream()
                        .allMatch(
                                wanted -> entity.stream().anyMatch(part -> matches(wanted, part)));
    }

    private static boolean matches(ComponentData wanted, EntityData part) {
        return wanted.entityType().equals(part.entityType())
                && switch (wanted.matchType()) {
                    case DescribeClientQuotasRequest.MATCH_TYPE_EXACT ->
                            Objects.equals(wanted.match(), part.entityName());
                    case DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT ->
                            part.entityName() == null;
                    default -> true;
                };
    }

    private static EntryData entry(QuotaEntity entity, Map<QuotaKey, Double> quotas) {
        EntryData entry = new EntryData();
        entity.user().ifPresent(name -> entry.entity().add(part(ClientQuotaEntity.USER, name)));
        entity.clientId()
                .ifPresent(name -> entry.entity().add(part(ClientQuotaEntity.CLIENT_ID, name)));
        quotas.forEach((key, value) ->
                entry.values().add(new ValueData().setKey(key.kafkaName()).setValue(value)));
        return entry;
    }

    private static EntityData part(String type, String name) {
        return new EntityData()
                .setEntityType(type)
                .setEntityName(name.equals(QuotaEntity.DEFAULT) ? null : name);
    }
}
