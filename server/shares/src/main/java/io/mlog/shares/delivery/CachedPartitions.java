package io.mlog.shares.delivery;

import io.mlog.services.memory.MemoryKind;
import io.mlog.services.runtime.Timer;
import io.mlog.services.shares.ShareFetchCommand;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link FetchPartitions} of a large fetch for the member's next one, which then visits
 * only the marked partitions. Used by the owner thread.
 */
final class CachedPartitions {
    static final long KEEP_MS = 1_000;

    /** A shorter fetch could end before the mark for an acknowledged record arrives. */
    private static final int MIN_WAIT_MS = 100;

    /** The rest of the share is for requests that are waiting. */
    private static final double MOST_OF_SHARE = 0.5;

    private final DeliveryContext context;
    private final Map<Member, Kept> byMember = new HashMap<>();

    private record Member(String group, String id) {}

    private record Kept(FetchPartitions partitions, Timer.Cancellable expiry) {}

    CachedPartitions(DeliveryContext context) {
        this.context = context;
    }

    /** Any other fetch reads all its partitions once, even those at the end of their logs. */
    static boolean reliesOnMarks(ShareFetchCommand command) {
        return command.partitions().size() > FetchPartitions.UNCOUNTED_PARTITIONS
                && command.maxWaitMs() >= MIN_WAIT_MS;
    }

    /** The partitions of the member's last fetch; null unless this fetch can continue with them. */
    @Nullable FetchPartitions take(ShareFetchCommand command) {
        Kept kept =
                reliesOnMarks(command)
                        ? byMember.remove(new Member(command.group(), command.memberId()))
                        : null;
        if (kept == null) {
            return null;
        }
        kept.expiry.cancel();
        if (!command.opening() && kept.partitions.continueWith(command.partitions())) {
            return kept.partitions;
        }
        kept.partitions.close();
        return null;
    }

    /** Keeps or closes the partitions of a fetch that has ended. */
    void giveBack(ShareFetchCommand command, FetchPartitions partitions) {
        if (!reliesOnMarks(command)
                || partitions.size() < command.partitions().size()
                || !partitions.hasMemoryToWait()
                || context.broker().memory().isAbove(MemoryKind.WAITING_REQUESTS, MOST_OF_SHARE)) {
            partitions.close();
            return;
        }
        // The partition's copy of the group's name is already counted.
        Member member =
                new Member(partitions.at(0).partition.lead().key().group(), command.memberId());
        drop(member);
        byMember.put(member, new Kept(partitions, context.after(KEEP_MS, () -> drop(member))));
    }

    private void drop(Member member) {
        Kept kept = byMember.remove(member);
        if (kept != null) {
            kept.expiry.cancel();
            kept.partitions.close();
        }
    }
}
