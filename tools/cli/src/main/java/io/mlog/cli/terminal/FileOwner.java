package io.mlog.cli.terminal;

import io.mlog.storage.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds and explains files that this process may not use because they belong to another user. */
public final class FileOwner {
    /** The files of the metadata log lie this deep in its directory. */
    private static final int METADATA_DEPTH = 3;

    private FileOwner() {}

    /**
     * What another user owns of a data directory and this one must write: the directory, its lock
     * or the metadata log; or the directory that is missing, when it cannot be made. To be looked
     * at before anything is opened, since libraries report it as damage or as a missing file.
     */
    public static Optional<Path> ofAnother(Path dataDir) {
        Path present = nearest(dataDir.toAbsolutePath().normalize());
        Path metadata = dataDir.resolve("raft");
        try (Stream<Path> below =
                Files.isReadable(metadata)
                        ? Files.walk(metadata, METADATA_DEPTH)
                        : Stream.of(metadata)) {
            return Stream.concat(Stream.of(present, dataDir.resolve(DataDirectory.LOCK)), below)
                    .filter(FileOwner::isOfAnother)
                    .findFirst()
                    .map(found -> Files.exists(dataDir) ? found : dataDir);
        } catch (IOException | UncheckedIOException e) {
            // Whatever else is wrong with the directory, the start tells.
            return Optional.empty();
        }
    }

    /** Whether the file exists and belongs to this process's user. A link is not followed. */
    public static boolean isOwn(Path file) {
        try {
            return Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).getName().equals(self());
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    /** Whose the file is, who this process is, and what to do. */
    public static String sentence(Path file) {
        Path wanted = file.toAbsolutePath().normalize();
        Path present = nearest(wanted);
        String owner = owner(present);
        String self = self();
        if (owner.equals(self)) {
            return "permission denied for %s: change its permissions (chmod)".formatted(present);
        }
        String remedy =
                present.equals(wanted)
                        ? "run mlog as %s, or change the owner to %s (chown -R)"
                                .formatted(owner, self)
                        : "create %s as %s and change its owner to %s (chown)"
                                .formatted(wanted, owner, self);
        return "%s belongs to user %s and this process runs as %s: %s"
                .formatted(present, owner, self, remedy);
    }

    /** The same for a container. It gives numeric IDs, because the host has other user names. */
    public static String sentenceInContainer(Path file) {
        Path present = nearest(file.toAbsolutePath().normalize());
        try {
            Object owner = Files.getAttribute(present, "unix:uid");
            Object group = Files.getAttribute(present, "unix:gid");
            Object self = Files.getAttribute(Path.of("/proc/self"), "unix:uid");
            return "%s belongs to user %s and this container runs as %s. Change the volume's owner to %s (chown -R), or add this line to the Compose service:\n  user: \"%s:%s\""
                    .formatted(present, owner, self, self, owner, group);
        } catch (IOException | UnsupportedOperationException e) {
            return sentence(file);
        }
    }

    /** The file, or the directory above that is there when it is missing. */
    private static Path nearest(Path file) {
        Path present = file;
        while (!Files.exists(present) && present.getParent() != null) {
            present = present.getParent();
        }
        return present;
    }

    private static boolean isOfAnother(Path file) {
        return Files.exists(file) && !Files.isWritable(file) && !owner(file).equals(self());
    }

    private static String self() {
        Path process = Path.of("/proc/self");
        return Files.exists(process) ? owner(process) : System.getProperty("user.name", "?");
    }

    private static String owner(Path file) {
        try {
            return Files.getOwner(file).getName();
        } catch (IOException | UnsupportedOperationException e) {
            return "?";
        }
    }
}
