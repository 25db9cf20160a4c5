package io.mlog.cluster.raft.files;

import io.mlog.model.HostPort;
import io.mlog.model.PeerId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The voters that a {@link QuorumRecovery} on this node gave up. They can still elect a controller
 * among themselves, so this node neither contacts them nor accepts their log. The file {@code
 * lost-voters} has one peer on each line.
 */
public record LostVoters(Set<PeerId> peers) {
    private static final String FILE = "lost-voters";

    public LostVoters {
        peers = Set.copyOf(peers);
    }

    /** Reads the file in the directory of the metadata log. Without it, no voter is lost. */
    public static LostVoters in(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        try {
            return new LostVoters(
                    Files.exists(file)
                            ? Files.readAllLines(file).stream()
                                    .map(PeerId::parse)
                                    .collect(Collectors.toSet())
                            : Set.of());
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    file + " is corrupt: delete it after you have wiped the lost voters", e);
        }
    }

    /** The addresses of all other peers. */
    public Map<PeerId, HostPort> removeFrom(Map<PeerId, HostPort> addresses) {
        return peers.isEmpty()
                ? addresses
                : addresses.entrySet().stream()
                        .filter(each -> !peers.contains(each.getKey()))
                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    void write(Path directory) throws IOException {
        DurableFile.replace(
                directory.resolve(FILE),
                StandardCharsets.UTF_8.encode(
                        peers.stream()
                                .map(peer -> peer + "\n")
                                .sorted()
                                .collect(Collectors.joining())));
    }
}
