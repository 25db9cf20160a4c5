package io.mlog.links.setup;

import io.mlog.config.SecurityConfig;
import io.mlog.config.TokenConfig;
import io.mlog.core.metadata.image.ProducerIdRange;
import io.mlog.features.FeatureContext;
import io.mlog.links.source.Source;
import io.mlog.links.sync.AccessSync;
import io.mlog.model.Principals;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsResponse;

/**
 * The part of the migration report about permissions, users and the features that mlog lacks.
 * Blocks, and changes nothing.
 */
record ClusterChecks(FeatureContext context, Source source, ReportDraft report) {
    private static final int MAX_CHECKED_GROUPS = 500;
    private static final int MAX_LISTED_USERS = 1_000;
    private static final String USER = "User:";
    private static final String KERBEROS =
            "(.*\\.)?sasl\\.enabled\\.mechanisms=.*GSSAPI.*|sasl\\.kerberos\\.service\\.name=.+";

    /** Patterns for {@code name=value} of a broker config that was set. Kafka hides some values. */
    private static final Map<String, String> UNSUPPORTED =
            Map.of(
                    "delegation tokens",
                    "delegation\\.token\\.(secret|master)\\.key=.*",
                    "a custom authorizer",
                    "authorizer\\.class\\.name=(?!(org\\.apache\\.)?kafka\\.).+",
                    "a custom principal builder",
                    "principal\\.builder\\.class=(?!org\\.apache\\.kafka\\.).+",
                    "a quota callback",
                    "client\\.quota\\.callback\\.class=.+",
                    "a topic or config policy",
                    "(create\\.topic|alter\\.config)\\.policy\\.class\\.name=.+",
                    "two-phase commit",
                    "transaction\\.two\\.phase\\.commit\\.enable=true");

    /** Returns whether the source enforces ACLs, and this cluster does not. */
    boolean run() {
        DescribeAclsResponse acls =
                source.send(
                        source.anyNode(),
                        new DescribeAclsRequest.Builder(AclBindingFilter.ANY),
                        DescribeAclsResponse.class);
        boolean hasAcls = acls.error().error() != Errors.SECURITY_DISABLED;
        boolean unenforced =
                hasAcls && context.config().security().acls() != SecurityConfig.Acls.ON;
        if (unenforced) {
            report.warnings()
                    .add(
                            "the source enforces ACLs, but this cluster does not, so every client of this cluster can read the copied topics: to enforce the copied ACLs, start the brokers with acls=on");
        }
        if (hasAcls) {
            report.optionally("the permissions on the cluster", this::checkPermissions);
            report.optionally("the permissions on groups", this::checkGroups);
        }
        if (isConfluentCloud()) {
            report.warnings()
                    .add(
                            "the source is Confluent Cloud: its role bindings are not ACLs and are not copied, and its ACLs have numeric principals that match no user here, so grant these permissions with 'mlog acl add'");
        }
        report.optionally("the users", () -> checkUsers(acls));
        report.optionally("the features in use", () -> checkBrokerConfigs(hasAcls));
        report.optionally(
                "the ACLs and quotas",
                () -> report.warnings().addAll(AccessSync.notCopied(source)));

        if (ProducerIdRange.usesSharedIds(context.log().image())) {
            report.warnings()
                    .add(
                            "this cluster has assigned producer IDs that the source may also use: after you create the link, restart this cluster's running producers before they write to a linked topic");
        }
        return unenforced;
    }

    private boolean isConfluentCloud() {
        return String.valueOf(source.metadata(List.of()).clusterId()).startsWith("lkc-")
                || source.anyNode().host().endsWith(".confluent.cloud");
    }

    private void checkPermissions() {
        Set<AclOperation> allowed =
                source.await(
                        source.admin()
                                .describeCluster(
                                        new DescribeClusterOptions()
                                                .includeAuthorizedOperations(true))
                                .authorizedOperations(),
                        "describe the cluster");
        new TreeMap<>(
                        Map.of(
                                AclOperation.DESCRIBE,
                                        "the link needs to copy ACLs and to see all groups; without it, a cutover needs --accept-missing-offsets",
                                AclOperation.DESCRIBE_CONFIGS, "the link needs to copy quotas",
                                AclOperation.ALTER, "a cutover needs to fence the source"))
                .forEach((operation, purpose) -> {
                    if (allowed != null && !allowed.contains(operation)) {
                        report.warnings()
                                .add(
                                        "the link's user lacks %s on the source cluster, which %s"
                                                .formatted(operation, purpose));
                    }
                });
    }

