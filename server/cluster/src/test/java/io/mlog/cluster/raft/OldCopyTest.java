package io.mlog.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.cluster.raft.files.QuorumRecovery;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.AllocateProducerIds;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.quorum.QuorumChange;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that are started with a copy of their directory that is older than what others know. */
@Tag("long")
class OldCopyTest {
    @TempDir Path directory;

    @Test
    void anOldCopyOfANodeThatWasReplacedIsToldSoInsteadOfWaiting() throws Exception {
        try (Cluster cluster = Cluster.of(directory, 3)) {
            String name = cluster.others(cluster.leader().name).getFirst().name;
            Cluster.Member old = cluster.member(name);
            cluster.stop(name);
            Cluster.Member present = cluster.restartWiped(name);
            String leader = cluster.leader().name;
            cluster.change(
                    new QuorumChange.AddListeners(
                            present.peer, cluster.relayedAddress(leader, name)));
            cluster.change(new QuorumChange.Replace(old.peer, present.peer));
            cluster.done(leader, registration(present.peer));
            cluster.stop(name);

            cluster.restart(old);
            assertThat(Cluster.failureOf(old.log().barrier()))
                    .isInstanceOfSatisfying(
                            MlogException.class,
                            e ->
                                    assertThat(e.reason())
                                            .contains("belongs to " + old.peer)
                                            .contains("knows that node as " + present.peer)
                                            .contains("--data-dir"));
        }
    }

    /**
     * Ratis 3.3.0 sends a node whose log ends before what it had confirmed nothing but heartbeats
     * while there is nothing new. When this fails, a start need not submit anything any more to
     * catch up ({@code BrokerRegistration}).
     */
    @Test
    void aNodeWithAnOlderCopyOfItsLogCatchesUpWithTheNextCommandOnly() throws Exception {
        try (Cluster cluster = new Cluster(directory, 1000, 3000)) {
            cluster.grow(3);
            String leader = cluster.leader().name;
            Cluster.Member node = cluster.others(leader).getFirst();
            cluster.stop(node.name);
            Path copy = directory.resolve("copy");
            copy(node.directory, copy);
            cluster.restart(node.name);
            cluster.done(node.name, new AllocateProducerIds(1));
            cluster.stop(node.name);
            copy(copy, node.directory);

            cluster.restart(node.name);

            assertThat(Cluster.failureOf(node.log().barrier()))
                    .hasMessageContaining("did not catch up");
            cluster.done(node.name, new AllocateProducerIds(1));
            node.log().barrier().get(10, TimeUnit.SECONDS);
            assertThat(cluster.producerIds()).containsEntry(node.name, 2L);
        }
    }

    @Test
    void aSecondSurvivorOfFiveVotersRejoinsTheRecoveredQuorumWithItsOldLog() throws Exception {
        try (Cluster cluster = Cluster.of(directory, 5)) {
            List<String> names = List.of("e", "d", "c", "b", "a");
            for (String name : names) {
                cluster.done("a", registration(cluster.member(name).peer));
            }
            for (String name : names) {
                cluster.stop(name);
            }
            Cluster.Member first = cluster.member("a");
            assertThatThrownBy(() -> new QuorumRecovery(first.directory, first.peer, Set.of("x")))
                    .hasMessageContaining("x is not another voter");
            assertThatThrownBy(
                            () -> new QuorumRecovery(first.directory, first.peer, Set.of("b", "c")))
                    .hasMessageContaining("are a majority");

            new QuorumRecovery(first.directory, first.peer, Set.of("b")).apply();
            cluster.restart("a");
            cluster.restart("b");
            cluster.change(
                    new QuorumChange.AddListeners(
                            cluster.member("b").peer, cluster.relayedAddress("a", "b")));

            cluster.log("b").barrier().get(20, TimeUnit.SECONDS);
            cluster.done("b", new AllocateProducerIds(1));
            cluster.stop("b");
            cluster.restart("b");
            cluster.awaitProducerIds(1_000_000_001);
            assertThat(cluster.log("b").image().brokers().values())
                    .filteredOn(BrokerImage::lost)
                    .extracting(BrokerImage::nodeId)
                    .containsExactlyInAnyOrder("c", "d", "e");
            assertThat(cluster.fatal).isEmpty();
        }
    }

    /** Puts a copy of {@code from} in the place of {@code to}. */
    private static void copy(Path from, Path to) throws IOException {
        FileUtils.deleteFully(to);
        try (Stream<Path> all = Files.walk(from)) {
            for (Path path : all.toList()) {
                Files.copy(path, to.resolve(from.relativize(path).toString()));
            }
        }
    }

    private static MetadataCommand registration(PeerId peer) {
        return new MetadataCommand.RegisterBroker(
                peer.nodeId(),
                peer.directoryId(),
                1,
                null,
                new HostPort("127.0.0.1", 1),
                new HostPort("127.0.0.1", 2),
                null,
                "0.1.0");
    }
}
