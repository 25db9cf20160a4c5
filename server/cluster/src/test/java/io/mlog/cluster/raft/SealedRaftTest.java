package io.mlog.cluster.raft;

import static io.mlog.fixtures.Await.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.cluster.net.ClusterKey;
import io.mlog.cluster.net.Sealing;
import io.mlog.cluster.raft.rpc.NotSentException;
import io.mlog.cluster.raft.rpc.PeerLines;
import io.mlog.cluster.raft.rpc.QuorumClient;
import io.mlog.fixtures.LogLines;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whom a node's Raft port answers. */
class SealedRaftTest {
    private static final ClusterKey KEY = ClusterKey.of("one-key-of-22-characters");
    private static final ClusterKey OTHER = ClusterKey.of("another-key-of-22-characters");
    private static final int LIMIT_MS = 30_000;

    @TempDir Path directory;

    @Test
    void everyKeyOfANodeOpensAndNothingElse() throws Exception {
        try (LogLines log = LogLines.warningsOf("io.mlog.cluster");
                Node node = start(Sealing.required(List.of(KEY, OTHER)))) {
            ask(node, Sealing.required(List.of(KEY)));
            ask(node, Sealing.required(List.of(OTHER, KEY)));

            assertThatThrownBy(() -> ask(node, Sealing.NONE)).isInstanceOf(IOException.class);
            Sealing wrong = Sealing.required(List.of(ClusterKey.of("a-key-of-another-cluster")));
            assertThatThrownBy(() -> ask(node, wrong)).isInstanceOf(NotSentException.class);
            eventually(
                    "both are named",
                    () ->
                            log.has(
                                            "rejected a Raft connection from 127.0.0.1:",
                                            "the peer sent plaintext")
                                    && log.has(
                                            "rejected a Raft connection from 127.0.0.1:",
                                            "cannot be decrypted"));
        }
    }

    @Test
    void aConnectionInClearIsAnsweredOnlyAsLongAsSealingIsOptional() throws Exception {
        AtomicBoolean optional = new AtomicBoolean(true);
        try (Node node = start(new Sealing(List.of(KEY), optional::get));
                PeerLines clear = lines(node, Sealing.NONE)) {
            ask(clear);
            optional.set(false);
            assertThatThrownBy(() -> ask(clear)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void aNodeWithoutKeyIsCalledOnlyAsLongAsSealingIsOptional() throws Exception {
        AtomicBoolean optional = new AtomicBoolean(true);
        try (Node node = start(Sealing.NONE);
                PeerLines lines = lines(node, new Sealing(List.of(KEY), optional::get))) {
            ask(lines);
            optional.set(false);
            assertThatThrownBy(() -> ask(lines))
                    .isInstanceOf(NotSentException.class)
                    .hasStackTraceContaining("it has no --cluster-key");
        }
    }

    @Test
    void moreSilentStrangersThanThereAreConnectionsKeepNoNodeOut() throws Exception {
        Sealing sealing = Sealing.required(List.of(KEY));
        List<Socket> strangers = new ArrayList<>();
        try (Node node = start(sealing);
                PeerLines before = lines(node, sealing)) {
            ask(before);
            for (int i = 0; i < 300; i++) {
                Socket stranger = new Socket(node.address.host(), node.address.port());
                strangers.add(stranger);
                stranger.getOutputStream().write("mlograf2 16 random bytes".getBytes(UTF_8));
                assertThat(stranger.getInputStream().readNBytes(16)).hasSize(16);
            }
            ask(before);
            ask(node, sealing);
            assertThat(strangers.getFirst().getInputStream().read()).isEqualTo(-1);
        } finally {
            for (Socket stranger : strangers) {
                stranger.close();
            }
        }
    }

    private Node start(Sealing sealing) throws Exception {
        RaftSettings usual = Node.settings(directory);
        return Node.start(
                RaftSettings.of(
                        Node.SELF,
                        usual.clusterId(),
                        directory,
                        usual.advertised(),
                        usual.start(),
                        sealing));
    }

    private static PeerLines lines(Node node, Sealing sealing) {
        return new PeerLines(() -> Map.of(Node.SELF, node.address), sealing, lost -> {});
    }

    private void ask(Node node, Sealing sealing) throws IOException {
        try (PeerLines lines = lines(node, sealing)) {
            ask(lines);
        }
    }

    private void ask(PeerLines lines) throws IOException {
        new QuorumClient(Node.settings(directory).group().getUuid(), lines)
                .whoLeads(Node.SELF, LIMIT_MS);
    }
}
