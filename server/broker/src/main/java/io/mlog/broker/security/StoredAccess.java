package io.mlog.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.broker.clients.ClientTable;
import io.mlog.broker.security.PrincipalSpelling.Use;
import io.mlog.config.Secret;
import io.mlog.config.SecurityConfig;
import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.AccessImage;
import io.mlog.core.access.Credential;
import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.Operation;
import io.mlog.model.Principals;
import io.mlog.model.ResourceType;
import io.mlog.model.ScramMechanism;
import io.mlog.services.runtime.Retry;
import io.mlog.services.runtime.Timer;
import io.mlog.services.security.AccessDecision;
import io.mlog.services.security.Caller;
import io.mlog.services.security.ClientReport;
import io.mlog.services.security.SecurityReport;
import io.mlog.services.security.SecurityService;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Reads and changes the users, roles, ACLs and quotas in the metadata log. Holds no state; any
 * thread.
 */
public final class StoredAccess implements SecurityService {
    private static final Retry RETRY = Retry.every(500);

    private static final int CATCH_UP_MS = 2000;

    private final MetadataLog log;
    private final SecurityConfig config;
    private final Authorization authorization;
    private final Administrators administrators;
    private final PrincipalSpelling spelling;
    private final ClientTable clients;
    private final Supplier<List<SecurityReport.Certificate>> certificates;
    private final BiFunction<Long, Integer, CompletableFuture<?>> othersActedOn;

    /**
     * {@code othersActedOn} completes when the other brokers have the command of an index, or after
     * so many ms.
     */
    public StoredAccess(
            MetadataLog log,
            Security security,
            Supplier<List<SecurityReport.Certificate>> certificates,
            BiFunction<Long, Integer, CompletableFuture<?>> othersActedOn) {
        this.log = log;
        this.config = security.config();
        this.authorization = security.authorization();
        this.administrators = security.administrators();
        this.spelling = security.spelling();
        this.clients = security.clients();
        this.certificates = certificates;
        this.othersActedOn = othersActedOn;
    }

    @Override
    public boolean usesAcls() {
        return config.acls() != SecurityConfig.Acls.OFF;
    }

    @Override
    public AccessDecision decide(SecurityReport.Attempt attempt, List<String> groups) {
        return authorization.decide(attempt, groups);
    }

    @Override
    public Optional<SignInClient> signInClient() {
        return config.oauth()
                .flatMap(tokens ->
                        tokens.client()
                                .map(client ->
                                        new SignInClient(
                                                tokens.issuers().getFirst().name(),
                                                client.cliId(),
                                                client.scopes(),
                                                tokens.issuers().getFirst().audience(),
                                                client.parameters(),
                                                client.cliSecret().map(Secret::text))));
    }

    @Override
    public void requireSpelling(String principal) {
        spelling.requirePrincipal(principal);
    }

    @Override
    public void requireSpelling(AccessEdit edit) {
        // A stored name stays usable, so that its password can be changed and its file applied.
        AccessImage stored = log.image().access();
        switch (edit) {
            case AccessEdit.AddAcl(var acl) -> {
                requireSpelling(acl.principal());
                if (!stored.acls().contains(acl)) {
                    TypedNames.requireResource(acl);
                }
            }
            case AccessEdit.AddMember(var added) -> {
                requireSpelling(Principals.ofRole(added.role()));
                requireSpelling(added.member());
            }
            case AccessEdit.SetQuota(var entity, _, _) -> {
                entity.user().ifPresent(user -> spelling.require(user, Use.QUOTA));
                if (!stored.quotas().containsKey(entity)) {
                    TypedNames.requireEntity(entity);
                }
            }
            case AccessEdit.SetCredential(var user, _) -> {
                if (!stored.users().containsKey(user)) {
                    TypedNames.require("user name", user);
                }
            }
            case AccessEdit.RemoveAcl _,
                    AccessEdit.RemoveMember _,
                    AccessEdit.RemoveQuota _,
                    AccessEdit.RemoveCredential _ -> {}
        }
    }

    @Override
    public ClientReport clients() {
        return clients.report();
    }

