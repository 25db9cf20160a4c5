package io.mlog.systemtests.disk;

import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.file.UnreadableFileException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Real files on a disk that fails while it is in use, and recovers, as a test says by a word in a
 * file beside the data directory. Any thread; a disk that stalls keeps whoever forces waiting.
 */
public final class FailingFileStore extends OverRealFiles {
    private static final long LOOK_MS = 20;

    /** How the disk is. */
    public enum State {
        SOUND,
        /** There is no space left for anything. */
        FULL,
        /** What is written stays in memory, and no force comes to its end. */
        STALLED,
        /** Every force takes two seconds. */
        SLOW,
        /** The system has made it read-only after an error. */
        READ_ONLY
    }

    private final Path word;
    private final Path unreadable;

    FailingFileStore(Path dataDir) {
        this.word = wordOf(dataDir);
        this.unreadable = unreadableOf(dataDir);
    }

    private static Path unreadableOf(Path dataDir) {
        return dataDir.resolveSibling(dataDir.getFileName() + ".unreadable");
    }

    /** Lets every read of this file fail, also after a rename. A hard link reserves its inode. */
    public static void makeUnreadable(Path dataDir, Path file) throws IOException {
        Files.createLink(Files.createDirectories(unreadableOf(dataDir)).resolve(inode(file)), file);
    }

    private static String inode(Path file) throws IOException {
        return Files.getAttribute(file, "unix:ino").toString();
    }

    private static Path wordOf(Path dataDir) {
        return dataDir.resolveSibling(dataDir.getFileName() + ".disk");
    }

    /** Puts the disk below a data directory into that state. */
    public static void become(Path dataDir, State state) throws IOException {
        Files.writeString(wordOf(dataDir), state.name());
    }

    private State state() {
        try {
            String found = Files.readString(word).strip();
            return found.isEmpty() ? State.SOUND : State.valueOf(found.toUpperCase(Locale.ROOT));
        } catch (NoSuchFileException neverSaid) {
            return State.SOUND;
        } catch (IOException e) {
            throw new IllegalStateException(word + " cannot be read", e);
        }
    }

    private void change(Path path) throws IOException {
        switch (state()) {
            case SOUND, STALLED, SLOW -> {}
            case FULL -> throw new NoSpaceException("no space left to write " + path);
            case READ_ONLY -> throw new IOException(path + ": Read-only file system");
        }
    }

    private void force(Path path) throws IOException {
        long slowEnd = System.nanoTime() + TimeUnit.SECONDS.toNanos(2);
        while (state() == State.STALLED || (state() == State.SLOW && System.nanoTime() < slowEnd)) {
            try {
                TimeUnit.MILLISECONDS.sleep(LOOK_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted while " + path + " was forced", e);
            }
        }
        if (state() == State.READ_ONLY) {
            throw new IOException(path + ": Read-only file system");
        }
    }

    @Override
    public StoreFile open(Path file, Open how) throws IOException {
        if (how == Open.CREATE) {
            change(file);
        }
        return new FailingFile(file, real.open(file, how));
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        change(directory);
        real.createDirectories(directory);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        force(directory);
        real.syncDirectory(directory);
    }

    @Override
    public boolean isWritable(Path directory) {
        return state() != State.READ_ONLY;
    }

    @Override
    public long usableBytes(Path path) {
        return state() == State.FULL ? 0 : real.usableBytes(path);
    }

    /** A file of this disk. */
    private final class FailingFile extends OneFile {
        private final Path path;

        private final Path link;

        FailingFile(Path path, StoreFile real) throws IOException {
            super(real);
            this.path = path;
            this.link = unreadable.resolve(inode(path));
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            if (Files.exists(link)) {
                throw new UnreadableFileException(path, null);
            }
            return real.read(target, position);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            change(path);
            real.write(source, position);
        }

        @Override
        public void force() throws IOException {
            FailingFileStore.this.force(path);
            real.force();
        }
    }
}
