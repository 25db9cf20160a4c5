package io.mlog.core.access;

import io.mlog.model.Acl;
import io.mlog.model.Principals;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.model.RoleMember;
import io.mlog.model.ScramMechanism;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The users, ACLs, quotas and roles of a cluster at one moment. Immutable; no inner map is empty.
 */
public record AccessImage(
        Map<String, Map<ScramMechanism, Credential>> users,
        Set<Acl> acls,
        Map<QuotaEntity, Map<QuotaKey, Double>> quotas,
        Set<RoleMember> members) {
    /** None of them. */
    public static final AccessImage EMPTY = new AccessImage(Map.of(), Set.of(), Map.of(), Set.of());

    /** This image with other users. */
    public AccessImage withUsers(Map<String, Map<ScramMechanism, Credential>> others) {
        return new AccessImage(others, acls, quotas, members);
    }

    /** The credentials of a user; none for an unknown one. */
    public Map<ScramMechanism, Credential> credentials(String user) {
        return users.getOrDefault(user, Map.of());
    }

    /**
     * The memberships that end when the user with this principal is deleted. The user's own ACLs
     * are kept, so a role that denies something stays if it may restrict what they allow.
     */
    public List<RoleMember> membershipsToEnd(String principal) {
        return members.stream()
                .filter(each -> each.member().equals(principal))
                .filter(each ->
                        !(hasAcl(principal, true) && hasAcl(Principals.ofRole(each.role()), false)))
                .toList();
    }

    private boolean hasAcl(String principal, boolean allow) {
        return acls.stream()
                .anyMatch(acl -> acl.allow() == allow && acl.principal().equals(principal));
    }

    /** The image after these edits, in their order. Its ACLs and members are sorted. */
    public AccessImage with(List<AccessEdit> edits) {
        var newUsers = new HashMap<>(users);
        var newQuotas = new HashMap<>(quotas);
        SortedSet<Acl> newAcls = new TreeSet<>(acls);
        SortedSet<RoleMember> newMembers = new TreeSet<>(members);
        for (AccessEdit edit : edits) {
            switch (edit) {
                case AccessEdit.AddAcl(var acl) -> newAcls.add(acl);
                case AccessEdit.RemoveAcl(var acl) -> newAcls.remove(acl);
                case AccessEdit.AddMember(var member) -> newMembers.add(member);
                case AccessEdit.RemoveMember(var member) -> newMembers.remove(member);
                case AccessEdit.SetCredential(var user, var credential) ->
                        change(newUsers, user, its -> its.put(credential.mechanism(), credential));
                case AccessEdit.RemoveCredential(var user, var mechanism) ->
                        change(newUsers, user, its -> its.remove(mechanism));
                case AccessEdit.SetQuota(var entity, var key, var value) ->
                        change(newQuotas, entity, its -> its.put(key, value));
                case AccessEdit.RemoveQuota(var entity, var key) ->
                        change(newQuotas, entity, its -> its.remove(key));
            }
        }
        return new AccessImage(
                Collections.unmodifiableMap(newUsers),
                Collections.unmodifiableSortedSet(newAcls),
                Collections.unmodifiableMap(newQuotas),
                Collections.unmodifiableSortedSet(newMembers));
    }

    /** The edits that make this image from the empty one, in the same order on every node. */
    public List<AccessEdit> asEdits() {
        List<AccessEdit> edits = new ArrayList<>();
        new TreeMap<>(users)
                .forEach((user, its) ->
                        its.values()
                                .forEach(each ->
                                        edits.add(new AccessEdit.SetCredential(user, each))));
        members.forEach(member -> edits.add(new AccessEdit.AddMember(member)));
        acls.forEach(acl -> edits.add(new AccessEdit.AddAcl(acl)));
        new TreeMap<>(quotas)
                .forEach((entity, its) ->
                        its.forEach((key, value) ->
                                edits.add(new AccessEdit.SetQuota(entity, key, value))));
        return edits;
    }

    private static <O, K extends Comparable<K>, V> void change(
            Map<O, Map<K, V>> all, O owner, Consumer<Map<K, V>> change) {
        Map<K, V> its = new TreeMap<>(all.getOrDefault(owner, Map.of()));
        change.accept(its);
        if (its.isEmpty()) {
            all.remove(owner);
        } else {
            all.put(owner, Collections.unmodifiableMap(its));
        }
    }
}
