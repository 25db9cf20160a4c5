package io.mlog.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.quorum.QuorumLeadership;
import io.mlog.core.metadata.quorum.QuorumMember;
import io.mlog.core.metadata.quorum.QuorumView;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.PeerId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** How the metadata quorum stands, in Kafka's words. Nodes n7, n8 and n9 are brokers 7 to 9. */
final class DescribeQuorumTest {
    private static final Uuid DIRECTORY = new Uuid(7, 7);

    private final KafkaExchange kafka = new KafkaExchange();

    @Test
    void everyVersionTellsLeaderEpochVotersAndObservers() {
        kafka.topics.registerAll();
        stands(member("n7", true, 40), member("n8", true, 42), member("n9", false, 30));

        for (int version = 0; version <= 2; version++) {
            PartitionData told = partition(ask(version, "__cluster_metadata", 0));
            assertThat(told.errorCode()).isZero();
            assertThat(told.leaderId()).isEqualTo(7);
            assertThat(told.leaderEpoch()).isEqualTo(5);
            assertThat(told.highWatermark()).isEqualTo(43);
            assertThat(told.currentVoters())
                    .extracting(ReplicaState::replicaId)
                    .containsExactly(7, 8);
            assertThat(told.observers()).extracting(ReplicaState::replicaId).containsExactly(9);
        }
    }

    @Test
    void theEndOfEveryLogIsToldAndTheLeadersHoldsAllThatIsCommitted() {
        kafka.topics.registerAll();
        stands(member("n7", true, 40), member("n8", true, 42), member("n9", false, 30));

        PartitionData told = partition(ask(2, "__cluster_metadata", 0));

        assertThat(told.currentVoters())
                .extracting(ReplicaState::logEndOffset)
                .containsExactly(43L, 43L);
        assertThat(told.currentVoters())
                .allMatch(voter -> voter.lastCaughtUpTimestamp() == voter.lastFetchTimestamp())
                .allMatch(voter -> voter.replicaDirectoryId().equals(DIRECTORY));
        ReplicaState behind = told.observers().getFirst();
        assertThat(behind.logEndOffset()).isEqualTo(31);
        assertThat(behind.lastFetchTimestamp()).isPositive();
        assertThat(behind.lastCaughtUpTimestamp()).isEqualTo(-1);
    }

    @Test
    void votersHaveTheirAddresses() {
        kafka.topics.registerAll();
        stands(member("n7", true, 42), member("n9", false, 42));

        DescribeQuorumResponseData told = ask(2, "__cluster_metadata", 0);

        assertThat(told.nodes()).hasSize(1);
        assertThat(told.nodes().find(7).listeners().iterator().next().host()).isEqualTo("n7");
    }

    @Test
    void aMemberThatNeverAnsweredHasNoEndAndNoTime() {
        kafka.topics.registerAll();
        stands(
                member("n7", true, 42),
                new QuorumMember(
                        peer("n8"),
                        new HostPort("n8", 9093),
                        true,
                        OptionalLong.empty(),
                        OptionalLong.empty()));

        ReplicaState silent = partition(ask(2, "__cluster_metadata", 0)).currentVoters().getLast();

        assertThat(silent.logEndOffset()).isEqualTo(-1);
        assertThat(silent.lastFetchTimestamp()).isEqualTo(-1);
        assertThat(silent.lastCaughtUpTimestamp()).isEqualTo(-1);
    }

    @Test
    void noOtherPartitionHasAQuorum() {
        for (DescribeQuorumResponseData told :
                List.of(ask(2, "orders", 0), ask(2, "__cluster_metadata", 1))) {
            assertThat(partition(told).errorCode())
                    .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        }
        assertThat(ask(2, new DescribeQuorumRequestData()).topics()).isEmpty();
    }

    @Test
    void withoutALeaderClientsTryAgain() {
        kafka.broker.quorum =
                CompletableFuture.failedFuture(
                        new MlogException(ErrorCode.NOT_CONTROLLER, "nobody leads"));

        DescribeQuorumResponseData told = ask(2, "__cluster_metadata", 0);

        assertThat(told.errorCode()).isEqualTo(Errors.NOT_CONTROLLER.code());
        assertThat(told.errorMessage()).isEqualTo("nobody leads");
    }

    /** The quorum in epoch 5, with entry 42 committed and the first member leading. */
    private void stands(QuorumMember... members) {
        kafka.broker.quorum =
                CompletableFuture.completedFuture(
                        new QuorumView(
                                new QuorumLeadership(5, Optional.of(members[0].id()), false),
                                42,
                                true,
                                List.of(members)));
    }

    private static QuorumMember member(String node, boolean voter, long index) {
        return new QuorumMember(
                peer(node),
                new HostPort(node, 9093),
                voter,
                OptionalLong.of(index),
                OptionalLong.of(10));
    }

    private static PeerId peer(String node) {
        return new PeerId(node, DIRECTORY.toString());
    }

    private static PartitionData partition(DescribeQuorumResponseData told) {
        assertThat(told.errorCode()).isZero();
        return told.topics().getFirst().partitions().getFirst();
    }

    private DescribeQuorumResponseData ask(int version, String topic, int partition) {
        return ask(version, Requests.quorum(topic, partition));
    }

    private DescribeQuorumResponseData ask(int version, DescribeQuorumRequestData request) {
        return kafka.ask(
                ApiKeys.DESCRIBE_QUORUM, version, request, new DescribeQuorumResponseData());
    }
}