    @Override
    public SecurityReport report() {
        return new SecurityReport(
                config.acls().name().toLowerCase(Locale.ROOT),
                certificates.get(),
                authorization.denials());
    }

    /** Without a quorum, what this broker knows. */
    @Override
    public CompletableFuture<AccessImage> read() {
        return log.barrier()
                .copy()
                .orTimeout(CATCH_UP_MS, TimeUnit.MILLISECONDS)
                .handle((index, failure) -> log.image().access());
    }

    @Override
    public CompletableFuture<Void> change(
            Caller caller, List<AccessEdit> edits, boolean validateOnly) {
        return CompletableFuture.completedFuture(log.image())
                .thenCompose(image -> {
                    edits.stream()
                            .map(StoredAccess::needs)
                            .distinct()
                            .forEach(caller::requireCluster);
                    if (edits.stream().anyMatch(edit -> needsAccessAdmin(caller, edit))) {
                        caller.requireAccessAdmin("change other users, roles or ACLs");
                    }
                    edits.forEach(this::requireSpelling);
                    if (edits.isEmpty()) {
                        return CompletableFuture.completedFuture(null);
                    }
                    var command =
                            new MetadataCommand.ChangeAccess(
                                    completed(edits, image.access()), false);
                    return validateOnly ? preview(image, command) : submit(caller, command);
                });
    }

    /**
     * Adds the end of the role memberships of deleted users, and throws if no administrator would
     * remain. The controller checks that too, but may have other super users or an earlier release.
     */
    private List<AccessEdit> completed(List<AccessEdit> edits, AccessImage before) {
        if (edits.stream().noneMatch(StoredAccess::canRemoveAnAdministrator)) {
            return edits;
        }
        AccessImage after = before.with(edits);
        administrators
                .rejection(before, after)
                .ifPresent(rejection -> {
                    throw rejection.toException();
                });
        List<AccessEdit> all = new ArrayList<>(edits);
        before.users().keySet().stream()
                .filter(user -> !after.users().containsKey(user))
                .map(Principals::ofUser)
                .filter(principal -> !administrators.needsNoPassword(principal, before))
                .flatMap(principal -> after.membershipsToEnd(principal).stream())
                .forEach(member -> all.add(new AccessEdit.RemoveMember(member)));
        return all;
    }

    private static boolean canRemoveAnAdministrator(AccessEdit edit) {
        return switch (edit) {
            case AccessEdit.AddAcl(var acl) -> acl.resourceType() == ResourceType.CLUSTER;
            case AccessEdit.RemoveAcl(var acl) -> acl.resourceType() == ResourceType.CLUSTER;
            case AccessEdit.AddMember _, AccessEdit.RemoveMember _, AccessEdit.RemoveCredential _ ->
                    true;
            case AccessEdit.SetCredential _, AccessEdit.SetQuota _, AccessEdit.RemoveQuota _ ->
                    false;
        };
    }

