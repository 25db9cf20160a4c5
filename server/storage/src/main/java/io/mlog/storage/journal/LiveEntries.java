package io.mlog.storage.journal;

import io.mlog.storage.file.PartitionName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that have entries which a start would replay, and the logs that still need those
 * entries. Any thread; never blocks on the disk.
 */
final class LiveEntries {
    /** For each partition, the address of the last round with an entry for it. */
    private final Map<PartitionName, Long> lastRounds = new HashMap<>();

    /** Logs with entries that no checkpoint has taken care of yet. */
    private final Set<JournaledLog> unflushed = new LinkedHashSet<>();

    /** Partitions with entries of the previous process, whose logs are not recovered yet. */
    private final Set<PartitionName> unrecovered = new HashSet<>();

    synchronized void added(JournaledLog log, long roundAddress) {
        lastRounds.put(log.name(), roundAddress);
        unflushed.add(log);
    }

    synchronized void inherited(PartitionName name, long roundAddress, boolean needed) {
        lastRounds.put(name, roundAddress);
        if (needed) {
            unrecovered.add(name);
        }
    }

    synchronized void recovered(PartitionName name) {
        unrecovered.remove(name);
    }

    synchronized boolean hasUnrecovered() {
        return !unrecovered.isEmpty();
    }

    /** Null if a start would replay nothing for this partition. */
    synchronized @Nullable Long lastRound(PartitionName name) {
        return lastRounds.get(name);
    }

    synchronized void discarded(PartitionName name) {
        lastRounds.remove(name);
    }

    /** The rounds below this address are no longer replayed. */
    synchronized void headMoved(long head) {
        lastRounds.values().removeIf(address -> address < head);
    }

    synchronized int unflushedCount() {
        return unflushed.size();
    }

    /** Hands the unflushed logs over to a checkpoint. */
    synchronized List<JournaledLog> takeUnflushed() {
        List<JournaledLog> taken = List.copyOf(unflushed);
        unflushed.clear();
        return taken;
    }

    /** Takes back a log that a checkpoint has not flushed. */
    synchronized void stillUnflushed(JournaledLog log) {
        unflushed.add(log);
    }
}
