package io.mlog.kafka.security;

import io.mlog.core.access.AccessEdit;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.Refusal;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.services.security.SecurityService;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** AlterClientQuotas: sets and removes quotas of users and client ids. */
public final class AlterClientQuotasHandler implements ApiHandler<AlterClientQuotasRequestData> {
    private static final ApiVersionRange VERSIONS =
            ApiVersionRange.of(ApiKeys.ALTER_CLIENT_QUOTAS, 0, 1);
    private static final List<String> TYPES =
            List.of(ClientQuotaEntity.USER, ClientQuotaEntity.CLIENT_ID);

    /** mlog never has this quota, so removing it succeeds. Strimzi does that with each change. */
    private static final String CONTROLLER_MUTATION_RATE = "controller_mutation_rate";

    private final SecurityService security;

    public AlterClientQuotasHandler(SecurityService security) {
        this.security = security;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public AlterClientQuotasRequestData parse(Readable request, short version) {
        return new AlterClientQuotasRequestData(request, version);
    }

    @Override
    public void handle(AlterClientQuotasRequestData request, Call call) {
        var response = new AlterClientQuotasResponseData();
        AccessChanges changes =
                new AccessChanges(
                        security,
                        Refusal.unlessAllowedOnCluster(call.caller(), Operation.ALTER_CONFIGS));
        for (EntryData entry : request.entries()) {
            var result =
                    new AlterClientQuotasResponseData.EntryData()
                            .setErrorMessage(null)
                            .setEntity(
                                    entry.entity().stream()
                                            .map(AlterClientQuotasHandler::repeated)
                                            .toList());
            response.entries().add(result);
            changes.add(
                    () -> edits(entry),
                    refusal ->
                            result.setErrorCode(refusal.code()).setErrorMessage(refusal.message()));
        }
        call.replyWhen(changes.make(call.caller(), request.validateOnly(), response));
    }

    private static AlterClientQuotasResponseData.EntityData repeated(EntityData part) {
        return new AlterClientQuotasResponseData.EntityData()
                .setEntityType(part.entityType())
                .setEntityName(part.entityName());
    }

    private static List<AccessEdit> edits(EntryData entry) {
        QuotaEntity entity = entity(entry.entity());
        boolean hasEmptyName =
                entry.entity().stream().anyMatch(part -> "".equals(part.entityName()));
        List<AccessEdit> edits = new ArrayList<>();
        for (OpData change : entry.ops()) {
            if (change.remove() && change.key().equals(CONTROLLER_MUTATION_RATE)) {
                continue;
            }
            if (!change.remove() && hasEmptyName) {
                throw new MlogException(
                        ErrorCode.INVALID_REQUEST,
                        "a quota's user or client ID is empty; use null for the default quota");
            }
            QuotaKey key = QuotaKey.ofKafkaName(change.key());
            edits.add(
                    change.remove()
                            ? new AccessEdit.RemoveQuota(entity, key)
                            : new AccessEdit.SetQuota(entity, key, change.value()));
        }
        return edits;
    }

    private static QuotaEntity entity(List<EntityData> parts) {
        Map<String, String> names = new HashMap<>();
        for (EntityData part : parts) {
            if (!TYPES.contains(part.entityType())
                    || names.put(
                                    part.entityType(),
                                    Objects.requireNonNullElse(
                                            part.entityName(), QuotaEntity.DEFAULT))
                            != null) {
                throw new MlogException(
                        ErrorCode.INVALID_REQUEST,
                        "invalid quota entity type '%s'; the supported types are %s, each at most once"
                                .formatted(part.entityType(), TYPES));
            }
        }
        return new QuotaEntity(
                Optional.ofNullable(names.get(ClientQuotaEntity.USER)),
                Optional.ofNullable(names.get(ClientQuotaEntity.CLIENT_ID)));
    }
}
