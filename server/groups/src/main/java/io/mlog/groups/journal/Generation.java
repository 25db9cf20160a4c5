package io.mlog.groups.journal;

import java.util.List;

/**
 * The state of a classic group in one of its records.
 *
 * @param number of the generation
 * @param protocol the assignment strategy, empty when the group has no members
 * @param leader the member that made the assignment, empty when there is none
 */
public record Generation(int number, String protocol, String leader, List<Member> members) {
    public Generation {
        members = List.copyOf(members);
    }
}
