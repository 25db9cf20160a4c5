package io.mlog.rpc;

import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.AccessImage;
import io.mlog.core.access.Credential;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.ScramMechanism;
import io.mlog.protocol.AlterAcls;
import io.mlog.protocol.AlterQuota;
import io.mlog.protocol.AlterRoles;
import io.mlog.protocol.AlterUser;
import io.mlog.protocol.CheckAccess;
import io.mlog.protocol.DescribeCaller;
import io.mlog.protocol.DescribeSecurity;
import io.mlog.protocol.DescribeSignIn;
import io.mlog.protocol.ExplainAccess;
import io.mlog.protocol.ListAcls;
import io.mlog.protocol.ListQuotas;
import io.mlog.protocol.ListRoles;
import io.mlog.protocol.ListUsers;
import io.mlog.protocol.RpcResponse;
import io.mlog.services.security.AccessDecision;
import io.mlog.services.security.Caller;
import io.mlog.services.security.SecurityReport;
import io.mlog.services.security.SecurityService;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Lists and changes users, roles, ACLs and quotas, and explains the broker's decisions. */
final class SecurityHandler {
    private final SecurityService security;

    SecurityHandler(SecurityService security) {
        this.security = security;
    }

    void addTo(RequestHandlers requests) {
        requests.on(
                        ListUsers.Request.class,
                        (_, call) -> call.answerWhenDone(security.read(), SecurityHandler::users))
                .on(
                        ListAcls.Request.class,
                        (_, call) -> call.answerWhenDone(security.read(), this::acls))
                .on(
                        ListQuotas.Request.class,
                        (_, call) -> call.answerWhenDone(security.read(), SecurityHandler::quotas))
                .on(
                        CheckAccess.Request.class,
                        (request, call) ->
                                call.answerWhenDone(
                                        security.read(), _ -> check(request, call.caller())))
                .on(
                        DescribeSecurity.Request.class,
                        (_, call) -> call.answer(describe(security.report())))
                .on(
                        ExplainAccess.Request.class,
                        (request, call) ->
                                call.answerWhenDone(
                                        security.read(), _ -> explain(request, call.caller())))
                .on(DescribeCaller.Request.class, (_, call) -> call.answer(describe(call.caller())))
                .on(DescribeSignIn.Request.class, (_, call) -> call.answer(signIn()))
                .on(
                        ListRoles.Request.class,
                        (_, call) ->
                                call.continueWhenDone(
                                        security.read(),
                                        image ->
                                                call.answerIfRoom(
                                                        new ListRoles.Response(
                                                                List.copyOf(image.members())))))
                .on(AlterRoles.Request.class, this::alterRoles)
                .on(AlterUser.Request.class, this::alterUser)
                .on(AlterAcls.Request.class, this::alterAcls)
                .on(AlterQuota.Request.class, this::alterQuota);
    }

    /** CheckAccess is ExplainAccess for a user without groups. */
    private CheckAccess.Response check(CheckAccess.Request request, Caller caller) {
        ExplainAccess.Response decision =
                explain(
                        new ExplainAccess.Request(
                                Optional.of(request.principal()),
                                List.of(),
                                request.host(),
                                request.operation(),
                                request.resourceType(),
                                request.name()),
                        caller);
        return new CheckAccess.Response(
                decision.allowed(),
                decision.cause(),
                decision.acl(),
                decision.trial(),
                decision.sentence());
    }

    private ExplainAccess.Response explain(ExplainAccess.Request request, Caller caller) {
        request.principal().ifPresent(security::requireSpelling);
        request.groups().forEach(security::requireSpelling);
        boolean own = request.principal().isEmpty();
        AccessDecision decision =
                security.decide(
                        attempt(
                                request.principal().orElse(caller.principal()),
                                own ? caller.host() : request.host().orElse(""),
                                request.operation(),
                                request.resourceType(),
                                request.name()),
                        own ? caller.groups() : request.groups());
        return new ExplainAccess.Response(
                decision.allowed(),
                decision.cause().name(),
                decision.acl(),
                decision.trial(),
                decision.sentence(),
                decision.groups(),
                decision.roles());
    }

    private static SecurityReport.Attempt attempt(
            String principal, String host, Operation operation, ResourceType type, String name) {
        return new SecurityReport.Attempt(
                principal,
                host,
                operation,
                type,
                type == ResourceType.CLUSTER ? ResourceType.CLUSTER_NAME : name);
    }

    private DescribeCaller.Response describe(Caller caller) {
        AccessDecision decision =
                security.decide(
                        attempt(
                                caller.principal(),
                                caller.host(),
                                Operation.ALTER,
                                ResourceType.CLUSTER,
                                ""),
                        caller.groups());
        return new DescribeCaller.Response(
                caller.principal(),
                caller.groups(),
                decision.roles(),
                decision.cause() == AccessDecision.Cause.SUPER_USER);
    }

