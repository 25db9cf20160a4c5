package io.mlog.cli.security;

import io.mlog.config.StorageConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** What may be chosen about new nodes. */
final class NodeOptions {
    @Option(
            names = "--names",
            paramLabel = "NAME[,…]",
            split = ",",
            hideParamSyntax = true,
            description =
                    "Additional host names and IP addresses for the broker certificates, such"
                            + " as those of a load balancer.")
    private List<String> names = new ArrayList<>();

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description =
                    "Data directory of each broker (default: /var/lib/mlog, or the subdirectory data of the broker's directory for a loopback host). Brokers that would share a directory get their address as a suffix.")
    private Optional<Path> dataDir = Optional.empty();

    /** What its certificate names: loopback too, for commands on its own machine. */
    List<String> hosts(NodeAddress node) {
        return Stream.of(List.of(node.host()), names, List.of("localhost", "127.0.0.1", "::1"))
                .flatMap(List::stream)
                .toList();
    }

    /** Nodes of one machine get a directory each. */
    Path dataDir(NodeAddress node, List<NodeAddress> peers, Path folder) {
        dataDir.ifPresent(StorageConfig::requireOneDirectory);
        if (dataDir.isEmpty() && node.isLoopback()) {
            return folder.resolve("data");
        }
        Path chosen = dataDir.orElse(Path.of("/var/lib/mlog")).toAbsolutePath().normalize();
        boolean shared =
                peers.stream()
                        .anyMatch(peer -> peer.isLoopback() || peer.host().equals(node.host()));
        return shared ? Path.of(chosen + "-" + node.folderName()) : chosen;
    }
}
