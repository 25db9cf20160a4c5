package io.mlog.cluster.raft.files;

import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.image.MetadataFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.util.MD5FileUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs the snapshots on this node's disk before Ratis opens them. Ratis takes the newest
 * snapshot that has a checksum file, never compares the checksum, and begins without any snapshot
 * when it cannot read such a file.
 *
 * @param whole undamaged snapshots, newest first
 * @param withoutSum those of {@code whole} without a good checksum file
 * @param damaged newest first
 */
record StoredSnapshots(
        List<RaftFile.Snapshot> whole,
        List<RaftFile.Snapshot> withoutSum,
        List<RaftFile.Snapshot> damaged) {
    private static final Logger LOG = LoggerFactory.getLogger(StoredSnapshots.class);

    /**
     * @param directory may be missing
     */
    static StoredSnapshots in(Path directory) throws IOException {
        StoredSnapshots found =
                new StoredSnapshots(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (RaftFile.Snapshot snapshot : newestFirst(directory)) {
            boolean summed = hasItsSum(snapshot);
            if (!summed && !canBeRead(snapshot)) {
                found.damaged.add(snapshot);
                continue;
            }
            found.whole.add(snapshot);
            if (!summed) {
                found.withoutSum.add(snapshot);
            }
        }
        return found;
    }

    /** The last entry that an undamaged snapshot covers, -1 without one. */
    long lastIndex() {
        return whole.isEmpty() ? -1 : whole.getFirst().index();
    }

    /**
     * Keeps only undamaged snapshots, with their checksums, so that Ratis takes the newest of them.
     */
    void repair() throws IOException {
        for (RaftFile.Snapshot snapshot : damaged) {
            LOG.warn(
                    "deleting the corrupt snapshot {}: another snapshot and the log contain its data",
                    snapshot.path());
            Files.delete(snapshot.path());
        }
        for (RaftFile.Snapshot snapshot : withoutSum) {
            LOG.warn("{} has no valid checksum file; writing a new one", snapshot.path());
            MD5FileUtil.computeAndSaveMd5ForFile(snapshot.path().toFile());
        }
    }

    private static List<RaftFile.Snapshot> newestFirst(Path directory) throws IOException {
        return RaftFile.in(directory).stream()
                .filter(RaftFile.Snapshot.class::isInstance)
                .map(RaftFile.Snapshot.class::cast)
                .sorted(Comparator.comparingLong(RaftFile.Snapshot::index).reversed())
                .toList();
    }

    private static boolean hasItsSum(RaftFile.Snapshot snapshot) throws IOException {
        MD5Hash computed = MD5FileUtil.computeMd5ForFile(snapshot.path().toFile());
        try {
            return computed.equals(MD5FileUtil.readStoredMd5ForFile(snapshot.path().toFile()));
        } catch (IOException damagedSum) {
            return false;
        }
    }

    private static boolean canBeRead(RaftFile.Snapshot snapshot) throws IOException {
        try {
            ImageCodec.decode(ByteBuffer.wrap(Files.readAllBytes(snapshot.path())));
            return true;
        } catch (MetadataFormatException e) {
            return false;
        }
    }
}
