package io.mlog.cluster.raft;

import static io.mlog.fixtures.Await.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.quorum.Pings.Result;
import io.mlog.model.PeerId;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Pings over real sockets. They are repeated, because a witness on a busy machine may abstain. */
@Timeout(180)
class PingTest {
    @TempDir Path directory;

    @Test
    void eachWitnessReportsWhatItObserves() throws Exception {
        try (Cluster cluster = Cluster.of(directory, 3)) {
            Cluster.Member leader = cluster.leader();
            Cluster.Member witness = cluster.others(leader.name).getFirst();
            Cluster.Member suspect = cluster.others(leader.name).getLast();
            eventually(() -> leader.log().pings().announcedPauseMs(suspect.peer).isPresent());
            eventually(() -> suspect.log().pings().announcedPauseMs(leader.peer).isPresent());

            eventually(() -> ping(leader, witness, suspect.peer) == Result.RESPONDED);
            cluster.relay(witness.name, suspect.name).stall();
            eventually(() -> ping(leader, witness, suspect.peer) == Result.SILENT);
            eventually(() -> ping(leader, leader, suspect.peer) == Result.RESPONDED);

            assertThat(ping(leader, witness, new PeerId("unknown", "dir")))
                    .isEqualTo(Result.INCONCLUSIVE);
            cluster.kill(witness.name);
            assertThat(ping(leader, witness, suspect.peer)).isEqualTo(Result.INCONCLUSIVE);
        }
    }

    @Test
    void aNodeClosesAConnectionThatEndsBeforeItsGreeting() throws Exception {
        try (Node node = Node.start(Node.settings(directory));
                Socket socket = new Socket("127.0.0.1", node.address.port())) {
            socket.shutdownOutput();
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    private static Result ping(Cluster.Member from, Cluster.Member witness, PeerId suspect) {
        CompletableFuture<Result> result = new CompletableFuture<>();
        from.log().pings().ping(witness.peer, suspect, 300, result::complete);
        return result.join();
    }
}
