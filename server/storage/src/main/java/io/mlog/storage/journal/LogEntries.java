package io.mlog.storage.journal;

import io.mlog.storage.file.PartitionName;

/**
 * What the journal knows about the entries of one log. The log keeps this object, so that adding an
 * entry needs no lookup and no lock.
 */
public final class LogEntries {
    final PartitionName name;

    /** The name as each entry begins with it. */
    final byte[] encodedName;

    /** The address of the last round with an entry. */
    volatile long lastRound;

    /** Whether {@link LiveEntries} has the log among those that the next checkpoint flushes. */
    volatile boolean registered;

    public LogEntries(PartitionName name) {
        this.name = name;
        this.encodedName = name.encode().array();
    }

    public boolean isRegistered() {
        return registered;
    }
}
