package io.mlog.storage.journal;

import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.DamagedFileException;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.file.UnreadableFileException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** The directory {@code journal} of a data directory, and the names of its files. Blocks. */
public record JournalDirectory(FileStore store, Path root) {
    public static final String NAME = "journal";
    public static final String ENDING = ".journal";

    /** No journal file is larger, so a reader can keep one in memory. */
    static final int MAX_FILE_BYTES = 4 << 20;

    /** Largest read or write with a heap buffer. */
    static final int WINDOW_BYTES = 256 << 10;

    private static final int DIGITS = 10;
    private static final String UNREPLAYED = "unreplayed";

    public Path path() {
        return root.resolve(NAME);
    }

    public Path stateFile() {
        return path().resolve(JournalState.FILE);
    }

    Path stateCopy() {
        return path().resolve(JournalState.COPY);
    }

    /**
     * Makes the state that a crash left durable, and its copy equal to it. An older copy would
     * replay discarded entries, so the copy is deleted if it cannot be written.
     */
    public void settleState() throws IOException {
        CheckedFile.completeReplace(store, stateFile(), FileKind.JOURNAL_STATE);
        JournalState state = intactState(stateFile());
        if (state != null && !state.equals(intactState(stateCopy()))) {
            try {
                state.saveCopy(store, path());
            } catch (IOException _) {
                store.delete(stateCopy());
            }
        }
        store.syncDirectory(path());
    }

    /** Null if the file is missing, corrupt or unreadable. */
    @Nullable JournalState intactState(Path file) throws IOException {
        try {
            return JournalState.read(store, file);
        } catch (NoSuchFileException | DamagedFileException | UnreadableFileException _) {
            return null;
        }
    }

    Path file(int number) {
        String digits = Integer.toString(number);
        return path().resolve("0".repeat(DIGITS - digits.length()) + digits + ENDING);
    }

    /** The number in the name of a journal file; empty for any other name. */
    public static OptionalInt number(Path file) {
        String name = String.valueOf(file.getFileName());
        if (name.length() != DIGITS + ENDING.length() || !name.endsWith(ENDING)) {
            return OptionalInt.empty();
        }
        try {
            int number = Integer.parseInt(name, 0, DIGITS, 10);
            return number < 0 ? OptionalInt.empty() : OptionalInt.of(number);
        } catch (NumberFormatException other) {
            return OptionalInt.empty();
        }
    }

    /** The numbers of the journal files, in ascending order. */
    List<Integer> numbers() throws IOException {
        return store.list(path()).stream()
                .flatMapToInt(file -> number(file).stream())
                .sorted()
                .boxed()
                .toList();
    }

    /** The content of a journal file. */
    public static ByteBuffer read(FileStore store, Path path) throws IOException {
        try (StoreFile file = store.open(path, FileStore.Open.READ)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), MAX_FILE_BYTES));
            // The JDK copies each read through a native buffer of that size, and keeps the buffer.
            for (int at = 0; at < bytes.capacity(); at += WINDOW_BYTES) {
                file.read(bytes.slice(at, Math.min(WINDOW_BYTES, bytes.capacity() - at)), at);
            }
            return bytes;
        }
    }

    /** Creates the directory durably, without any files of an earlier journal. */
    void create() throws IOException {
        if (store.exists(path()) && !store.isDirectory(path())) {
            // A file system repair can turn a directory that was being created into a file.
            setAside();
        }
        delete();
        store.createDirectories(path());
        store.syncDirectory(root);
    }

    /** Whether release 0.4.0 has noted that it skipped records which only the journal has. */
    public boolean isUnreplayed() {
        return store.exists(path().resolve(UNREPLAYED));
    }

    /**
     * Deletes the journal's files, and the directory unless it contains other files. An unreplayed
     * journal is set aside instead.
     */
    public void delete() throws IOException {
        if (!store.isDirectory(path())) {
            return;
        }
        if (isUnreplayed()) {
            setAside();
            return;
        }
        store.delete(path().resolve(JournalState.COPY + CheckedFile.TEMPORARY));
        store.delete(stateCopy());
        store.delete(path().resolve(JournalState.FILE + CheckedFile.TEMPORARY));
        store.delete(stateFile());
        store.syncDirectory(path());
        for (int number : numbers()) {
            store.delete(file(number));
        }
        if (store.list(path()).isEmpty()) {
            store.delete(path());
        }
    }

    /** Frees the space of the files after the one that contains this address. */
    public void deleteAfter(long address) throws IOException {
        for (int number : numbers()) {
            if (number > Address.file(address)) {
                store.delete(file(number));
            }
        }
    }

    /** Renames the directory, so that it is kept but not used. Returns the new name. */
    Path setAside() throws IOException {
        Path target;
        int number = 0;
        do {
            target = root.resolve(NAME + ".corrupt." + number++);
        } while (store.exists(target));
        store.rename(path(), target);
        store.syncDirectory(root);
        return target;
    }
}
