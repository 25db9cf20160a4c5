package io.mlog.console;

import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.model.ResourceType;
import io.mlog.model.RoleMember;
import io.mlog.services.text.Unit;
import java.math.BigDecimal;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * What the dialogs about users, roles, ACLs and quotas do. The brokers check values and
 * permissions.
 */
final class SecurityCommands {
    private SecurityCommands() {}

    /** The password is the body, so that it appears in no URL. */
    static boolean setUser(Visit visit, Query query) {
        if (query.request().text().isEmpty()) {
            throw Query.refusal("the password is empty");
        }
        return visit.admin().setUser(query.text("user"), query.request().text());
    }

    static boolean deleteUser(Visit visit, Query query) {
        visit.admin().deleteUser(query.text("user"));
        return true;
    }

    static boolean addMember(Visit visit, Query query) {
        return visit.admin().alterRoles(member(query), List.of()).inUse();
    }

    static boolean removeMember(Visit visit, Query query) {
        return visit.admin().alterRoles(List.of(), member(query)).inUse();
    }

    private static List<RoleMember> member(Query query) {
        return List.of(new RoleMember(query.text("role"), SecurityViews.principal(query)));
    }

    static boolean addAcls(Visit visit, Query query) {
        List<Acl> acls = acls(query);
        for (Acl acl : acls) {
            if (acl.name().endsWith(Acl.ANY) && (acl.prefixed() || !acl.name().equals(Acl.ANY))) {
                throw Query.refusal(
                        "invalid wildcard in '%s': use '*' alone for all names, or a prefix without '*'"
                                .formatted(acl.name()));
            }
        }
        return visit.admin().alterAcls(acls, List.of()).inUse();
    }

    static boolean removeAcls(Visit visit, Query query) {
        return visit.admin().alterAcls(List.of(), acls(query)).inUse();
    }

    /** One ACL for each of the comma-separated operations. */
    private static List<Acl> acls(Query query) {
        ResourceType type = query.choice("resourceType", ResourceType.values());
        return query.choices("operation", Operation.values()).stream()
                .map(operation ->
                        new Acl(
                                type,
                                SecurityViews.resourceName(type, query),
                                query.flag("prefixed"),
                                SecurityViews.principal(query),
                                query.optional("host").map(String::strip).orElse(Acl.ANY),
                                operation,
                                !query.flag("deny")))
                .toList();
    }

    /**
     * Sets the limits that are parameters, and removes those that the parameter {@code remove}
     * lists.
     */
    static boolean changeQuota(Visit visit, Query query) {
        Map<QuotaKey, Double> set = new EnumMap<>(QuotaKey.class);
        for (QuotaKey key : QuotaKey.values()) {
            query.optional(key.kafkaName()).ifPresent(text -> set.put(key, limit(key, text)));
        }
        List<QuotaKey> remove =
                query.flag("remove") ? query.choices("remove", QuotaKey.values()) : List.of();
        visit.admin()
                .alterQuota(
                        new QuotaEntity(query.optional("user"), query.optional("clientId")),
                        set,
                        remove);
        return true;
    }

    private static double limit(QuotaKey key, String text) {
        try {
            return new BigDecimal(Unit.plain(key.kafkaName(), text.strip())).doubleValue();
        } catch (NumberFormatException e) {
            throw Query.refusal(
                    "invalid value '%s' for '%s': expected a number"
                            .formatted(text, key.kafkaName()));
        }
    }
}
