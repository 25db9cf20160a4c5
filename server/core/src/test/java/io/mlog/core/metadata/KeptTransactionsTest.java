package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.codec.CommandCodec;
import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.ChangeKept;
import io.mlog.core.metadata.image.KeptTransactions;
import io.mlog.core.metadata.image.KeptTransactions.Outcome;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.TopicId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class KeptTransactionsTest {
    private final Commands cluster = Commands.clusterOf(3).withTopic(1, 2);
    private final TopicId id = cluster.topic("t").id();

    @BeforeEach
    void deleteTheTopic() {
        done(
                new MetadataCommand.CreateTopic(
                        InternalTopics.TRANSACTION_STATE,
                        new TopicId(7, 7),
                        1,
                        1,
                        List.of(),
                        Map.of()));
        done(new MetadataCommand.DeleteTopic("t", id));
    }

    @Test
    void theFirstOutcomeOfAProducerStaysUntilTheTopicIsDiscarded() {
        done(end(new Outcome(7, 0, true), 0));
        done(end(new Outcome(7, 0, false), 0));
        undelete(1);
        done(new MetadataCommand.DeleteTopic("t", id));
        done(end(new Outcome(7, 1, false), 0));

        assertThat(transactions())
                .isEqualTo(
                        new KeptTransactions(
                                Map.of(),
                                List.of(new Outcome(7, 0, true), new Outcome(7, 1, false))));
        done(new ChangeKept(new KeptStep.Discard(List.of(id))));
        assertThat(cluster.image().kept().transactions()).isEmpty();
    }

    @Test
    void aLateOutcomeIsRejected() {
        Outcome commit = new Outcome(7, 0, true);
        assertThat(cluster.refused(end(commit, -1)).code())
                .isEqualTo(ErrorCode.TRANSACTION_COORDINATOR_FENCED);
        undelete(1);
        assertThat(cluster.refused(end(commit, 0)).code()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_ID);
        done(new MetadataCommand.DeleteTopic("t", id));
        assertThat(cluster.refused(end(commit, 0)).code()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_ID);
    }

    @Test
    void aLogFromOutsideTheLastIsrAbortsItsTransactions() {
        undelete(3);

        assertThat(transactions().abortBelow()).isEqualTo(Map.of(0, 1));
    }

    private KeptTransactions transactions() {
        return Objects.requireNonNull(cluster.image().kept().transactions().get(id));
    }

    private MetadataCommand end(Outcome outcome, int coordinatorEpoch) {
        return new ChangeKept(new KeptStep.EndTransaction(id, outcome, 0, coordinatorEpoch));
    }

    private void undelete(int holder) {
        var holders = new KeptStep.Holders(List.of(holder), 0);
        done(new ChangeKept(new KeptStep.Undelete(id, "t", List.of(holders))));
    }

    /** Also checks that the command and the image survive their encodings. */
    private void done(MetadataCommand command) {
        assertThat(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))))
                .isEqualTo(command);
        cluster.done(command);
        assertThat(ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(cluster.image()))))
                .isEqualTo(cluster.image());
    }
}
