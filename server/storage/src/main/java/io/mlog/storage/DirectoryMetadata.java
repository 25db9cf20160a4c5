package io.mlog.storage;

import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.DamagedFileException;
import io.mlog.storage.file.DeferredLogs;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.SyncedMark;
import io.mlog.storage.journal.JournalDirectory;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a data directory says about itself: identity, the number of its broker's present life, and
 * whether the last one ended cleanly. The thread that opens the directory.
 *
 * <p>Bodies, big-endian, strings as 2 bytes of length and UTF-8:
 *
 * <pre>
 * identity    4 format version of the directory, directory id, cluster id, node id (both empty
 *             before the directory is claimed)
 * boot-epoch  8 boot epoch
 * clean-stop  8 boot epoch of the life that ended
 * </pre>
 *
 * Nothing else knows the identity, so it is kept twice.
 */
public final class DirectoryMetadata {
    private static final Logger LOGGER = LoggerFactory.getLogger(DirectoryMetadata.class);
    public static final String IDENTITY = "identity";
    public static final String IDENTITY_COPY = "identity.copy";
    public static final String BOOT_EPOCH = "boot-epoch";
    public static final String CLEAN_STOP = "clean-stop";

    /** The format of a directory whose records are all in its segments. */
    public static final int FORMAT = 1;

    /** The format while a journal exists. Releases that cannot replay it reject this format. */
    public static final int JOURNAL_FORMAT = 2;

    /**
     * As {@link #JOURNAL_FORMAT}, if the journal may have records of logs without files. Release
     * 0.3.0 would skip these records and delete the journal.
     */
    public static final int DEFERRING_FORMAT = 3;

    private final FileStore store;
    private final Path root;

    public DirectoryMetadata(FileStore store, Path root) {
        this.store = store;
        this.root = root;
    }

    /**
     * The identity file's content.
     *
     * @param clusterId empty before the directory is claimed
     * @param nodeId as above
     */
    public record Identity(int format, String directoryId, String clusterId, String nodeId) {
        /** Whether a start must replay the journal. */
        public boolean hasJournal() {
            return format != FORMAT;
        }

        Identity withJournal(boolean yes, boolean defersFiles) {
            int journalFormat = defersFiles ? DEFERRING_FORMAT : JOURNAL_FORMAT;
            return new Identity(yes ? journalFormat : FORMAT, directoryId, clusterId, nodeId);
        }

