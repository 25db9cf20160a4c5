package io.mlog.protocol;

import io.mlog.model.ScramMechanism;
import java.util.List;

/** Lists the users that have a password. */
public final class ListUsers {
    private ListUsers() {}

    /** A user, and the mechanisms for which it has a password. */
    public record User(String name, List<ScramMechanism> mechanisms) {
        public User {
            mechanisms = List.copyOf(mechanisms);
        }
    }

    /** The request. */
    public record Request() implements RpcRequest<Response> {
        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        // The released signature has no throws clause.
        @Override
        public void writeFields(JsonWriter out) {}
    }

    /** The users, by name. */
    public record Response(List<User> users) implements RpcResponse {
        public Response {
            users = List.copyOf(users);
        }
    }
}