    /**
     * Creates the user of {@code bootstrap-user} unless the cluster has one. Reads a file.
     *
     * @param timer runs further attempts, while the metadata cannot take users or cannot be written
     * @return completes with the first attempt
     * @throws io.mlog.config.ConfigRefusedException when the file has no password
     */
    public CompletableFuture<Void> createFirstUser(Caller self, Timer timer) {
        if (config.firstUser().isEmpty() || !log.image().access().users().isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        SecurityConfig.FirstUser first = config.firstUser().get();
        String password = first.password().read();
        if (password.isEmpty() || password.lines().count() > 1) {
            throw first.password().refused("must contain only the password, on one line");
        }
        return keepTrying(
                self,
                new MetadataCommand.ChangeAccess(credentials(first.name(), password), true),
                timer);
    }

    /**
     * Sets the passwords of {@code jaas-users} that differ from the stored ones; otherwise as
     * above.
     */
    public CompletableFuture<Void> setConfiguredUsers(Caller self, Timer timer) {
        AccessImage stored = log.image().access();
        List<AccessEdit> edits = new ArrayList<>();
        config.users()
                .forEach((user, password) -> {
                    if (stored.credentials(user).values().stream()
                            .noneMatch(credential -> credential.accepts(password.text()))) {
                        edits.addAll(credentials(user, password.text()));
                    }
                });
        return edits.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : keepTrying(self, new MetadataCommand.ChangeAccess(edits, false), timer);
    }

    private static List<AccessEdit> credentials(String user, String password) {
        List<AccessEdit> edits = new ArrayList<>();
        for (ScramMechanism mechanism : ScramMechanism.values()) {
            byte[] salt = ScramMechanism.randomText().getBytes(UTF_8);
            edits.add(
                    new AccessEdit.SetCredential(
                            user, Credential.ofPassword(mechanism, salt, password)));
        }
        return edits;
    }

    private CompletableFuture<Void> keepTrying(
            Caller self, MetadataCommand.ChangeAccess command, Timer timer) {
        CompletableFuture<Void> attempted = new CompletableFuture<>();
        RETRY.run(
                timer,
                () -> submit(self, command),
                (_, failure, _) -> {
                    attempted.complete(null);
                    return failure != null;
                });
        return attempted;
    }

    private CompletableFuture<Void> submit(Caller caller, MetadataCommand.ChangeAccess command) {

        CompletableFuture<Long> made = log.submit(command).thenApply(StoredAccess::index);
        for (AccessEdit edit : command.edits()) {
            made = audited(caller, edit, made);
        }
        return made.thenCompose(index -> othersActedOn.apply(index, CATCH_UP_MS))
                .thenApply(acted -> null);
    }

    private CompletableFuture<Void> preview(MetadataImage image, MetadataCommand command) {
        return CompletableFuture.completedFuture(
                        MetadataMachine.preview(image, command, log.admission()))
                .thenAccept(StoredAccess::index);
    }

    private static Operation needs(AccessEdit edit) {
        return edit instanceof AccessEdit.SetQuota || edit instanceof AccessEdit.RemoveQuota
                ? Operation.ALTER_CONFIGS
                : Operation.ALTER;
    }

    private boolean needsAccessAdmin(Caller caller, AccessEdit edit) {
        return switch (edit) {
            case AccessEdit.SetCredential set -> !isOwnPassword(caller, set.user());
            case AccessEdit.RemoveCredential removed -> !isOwnPassword(caller, removed.user());
            case AccessEdit.AddAcl _,
                    AccessEdit.RemoveAcl _,
                    AccessEdit.AddMember _,
                    AccessEdit.RemoveMember _ ->
                    true;
            case AccessEdit.SetQuota _, AccessEdit.RemoveQuota _ -> false;
        };
    }

    /** A first password would outlive the token, ticket or certificate of the caller. */
    private boolean isOwnPassword(Caller caller, String user) {
        return caller.principal().equals(Principals.ofUser(user))
                && log.image().access().users().containsKey(user);
    }

    private static CompletableFuture<Long> audited(
            Caller caller, AccessEdit edit, CompletableFuture<Long> made) {
        return switch (edit) {
            case AccessEdit.AddAcl(var acl) -> caller.audited("add", "ACL " + acl, made);
            case AccessEdit.RemoveAcl(var acl) -> caller.audited("remove", "ACL " + acl, made);
            case AccessEdit.AddMember(var member) -> caller.audited("add", member.toString(), made);
            case AccessEdit.RemoveMember(var member) ->
                    caller.audited("remove", member.toString(), made);
            case AccessEdit.SetCredential(var user, var credential) ->
                    caller.audited(
                            "set " + credential.mechanism().saslName(), "user " + user, made);
            case AccessEdit.RemoveCredential(var user, var mechanism) ->
                    caller.audited("remove " + mechanism.saslName(), "user " + user, made);
            case AccessEdit.SetQuota(var entity, var key, var value) ->
                    caller.audited("set " + key.kafkaName() + "=" + value, entity.toString(), made);
            case AccessEdit.RemoveQuota(var entity, var key) ->
                    caller.audited("remove " + key.kafkaName(), entity.toString(), made);
        };
    }

    private static long index(CommandResult result) {
        return switch (result) {
            case CommandResult.Done done -> done.index();
            case CommandResult.Refused refused -> throw refused.toException();
        };
    }
}
