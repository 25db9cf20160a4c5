package io.mlog.protocol;

import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.Principals;
import io.mlog.model.ResourceType;
import java.util.Optional;

/** Returns whether a principal may perform an operation, and which rule decides it. */
public final class CheckAccess {
    private CheckAccess() {}

    /**
     * The request.
     *
     * @param principal {@code User:NAME}
     * @param host the client's IP address; if empty, only ACLs for all hosts apply
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.READ)
    @Requires.Cluster(Operation.DESCRIBE)
    public record Request(
            String principal,
            Optional<String> host,
            Operation operation,
            ResourceType resourceType,
            String name)
            implements RpcRequest<Response> {
        public Request {
            Range.check(
                    Principals.isWellFormed(principal),
                    "field 'principal' is not of the form User:NAME");
            AccessFields.checkAttempt(host, operation);
        }
    }

    /**
     * The decision of the responding broker.
     *
     * @param cause SUPER_USER, ACLS_OFF, BROKERS_ONLY, ACL or NO_ACL; with {@code
     *     allow-everyone-if-no-acl-found}, OPEN_RESOURCE or OTHER_ACLS instead of NO_ACL
     * @param acl the deciding ACL, if the cause is ACL
     * @param trial whether the broker permits the operation although it is not allowed, because of
     *     {@code acls=trial}
     * @param sentence a human-readable description
     */
    public record Response(
            boolean allowed,
            String cause,
            Optional<Acl> acl,
            @OmitDefault boolean trial,
            String sentence)
            implements RpcResponse {}
}
