package io.mlog.protocol;

import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Lists the quotas. */
public final class ListQuotas {
    private ListQuotas() {}

    /** The quotas of a user or client ID, which apply per broker. */
    public record Quota(QuotaEntity entity, Map<QuotaKey, Double> limits) {
        public Quota {
            limits = Map.copyOf(limits);
        }

        void write(JsonWriter out) throws IOException {
            out.beginObject();
            AccessFields.writeEntity(out, entity);
            AccessFields.writeLimits(out, "limits", limits);
            out.endObject();
        }

        static Quota read(JsonReader in) throws IOException {
            in.object();
            QuotaEntity entity = null;
            Map<QuotaKey, Double> limits = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "entity" -> entity = AccessFields.entity(in);
                    case "limits" -> limits = AccessFields.limits(in);
                    default -> in.skip();
                }
            }
            return new Quota(in.required("entity", entity), in.required("limits", limits));
        }
    }

    /** The request. */
    public record Request() implements RpcRequest<Response> {
        @Override
        public String type() {
            return "ListQuotas";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) {}

        static Request read(JsonReader in) throws IOException {
            in.skipFields();
            return new Request();
        }
    }

    /** The quotas, by user and client id. */
    public record Response(List<Quota> quotas) implements RpcResponse {
        public Response {
            quotas = List.copyOf(quotas);
        }

        @Override
        public String type() {
            return "ListQuotasResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.list("quotas", quotas, (to, each) -> each.write(to));
        }

        static Response read(JsonReader in) throws IOException {
            List<Quota> quotas = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "quotas" -> quotas = in.list(Quota::read);
                    default -> in.skip();
                }
            }
            return new Response(in.required("quotas", quotas));
        }
    }
}
