package io.mlog.storage.journal;

import io.mlog.storage.file.Damage;
import io.mlog.storage.file.DamagedFileException;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.file.UnreadableFileException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries that a start must replay, in the order in which they were written.
 *
 * <p>A round is written only after the previous round is durable. An invalid round is therefore a
 * torn write if no valid round follows, and corruption otherwise. One use, one thread; blocks.
 */
public final class JournalReader {
    private final JournalDirectory directory;
    private final Listener listener;

    /** The address at which the last valid round ends. */
    private long end;

    private @Nullable Damage torn;

    /** Receives what the reader finds. */
    public interface Listener {
        /** An entry that is neither stale nor discarded. */
        void entry(JournalEntry entry) throws IOException;

        /** Rounds are corrupt or missing. The reader continues with the next valid round. */
        void corrupt(Damage damage);

        /** The last round was not written completely, so it was never acknowledged. */
        default void torn(Damage damage) {}

        /** The state file is corrupt or missing. The reader uses its copy, so nothing is lost. */
        default void usesCopy(Damage damage) {}
    }

    public JournalReader(JournalDirectory directory, Listener listener) {
        this.directory = directory;
        this.listener = listener;
    }

    /**
     * Reads the journal.
     *
     * @return its state; null if the state file and its copy are both unusable, which is reported
     */
    public @Nullable JournalState run() throws IOException {
        JournalState state = readState();
        if (state == null) {
            return null;
        }
        readFiles(state);
        if (torn != null) {
            listener.torn(torn);
        }
        return state;
    }

    private @Nullable JournalState readState() throws IOException {
        String file = directory.stateFile().toString();
        Damage damage;
        try {
            return JournalState.read(directory.store(), directory.stateFile());
        } catch (DamagedFileException e) {
            damage = e.damage();
        } catch (NoSuchFileException _) {
            damage = new Damage(file, 0, -1, "this file", "none");
        } catch (UnreadableFileException e) {
            if (usableCopy() == null) {
                throw e; // A later start may be able to read it.
            }
            damage = new Damage(file, 0, -1, "a readable file", "an I/O error");
        }
        JournalState copy = usableCopy();
        if (copy == null) {
            listener.corrupt(damage);
        } else {
            listener.usesCopy(damage);
        }
        return copy;
    }

    /** Release 0.4.0 neither writes nor deletes the copy, so it may be an earlier journal's. */
    private @Nullable JournalState usableCopy() throws IOException {
        JournalState copy = directory.intactState(directory.stateCopy());
        if (copy == null) {
            return null;
        }
        for (int number : directory.numbers()) {
            ByteBuffer first =
                    directory.store().readFirst(directory.file(number), RoundHeader.BYTES);
            RoundHeader round = RoundHeader.read(first, 0);
            if (round != null && round.journalId() != copy.journalId()) {
                return null;
            }
        }
        return copy;
    }

    private void readFiles(JournalState state) throws IOException {
        end = state.head();
        int first = Address.file(end);
        List<Integer> numbers = directory.numbers();
        if (!numbers.contains(first)) {
            listener.corrupt(damage(Address.of(first, 0), "this file", "none"));
        }
        for (int number : numbers) {
            // The other files are spares, unless a whole file before them is corrupt.
            boolean inUse = number <= Address.file(end) + 1;
            if (number >= first && (inUse || startsWithRound(state, number))) {
                readFile(state, number, number == first ? Address.position(state.head()) : 0);
            }
        }
        checkSizes(numbers, first);
    }

    /**
     * Finds a truncation that no later round reveals. All files have one size, except that a crash
     * may have interrupted the creation of the last one before its first use.
     */
    private void checkSizes(List<Integer> numbers, int first) throws IOException {
        int last = Address.file(end);
        long expected = RoundHeader.BLOCK_BYTES;
        for (int number : numbers) {
            if (number >= first) {
                expected = Math.max(expected, sizeOf(number));
            }
        }
        for (int number : numbers) {
            if (number == last || (number == last + 1 && number != numbers.getLast())) {
                long size = sizeOf(number);
                if (size < expected) {
                    listener.corrupt(
                            damage(
                                    Address.of(number, (int) size),
                                    "at least " + expected + " bytes",
                                    size + " bytes"));
                }
            }
        }
    }

    private long sizeOf(int number) throws IOException {
        try (StoreFile file = directory.store().open(directory.file(number), FileStore.Open.READ)) {
            return file.size();
        }
    }

    private boolean startsWithRound(JournalState state, int number) throws IOException {
        ByteBuffer first = directory.store().readFirst(directory.file(number), RoundHeader.BYTES);
        return current(state, first, Address.of(number, 0)) != null;
    }

    private void readFile(JournalState state, int number, int from) throws IOException {
        ByteBuffer file = JournalDirectory.read(directory.store(), directory.file(number));
        for (int at = from; at < file.limit(); ) {
            long address = Address.of(number, at);
            RoundHeader round = current(state, file, address);
            if (round != null && round.isIntact(file, at)) {
                readRound(state, round, file, address);
                at += round.sizeBytes();
            } else {
                if (round != null) {
                    torn = damage(address, "a complete round", "a wrong checksum");
                }
                at += RoundHeader.BLOCK_BYTES;
            }
        }
    }

    /** The header at this address; null unless it was written in the present use of the file. */
    private static @Nullable RoundHeader current(
            JournalState state, ByteBuffer file, long address) {
        RoundHeader round = RoundHeader.read(file, Address.position(address));
        if (round == null || round.journalId() != state.journalId()) {
            return null;
        }
        return round.address() == address ? round : null;
    }

    private void readRound(JournalState state, RoundHeader round, ByteBuffer file, long address)
            throws IOException {
        if (round.previousEnd() != end) {
            listener.corrupt(
                    damage(
                            end,
                            "valid rounds up to position %d of %s"
                                    .formatted(
                                            Address.position(address),
                                            directory.file(Address.file(address)).getFileName()),
                            "corrupt or missing rounds"));
        }
        torn = null;
        end = address + round.sizeBytes();
        List<JournalEntry> entries;
        try {
            entries = JournalEntry.of(round, file, Address.position(address));
        } catch (IllegalArgumentException e) {
            listener.corrupt(damage(address, "valid entries", String.valueOf(e.getMessage())));
            return;
        }
        for (JournalEntry entry : entries) {
            if (!state.discards(entry.name(), entry.roundAddress())) {
                listener.entry(entry);
            }
        }
    }

    private Damage damage(long address, String expected, String found) {
        String file = directory.file(Address.file(address)).toString();
        return new Damage(file, Address.position(address), -1, expected, found);
    }
}
