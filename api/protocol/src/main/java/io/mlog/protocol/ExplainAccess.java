package io.mlog.protocol;

import io.mlog.model.AccessCheck;
import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.Principals;
import io.mlog.model.ResourceType;
import java.util.List;
import java.util.Optional;

/**
 * As {@link CheckAccess}, for a user with groups, for a group or a role, or for the connection
 * itself.
 */
public final class ExplainAccess {
    private ExplainAccess() {}

    /**
     * The request.
     *
     * @param principal {@code User:NAME}, {@code Group:NAME} or {@code Role:NAME}; if empty, the
     *     connection's own principal, groups and address apply
     * @param groups the user's groups, as {@code Group:NAME}
     * @param host the client's IP address; if empty, only ACLs for all hosts apply
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.READ)
    public record Request(
            Optional<String> principal,
            @Default List<String> groups,
            Optional<String> host,
            Operation operation,
            ResourceType resourceType,
            String name)
            implements RpcRequest<Response> {
        public Request {
            Range.check(
                    principal.map(Principals::isPrincipal).orElse(true),
                    "field 'principal' is not of the form User:NAME, Group:NAME or Role:NAME");
            Range.check(
                    principal.isPresent() || (groups.isEmpty() && host.isEmpty()),
                    "the fields 'groups' and 'host' require the field 'principal'");
            AccessFields.checkGroups(groups);
            AccessFields.checkAttempt(host, operation);
            groups = List.copyOf(groups);
        }

        @Override
        public void authorize(AccessCheck access) {
            if (principal.isPresent()) {
                access.requireCluster(Operation.DESCRIBE);
            }
        }
    }

    /**
     * The decision of the responding broker, with the fields of {@link CheckAccess.Response}.
     *
     * @param groups the groups that were considered
     * @param roles the roles of the principal and of these groups
     */
    public record Response(
            boolean allowed,
            String cause,
            Optional<Acl> acl,
            @OmitDefault boolean trial,
            String sentence,
            @Default List<String> groups,
            @Default List<String> roles)
            implements RpcResponse {
        public Response {
            groups = List.copyOf(groups);
            roles = List.copyOf(roles);
        }
    }
}
