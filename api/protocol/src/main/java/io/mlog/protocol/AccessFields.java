package io.mlog.protocol;

import io.mlog.model.Acl;
import io.mlog.model.AddressRange;
import io.mlog.model.Operation;
import io.mlog.model.Principals;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.model.ResourceType;
import io.mlog.model.RoleMember;
import io.mlog.model.ScramMechanism;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The JSON of ACLs, quotas and mechanisms, which several messages have. */
final class AccessFields {
    /** The most groups that a token may have. */
    private static final int MAX_GROUPS = 500;

    private AccessFields() {}

    static void checkGroups(List<String> groups) {
        Range.check(
                groups.size() <= MAX_GROUPS,
                "field 'groups' has more than " + MAX_GROUPS + " elements");
        Range.check(
                groups.stream()
                        .allMatch(group ->
                                Principals.isGroup(group)
                                        && group.chars().noneMatch(Character::isISOControl)),
                "an element of field 'groups' is not of the form Group:NAME");
    }

    static void checkAttempt(Optional<String> host, Operation operation) {
        Range.check(
                host.map(text -> !text.contains("/") && AddressRange.parse(text).isPresent())
                        .orElse(true),
                "field 'host' is not an IP address");
        Range.check(operation != Operation.ALL, "field 'operation' is ALL: name one operation");
    }

    @Codec
    static void writeMember(JsonWriter out, RoleMember member) throws IOException {
        out.beginObject();
        out.string("role", member.role());
        out.string("member", member.member());
        out.endObject();
    }

    @Codec
    static RoleMember member(JsonReader in) throws IOException {
        Map<String, String> fields = in.stringMap();
        return new RoleMember(
                in.required("role", fields.get("role")),
                in.required("member", fields.get("member")));
    }

    @Codec
    static void writeMechanism(JsonWriter out, ScramMechanism mechanism) throws IOException {
        out.value(mechanism.saslName());
    }

    @Codec
    static void writeKey(JsonWriter out, QuotaKey key) throws IOException {
        out.value(key.kafkaName());
    }

    @Codec
    static QuotaKey key(JsonReader in) throws IOException {
        return QuotaKey.ofKafkaName(in.string());
    }

    @Codec
    static ScramMechanism mechanism(JsonReader in) throws IOException {
        return in.oneOf(ScramMechanism.values(), ScramMechanism::saslName);
    }

    @Codec
    static void writeOperation(JsonWriter out, Operation operation) throws IOException {
        out.value(operation.name());
    }

    @Codec
    static Operation operation(JsonReader in) throws IOException {
        return in.oneOf(Operation.values(), Operation::name);
    }

    @Codec
    static void writeResourceType(JsonWriter out, ResourceType type) throws IOException {
        out.value(type.name());
    }

    @Codec
    static ResourceType resourceType(JsonReader in) throws IOException {
        return in.oneOf(ResourceType.values(), ResourceType::name);
    }

    @Codec
    static void writeAcl(JsonWriter out, Acl acl) throws IOException {
        out.beginObject();
        out.string("resourceType", acl.resourceType().name());
        out.string("name", acl.name());
        if (acl.prefixed()) {
            out.bool("prefixed", true);
        }
        out.string("principal", acl.principal());
        out.string("host", acl.host());
        out.string("operation", acl.operation().name());
        out.bool("allow", acl.allow());
        out.endObject();
    }

    @Codec
    static Acl acl(JsonReader in) throws IOException {
        in.object();
        ResourceType type = null;
        String name = null;
        boolean prefixed = false;
        String principal = null;
        String host = null;
        Operation operation = null;
        Boolean allow = null;
        for (String field = in.nextField(); field != null; field = in.nextField()) {
            switch (field) {
                case "resourceType" -> type = resourceType(in);
                case "name" -> name = in.string();
                case "prefixed" -> prefixed = in.bool();
                case "principal" -> principal = in.string();
                case "host" -> host = in.string();
                case "operation" -> operation = operation(in);
                case "allow" -> allow = in.bool();
                default -> in.skip();
            }
        }
        return new Acl(
                in.required("resourceType", type),
                in.required("name", name),
                prefixed,
                in.required("principal", principal),
                in.required("host", host),
                in.required("operation", operation),
                in.required("allow", allow));
    }

    @Codec
    static void writeEntity(JsonWriter out, QuotaEntity entity) throws IOException {

        out.beginObject();
        out.optional("user", entity.user());
        out.optional("clientId", entity.clientId());
        out.endObject();
    }

    @Codec
    static QuotaEntity entity(JsonReader in) throws IOException {
        Map<String, Optional<String>> names = in.optionalStringMap();
        return new QuotaEntity(
                names.getOrDefault("user", Optional.empty()),
                names.getOrDefault("clientId", Optional.empty()));
    }

    @Codec
    static void writeLimits(JsonWriter out, Map<QuotaKey, Double> limits) throws IOException {

        out.beginObject();
        for (Map.Entry<QuotaKey, Double> limit : new TreeMap<>(limits).entrySet()) {
            out.decimal(limit.getKey().kafkaName(), limit.getValue());
        }
        out.endObject();
    }

    @Codec
    static Map<QuotaKey, Double> limits(JsonReader in) throws IOException {
        in.object();
        Map<QuotaKey, Double> limits = new EnumMap<>(QuotaKey.class);
        for (String field = in.nextField(); field != null; field = in.nextField()) {
            limits.put(QuotaKey.ofKafkaName(field), in.decimal());
        }
        return limits;
    }
}
