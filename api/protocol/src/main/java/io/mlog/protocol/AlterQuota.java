package io.mlog.protocol;

import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Sets and removes the quotas of a user or client ID. */
public final class AlterQuota {
    private AlterQuota() {}

    /** The request. The changes are applied atomically, removals first. */
    public record Request(QuotaEntity entity, Map<QuotaKey, Double> set, List<QuotaKey> remove)
            implements RpcRequest<Response> {
        public Request {
            set = Map.copyOf(set);
            remove = List.copyOf(remove);
        }

        @Override
        public String type() {
            return "AlterQuota";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            AccessFields.writeEntity(out, entity);
            AccessFields.writeLimits(out, "set", set);
            out.stringList("remove", remove.stream().map(QuotaKey::kafkaName).toList());
        }

        static Request read(JsonReader in) throws IOException {
            QuotaEntity entity = null;
            Map<QuotaKey, Double> set = Map.of();
            List<QuotaKey> remove = List.of();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "entity" -> entity = AccessFields.entity(in);
                    case "set" -> set = AccessFields.limits(in);
                    case "remove" -> remove = in.list(each -> QuotaKey.ofKafkaName(each.string()));
                    default -> in.skip();
                }
            }
            return new Request(in.required("entity", entity), set, remove);
        }
    }

    /** The change is in effect on all online brokers. */
    public record Response(boolean success) implements RpcResponse {
        @Override
        public String type() {
            return "AlterQuotaResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.bool("success", success);
        }

        static Response read(JsonReader in) throws IOException {
            Boolean success = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "success" -> success = in.bool();
                    default -> in.skip();
                }
            }
            return new Response(in.required("success", success));
        }
    }
}
