package io.mlog.protocol;

import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.model.ResourceType;
import io.mlog.model.ScramMechanism;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The JSON of ACLs, quotas and mechanisms, which several messages have. */
final class AccessFields {
    private AccessFields() {}

    static ScramMechanism mechanism(JsonReader in) throws IOException {
        return in.oneOf(ScramMechanism.values(), ScramMechanism::saslName);
    }

    static void writeAcl(JsonWriter out, Acl acl) throws IOException {
        out.beginObject();
        out.string("resourceType", acl.resourceType().name());
        out.string("name", acl.name());
        out.flag("prefixed", acl.prefixed());
        out.string("principal", acl.principal());
        out.string("host", acl.host());
        out.string("operation", acl.operation().name());
        out.bool("allow", acl.allow());
        out.endObject();
    }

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
                case "resourceType" -> type = in.oneOf(ResourceType.values(), ResourceType::name);
                case "name" -> name = in.string();
                case "prefixed" -> prefixed = in.bool();
                case "principal" -> principal = in.string();
                case "host" -> host = in.string();
                case "operation" -> operation = in.oneOf(Operation.values(), Operation::name);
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

    static void writeEntity(JsonWriter out, QuotaEntity entity) throws IOException {
        out.field("entity");
        out.beginObject();
        out.optional("user", entity.user());
        out.optional("clientId", entity.clientId());
        out.endObject();
    }

    static QuotaEntity entity(JsonReader in) throws IOException {
        Map<String, Optional<String>> names = in.optionalStringMap();
        return new QuotaEntity(
                names.getOrDefault("user", Optional.empty()),
                names.getOrDefault("clientId", Optional.empty()));
    }

    static void writeLimits(JsonWriter out, String name, Map<QuotaKey, Double> limits)
            throws IOException {
        out.field(name);
        out.beginObject();
        for (Map.Entry<QuotaKey, Double> limit : new TreeMap<>(limits).entrySet()) {
            out.decimal(limit.getKey().kafkaName(), limit.getValue());
        }
        out.endObject();
    }

    static Map<QuotaKey, Double> limits(JsonReader in) throws IOException {
        in.object();
        Map<QuotaKey, Double> limits = new EnumMap<>(QuotaKey.class);
        for (String field = in.nextField(); field != null; field = in.nextField()) {
            limits.put(QuotaKey.ofKafkaName(field), in.decimal());
        }
        return limits;
    }
}
