package io.mlog.protocol;

import io.mlog.model.Operation;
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
    @Sent(to = Destination.ANY_BROKER, impact = Impact.READ)
    @Requires.Cluster(Operation.DESCRIBE)
    public record Request() implements RpcRequest<Response> {}

    /** The users, by name. */
    public record Response(List<User> users) implements RpcResponse {
        public Response {
            users = List.copyOf(users);
        }
    }
}
