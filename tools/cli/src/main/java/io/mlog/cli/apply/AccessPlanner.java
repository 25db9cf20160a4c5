package io.mlog.cli.apply;

import io.mlog.client.AdminClient;
import io.mlog.core.access.AclRules;
import io.mlog.model.Acl;
import io.mlog.model.AddressRange;
import io.mlog.model.Operation;
import io.mlog.model.QuotaEntity;
import io.mlog.model.ResourceType;
import io.mlog.protocol.AlterResources.Change;
import io.mlog.protocol.CheckAccess;
import io.mlog.protocol.ListAcls;
import io.mlog.protocol.ListResources;
import io.mlog.services.AccessDecision;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Plans quotas and ACLs. */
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
                            _ -> plan.removes(file.prefixes().cover(entity)));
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
            if (!file.acls().containsKey(acl) && plan.removes(file.prefixes().cover(acl))) {
                remove.add(acl);
                after.remove(acl);
            }
        }
        List<String> details =
                Stream.concat(
                                add.stream().map(acl -> "+ " + acl),
                                remove.stream().sorted().map(acl -> "- " + acl))
                        .toList();
        if (details.isEmpty()) {
            return;
        }
        if (!listed.inUse()) {
            plan.note("the ACLs have no effect until the brokers run with acls=on");
        }
        plan.add(
                Plan.Stage.ACLS,
                new Plan.Entry(file.lineOf(Manifest.ACLS), '~', "ACLs", details, lockout(after)),
                Change.ofAcls(add, remove));
    }

    /** A warning if the caller could not change the ACLs again. */
    private List<String> lockout(Set<Acl> after) {
        ListResources.Response self =
                admin.listResources(
                        new ListResources.Request(ListResources.Kind.CLUSTER, Optional.empty()));
        Optional<AddressRange> address = AddressRange.parse(self.host());
        String cause =
                admin.checkAccess(
                                new CheckAccess.Request(
                                        self.principal(),
                                        address.map(_ -> self.host()),
                                        Operation.ALTER,
                                        ResourceType.CLUSTER,
                                        ResourceType.CLUSTER_NAME))
                        .cause();
        List<Acl> ofCluster =
                after.stream()
                        .filter(acl -> acl.resourceType() == ResourceType.CLUSTER)
                        .flatMap(acl -> Stream.of(acl, acl.normalized()))
                        .toList();
        boolean dependsOnAcls =
                cause.equals(AccessDecision.Cause.ACL.name())
                        || (cause.equals(AccessDecision.Cause.OPEN_RESOURCE.name())
                                && !ofCluster.isEmpty());
        return dependsOnAcls
                        && !new AclRules(ofCluster)
                                .allow(
                                        new AclRules.Asker(self.principal(), address),
                                        Operation.ALTER,
                                        ResourceType.CLUSTER,
                                        ResourceType.CLUSTER_NAME)
                ? List.of(
                        "you (%s) lose ALTER on the cluster, and cannot undo this change"
                                .formatted(self.principal()))
                : List.of();
    }
}
