package io.mlog.kafka.security;

import io.mlog.kafka.api.Refusal;
import io.mlog.model.Acl;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.services.security.Caller;
import io.mlog.services.security.SecurityService;
import java.util.Optional;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/** ACLs as Kafka's requests write and choose them. */
public final class KafkaAcls {
    /** The answer to every request about ACLs while {@code acls} is off. */
    static final Refusal DISABLED =
            new Refusal(
                    Errors.SECURITY_DISABLED.code(),
                    "authorization is disabled: every client that can connect may use all topics and groups");

    private KafkaAcls() {}

    /** Why the caller cannot see or change ACLs; empty when it can. */
    static Optional<Refusal> refusal(SecurityService security, Caller caller, Operation operation) {
        return security.usesAcls()
                ? Refusal.unlessAllowedOnCluster(caller, operation)
                : Optional.of(DISABLED);
    }

    /** Throws {@link MlogException} INVALID_REQUEST for what cannot be a rule here. */
    public static Acl of(AclCreation creation) {
        PatternType pattern = PatternType.fromCode(creation.resourcePatternType());
        AclPermissionType permission = AclPermissionType.fromCode(creation.permissionType());
        if (!pattern.isSpecific()) {
            throw invalid("pattern type", pattern);
        }
        if (permission != AclPermissionType.ALLOW && permission != AclPermissionType.DENY) {
            throw invalid("permission", permission);
        }
        return new Acl(
                io.mlog.model.ResourceType.ofKafkaCode(creation.resourceType())
                        .orElseThrow(() ->
                                invalid(
                                        "resource type",
                                        ResourceType.fromCode(creation.resourceType()))),
                creation.resourceName(),
                pattern == PatternType.PREFIXED,
                creation.principal(),
                creation.host(),
                Operation.ofKafkaCode(creation.operation())
                        .orElseThrow(() ->
                                invalid("operation", AclOperation.fromCode(creation.operation()))),
                permission == AclPermissionType.ALLOW);
    }

    static AclBinding binding(Acl acl) {
        return new AclBinding(
                new ResourcePattern(
                        ResourceType.fromCode(acl.resourceType().kafkaCode()),
                        acl.name(),
                        acl.prefixed() ? PatternType.PREFIXED : PatternType.LITERAL),
                new AccessControlEntry(
                        acl.principal(),
                        acl.host(),
                        AclOperation.fromCode(acl.operation().kafkaCode()),
                        acl.allow() ? AclPermissionType.ALLOW : AclPermissionType.DENY));
    }

    /** The filter of a deletion; that of a description has the same fields. */
    static AclBindingFilter filter(DeleteAclsFilter fields) {
        return new AclBindingFilter(
                new ResourcePatternFilter(
                        ResourceType.fromCode(fields.resourceTypeFilter()),
                        fields.resourceNameFilter(),
                        PatternType.fromCode(fields.patternTypeFilter())),
                new AccessControlEntryFilter(
                        fields.principalFilter(),
                        fields.hostFilter(),
                        AclOperation.fromCode(fields.operation()),
                        AclPermissionType.fromCode(fields.permissionType())));
    }

    private static MlogException invalid(String what, Object value) {
        return new MlogException(
                ErrorCode.INVALID_REQUEST,
                "the %s %s is not supported in an ACL".formatted(what, value));
    }
}
