package io.mlog.storage.file;

import java.io.Closeable;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The operating system's files. The only state is the locks of this process, and the deleted files
 * that still shrink.
 *
 * <p>What a start does for each of thousands of logs goes through {@code java.io}: it has a
 * fraction of the Java code of channels and streams, which a young JVM must interpret and compile.
 * It neither tells why it failed nor keeps names that are no text, so {@code java.nio} takes over
 * then.
 */
public final class RealFileStore implements FileStore {
    /**
     * Files that this process has locked. Static because the locks belong to the process: the
     * system drops a process's lock when <em>any</em> of its descriptors of that file is closed, so
     * a second attempt must not even open it.
     */
    private static final Set<Path> LOCKED = ConcurrentHashMap.newKeySet();

    /** Stands in a name for bytes that are no text, as does a question mark in some locales. */
    private static final char UNDECODED = 0xfffd;

    private static final Set<StandardOpenOption> READ = Set.of(StandardOpenOption.READ);
    private static final Set<StandardOpenOption> WRITE =
            Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE);
    private static final Set<StandardOpenOption> CREATE =
            Set.of(
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.CREATE_NEW);

    private static final long MIN_FREE_BYTES_TO_SHRINK = 2L << 30;

    private final RealFileShrinker shrinker;

    public RealFileStore() {
        this(new RealFileShrinker(MIN_FREE_BYTES_TO_SHRINK));
    }

    RealFileStore(RealFileShrinker shrinker) {
        this.shrinker = shrinker;
    }

    @Override
    public StoreFile open(Path file, Open how) throws IOException {
        try {
            return new RealStoreFile(file, openChannel(file, how));
        } catch (IOException e) {
            throw RealStoreFile.named(file, 1, e);
        }
    }

    private static FileChannel openChannel(Path file, Open how) throws IOException {
        return switch (how) {
            case READ -> FileChannel.open(file, READ);
            case WRITE -> FileChannel.open(file, WRITE);
            case WRITE_BLOCKS -> DirectIo.openIfSupported(file);
            case CREATE -> FileChannel.open(file, CREATE, FileModes.ofNewFile(file));
        };
    }

    @Override
    public ByteBuffer readFirst(Path file, int mostBytes) throws IOException {
        try (FileInputStream in = new FileInputStream(file.toString())) {
            byte[] bytes = new byte[mostBytes];
            return ByteBuffer.wrap(bytes, 0, in.readNBytes(bytes, 0, mostBytes));
        } catch (IOException anyReason) {
            return FileStore.super.readFirst(file, mostBytes);
        }
    }

    @Override
    public boolean exists(Path path) {
        return Files.exists(path);
    }

    @Override
    public boolean isDirectory(Path path) {
        return Files.isDirectory(path);
    }

    @Override
    public List<Path> list(Path directory) throws IOException {
        String[] names = directory.toFile().list();
        if (names == null) {
            return listExactly(directory);
        }
        Arrays.sort(names);
        List<Path> children = new ArrayList<>(names.length);
        for (String name : names) {
            if (name.indexOf(UNDECODED) >= 0 || name.indexOf('?') >= 0) {
                return listExactly(directory);
            }
            children.add(directory.resolve(name));
        }
        return children;
    }

    private static List<Path> listExactly(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.sorted().toList();
        }
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        try {
            Files.createDirectories(directory, FileModes.ofNewDirectory(directory));
        } catch (IOException e) {
            throw RealStoreFile.named(directory, 1, e);
        }
    }

    @Override
    public void restrictAccess(Path directory, Predicate<Path> isOwn) {
        FileModes.restrict(this, directory, isOwn);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void delete(Path path) throws IOException {
        Files.deleteIfExists(path);
    }

    @Override
    public void deleteGradually(Path file) throws IOException {
        shrinker.delete(this, file);
    }

    @Override
    public void deleteGraduallyOn(Executor background) {
        shrinker.runOn(background);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public boolean isWritable(Path directory) {
        return Files.isWritable(directory);
    }

    @Override
    public long lastModifiedMs(Path file) throws IOException {
        return Files.getLastModifiedTime(file).toMillis();
    }

    @Override
    public void lastModifiedMs(Path file, long timeMs) throws IOException {
        Files.setLastModifiedTime(file, FileTime.fromMillis(timeMs));
    }

    @Override
    public long usableBytes(Path path) {
        // Files.getFileStore would read the table of mounts each time; this is one system call.
        return path.toFile().getUsableSpace();
    }

    @Override
    public long totalBytes(Path path) {
        return path.toFile().getTotalSpace();
    }

    @Override
    public long usedBytes(Path path) {
        return totalBytes(path) - path.toFile().getFreeSpace();
    }

    @Override
    public Closeable lock(Path file) throws IOException {
        return lock(file, RealFileStore::lockForWriting);
    }

    @Override
    public Closeable lockForReading(Path file) throws IOException {
        return lock(file, RealFileStore::lockForReadingOnly);
    }

    private interface Locking {
        FileChannel lock(Path file) throws IOException;
    }

    private static Closeable lock(Path file, Locking how) throws IOException {
        Path key = file.toAbsolutePath().normalize();
        if (!LOCKED.add(key)) {
            throw new HeldLockException(key + " is held by another broker in this process");
        }
        try {
            FileChannel locked = how.lock(key);
            return () -> {
                locked.close();
                LOCKED.remove(key);
            };
        } catch (IOException e) {
            LOCKED.remove(key);
            throw e;
        }
    }

    private static FileChannel lockForWriting(Path file) throws IOException {
        FileChannel channel =
                FileChannel.open(
                        file,
                        Set.of(
                                StandardOpenOption.READ,
                                StandardOpenOption.WRITE,
                                StandardOpenOption.CREATE),
                        FileModes.ofNewFile(file));
        try {
            held(file, channel, channel.tryLock());
            String self = "process " + ProcessHandle.current().pid();
            channel.truncate(0);
            channel.write(ByteBuffer.wrap(self.getBytes(StandardCharsets.UTF_8)), 0);
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    private static FileChannel lockForReadingOnly(Path file) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
        try {
            held(file, channel, channel.tryLock(0, Long.MAX_VALUE, true));
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    private static void held(Path file, FileChannel channel, @Nullable FileLock lock)
            throws IOException {
        if (lock == null) {
            String holder = readAll(channel);
            throw new HeldLockException(
                    file + " is held by another process" + (holder.isEmpty() ? "" : ", " + holder));
        }
    }

    private static String readAll(FileChannel channel) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(64);
        channel.read(bytes, 0);
        return StandardCharsets.UTF_8.decode(bytes.flip()).toString().strip();
    }
}
