package io.mlog.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mlog.storage.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Operations on a directory tree that contains data directories. None follows a symbolic link. None
 * opens a lock file, because closing that file would release this process's lock.
 */
final class FileTree {
    private FileTree() {}

    /** The lock file of the root, which may be missing, and those of the directories below. */
    static List<Path> lockFiles(Path root) throws IOException {
        return Stream.concat(
                        Stream.of(root.resolve(DataDirectory.LOCK)),
                        walk(root).stream().filter(FileTree::isLock))
                .distinct()
                .toList();
    }

    /** Copies the tree with its modes and modification times, and fsyncs the copy. */
    static void copyDurably(Path from, Path to) throws IOException {
        List<Path> copies = new ArrayList<>();
        for (Path path : walk(from)) {
            if (!isLock(path)) {
                Path copy = to.resolve(from.relativize(path));
                copies.add(
                        Files.copy(path, copy, StandardCopyOption.COPY_ATTRIBUTES, NOFOLLOW_LINKS));
            }
        }
        for (Path copy : copies) {
            BasicFileAttributes attributes = attributes(copy);
            if (attributes.isRegularFile() || attributes.isDirectory()) {
                try (FileChannel channel = FileChannel.open(copy)) {
                    channel.force(true);
                }
            }
        }
    }

    /** A hash of the names, sizes and modification times of the files. */
    static String fingerprint(Path root) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Path path : walk(root)) {
            BasicFileAttributes file = attributes(path);
            if (!file.isDirectory() && !isLock(path)) {
                lines.add(
                        root.relativize(path) + " " + file.size() + " " + file.lastModifiedTime());
            }
        }
        return UUID.nameUUIDFromBytes(String.join("\n", lines).getBytes(UTF_8)).toString();
    }

    /** Deletes the tree if it exists. */
    static void delete(Path root) throws IOException {
        if (Files.exists(root, NOFOLLOW_LINKS)) {
            for (Path path : walk(root).reversed()) {
                Files.deleteIfExists(path);
            }
        }
    }

    /** All paths in a fixed order, each directory before its entries. */
    private static List<Path> walk(Path root) throws IOException {
        try (Stream<Path> paths = Files.walk(root)) {
            return paths.sorted().toList();
        } catch (UncheckedIOException e) {
            throw new IOException("cannot list " + root + ": " + e.getMessage(), e);
        }
    }

    private static boolean isLock(Path path) {
        return path.endsWith(DataDirectory.LOCK) && Files.isRegularFile(path, NOFOLLOW_LINKS);
    }

    private static BasicFileAttributes attributes(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class, NOFOLLOW_LINKS);
    }
}
