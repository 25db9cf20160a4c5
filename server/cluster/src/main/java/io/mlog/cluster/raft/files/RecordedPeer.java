package io.mlog.cluster.raft.files;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.model.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node as its own metadata log has recorded it, for a data directory that lost the file with its
 * identity.
 */
public record RecordedPeer(String clusterId, PeerId peer) {
    /**
     * The node's last registration in the snapshots and the log.
     *
     * @param directory where the log is kept; may be missing
     * @return empty when the node or its cluster is not in them
     * @throws IOException when a file cannot be read
     */
    public static Optional<RecordedPeer> find(String nodeId, Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return Optional.empty();
        }
        Search search = new Search(nodeId);
        for (Path group : children(directory)) {
            for (RaftFile file : RaftFile.in(group.resolve("sm"))) {
                if (file instanceof RaftFile.Snapshot) {
                    RaftFileReader.read(file, search::look);
                }
            }
            for (RaftFile file : RaftFile.in(group.resolve("current"))) {
                if (file instanceof RaftFile.Log) {
                    RaftFileReader.read(file, search::look);
                }
            }
        }
        return search.result();
    }

    private static List<Path> children(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(Files::isDirectory).sorted().toList();
        }
    }

    private static final class Search {
        private final String nodeId;
        private @Nullable String clusterId;
        private @Nullable String directoryId;

        Search(String nodeId) {
            this.nodeId = nodeId;
        }

        void look(RaftFileContent content) {
            switch (content) {
                case RaftFileContent.Image(var image) -> {
                    clusterId = image.clusterId();
                    image.broker(nodeId).map(BrokerImage::directoryId).ifPresent(this::recorded);
                }
                case RaftFileContent.Entry entry
                        when entry.matter()
                                instanceof RaftFileContent.Matter.Command(var command) ->
                        look(command);
                default -> {}
            }
        }

        private void look(MetadataCommand command) {
            switch (command) {
                case MetadataCommand.CreateCluster founded -> clusterId = founded.clusterId();
                case MetadataCommand.RegisterBroker node when node.nodeId().equals(nodeId) ->
                        recorded(node.directoryId());
                default -> {}
            }
        }

        private void recorded(String id) {
            directoryId = id;
        }

        Optional<RecordedPeer> result() {
            return clusterId == null || clusterId.isEmpty() || directoryId == null
                    ? Optional.empty()
                    : Optional.of(new RecordedPeer(clusterId, new PeerId(nodeId, directoryId)));
        }
    }
}
