package io.mlog.links.sync;

import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.AccessImage;
import io.mlog.kafka.security.KafkaAcls;
import io.mlog.links.source.Source;
import io.mlog.model.Acl;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Principals;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.requests.CreateAclsRequest;

/** Reads the ACLs and quotas of a source once. One thread; blocks. */
final class SourceAccess {
    private final Source source;
    private final boolean usersHaveGroups;
    private final Set<String> unsupported = new TreeSet<>();
    private boolean omitsDenial;

    SourceAccess(Source source, boolean usersHaveGroups) {
        this.usersHaveGroups = usersHaveGroups;
        this.source = source;
    }

    /** Empty if the source has no authorizer. */
    Optional<Set<Acl>> acls() {
        return offered(source.admin().describeAcls(AclBindingFilter.ANY).values(), "list the ACLs")
                .map(bindings -> {
                    Set<Acl> acls = new TreeSet<>();
                    for (AclBinding each : bindings) {
                        try {
                            requireCopyable(each.entry().principal());
                            acls.add(KafkaAcls.of(CreateAclsRequest.aclCreation(each)));
                            reportIfIneffective(each.entry());
                        } catch (MlogException e) {
                            omitsDenial |= each.entry().permissionType() == AclPermissionType.DENY;
                            unsupported.add(
                                    "The ACL %s %s for %s on %s '%s' is not copied: %s."
                                            .formatted(
                                                    each.entry().permissionType(),
                                                    each.entry().operation(),
                                                    each.entry().principal(),
                                                    each.pattern().resourceType(),
                                                    each.pattern().name(),
                                                    e.reason()));
                        }
                    }
                    return acls;
                });
    }

    private void reportIfIneffective(AccessControlEntry entry) {
        if (!usersHaveGroups
                && entry.permissionType() == AclPermissionType.DENY
                && Principals.isGroup(entry.principal())) {
            omitsDenial = true;
            unsupported.add(
                    "A denial for %s has no effect, because no user has a group in this cluster: set oauth-groups-claim."
                            .formatted(entry.principal()));
        }
    }

    private static void requireCopyable(String principal) {
        if (principal.matches("(?s)(Redpanda)?Role:.*")) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "Kafka's protocol cannot list the members of a role");
        }
    }

    /** Empty if the source does not support quotas. */
    Optional<AccessImage> quotas() {
        return offered(
                        source.admin().describeClientQuotas(ClientQuotaFilter.all()).entities(),
                        "list the quotas")
                .map(quotas -> {
                    List<AccessEdit> edits = new ArrayList<>();
                    quotas.forEach((entity, values) ->
                            values.forEach((key, value) -> {
                                try {
                                    edits.add(
                                            new AccessEdit.SetQuota(
                                                    new QuotaEntity(
                                                            name(entity, ClientQuotaEntity.USER),
                                                            name(
                                                                    entity,
                                                                    ClientQuotaEntity.CLIENT_ID)),
                                                    QuotaKey.ofKafkaName(key),
                                                    value));
                                } catch (MlogException e) {
                                    unsupported.add(
                                            "The quota %s=%s for %s is not copied, because mlog does not support it."
                                                    .formatted(
                                                            key,
                                                            value,
                                                            entity.entries().keySet().stream()
                                                                    .sorted()
                                                                    .map(type ->
                                                                            type
                                                                                    + " "
                                                                                    + name(
                                                                                                    entity,
                                                                                                    type)
                                                                                            .orElseThrow())
                                                                    .collect(
                                                                            Collectors.joining(
                                                                                    ", "))));
                                }
                            }));
                    return AccessImage.EMPTY.with(edits);
                });
    }

    /** Whether the copied ACLs may allow more than the source does. */
    boolean omitsDenial() {
        return omitsDenial;
    }

    /** Sentences about the entries that were read and that mlog cannot store. */
    List<String> unsupported() {
        return List.copyOf(unsupported);
    }

    private static Optional<String> name(ClientQuotaEntity entity, String type) {
        return entity.entries().containsKey(type)
                ? Optional.of(
                        Objects.requireNonNullElse(entity.entries().get(type), QuotaEntity.DEFAULT))
                : Optional.empty();
    }

    private <T> Optional<T> offered(KafkaFuture<T> result, String what) {
        try {
            T value = source.await(result, what);
            source.checkClusterId();
            return Optional.of(value);
        } catch (MlogException e) {
            if (Source.isCausedBy(e, SecurityDisabledException.class)
                    || Source.isCausedBy(e, UnsupportedVersionException.class)) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
