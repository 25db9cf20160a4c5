package io.mlog.cluster.raft.files;

import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.image.MetadataFormatException;
import io.mlog.core.metadata.image.MetadataImage;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;

/**
 * Images on disk: one file per snapshot and one with its MD5, in the form in which Ratis sends them
 * to nodes that are far behind. A file gets its name only when it is complete and durable.
 */
public final class SnapshotFiles {
    /** An image and the log entry it was taken after. */
    public record Snapshot(MetadataImage image, TermIndex at) {}

    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();

    public SimpleStateMachineStorage storage() {
        return storage;
    }

    public void open(RaftStorage raftStorage) throws IOException {
        storage.init(raftStorage);
    }

    /** The newest snapshot. */
    public Optional<Snapshot> loadLatest() throws IOException {
        SingleFileSnapshotInfo info = storage.loadLatestSnapshot();
        if (info == null) {
            return Optional.empty();
        }
        File file = info.getFile().getPath().toFile();
        byte[] bytes = Files.readAllBytes(file.toPath());
        try {
            return Optional.of(
                    new Snapshot(
                            ImageCodec.decode(ByteBuffer.wrap(bytes)),
                            SimpleStateMachineStorage.getTermIndexFromSnapshotFile(file)));
        } catch (MetadataFormatException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }

    /** Writes a snapshot; durable when this returns. */
    public void write(Snapshot snapshot) throws IOException {
        TermIndex at = snapshot.at();
        Path file = storage.getSnapshotFile(at.getTerm(), at.getIndex()).toPath();
        DurableFile.replace(file, ByteBuffer.wrap(ImageCodec.encode(snapshot.image())));
        MD5Hash md5 = MD5FileUtil.computeAndSaveMd5ForFile(file.toFile());
        DurableFile.forceNames(file.resolveSibling("."));
        storage.updateLatestSnapshot(
                new SingleFileSnapshotInfo(new FileInfo(file, md5), at.getTerm(), at.getIndex()));
    }
}
