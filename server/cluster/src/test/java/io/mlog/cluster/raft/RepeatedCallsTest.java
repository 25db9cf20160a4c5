package io.mlog.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.cluster.net.Sealing;
import io.mlog.cluster.raft.rpc.CommandOutcome;
import io.mlog.cluster.raft.rpc.ForwardedCommands;
import io.mlog.cluster.raft.rpc.PeerLines;
import io.mlog.cluster.raft.rpc.QuorumClient;
import io.mlog.cluster.raft.rpc.QuorumReply;
import io.mlog.core.metadata.codec.CommandCodec;
import io.mlog.core.metadata.command.MetadataCommand.AllocateProducerIds;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RepeatedCallsTest {
    private static final int TIMEOUT_MS = 5000;

    @TempDir Path directory;

    /** Ratis itself remembers a call for a second only, and a number that it has not seen never. */
    @Test
    void theLeaderTakesNoCallThatIsNotAboveTheLastOfItsSender() throws Exception {
        RaftSettings settings = Node.settings(directory);
        try (Node leader = Node.start(settings);
                PeerLines lines =
                        new PeerLines(
                                () -> Map.of(Node.SELF, leader.address),
                                Sealing.NONE,
                                lost -> {})) {
            QuorumClient client = new QuorumClient(settings.group().getUuid(), lines);
            UUID sender = new UUID(1, 2);

            assertThat(outcome(leader, client, sender, 5))
                    .isInstanceOf(CommandOutcome.Applied.class);
            assertThat(outcome(leader, client, sender, 4))
                    .isInstanceOf(CommandOutcome.Unknown.class);
            assertThat(outcome(leader, client, new UUID(3, 4), 4))
                    .isInstanceOf(CommandOutcome.Applied.class);
            assertThat(outcome(leader, client, sender, 6))
                    .isInstanceOf(CommandOutcome.Applied.class);
        }
    }

    private static CommandOutcome outcome(
            Node leader, QuorumClient client, UUID sender, long callId) throws Exception {
        byte[] command = CommandCodec.encode(new AllocateProducerIds(1));
        QuorumReply reply =
                client.submitAgain(
                        Node.SELF,
                        new ForwardedCommands(
                                sender,
                                leader.log.quorumLeadership().term(),
                                TIMEOUT_MS,
                                List.of(
                                        new ForwardedCommands.Command(
                                                callId,
                                                UnsafeByteOperations.unsafeWrap(command)))));
        assertThat(reply).isInstanceOf(QuorumReply.Outcomes.class);
        return ((QuorumReply.Outcomes) reply).outcomes().getFirst();
    }
}