    private DescribeSignIn.Response signIn() {
        return security.signInClient()
                .map(client ->
                        new DescribeSignIn.Response(
                                client.issuer(),
                                client.clientId(),
                                client.scopes(),
                                Optional.of(client.audience()),
                                client.parameters(),
                                client.clientSecret()))
                .orElseThrow(() ->
                        new MlogException(
                                ErrorCode.RESOURCE_NOT_FOUND,
                                "this broker has no single sign-on: its operator must set oauth-issuer and oauth-client-id"));
    }

    private static DescribeSecurity.Response describe(SecurityReport report) {
        return new DescribeSecurity.Response(
                report.acls(),
                report.certificates().stream()
                        .map(each ->
                                new DescribeSecurity.Certificate(
                                        each.setting(),
                                        each.subject(),
                                        each.issuer(),
                                        each.expires().toEpochMilli()))
                        .toList(),
                report.denials().stream().map(SecurityHandler::denial).toList());
    }

    private static DescribeSecurity.Denial denial(SecurityReport.Denial denial) {
        SecurityReport.Attempt attempt = denial.attempt();
        return new DescribeSecurity.Denial(
                attempt.principal(),
                attempt.host(),
                attempt.operation(),
                attempt.type(),
                attempt.name(),
                denial.count(),
                denial.lastMs());
    }

    private static ListUsers.Response users(AccessImage image) {
        return new ListUsers.Response(
                image.users().keySet().stream()
                        .sorted()
                        .map(user ->
                                new ListUsers.User(
                                        user, List.copyOf(image.credentials(user).keySet())))
                        .toList());
    }

    private ListAcls.Response acls(AccessImage image) {
        return new ListAcls.Response(List.copyOf(image.acls()), security.usesAcls());
    }

    private static ListQuotas.Response quotas(AccessImage image) {
        return new ListQuotas.Response(
                new TreeMap<>(image.quotas())
                        .entrySet().stream()
                                .map(quota ->
                                        new ListQuotas.Quota(quota.getKey(), quota.getValue()))
                                .toList());
    }

    private void alterUser(AlterUser.Request request, Call call) {
        List<AccessEdit> edits =
                Stream.of(ScramMechanism.values())
                        .map(mechanism -> edit(request, mechanism))
                        .toList();
        call.continueWhenDone(
                security.read(),
                image -> {
                    boolean existed = image.users().containsKey(request.user());
                    if (existed || !request.credentials().isEmpty()) {
                        change(call, edits, new AlterUser.Response(existed));
                    } else {
                        call.refuse(
                                ErrorCode.RESOURCE_NOT_FOUND,
                                "there is no user '" + request.user() + "'");
                    }
                });
    }

    /** A mechanism that is left out must not keep an earlier password alive. */
    private static AccessEdit edit(AlterUser.Request request, ScramMechanism mechanism) {
        List<AlterUser.Salted> given =
                request.credentials().stream()
                        .filter(each -> each.mechanism() == mechanism)
                        .toList();
        if (given.size() > 1) {
            throw new MlogException(
                    ErrorCode.UNACCEPTABLE_CREDENTIAL,
                    mechanism.saslName() + " has more than one credential: specify only one");
        }
        if (given.isEmpty()) {
            return new AccessEdit.RemoveCredential(request.user(), mechanism);
        }
        AlterUser.Salted salted = given.getFirst();
        return new AccessEdit.SetCredential(
                request.user(),
                Credential.ofSalted(
                        mechanism,
                        salted.salt().toByteArray(),
                        salted.iterations(),
                        salted.saltedPassword().toByteArray()));
    }

    private void alterAcls(AlterAcls.Request request, Call call) {
        List<AccessEdit> edits = new ArrayList<>();
        request.remove().forEach(acl -> edits.add(new AccessEdit.RemoveAcl(acl)));
        request.add().forEach(acl -> edits.add(new AccessEdit.AddAcl(acl)));
        change(call, edits, new AlterAcls.Response(security.usesAcls()));
    }

    private void alterRoles(AlterRoles.Request request, Call call) {
        List<AccessEdit> edits = new ArrayList<>();
        request.remove().forEach(member -> edits.add(new AccessEdit.RemoveMember(member)));
        request.removeAcls().forEach(acl -> edits.add(new AccessEdit.RemoveAcl(acl)));
        request.add().forEach(member -> edits.add(new AccessEdit.AddMember(member)));
        request.addAcls().forEach(acl -> edits.add(new AccessEdit.AddAcl(acl)));
        call.answerWhenDone(
                security.change(call.caller(), edits, request.validateOnly()),
                _ -> new AlterRoles.Response(security.usesAcls()));
    }

    private void alterQuota(AlterQuota.Request request, Call call) {
        List<AccessEdit> edits = new ArrayList<>();
        request.remove()
                .forEach(key -> edits.add(new AccessEdit.RemoveQuota(request.entity(), key)));
        request.set()
                .forEach((key, value) ->
                        edits.add(new AccessEdit.SetQuota(request.entity(), key, value)));
        change(call, edits, new AlterQuota.Response(true));
    }

    private void change(Call call, List<AccessEdit> edits, RpcResponse done) {
        call.answerWhenDone(security.change(call.caller(), edits, false), _ -> done);
    }
}
