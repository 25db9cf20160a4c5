package io.mlog.protocol;

import io.mlog.model.Acl;
import java.io.IOException;
import java.util.List;

/** Lists the ACLs. */
public final class ListAcls {
    private ListAcls() {}

    /** The request. */
    public record Request() implements RpcRequest<Response> {
        @Override
        public String type() {
            return "ListAcls";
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

    /** All ACLs, and whether the responding broker evaluates them, including in trial mode. */
    public record Response(List<Acl> acls, boolean inUse) implements RpcResponse {
        public Response {
            acls = List.copyOf(acls);
        }

        @Override
        public String type() {
            return "ListAclsResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.list("acls", acls, AccessFields::writeAcl);
            out.bool("inUse", inUse);
        }

        static Response read(JsonReader in) throws IOException {
            List<Acl> acls = null;
            Boolean inUse = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "acls" -> acls = in.list(AccessFields::acl);
                    case "inUse" -> inUse = in.bool();
                    default -> in.skip();
                }
            }
            return new Response(in.required("acls", acls), in.required("inUse", inUse));
        }
    }
}