    /** Any broker checks the permission, even one that is not the group's coordinator. */
    private void checkGroups() {
        List<String> groups =
                source.await(source.admin().listGroups().valid(), "list the groups").stream()
                        .map(GroupListing::groupId)
                        .limit(MAX_CHECKED_GROUPS)
                        .toList();
        DescribeGroupsResponse response =
                source.send(
                        source.anyNode(),
                        new DescribeGroupsRequest.Builder(
                                new DescribeGroupsRequestData().setGroups(groups)),
                        DescribeGroupsResponse.class);
        report.warn(
                "the link's user lacks DESCRIBE on these groups, so their offsets are not copied",
                response.data().groups().stream()
                        .filter(group ->
                                group.errorCode() == Errors.GROUP_AUTHORIZATION_FAILED.code())
                        .map(group -> group.groupId())
                        .toList());
    }

    private void checkUsers(DescribeAclsResponse acls) {
        if (context.config().security().oauth().filter(TokenConfig::hasGroups).isEmpty()
                && DescribeAclsResponse.aclBindings(acls.acls()).stream()
                        .anyMatch(acl -> Principals.isGroup(acl.entry().principal()))) {
            report.warnings()
                    .add(
                            "the source's ACLs name groups, but no user has a group in this cluster, so not even their denials apply: set oauth-groups-claim");
        }
        Set<String> scram =
                new HashSet<>(
                        source.await(
                                source.admin().describeUserScramCredentials().users(),
                                "list the SCRAM users"));
        Set<String> others =
                DescribeAclsResponse.aclBindings(acls.acls()).stream()
                        .map(acl -> acl.entry().principal())
                        .filter(principal -> principal.startsWith(USER))
                        .map(principal -> principal.substring(USER.length()))
                        .filter(user -> !scram.contains(user) && !user.matches("\\*|ANONYMOUS"))
                        .collect(Collectors.toSet());
        warnIfMissing(
                "passwords cannot be copied, so recreate these SCRAM users with 'mlog user set'",
                scram);
        warnIfMissing(
                "the source's ACLs name these users, who need a password, a certificate or a token in this cluster",
                others);
    }

    private void warnIfMissing(String sentence, Set<String> users) {
        List<String> missing =
                users.stream()
                        .filter(user ->
                                context.log().image().access().credentials(user).isEmpty()
                                        && !context.config().security().users().containsKey(user))
                        .toList();
        if (!missing.isEmpty()) {
            report.warnings().add(sentence + ": " + Listing.names(missing, MAX_LISTED_USERS));
        }
    }

    private void checkBrokerConfigs(boolean hasAcls) {
        List<ConfigResource> oneBroker =
                source.metadata(List.of()).brokers().stream()
                        .limit(1)
                        .map(node ->
                                new ConfigResource(ConfigResource.Type.BROKER, node.idString()))
                        .toList();
        Map<String, String> set = new HashMap<>();
        for (Config config :
                source.await(
                                source.admin().describeConfigs(oneBroker).all(),
                                "describe a broker's configs")
                        .values()) {
            for (ConfigEntry entry : config.entries()) {
                // A config that Kafka does not define is listed only if it is set, and as a
                // default.
                if (!entry.isDefault() || entry.type() == ConfigEntry.ConfigType.UNKNOWN) {
                    set.put(
                            entry.name().replace('-', '.'),
                            Objects.requireNonNullElse(entry.value(), ""));
                }
            }
        }
        report.warn(
                "the source is configured with features that mlog lacks",
                UNSUPPORTED.entrySet().stream()
                        .filter(feature ->
                                set.entrySet().stream()
                                        .anyMatch(it -> it.toString().matches(feature.getValue())))
                        .map(Map.Entry::getKey)
                        .toList());
        if (context.config().security().kerberos().isEmpty()
                && set.entrySet().stream().anyMatch(it -> it.toString().matches(KERBEROS))) {
            report.warnings()
                    .add(
                            "the source offers Kerberos (GSSAPI), but this cluster does not: set kerberos-keytab and kerberos-principal before its clients move");
        }
        String there = set.getOrDefault("allow.everyone.if.no.acl.found", "false");
        String here = Boolean.toString(context.config().security().allowEveryoneIfNoAclFound());
        if (hasAcls && !there.equalsIgnoreCase(here)) {
            report.warnings()
                    .add(
                            "allow.everyone.if.no.acl.found is %s on the source, and %s in this cluster: give the setting allow-everyone-if-no-acl-found the source's value"
                                    .formatted(
                                            there.isEmpty() ? "set to a hidden value" : there,
                                            here));
        }
        if (hasAcls && set.containsKey("super.users")) {
            report.warnings()
                    .add(
                            "the source's super.users are not copied: add them to the setting super-users");
        }
    }
}
