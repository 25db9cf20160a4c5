package io.mlog.cli.server;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mlog.cli.image.ImageDirectory;
import io.mlog.cli.terminal.Failure;
import io.mlog.cli.terminal.FileOwner;
import io.mlog.storage.DirectoryMetadata;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.HeldLockException;
import io.mlog.storage.file.RealFileStore;
import io.mlog.storage.remote.DirectoryObjectStore;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Moves the user's data from {@code /tmp/mlog}, the default of releases up to 0.4.0, to the default
 * data directory. The local cluster's directories are inside it, and move with it. One thread runs
 * the move, and the locks of the data directories exclude other processes.
 *
 * <p>Within a file system, the move is one rename. Between file systems it has these steps, each of
 * which is durable before the next one begins:
 *
 * <ol>
 *   <li>Copy the original to {@code TARGET.moving}, and write its fingerprint into the copy.
 *   <li>Rename the copy to the target.
 *   <li>Rename the original to {@code FORMER.moved-FINGERPRINT}, if it still has that fingerprint.
 *   <li>Create the link, delete the renamed original, and delete the fingerprint.
 * </ol>
 *
 * The next start continues after a crash. A broker that ran on the original in the meantime has
 * changed its fingerprint, so the start fails instead of deleting that broker's records.
 */
final class DataDirectoryMove {
    /** An empty file in moved data. The link is restored whenever the system has cleared it. */
    private static final String MOVED = "moved-from-tmp";

    /** The original's fingerprint, in a complete copy whose original may still exist. */
    private static final String COPIED = "copied-from-tmp";

    private static final List<String> DATA_DIRECTORIES = List.of("", "node1", "node2", "node3");

    /** An atomic rename, as {@link FileStore#rename}. */
    @FunctionalInterface
    interface Rename {
        void run(Path from, Path to) throws IOException;
    }

    private final FileStore files = new RealFileStore();
    private final Path former;
    private final Path target;
    private final Predicate<Path> isOwn;
    private final Rename rename;

    /**
     * @param isOwn whether a path exists and belongs to this user, without following a link
     */
    DataDirectoryMove(Path former, Path target, Predicate<Path> isOwn, Rename rename) {
        this.former = former;
        this.target = target.normalize();
        this.isOwn = isOwn;
        this.rename = rename;
    }

    /** The move for this process. Tests set the property, so that they never move real data. */
    static DataDirectoryMove to(Path target) {
        Path former = Path.of(System.getProperty("mlog.formerDataDir", "/tmp/mlog"));
        return new DataDirectoryMove(former, target, FileOwner::isOwn, new RealFileStore()::rename);
    }

    /** The directory that has the user's data before {@link #run}. */
    Path currentLocation() throws IOException {
        return isOwn.test(former) && isUnmoved() ? former : target;
    }

    /**
     * Moves the data if there is any, or continues an interrupted move. Blocks.
     *
     * @param notices receives sentences for the log
     * @throws IOException if no broker may start on the target; the message says what to do
     */
    void run(Consumer<String> notices) throws IOException {
        if (!target.isAbsolute()) {
            throw new IOException(
                    "there is no default data directory, because this user has no home directory: set --data-dir or HOME");
        }
        if (target.startsWith(former)) {
            return;
        }
        if (!isOwn.test(former)) {
            if (Files.isDirectory(former, NOFOLLOW_LINKS)
                    && isOwn.test(former.resolve(DirectoryMetadata.IDENTITY))) {
                throw cannotMove("the directory belongs to another user");
            }
        } else if (isUnmoved()) {
            if (Files.isSymbolicLink(former)) {
                adoptLink(notices);
            } else {
                moveLocked(notices);
            }
        }
        adoptOrphanedCopy();
        finish(notices);
    }

    /** A link of an earlier move does not count, even if it leads to another target. */
    private boolean isUnmoved() throws IOException {
        return hasData(former)
                && !(Files.isSymbolicLink(former) && Files.exists(former.resolve(MOVED)))
                && !(Files.exists(target) && Files.isSameFile(former, target));
    }

    /** The user has chosen a disk with this link, so the data stays on that disk. */
    private void adoptLink(Consumer<String> notices) throws IOException {
        requireEmptyTarget();
        Path data = former.toRealPath();
        files.createDirectoriesDurably(parent(target));
        Files.deleteIfExists(target);
        Files.createSymbolicLink(target, data);
        files.syncDirectory(parent(target));
        notices.accept("linked %s to %s, which %s links to".formatted(target, data, former));
    }

