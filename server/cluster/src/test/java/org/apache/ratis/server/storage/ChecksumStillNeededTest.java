package org.apache.ratis.server.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whether {@link io.mlog.cluster.raft.files.QuorumFiles} must still keep checked copies. */
class ChecksumStillNeededTest {
    @TempDir Path directory;

    @Test
    void aVoteWithAFlippedBitIsBelieved() throws IOException {
        File file = directory.resolve("raft-meta").toFile();
        new RaftStorageMetadataFileImpl(file)
                .persist(RaftStorageMetadata.valueOf(5, RaftPeerId.valueOf("a")));
        flip(file, "term=5", "term=4");

        assertThatCode(() ->
                        assertThat(new RaftStorageMetadataFileImpl(file).getMetadata().getTerm())
                                .isEqualTo(4))
                .as(
                        "Ratis finds damage in raft-meta itself: "
                                + "ForetoldVotes and the copy of the vote can go")
                .doesNotThrowAnyException();
    }

    @Test
    void votersWithAFlippedBitAreBelieved() throws IOException {
        try (RaftStorageImpl storage =
                new RaftStorageImpl(
                        directory.toFile(),
                        SizeInBytes.ONE_KB,
                        RaftStorage.StartupOption.RECOVER,
                        null)) {
            storage.initialize();
            storage.writeRaftConfiguration(
                    LogEntryProto.newBuilder()
                            .setConfigurationEntry(
                                    RaftConfigurationProto.newBuilder()
                                            .addPeers(
                                                    RaftPeer.newBuilder()
                                                            .setId("node-5")
                                                            .build()
                                                            .getRaftPeerProto()))
                            .build());
            flip(storage.getStorageDir().getMetaConfFile(), "node-5", "node-4");

            assertThatCode(() ->
                            assertThat(storage.readRaftConfiguration().getCurrentPeers())
                                    .extracting(peer -> peer.getId().toString())
                                    .containsExactly("node-4"))
                    .as(
                            "Ratis finds damage in raft-meta.conf itself: "
                                    + "the copy of the voters can go")
                    .doesNotThrowAnyException();
        }
    }

    /** The two texts differ by one bit. */
    private static void flip(File file, String written, String found) throws IOException {
        String content = Files.readString(file.toPath(), StandardCharsets.ISO_8859_1);
        assertThat(content).contains(written);
        Files.writeString(
                file.toPath(), content.replace(written, found), StandardCharsets.ISO_8859_1);
    }
}
