package io.mlog.cluster.raft.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the metadata, which has the credentials of users, to its owner: directories 0700, files
 * 0600. Ratis creates files with the modes of the process and tells nobody, so they are looked for
 * after writes; until then the directory above keeps others out. Any thread.
 */
public final class PrivateFiles implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PrivateFiles.class);
    private static final Set<PosixFilePermission> FILE =
            PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> DIRECTORY =
            PosixFilePermissions.fromString("rwx------");
    private static final int DELAY_MS = 5000;
    private static final int DEPTH = 4;

    private final Path root;
    private volatile boolean warned;
    private @Nullable Thread waiting; // guarded by this
    private boolean closed; // guarded by this

    /** For that directory and everything in it. */
    public PrivateFiles(Path root) {
        this.root = root;
    }

    /** Takes the rights of others away; blocks. A file system that cannot is warned about once. */
    public void restrict() {
        restrict(root, DEPTH);
    }

    private void restrict(Path path, int depth) {
        try {
            boolean directory = Files.isDirectory(path);
            Set<PosixFilePermission> mode = new HashSet<>(Files.getPosixFilePermissions(path));
            if (mode.retainAll(directory ? DIRECTORY : FILE)) {
                Files.setPosixFilePermissions(path, mode);
            }
            if (directory && depth > 0) {
                try (Stream<Path> children = Files.list(path)) {
                    children.filter(child -> !Files.isSymbolicLink(child))
                            .forEach(child -> restrict(child, depth - 1));
                }
            }
        } catch (NoSuchFileException e) {
            // Renamed or deleted meanwhile.
        } catch (IOException | UncheckedIOException | UnsupportedOperationException e) {
            if (!warned) {
                warned = true;
                LOG.warn(
                        "cannot set the permissions of {}, so other users of this machine may be able to read the metadata: {}",
                        path,
                        e.toString());
            }
        }
    }

    /** The same in a few seconds, once for all calls until then. Does not block. */
    public synchronized void restrictSoon() {
        if (!closed && waiting == null) {
            waiting = Thread.ofPlatform().daemon().name("raft-modes").start(this::restrictLater);
        }
    }

    private void restrictLater() {
        try {
            Thread.sleep(DELAY_MS);
            synchronized (this) {
                waiting = null;
            }
            restrict();
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    /** Restricts what was written last. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            if (waiting != null) {
                waiting.interrupt();
            }
        }
        restrict();
    }
}
