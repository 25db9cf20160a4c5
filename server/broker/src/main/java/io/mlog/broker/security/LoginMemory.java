package io.mlog.broker.security;

import io.mlog.core.access.UserGroups;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts the groups and refresh tokens that connections and console sessions keep. Equal lists of
 * groups are stored and counted once. They may use half of the share of waiting requests. Guarded
 * by its monitor.
 */
final class LoginMemory {
    private static final MemoryKind KIND = MemoryKind.WAITING_REQUESTS;
    private static final int TEXT_BYTES = 56;

    /** Each holder indexes those of its groups that ACLs name. */
    private static final int INDEX_BYTES = 16;

    private final MemoryBudget memory;
    private final Map<List<String>, Shared> lists = new HashMap<>();
    private long usedBytes;

    private record Shared(List<String> groups, int holders) {}

    /** A user whose memory is counted until {@link #release} gets this value, once. */
    record Held(UserGroups user, long ownBytes) {}

    LoginMemory(MemoryBudget memory) {
        this.memory = memory;
    }

    /**
     * Returns the user with the shared list of groups, and then releases {@code replaced}.
     *
     * @throws MlogException REQUEST_TIMED_OUT if the memory is used up
     */
    synchronized Held hold(UserGroups user, int tokenChars, @Nullable Held replaced) {
        Shared shared = lists.getOrDefault(user.groups(), new Shared(user.groups(), 0));
        long ownBytes = 2L * tokenChars + (long) INDEX_BYTES * user.groups().size();
        long bytes = ownBytes + (shared.holders == 0 ? bytesOf(shared.groups) : 0);
        long limitBytes = memory.shareBytes(KIND) / 2;
        if (usedBytes + bytes - (replaced == null ? 0 : replaced.ownBytes) > limitBytes) {
            throw new Exchange.Undecided(
                            "the groups and tokens of the authenticated clients use their whole memory of %d bytes: make the provider send fewer groups, or raise MLOG_HEAP"
                                    .formatted(limitBytes))
                    .retriableError();
        }
        add(bytes);
        lists.put(shared.groups, new Shared(shared.groups, shared.holders + 1));
        if (replaced != null) {
            release(replaced);
        }
        return new Held(new UserGroups(user.principal(), shared.groups), ownBytes);
    }

    synchronized void release(Held held) {
        List<String> groups = held.user.groups();
        Shared left =
                lists.computeIfPresent(
                        groups,
                        (_, shared) ->
                                shared.holders == 1
                                        ? null
                                        : new Shared(shared.groups, shared.holders - 1));
        add(-held.ownBytes - (left == null ? bytesOf(groups) : 0));
    }

    private void add(long bytes) {
        usedBytes += bytes;
        memory.add(KIND, bytes);
    }

    private static long bytesOf(List<String> groups) {
        return groups.stream().mapToLong(group -> TEXT_BYTES + 2L * group.length()).sum();
    }
}
