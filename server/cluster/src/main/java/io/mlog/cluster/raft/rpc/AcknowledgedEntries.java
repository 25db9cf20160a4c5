package io.mlog.cluster.raft.rpc;

import static io.mlog.cluster.raft.files.DurableIndex.NO_ENTRY;

import io.mlog.cluster.raft.files.DurableIndex;
import io.mlog.cluster.raft.files.DurableIndex.State;
import io.mlog.cluster.raft.files.DurableIndexFile;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Which entries this node and the other voters have acknowledged, and whether this node still has
 * its own. Keeps the {@link DurableIndex} up to date. Guarded by the monitor of the {@link
 * VoteGuard}.
 */
final class AcknowledgedEntries {
    private final int self;
    private final DurableIndexFile file;
    private final Map<Integer, TermIndex> voters;

    /** The last durable entry of the log. */
    private TermIndex flushed;

    /** The last entry that was acknowledged before a loss; not after {@link #flushed} otherwise. */
    private TermIndex required;

    private TermIndex committed;
    private boolean overruled;
    private boolean changed;

    AcknowledgedEntries(
            ByteString self, DurableIndexFile file, DurableIndex stored, TermIndex flushed) {
        this.self = GuardFields.crc(self);
        this.file = file;
        this.voters = new HashMap<>(stored.voters());
        this.flushed = flushed;
        this.required = stored.durable();
        this.committed = stored.committed();
    }

    /**
     * Whether a log that ends with {@code last} has lost entries that its voter had reported. An
     * entry of a later term shows that a later leader has brought the log up to date.
     */
    static boolean lacks(TermIndex last, TermIndex reported) {
        return last.getIndex() < reported.getIndex() && last.getTerm() <= reported.getTerm();
    }

    /** Whether this node has every entry that it is known to have acknowledged. */
    boolean isComplete() {
        return !overruled
                && flushed.compareTo(required) >= 0
                && !lacks(flushed, voters.getOrDefault(self, NO_ENTRY));
    }

    TermIndex flushed() {
        return flushed;
    }

    TermIndex committed() {
        return committed;
    }

    TermIndex reportedBy(ByteString voter) {
        return voters.getOrDefault(GuardFields.crc(voter), NO_ENTRY);
    }

    void flushedTo(TermIndex entry) {
        if (entry.compareTo(flushed) > 0) {
            flushed = entry;
            changed = true;
        }
    }

    void committedTo(TermIndex entry) {
        if (entry.getIndex() > committed.getIndex()) {
            committed = entry;
            changed = true;
        }
    }

    void reported(ByteString voter, TermIndex reported) {
        if (reported.getIndex() <= reportedBy(voter).getIndex()) {
            return;
        }
        voters.put(GuardFields.crc(voter), reported);
        changed = true;
        if (voters.size() > DurableIndex.MAX_VOTERS) {
            // Former voters have the oldest reports.
            voters.values().remove(Collections.min(voters.values(), Comparator.naturalOrder()));
        }
    }

    /** The entries after {@code kept} are about to be replaced; durable when this returns. */
    void truncating(TermIndex kept) throws IOException {
        if (flushed.compareTo(required) >= 0) {
            required = NO_ENTRY;
        }
        if (kept.compareTo(flushed) < 0) {
            flushed = kept;
        }
        file.writeDurably(index(false));
    }

    /** The log must be replaced by that of the term's leader; durable when this returns. */
    void overruledIn(long term) throws IOException {
        overruled = true;
        required = TermIndex.valueOf(term, 0);
        file.writeDurably(index(false));
    }

    boolean isOverruled() {
        return overruled;
    }

    /** Marks the log as open, so that a torn write is recognized; durable when this returns. */
    void open() throws IOException {
        file.writeDurably(index(false));
    }

    /** Writes what has changed, without an fsync. */
    void record() {
        if (changed) {
            changed = false;
            file.write(index(false));
        }
    }

    void close() {
        file.write(index(true));
        file.close();
    }

    private DurableIndex index(boolean closed) {
        if (overruled) {
            return new DurableIndex(State.OVERRULED, closed, required, committed, Map.of());
        }
        return new DurableIndex(
                isComplete() ? State.COMPLETE : State.INCOMPLETE,
                closed,
                flushed.compareTo(required) >= 0 ? flushed : required,
                committed,
                voters);
    }
}
