package io.mlog.cli.apply;

import io.mlog.client.AdminClient;
import io.mlog.core.access.AclRules;
import io.mlog.core.access.UserGroups;
import io.mlog.model.Acl;
import io.mlog.model.AddressRange;
import io.mlog.model.Operation;
import io.mlog.model.QuotaEntity;
import io.mlog.model.ResourceType;
import io.mlog.model.RoleMember;
import io.mlog.protocol.AlterResources.Change;
import io.mlog.protocol.AlterRoles;
import io.mlog.protocol.ExplainAccess;
import io.mlog.protocol.ListAcls;
import io.mlog.protocol.ListResources;
import io.mlog.services.security.AccessDecision;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Plans quotas, roles and ACLs. */
record AccessPlanner(Manifest file, Plan plan, AdminClient admin) {
    void planQuotas() {
        Map<QuotaEntity, Map<String, String>> present = new TreeMap<>();
        file.quotas().keySet().forEach(entity -> present.put(entity, Map.of()));
        admin.listQuotas()
                .forEach(quota ->
                        present.put(quota.entity(), ConfigValues.ofQuotas(quota.limits())));
        Manifest.Configured absent =
                new Manifest.Configured(file.lineOf(Manifest.QUOTAS), Map.of());
        present.forEach((entity, limits) -> {
            Manifest.Configured wanted = file.quotas().getOrDefault(entity, absent);
            ConfigDiff diff =
                    ConfigDiff.of(
                            limits,
                            wanted.configs(),
                            _ -> plan.removes(file.prefixes(Manifest.QUOTAS).cover(entity)));
            if (!diff.edits().isEmpty()) {
                plan.add(
                        Plan.Stage.QUOTAS,
                        new Plan.Entry(
                                wanted.line(),
                                diff.sign(),
                                "quota of " + entity,
                                diff.lines(),
                                List.of()),
                        Change.ofQuota(entity, diff.edits()));
            }
        });
    }

    /**
     * Roles change in one step with the ACLs, because either can take permissions from the caller.
     */
    void planAcls() {
        ListAcls.Response listed = admin.listAcls();
        Set<Acl> after = new TreeSet<>(listed.acls());
        List<Acl> add = new ArrayList<>();
        List<Acl> remove = new ArrayList<>();
        Set<String> principals = new HashSet<>();
        file.acls()
                .forEach((acl, line) -> {
                    if (after.add(acl)) {
                        add.add(acl);
                        // The broker checks the spelling of each principal, and this gives its
                        // error a line.
                        if (principals.add(acl.principal())) {
                            plan.check(line, "ACL", Change.ofAcls(List.of(acl), List.of()));
                        }
                    }
                });
        for (Acl acl : listed.acls()) {
            if (file.declares(Manifest.ACLS)
                    && !file.acls().containsKey(acl)
                    && plan.removes(file.prefixes(Manifest.ACLS).cover(acl))) {
                remove.add(acl);
                after.remove(acl);
            }
        }
        List<RoleMember> members = admin.listRoles();
        Set<RoleMember> membersAfter = new TreeSet<>(members);
        List<RoleMember> joining =
                file.members().keySet().stream()
                        .filter(member -> !membersAfter.contains(member))
                        .toList();
        List<RoleMember> leaving =
                members.stream()
                        .filter(each ->
                                file.declares(Manifest.ROLES) && !file.members().containsKey(each))
                        .filter(each ->
                                plan.removes(file.prefixes(Manifest.ROLES).cover(each.role())))
                        .toList();
        membersAfter.addAll(joining);
        leaving.forEach(membersAfter::remove);
        List<String> details =
                Stream.of(
                                lines("+ ", joining),
                                lines("- ", leaving),
                                lines("+ ", add),
                                lines("- ", remove.stream().sorted().toList()))
                        .flatMap(List::stream)
                        .toList();
        if (details.isEmpty()) {
            return;
        }
        if (!listed.inUse()) {
            plan.note("the ACLs have no effect until the brokers run with acls=on");
        }
        List<String> warnings = lockout(after, membersAfter);
        if (joining.isEmpty() && leaving.isEmpty()) {
            plan.add(
                    Plan.Stage.ACLS,
                    new Plan.Entry(file.lineOf(Manifest.ACLS), '~', "ACLs", details, warnings),
                    Change.ofAcls(add, remove));
            return;
        }
        int line = file.lineOf(Manifest.ROLES);
        plan.problems()
                .check(
                        line,
                        () ->
                                admin.alterRoles(
                                        new AlterRoles.Request(
                                                joining, leaving, List.of(), List.of(), true)));
        plan.check(file.lineOf(Manifest.ACLS), "ACLs", Change.ofAcls(add, remove));
        plan.add(
                Plan.Stage.ACLS,
                new Plan.Entry(line, '~', "roles and ACLs", details, warnings),
                () ->
                        admin.alterRoles(
                                new AlterRoles.Request(joining, leaving, add, remove, false)));
    }

    private static List<String> lines(String sign, List<?> entries) {
        return entries.stream().map(entry -> sign + entry).toList();
    }

    /** A warning if the caller could not change the ACLs again. */
    private List<String> lockout(Set<Acl> after, Set<RoleMember> members) {
        ListResources.Response self =
                admin.listResources(
                        new ListResources.Request(ListResources.Kind.CLUSTER, Optional.empty()));
        Optional<AddressRange> address = AddressRange.parse(self.host());
        List<String> groups = admin.describeCaller().groups();
        String cause =
                admin.explainAccess(
                                new ExplainAccess.Request(
                                        Optional.of(self.principal()),
                                        groups,
                                        address.map(_ -> self.host()),
                                        Operation.ALTER,
                                        ResourceType.CLUSTER,
                                        ResourceType.CLUSTER_NAME))
                        .cause();
        List<Acl> ofCluster =
                after.stream().filter(acl -> acl.resourceType() == ResourceType.CLUSTER).toList();
        boolean dependsOnAcls = cause.equals(AccessDecision.Cause.ACL.name());
        AclRules rules = new AclRules(ofCluster, members);
        return dependsOnAcls
                        && !rules.allow(
                                rules.asker(UserGroups.of(self.principal(), groups), address),
                                Operation.ALTER,
                                ResourceType.CLUSTER,
                                ResourceType.CLUSTER_NAME)
                ? List.of(
                        "you (%s) lose ALTER on the cluster, and cannot undo this change"
                                .formatted(self.principal()))
                : List.of();
    }
}
