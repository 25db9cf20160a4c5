package io.mlog.core.access;

import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/**
 * A principal with the groups that its token names.
 *
 * @param groups as {@code Group:NAME}; sorted and distinct if {@link #of(String, Collection)} made
 *     them
 */
public record UserGroups(String principal, List<String> groups) {
    /** A principal without groups. */
    public static UserGroups of(String principal) {
        return new UserGroups(principal, List.of());
    }

    public static UserGroups of(String principal, Collection<String> groups) {
        return new UserGroups(principal, List.copyOf(new TreeSet<>(groups)));
    }
}