        Optional<DirectoryIdentity> claimed() {
            return clusterId.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new DirectoryIdentity(clusterId, nodeId, directoryId));
        }
    }

    /** Makes what is damaged or gone anew, as far as other files know what was in it. */
    void repair(LostIdentity lost) throws IOException {
        repairIdentity(lost);
        repairBootEpoch();
    }

    private void repairIdentity(LostIdentity lost) throws IOException {
        Path file = root.resolve(IDENTITY);
        Path copy = root.resolve(IDENTITY_COPY);
        try {
            ByteBuffer body = CheckedFile.read(store, file, FileKind.IDENTITY);
            if (!isCopied(copy, body)) {
                CheckedFile.replace(store, copy, FileKind.IDENTITY, body);
            }
        } catch (NoSuchFileException e) {
            if (!isRestored(file + " is missing", lost)) {
                store.delete(copy);
            }
        } catch (DamagedFileException e) {
            if (!isRestored(String.valueOf(e.getMessage()), lost)) {
                throw new IOException(
                        e.getMessage()
                                + ": restore the file from a backup; `mlog dump` of the files in the raft directory shows the ids that it contained",
                        e);
            }
        }
    }

    private boolean isRestored(String finding, LostIdentity lost) throws IOException {
        Path copy = root.resolve(IDENTITY_COPY);
        try {
            ByteBuffer body = CheckedFile.read(store, copy, FileKind.IDENTITY);
            LOGGER.warn("{}; rebuilt from {}", finding, copy);
            CheckedFile.replace(store, root.resolve(IDENTITY), FileKind.IDENTITY, body);
            return true;
        } catch (NoSuchFileException | DamagedFileException noCopy) {
            Optional<DirectoryIdentity> known = lost.find();
            if (known.isPresent()) {
                DirectoryIdentity was = known.get();
                LOGGER.warn(
                        "{}; rebuilt from the metadata: node {} of cluster {}",
                        finding,
                        was.nodeId(),
                        was.clusterId());
                save(
                        new Identity(FORMAT, was.directoryId(), was.clusterId(), was.nodeId())
                                .withJournal(
                                        store.exists(new JournalDirectory(store, root).stateFile()),
                                        store.exists(root.resolve(DeferredLogs.FILE))));
            }
            return known.isPresent();
        }
    }

    private boolean isCopied(Path copy, ByteBuffer body) throws IOException {
        try {
            return CheckedFile.read(store, copy, FileKind.IDENTITY).equals(body);
        } catch (NoSuchFileException | DamagedFileException e) {
            return false;
        }
    }

    /** Without it the clock gives the next one, which a clean stop keeps from going back. */
    private void repairBootEpoch() throws IOException {
        Path file = root.resolve(BOOT_EPOCH);
        try {
            readLong(file, FileKind.BOOT_EPOCH);
        } catch (DamagedFileException e) {
            LOGGER.warn("{}; rebuilding the file", e.getMessage());
            Long ended = endedLife();
            if (ended == null) {
                store.delete(file);
            } else {
                writeLong(BOOT_EPOCH, FileKind.BOOT_EPOCH, ended);
            }
        }
    }

    private @Nullable Long endedLife() throws IOException {
        try {
            return readLong(root.resolve(CLEAN_STOP), FileKind.STOP_MARKER);
        } catch (DamagedFileException e) {
            return null;
        }
    }

    /** Reads the identity, or gives a directory that holds no data a new one. */
    Identity identity(RandomGenerator random, boolean holdsPartitions) throws IOException {
        try {
            return readIdentity(root.resolve(IDENTITY));
        } catch (NoSuchFileException e) {
            if (holdsPartitions) {
                throw new IOException(
                        "data directory "
                                + root
                                + " contains partitions, but the file "
                                + IDENTITY
                                + " is missing: restore the file or choose another --data-dir",
                        e);
            }
        }
        return newIdentity(random);
    }

    /** Gives the directory a new ID, and no owner. */
    Identity newIdentity(RandomGenerator random) throws IOException {
        byte[] id = new byte[16];
        random.nextBytes(id);
        String directoryId = Base64.getUrlEncoder().withoutPadding().encodeToString(id);
        Identity made = new Identity(FORMAT, directoryId, "", "");
        save(made);
        return made;
    }

    /** Returns {@code own} if it names this cluster and this node; throws otherwise. */
    DirectoryIdentity checkSame(DirectoryIdentity own, String clusterId, String nodeId)
            throws IOException {
        if (!own.clusterId().equals(clusterId) || !own.nodeId().equals(nodeId)) {
            throw new IOException(
                    "data directory "
                            + root
                            + " belongs to node '"
                            + own.nodeId()
                            + "' of cluster "
                            + own.clusterId()
                            + ", not to node '"
                            + nodeId
                            + "' of cluster "
                            + clusterId
                            + ": correct --data-dir or --node-id");
        }
        return own;
    }

    void save(Identity identity) throws IOException {
        ByteBuffer body =
                ByteBuffer.allocate(4 + 3 * 2 + 3 * Short.MAX_VALUE).putInt(identity.format());
        put(body, identity.directoryId());
        put(body, identity.clusterId());
        put(body, identity.nodeId());
        body.flip();
        CheckedFile.replace(store, root.resolve(IDENTITY), FileKind.IDENTITY, body);
        CheckedFile.replace(store, root.resolve(IDENTITY_COPY), FileKind.IDENTITY, body);
    }

    /**
     * Reads an identity file.
     *
     * @throws NoSuchFileException when it is missing
     */
    public Identity readIdentity(Path file) throws IOException {
        ByteBuffer body = CheckedFile.read(store, file, FileKind.IDENTITY);
        try {
            int format = body.getInt();
            if (format < FORMAT || format > DEFERRING_FORMAT) {
                throw new IOException(
                        "data directory "
                                + root
                                + " has format "
                                + format
                                + ", but this version of mlog supports formats "
                                + FORMAT
                                + " to "
                                + DEFERRING_FORMAT
                                + ": use the version of mlog that wrote it");
            }
            return new Identity(format, take(body), take(body), take(body));
        } catch (BufferUnderflowException e) {
            throw CheckedFile.damaged(file, 16, "three names", "the end of the file");
        }
    }

    /** Whether the previous process left a valid {@link SyncedMark}; before the next boot epoch. */
    boolean wasSynced() throws IOException {
        Long last = readLong(root.resolve(BOOT_EPOCH), FileKind.BOOT_EPOCH);
        return last != null && SyncedMark.wasLeftBy(store, root, last);
    }

    /** Makes a number for this life that is above all before and not below the clock's. */
    long nextBootEpoch(long nowMs) throws IOException {
        Long last = readLong(root.resolve(BOOT_EPOCH), FileKind.BOOT_EPOCH);
        long next = Math.max(last == null ? 0 : last + 1, nowMs);
        saveBootEpoch(next);
        return next;
    }

    /** The boot epoch of the last start on this directory; 0 if it is unknown. */
    long lastBootEpoch() throws IOException {
        Long last = readLong(root.resolve(BOOT_EPOCH), FileKind.BOOT_EPOCH);
        return last == null ? 0 : last;
    }

    void saveBootEpoch(long bootEpoch) throws IOException {
        writeLong(BOOT_EPOCH, FileKind.BOOT_EPOCH, bootEpoch);
    }

    /** Whether the last life ended cleanly; afterwards this one counts as running. */
    boolean takeCleanStop() throws IOException {
        Path file = root.resolve(CLEAN_STOP);
        boolean clean;
        try {
            clean = readLong(file, FileKind.STOP_MARKER) != null;
        } catch (DamagedFileException e) {
            LOGGER.warn("treating the last shutdown as unclean: {}", e.getMessage());
            clean = false;
        }
        store.delete(file);
        store.syncDirectory(root);
        return clean;
    }

    void markCleanStop(long bootEpoch) throws IOException {
        writeLong(CLEAN_STOP, FileKind.STOP_MARKER, bootEpoch);
    }

    /** Reads a file of one number; null when it is missing. */
    public @Nullable Long readLong(Path file, FileKind kind) throws IOException {
        try {
            ByteBuffer body = CheckedFile.read(store, file, kind);
            if (body.remaining() != Long.BYTES) {
                throw CheckedFile.damaged(file, 16, "8 bytes", body.remaining() + " bytes");
            }
            return body.getLong();
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    private void writeLong(String name, FileKind kind, long value) throws IOException {
        ByteBuffer body = ByteBuffer.allocate(Long.BYTES).putLong(value).flip();
        CheckedFile.replace(store, root.resolve(name), kind, body);
    }

    private static void put(ByteBuffer target, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > Short.MAX_VALUE) {
            throw new IllegalArgumentException("a name of " + bytes.length + " bytes is too long");
        }
        target.putShort((short) bytes.length).put(bytes);
    }

    static String take(ByteBuffer source) {
        int length = source.getShort();
        if (length < 0) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[Math.min(length, source.remaining() + 1)];
        source.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
