package io.mlog.console;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingLong;

import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.Principals;
import io.mlog.model.QuotaKey;
import io.mlog.model.ResourceType;
import io.mlog.model.RoleMember;
import io.mlog.model.ScramMechanism;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeSecurity;
import io.mlog.protocol.ExplainAccess;
import io.mlog.protocol.ListAcls;
import io.mlog.protocol.ListQuotas;
import io.mlog.protocol.ListUsers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Users, roles, ACLs and quotas, the brokers' decisions, and their certificates. */
final class SecurityViews {
    private static final int MAX_DENIALS = 100;

    private static final Map<String, Comparator<Acl>> ACL_COLUMNS =
            Map.of(
                    "principal", comparing(Acl::principal),
                    "allow", comparing(Acl::allow),
                    "operation", comparing(acl -> acl.operation().name()),
                    "resource", Comparator.naturalOrder(),
                    "host", comparing(Acl::host));

    private SecurityViews() {}

    record User(String name, List<String> mechanisms) {}

    record Acls(Rows<Acl> acls, boolean inUse) {}

    record Quota(Optional<String> user, Optional<String> clientId, Map<String, Double> limits) {}

    record Denial(String node, boolean trial, DescribeSecurity.Denial denial) {}

    /** A certificate, and the brokers that have it. */
    record Certificate(DescribeSecurity.Certificate certificate, List<String> nodes) {}

    static Rows<User> users(Visit visit, Query query) {
        return Rows.of(
                visit.admin().listUsers().stream()
                        .filter(user -> query.likes(user.name()))
                        .toList(),
                query,
                Map.of("name", comparing(ListUsers.User::name)),
                user ->
                        new User(
                                user.name(),
                                user.mechanisms().stream().map(ScramMechanism::saslName).toList()));
    }

    static Rows<RoleMember> roles(Visit visit, Query query) {
        return Rows.of(
                visit.admin().listRoles().stream()
                        .filter(each -> query.likes(each.role()) || query.likes(each.member()))
                        .filter(each ->
                                query.optional("member").map(each.member()::equals).orElse(true))
                        .toList(),
                query,
                Map.of("role", Comparator.naturalOrder(), "member", comparing(RoleMember::member)),
                member -> member);
    }

    /** A filter that is a user's or a group's principal also finds the ACLs that it inherits. */
    static Acls acls(Visit visit, Query query) {
        Set<String> inherited = inheritedPrincipals(visit, query.optional("like").orElse(""));
        ListAcls.Response all = visit.admin().listAcls();
        List<Acl> shown =
                all.acls().stream()
                        .filter(acl ->
                                query.likes(acl.principal())
                                        || query.likes(acl.name())
                                        || inherited.contains(acl.principal()))
                        .sorted(comparing(Acl::principal).thenComparing(Comparator.naturalOrder()))
                        .toList();
        return new Acls(Rows.of(shown, query, ACL_COLUMNS, acl -> acl), all.inUse());
    }

    private static Set<String> inheritedPrincipals(Visit visit, String principal) {
        if (!Principals.isWellFormed(principal) && !Principals.isGroup(principal)) {
            return Set.of();
        }
        Set<String> inherited = new HashSet<>(Set.of(Acl.ANY_USER));
        for (RoleMember each : visit.admin().listRoles()) {
            if (Principals.normalized(each.member()).equals(Principals.normalized(principal))) {
                inherited.add(Principals.ofRole(each.role()));
            }
        }
        return Set.copyOf(inherited);
    }

    static Rows<Quota> quotas(Visit visit, Query query) {
        Map<String, Comparator<ListQuotas.Quota>> columns = new HashMap<>();
        columns.put("user", comparing(ListQuotas.Quota::entity));
        columns.put("clientId", comparing(quota -> quota.entity().clientId().orElse("")));
        for (QuotaKey key : QuotaKey.values()) {
            columns.put(
                    key.kafkaName(),
                    comparing(quota -> quota.limits().getOrDefault(key, Double.MAX_VALUE)));
        }
        return Rows.of(visit.admin().listQuotas(), query, columns, SecurityViews::quota);
    }

    private static Quota quota(ListQuotas.Quota quota) {
        Map<String, Double> limits = new TreeMap<>();
        quota.limits().forEach((key, value) -> limits.put(key.kafkaName(), value));
        return new Quota(quota.entity().user(), quota.entity().clientId(), limits);
    }

    /** The parameter {@code groups} has a group in each line. */
    static ExplainAccess.Response check(Visit visit, Query query) {
        ResourceType type = query.choice("resourceType", ResourceType.values());
        List<String> groups =
                query.optional("groups").stream()
                        .flatMap(String::lines)
                        .map(String::strip)
                        .filter(group -> !group.isEmpty())
                        .map(group -> Principals.isGroup(group) ? group : Principals.ofGroup(group))
                        .toList();
        return visit.admin()
                .explainAccess(
                        new ExplainAccess.Request(
                                Optional.of(principal(query)),
                                groups,
                                query.optional("host").map(String::strip),
                                query.choice("operation", Operation.values()),
                                type,
                                resourceName(type, query)));
    }

    /** The parameter {@code user}: a user's name, or the principal of a user, a group or a role. */
    static String principal(Query query) {
        String user = query.text("user");
        return Principals.isPrincipal(user) ? user : Principals.ofUser(user);
    }

    static String resourceName(ResourceType type, Query query) {
        return type == ResourceType.CLUSTER ? ResourceType.CLUSTER_NAME : query.text("name");
    }

    /** The most recent of all brokers, by the minute, so that repeated denials keep their rows. */
    static Reported<Denial> denials(Visit visit) {
        Map<String, DescribeSecurity.Response> reports = visit.inspect().security();
        List<Denial> all = new ArrayList<>();
        reports.forEach((node, report) ->
                report.denials()
                        .forEach(each ->
                                all.add(new Denial(node, report.acls().equals("trial"), each))));
        return Reported.by(
                visit,
                reports.keySet(),
                all.stream()
                        .sorted(
                                comparingLong((Denial each) -> -each.denial.lastMs() / 60_000)
                                        .thenComparing(each -> each.denial.principal())
                                        .thenComparing(each -> each.denial.name())
                                        .thenComparing(each -> each.denial.operation()))
                        .limit(MAX_DENIALS)
                        .toList());
    }

    /** Those that expire first come first. */
    static Reported<Certificate> certificates(Visit visit) {
        Map<String, DescribeSecurity.Response> reports = visit.inspect().security();
        Map<DescribeSecurity.Certificate, List<String>> nodes = new LinkedHashMap<>();
        reports.forEach((node, report) ->
                report.certificates()
                        .forEach(each ->
                                nodes.computeIfAbsent(each, _ -> new ArrayList<>()).add(node)));
        return Reported.by(
                visit,
                reports.keySet(),
                nodes.entrySet().stream()
                        .map(each ->
                                new Certificate(
                                        each.getKey(), each.getValue().stream().sorted().toList()))
                        .sorted(comparingLong(each -> each.certificate.expiresMs()))
                        .toList());
    }

    /** Rows that each broker reports of itself, and the brokers that did not respond. */
    record Reported<T>(List<T> rows, List<String> silent) {
        static <T> Reported<T> by(Visit visit, Set<String> responded, List<T> rows) {
            return new Reported<>(
                    rows,
                    visit.admin().describeCluster().nodes().stream()
                            .map(DescribeCluster.Node::id)
                            .filter(node -> !responded.contains(node))
                            .toList());
        }
    }
}
