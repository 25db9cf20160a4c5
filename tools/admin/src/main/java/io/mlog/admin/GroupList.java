package io.mlog.admin;

import java.util.List;

/**
 * Something about each group that the coordinators have listed.
 *
 * @param gaps sentences that say why groups may be missing; empty if the list is complete
 */
public record GroupList<T>(List<T> groups, List<String> gaps) {
    public GroupList {
        groups = List.copyOf(groups);
        gaps = List.copyOf(gaps);
    }
}
