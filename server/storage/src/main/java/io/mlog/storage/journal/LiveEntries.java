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
    /** The partitions whose last entry is after the head. */
    private final Map<PartitionName, LogEntries> live = new HashMap<>();

    /** Logs with entries that no checkpoint has taken care of yet. */
    private final Set<JournaledLog> unflushed = new LinkedHashSet<>();

    /** Partitions with entries of the previous process, whose logs are not recovered yet. */
    private final Set<PartitionName> unrecovered = new HashSet<>();

    /** Takes the monitor only for a log's first entry after a checkpoint has taken the log. */
    void added(JournaledLog log, long roundAddress) {
        LogEntries entries = log.entries();
        entries.lastRound = roundAddress;
        if (!entries.registered) {
            synchronized (this) {
                entries.registered = true;
                live.put(entries.name, entries);
                unflushed.add(log);
            }
        }
    }

    synchronized void inherited(PartitionName name, long roundAddress, boolean needed) {
        LogEntries entries = new LogEntries(name);
        entries.lastRound = roundAddress;
        live.put(name, entries);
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
        LogEntries entries = live.get(name);
        return entries == null ? null : entries.lastRound;
    }

    synchronized void discarded(PartitionName name) {
        LogEntries entries = live.remove(name);
        if (entries != null) {
            entries.registered = false;
        }
    }

    /** The rounds below this address are no longer replayed. */
    synchronized void headMoved(long head) {
        List<LogEntries> passed =
                live.values().stream().filter(entries -> entries.lastRound < head).toList();
        passed.forEach(entries -> discarded(entries.name));
    }

    synchronized int unflushedCount() {
        return unflushed.size();
    }

    /** Hands the unflushed logs over to a checkpoint. */
    synchronized List<JournaledLog> takeUnflushed() {
        List<JournaledLog> taken = List.copyOf(unflushed);
        unflushed.clear();
        taken.forEach(log -> log.entries().registered = false);
        return taken;
    }

    /** Takes back a log that a checkpoint has not flushed. */
    synchronized void stillUnflushed(JournaledLog log) {
        unflushed.add(log);
    }
}
