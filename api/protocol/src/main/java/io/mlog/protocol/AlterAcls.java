package io.mlog.protocol;

import io.mlog.model.Acl;
import java.io.IOException;
import java.util.List;

/** Adds and removes ACLs. */
public final class AlterAcls {
    private AlterAcls() {}

    /** The request. The changes are applied atomically, removals first. */
    public record Request(List<Acl> add, List<Acl> remove) implements RpcRequest<Response> {
        public Request {
            add = List.copyOf(add);
            remove = List.copyOf(remove);
        }

        @Override
        public String type() {
            return "AlterAcls";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.list("add", add, AccessFields::writeAcl);
            out.list("remove", remove, AccessFields::writeAcl);
        }

        static Request read(JsonReader in) throws IOException {
            List<Acl> add = List.of();
            List<Acl> remove = List.of();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "add" -> add = in.list(AccessFields::acl);
                    case "remove" -> remove = in.list(AccessFields::acl);
                    default -> in.skip();
                }
            }
            return new Request(add, remove);
        }
    }

    /** The changes have been applied. See {@link ListAcls.Response} for {@code inUse}. */
    public record Response(boolean inUse) implements RpcResponse {
        @Override
        public String type() {
            return "AlterAclsResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.bool("inUse", inUse);
        }

        static Response read(JsonReader in) throws IOException {
            Boolean inUse = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "inUse" -> inUse = in.bool();
                    default -> in.skip();
                }
            }
            return new Response(in.required("inUse", inUse));
        }
    }
}
