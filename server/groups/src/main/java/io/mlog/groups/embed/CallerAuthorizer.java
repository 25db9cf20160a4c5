package io.mlog.groups.embed;

import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.services.security.Caller;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/**
 * Answers the one question that the coordinator has for an authorizer: which of the topics that
 * match a member's pattern that member may see. It keeps no ACLs. Any thread.
 */
public final class CallerAuthorizer implements Authorizer {
    /** The context of every request that the coordinator is given. */
    public interface Context extends AuthorizableRequestContext {
        /** What the client may do. */
        Caller access();
    }

    CallerAuthorizer() {}

    @Override
    public List<AuthorizationResult> authorize(
            AuthorizableRequestContext context, List<Action> actions) {
        return actions.stream()
                .map(action ->
                        context instanceof Context known && allows(known.access(), action)
                                ? AuthorizationResult.ALLOWED
                                : AuthorizationResult.DENIED)
                .toList();
    }

    private static boolean allows(Caller caller, Action action) {
        return caller.may(
                Operation.ofKafkaCode(action.operation().code()).orElseThrow(),
                ResourceType.ofKafkaCode(action.resourcePattern().resourceType().code())
                        .orElseThrow(),
                action.resourcePattern().name());
    }

    @Override
    public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo server) {
        return Map.of();
    }

    @Override
    public List<? extends CompletionStage<AclCreateResult>> createAcls(
            AuthorizableRequestContext context, List<AclBinding> bindings) {
        throw keepsNone();
    }

    @Override
    public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(
            AuthorizableRequestContext context, List<AclBindingFilter> filters) {
        throw keepsNone();
    }

    @Override
    public Iterable<AclBinding> acls(AclBindingFilter filter) {
        throw keepsNone();
    }

    private static UnsupportedOperationException keepsNone() {
        return new UnsupportedOperationException(
                "ACLs are managed in the cluster metadata, not by the group coordinator");
    }

    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public void close() {}
}
