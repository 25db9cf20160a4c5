package io.mlog.storage.journal;

import io.mlog.storage.file.AppendBuffer;
import io.mlog.storage.file.FileFailure;
import io.mlog.storage.file.PartitionName;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The write-ahead journal of a data directory. Whenever it cannot take a round, logs fsync their
 * own segments instead, so no failure of the journal stops a partition.
 *
 * <pre>
 * phase     format  rounds  next phase
 * absent    1       no      active, after a round was wanted
 * active    2       yes     draining, after a failed write or at a clean stop
 * draining  2       no      absent, when no log needs its entries
 * </pre>
 *
 * <p>A journal that the previous process left behind starts in the phase draining.
 *
 * <p>One thread runs the rounds, one thread runs the {@link JournalCheckpointer}, and any thread
 * may call the other methods. The monitor guards changes of the state file. Rounds never take it.
 */
public final class Journal {
    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);

    /** The smallest size of a journal. */
    public static final int MIN_BYTES = JournalRing.MIN_BYTES;

    private final JournalDirectory directory;
    private final Owner owner;
    private final LiveEntries entries = new LiveEntries();
    private final WritebackQueue writebacks = new WritebackQueue();
    private final LongAdder writtenBytes = new LongAdder();

    /** Whether the directory may have format 2. */
    private volatile boolean present;

    /** Null while the journal is absent, and if its state file is corrupt. */
    private volatile @Nullable JournalState state;

    /** Null unless the journal is active. */
    private volatile @Nullable JournalRing ring;

    private volatile @Nullable AppendBuffer buffer;

    /** The ring of the last round, which has a file open. Owned by the thread of the rounds. */
    private @Nullable JournalRing lastUsed;

    private volatile boolean wanted;
    private volatile Runnable wakeUp = () -> {};
    private boolean corrupt; // guarded by this

    /** What the journal needs from its data directory. All methods block. */
    public interface Owner {
        /** Durably sets the format that keeps older releases from opening the directory. */
        void needsReplay(boolean yes) throws IOException;

        /** Durably writes the present recovery points of all logs. */
        void writeRecoveryPoints() throws IOException;

        /** Bytes that records may still use on the disk. */
        long freeBytes() throws IOException;

        /** A random number. */
        long newJournalId();
    }

    /** A journal that is absent. */
    public Journal(JournalDirectory directory, Owner owner) {
        this.directory = directory;
        this.owner = owner;
    }

    // ---- startup

    /**
     * Takes over the journal of the previous process.
     *
     * @param found null if the state file is corrupt
     * @param isCorrupt whether to keep the files for the operator
     */
    public synchronized void inherit(@Nullable JournalState found, boolean isCorrupt) {
        present = true;
        state = found;
        corrupt = isCorrupt;
    }

    /**
     * Notes the last inherited entry of a partition.
     *
     * @param needed whether the journal must be kept until {@link #recovered} is called
     */
    public void inheritEntries(PartitionName name, long lastRoundAddress, boolean needed) {
        entries.inherited(name, lastRoundAddress, needed);
    }

    /** The partition's inherited entries are durable in its segments. */
    public void recovered(PartitionName name) {
        entries.recovered(name);
    }

    // ---- rounds

    /**
     * Begins a round. Returns null if the journal is absent, draining or full.
     *
     * @param waitingLogs how many logs wait for a flush
     */
    public @Nullable JournalRound begin(int waitingLogs) {
        JournalRing active = ring;
        if (lastUsed != null && lastUsed != active) {
            lastUsed.close();
        }
        lastUsed = active;
        if (active == null) {
            if (!wanted) {
                wanted = true;
                wakeUp.run();
            }
            return null;
        }
        try {
            long address = active.prepareRound();
            return address == JournalRing.FULL
                    ? null
                    : new JournalRound(this, active, address, waitingLogs);
        } catch (IOException e) {
            failed(active, e);
            return null;
        }
    }

    /** Whether {@link #begin} would probably return a round. Any thread. */
    public boolean hasRoom() {
        JournalRing active = ring;
        return active != null && active.nextAddress() != JournalRing.FULL;
    }

    /** Wakes the checkpointer twice for each file. */
    void written(JournalRing active, long previousTail) {
        long bytes = active.bytesAfter(previousTail);
        writtenBytes.add(bytes);
        int half = active.fileBytes() / 2;
        if (Address.position(previousTail) % half + bytes >= half) {
            wakeUp.run();
        }
    }

    /** After a failed write or fsync the content of the files is unknown, so they are given up. */
    void failed(JournalRing active, IOException why) {
        if (ring == active) {
            ring = null;
            LOG.error(
                    "cannot write the journal in {}: {}. Each partition is fsynced separately until a new journal is ready; no acknowledged record is lost",
                    directory.path(),
                    FileFailure.reason(why));
            wakeUp.run();
        }
    }

    /** Measures the disk. If the buffered appends might not fit, no further ones are buffered. */
    boolean hasSpaceForBuffer() {
        AppendBuffer appends = Objects.requireNonNull(buffer);
        boolean fits = hasFreeBytes(appends.maxBytes());
        if (!fits) {
            appends.deferWrites(false);
        }
        return fits;
    }

    boolean hasFreeBytes(long bytes) {
        try {
            return owner.freeBytes() >= bytes;
        } catch (IOException unknown) {
            return false;
        }
    }

    boolean discards(PartitionName name, long roundAddress) {
        JournalState now = state;
        return now != null && now.discards(name, roundAddress);
    }

    // ---- logs

    /** The buffer for small appends; null unless the journal is active. Does not block. */
    public @Nullable AppendBuffer buffer() {
        return ring == null ? null : buffer;
    }

    /** Asks for a call of {@link JournaledLog#startWriteback} soon. Does not block. */
    public void wantsWriteback(JournaledLog log) {
        if (writebacks.add(log)) {
            wakeUp.run();
        }
    }

    /** Whether a start would replay entries for this partition. Does not block. */
    public boolean hasEntries(PartitionName name) {
        return entries.lastRound(name) != null;
    }

    /**
     * Durably ensures that the partition's entries so far are never replayed. The caller has
     * flushed or deleted the log, and adds no entries meanwhile. Blocks.
     */
    public void discard(PartitionName name) throws IOException {
        if (!hasEntries(name)) {
            return;
        }
        synchronized (this) {
            Long last = entries.lastRound(name);
            JournalState now = state;
            if (last != null && now != null) {
                save(now.discarding(name, last));
            }
            entries.discarded(name);
        }
    }

    private void save(JournalState next) throws IOException {
        next.save(directory.store(), directory.path());
        state = next;
    }

    // ---- the checkpointer

    /** Creates the first file, the state and the format, in that order. */
    synchronized void activate(long maxBytes, AppendBuffer appends) throws IOException {
        long journalId = owner.newJournalId();
        JournalRing created = new JournalRing(directory, journalId, maxBytes);
        present = true;
        directory.create();
        while (!created.grow()) {
            // No round can be delayed yet, so the first file is filled without pauses.
        }
        save(new JournalState(journalId, 0, Map.of()));
        owner.needsReplay(true);
        buffer = appends;
        ring = created;
    }

    /** Durably moves the head. All entries before it are durable in their segments. */
    synchronized void moveHead(long head) throws IOException {
        JournalState now = state;
        if (now != null) {
            save(now.withHead(head));
            entries.headMoved(head);
        }
    }

    /**
     * Removes the journal, unless the log of a partition with inherited entries is not recovered
     * yet. No round may follow, and all logs and their recovery points must be flushed.
     *
     * @return whether the journal is absent now
     */
    public synchronized boolean remove() throws IOException {
        if (entries.hasUnrecovered()) {
            return false;
        }
        if (present) {
            ring = null;
            owner.needsReplay(false);
            state = null;
            entries.headMoved(Long.MAX_VALUE);
            if (corrupt && directory.store().isDirectory(directory.path())) {
                LOG.warn("the corrupt journal was moved to {}", directory.setAside());
            }
            corrupt = false;
            directory.delete();
            present = false;
        }
        return true;
    }

    /** Returns whether a round was wanted since the last call. */
    boolean takeWanted() {
        boolean was = wanted;
        wanted = false;
        return was;
    }

    void onWork(Runnable listener) {
        wakeUp = listener;
    }

    /** Whether the journal is active or draining. */
    public boolean isPresent() {
        return present;
    }

    @Nullable JournalRing ring() {
        return ring;
    }

    long head() {
        JournalState now = state;
        return now == null ? 0 : now.head();
    }

    LiveEntries entries() {
        return entries;
    }

    WritebackQueue writebacks() {
        return writebacks;
    }

    Owner owner() {
        return owner;
    }

    // ---- metrics and shutdown

    /** Size of the files of an active journal, otherwise 0. */
    public long sizeBytes() {
        JournalRing active = ring;
        return active == null ? 0 : active.sizeBytes();
    }

    /** How many logs have appends that are not written to their segments yet. */
    public int bufferedLogs() {
        AppendBuffer appends = buffer;
        return appends == null ? 0 : appends.unwrittenFiles();
    }

    /** Bytes of rounds since the start of the process, including padding. */
    public long writtenBytes() {
        return writtenBytes.sum();
    }

    /** Closes the open file. No round may run meanwhile or afterwards. */
    public void close() {
        ring = null;
        if (lastUsed != null) {
            lastUsed.close();
        }
    }
}