    private void moveLocked(Consumer<String> notices) throws IOException {
        if (!DirectoryObjectStore.isSameFileSystem(former, parent(former))) {
            // The home directory of a container would not outlive it, unlike this volume.
            throw cannotMove("the directory is a mount point");
        }
        List<Closeable> locks = new ArrayList<>();
        try {
            for (Path lock : FileTree.lockFiles(former)) {
                locks.add(files.lock(lock));
            }
            // Another process may have completed the move before this one got the locks.
            if (!Files.isSymbolicLink(former)) {
                move(notices);
            }
        } catch (HeldLockException e) {
            throw new IOException(
                    "the data in %s cannot be moved to %s while a broker uses it (%s): stop that broker, or choose another --data-dir"
                            .formatted(former, target, e.getMessage()),
                    e);
        } finally {
            for (Closeable lock : locks) {
                lock.close();
            }
        }
    }

    private void move(Consumer<String> notices) throws IOException {
        boolean copied = isCopied();
        if (!copied) {
            requireEmptyTarget();
        }
        notices.accept("moving the data in %s to %s".formatted(former, target));
        try {
            if (copied || !renameOrCopy()) {
                rename.run(former, retired());
            }
            files.syncDirectory(parent(former));
        } catch (IOException e) {
            IOException failure = cannotMove(Failure.describe(e));
            failure.initCause(e);
            throw failure;
        }
    }

    private boolean isCopied() throws IOException {
        Path fingerprint = target.resolve(COPIED);
        return Files.exists(fingerprint)
                && Files.readString(fingerprint).equals(FileTree.fingerprint(former));
    }

    /** Returns true after a rename, and false if the original still exists. */
    private boolean renameOrCopy() throws IOException {
        files.restrictAccess(former, _ -> true);
        if (!Files.exists(former.resolve(MOVED))) {
            Files.createFile(former.resolve(MOVED));
        }
        files.syncDirectory(former);
        files.createDirectoriesDurably(parent(target));
        FileTree.delete(staging());
        try {
            renameToTarget(former);
            return true;
        } catch (AtomicMoveNotSupportedException otherFileSystem) {
            copy();
            renameToTarget(staging());
            return false;
        }
    }

    private void copy() throws IOException {
        Path staging = staging();
        try {
            FileTree.copyDurably(former, staging);
            Files.writeString(
                    staging.resolve(COPIED),
                    FileTree.fingerprint(former),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.SYNC);
            files.syncDirectory(staging);
        } catch (IOException e) {
            FileTree.delete(staging); // The partial copy may have filled the disk.
            throw e;
        }
    }

    /** The restart after a crash can clear {@code /tmp}, which leaves only the copy. */
    private void adoptOrphanedCopy() throws IOException {
        Path staging = staging();
        if (!Files.exists(staging) || hasData(target)) {
            return;
        }
        if (!Files.exists(staging.resolve(COPIED))) {
            throw new IOException(
                    "%s is an incomplete copy of %s, whose data no longer exists: rename or delete the copy to start without that data"
                            .formatted(staging, former));
        }
        renameToTarget(staging);
    }

    /** The data is safe at this point, so a failure does not stop the start. */
    private void finish(Consumer<String> notices) {
        try {
            if (Files.exists(target.resolve(MOVED)) && Files.notExists(former, NOFOLLOW_LINKS)) {
                Files.createSymbolicLink(former, target);
                files.syncDirectory(parent(former));
            }
            if (Files.exists(target.resolve(COPIED))) {
                if (isOwn.test(retired())) {
                    FileTree.delete(retired());
                }
                Files.delete(target.resolve(COPIED));
                files.syncDirectory(target);
            }
        } catch (IOException e) {
            notices.accept(
                    "cannot replace %s with a link to %s (%s): start earlier releases with that --data-dir"
                            .formatted(former, target, Failure.describe(e)));
        }
    }

    private void requireEmptyTarget() throws IOException {
        if (hasData(target)) {
            throw new IOException(
                    "both %s and %s contain data: rename the one that you do not need, or choose one with --data-dir"
                            .formatted(former, target));
        }
        if (Files.isDirectory(target) && !files.list(target).isEmpty()) {
            throw cannotMove("the destination contains other files");
        }
    }

    private IOException cannotMove(String reason) {
        return new IOException(
                "the data in %s cannot be moved to %s (%s): move it yourself, or keep it in place with --data-dir %s"
                        .formatted(former, target, reason, former));
    }

    private void renameToTarget(Path from) throws IOException {
        Path destination = destination();
        rename.run(from, destination);
        files.syncDirectory(parent(destination));
    }

    /** The target can be the user's link to an empty directory on another disk. */
    private Path destination() throws IOException {
        return Files.isSymbolicLink(target) ? target.toRealPath() : target;
    }

    private Path staging() throws IOException {
        return Path.of(destination() + ".moving");
    }

    private Path retired() throws IOException {
        return Path.of(former + ".moved-" + Files.readString(target.resolve(COPIED)));
    }

    private static boolean hasData(Path directory) {
        return DATA_DIRECTORIES.stream()
                .anyMatch(name -> new ImageDirectory(directory.resolve(name)).hasData());
    }

    private static Path parent(Path path) {
        return path.resolveSibling("");
    }
}
