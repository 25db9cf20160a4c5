package io.mlog.storage.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Denies other local users access to mlog's files. The permissions of the owner and the group are
 * left to the umask and to the operator.
 */
final class FileModes {
    private static final Logger LOG = LoggerFactory.getLogger(FileModes.class);

    /** Unlike the POSIX view, this attribute has the setgid bit, which must be preserved. */
    private static final String MODE = "unix:mode";

    private static final int OTHERS = 0007;
    private static final int STICKY = 01000;
    private static final int PERMISSIONS = 07777;

    private static final FileAttribute<?>[] NONE = {};
    private static final FileAttribute<?>[] FILE = attribute("rw-rw----");
    private static final FileAttribute<?>[] DIRECTORY = attribute("rwxrwx---");

    private FileModes() {}

    static FileAttribute<?>[] ofNewFile(Path file) {
        return hasModes(file) ? FILE : NONE;
    }

    static FileAttribute<?>[] ofNewDirectory(Path directory) {
        return hasModes(directory) ? DIRECTORY : NONE;
    }

    /** Implements {@link FileStore#restrictAccess}. */
    static void restrict(FileStore store, Path directory, Predicate<Path> isOwn) {
        try {
            if (!hasModes(directory) || (mode(directory) & OTHERS) == 0) {
                return;
            }
            List<Path> entries = store.list(directory);
            boolean shared =
                    (mode(directory) & STICKY) != 0
                            || !entries.stream().allMatch(isOwn.or(FileModes::isHousekeeping));
            if (!shared && deny(directory)) {
                return;
            }
            boolean complete = true;
            for (Path entry : entries) {
                if (isOwn.test(entry) && !Files.isSymbolicLink(entry)) {
                    complete &= deny(entry);
                }
            }
            if (!complete) {
                LOG.warn(
                        "cannot change the permissions in {}, so other local users may be able to read records: run chmod o= on the directory as its owner, or change its mount options",
                        directory);
            }
        } catch (IOException e) {
            // The first use of the directory reports that it is missing or unreadable.
            LOG.debug("cannot read the permissions in {}: {}", directory, e.toString());
        }
    }

    private static boolean isHousekeeping(Path entry) {
        String name = String.valueOf(entry.getFileName());
        return name.startsWith(".") || name.equals("lost+found");
    }

    /** Returns false if the mode cannot be changed, for example because of another owner. */
    private static boolean deny(Path path) {
        try {
            int mode = mode(path);
            if ((mode & OTHERS) != 0) {
                Files.setAttribute(path, MODE, mode & PERMISSIONS & ~OTHERS);
            }
            return true;
        } catch (IOException e) {
            return e instanceof NoSuchFileException;
        }
    }

    private static int mode(Path path) throws IOException {
        return (Integer) Files.getAttribute(path, MODE);
    }

    private static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }

    private static FileAttribute<?>[] attribute(String permissions) {
        return new FileAttribute<?>[] {
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        };
    }
}
