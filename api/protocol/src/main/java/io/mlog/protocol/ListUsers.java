package io.mlog.protocol;

import io.mlog.model.ScramMechanism;
import java.io.IOException;
import java.util.List;

/** Lists the users that have a password. */
public final class ListUsers {
    private ListUsers() {}

    /** A user, and the mechanisms for which it has a password. */
    public record User(String name, List<ScramMechanism> mechanisms) {
        public User {
            mechanisms = List.copyOf(mechanisms);
        }

        void write(JsonWriter out) throws IOException {
            out.beginObject();
            out.string("name", name);
            out.stringList(
                    "mechanisms", mechanisms.stream().map(ScramMechanism::saslName).toList());
            out.endObject();
        }

        static User read(JsonReader in) throws IOException {
            in.object();
            String name = null;
            List<ScramMechanism> mechanisms = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "name" -> name = in.string();
                    case "mechanisms" -> mechanisms = in.list(AccessFields::mechanism);
                    default -> in.skip();
                }
            }
            return new User(in.required("name", name), in.required("mechanisms", mechanisms));
        }
    }

    /** The request. */
    public record Request() implements RpcRequest<Response> {
        @Override
        public String type() {
            return "ListUsers";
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

    /** The users, by name. */
    public record Response(List<User> users) implements RpcResponse {
        public Response {
            users = List.copyOf(users);
        }

        @Override
        public String type() {
            return "ListUsersResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.list("users", users, (to, each) -> each.write(to));
        }

        static Response read(JsonReader in) throws IOException {
            List<User> users = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "users" -> users = in.list(User::read);
                    default -> in.skip();
                }
            }
            return new Response(in.required("users", users));
        }
    }
}
