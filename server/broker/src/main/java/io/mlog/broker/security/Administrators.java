package io.mlog.broker.security;

import io.mlog.config.SecurityConfig;
import io.mlog.config.SecurityConfig.Demand;
import io.mlog.core.access.AccessImage;
import io.mlog.core.access.AclRules;
import io.mlog.core.access.UserGroups;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.model.Acl;
import io.mlog.model.AddressRange;
import io.mlog.model.ErrorCode;
import io.mlog.model.Operation;
import io.mlog.model.Principals;
import io.mlog.model.ResourceType;
import io.mlog.model.RoleMember;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Rejects a change of users, roles or ACLs that would leave no administrator: no client that can
 * authenticate and then change them again. The cluster key does not count, because it is the means
 * of recovery. The result depends on this broker's settings, so it is no part of the replicated
 * decision. Any thread.
 */
final class Administrators {
    private final SecurityConfig config;
    private final Supplier<Set<String>> superUsers;

    Administrators(SecurityConfig config, Supplier<Set<String>> superUsers) {
        this.config = config;
        this.superUsers = superUsers;
    }

    /** Empty if an administrator remains, or if there was none before. */
    Optional<CommandResult.Refused> rejection(AccessImage before, AccessImage after) {
        if (config.clientPort().login() == Demand.OFF || anyIn(after, before).isPresent()) {
            return Optional.empty();
        }
        return anyIn(before, before)
                .map(last ->
                        new CommandResult.Refused(
                                ErrorCode.POLICY_VIOLATION,
                                "the change would leave the cluster without an administrator, because %s would no longer be one: first add another user to the brokers' setting super-users%s"
                                        .formatted(
                                                last,
                                                config.acls() == SecurityConfig.Acls.OFF
                                                        ? ""
                                                        : ", or allow another user ALTER on the cluster")));
    }

    /**
     * Whether a token, a Kerberos ticket or a certificate identifies this user or group. Any name
     * could appear in a token, so that of a user with a password counts only if it is shared.
     */
    boolean needsNoPassword(String principal, AccessImage image) {
        if (!Principals.isWellFormed(principal)) {
            return Principals.isGroup(principal) && config.oauth().isPresent();
        }
        if (principal.equals(Principals.ANONYMOUS)) {
            return config.clientPort().login() != Demand.REQUIRED;
        }
        String user = Principals.userOf(principal);
        boolean isFree =
                !image.users().containsKey(user)
                        && config.firstUser().filter(first -> first.name().equals(user)).isEmpty();
        boolean isCertified =
                config.tls()
                        .filter(tls -> tls.clientCertificates() != Demand.OFF)
                        .filter(tls ->
                                user.contains("=")
                                        || (isFree && tls.principalMappingRules().isPresent()))
                        .isPresent();
        boolean hasProvider = config.oauth().isPresent() || config.kerberos().isPresent();
        return !principal.equals(Principals.NODE)
                && (isCertified
                        || (hasProvider && (isFree || config.sharedUsers().contains(user))));
    }

    private Optional<String> anyIn(AccessImage image, AccessImage before) {
        return superUsers.get().stream()
                .sorted()
                .filter(principal -> !principal.equals(Acl.ANY_USER))
                .filter(principal -> canAuthenticate(principal, image, before))
                .findFirst()
                .or(() ->
                        config.acls() == SecurityConfig.Acls.OFF
                                ? Optional.empty()
                                : anyByAcl(image, before));
    }

    private Optional<String> anyByAcl(AccessImage image, AccessImage before) {
        List<Acl> acls =
                image.acls().stream()
                        .filter(acl -> acl.resourceType() == ResourceType.CLUSTER)
                        .toList();
        AclRules rules = new AclRules(acls, image.members());
        List<Optional<AddressRange>> hosts =
                acls.stream()
                        .filter(Acl::allow)
                        .map(Acl::host)
                        .distinct()
                        .map(AddressRange::parse)
                        .toList();
        return Stream.of(
                        acls.stream().map(Acl::principal).map(Principals::normalized),
                        image.members().stream()
                                .map(RoleMember::member)
                                .map(Principals::normalized),
                        image.users().keySet().stream().map(Principals::ofUser))
                .flatMap(Function.identity())
                .filter(principal -> canAuthenticate(principal, image, before))
                .filter(principal ->
                        hosts.stream()
                                .anyMatch(host ->
                                        rules.allow(
                                                rules.asker(UserGroups.of(principal), host),
                                                Operation.ALTER,
                                                ResourceType.CLUSTER,
                                                ResourceType.CLUSTER_NAME)))
                .findFirst();
    }

    private boolean canAuthenticate(String principal, AccessImage image, AccessImage before) {
        return (Principals.isWellFormed(principal)
                        && image.users().containsKey(Principals.userOf(principal)))
                || needsNoPassword(principal, before);
    }
}
