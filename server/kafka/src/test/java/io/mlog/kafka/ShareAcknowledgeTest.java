package io.mlog.kafka;

import static io.mlog.kafka.ShareExchange.ORDERS_0;
import static io.mlog.kafka.ShareExchange.ORDERS_1;
import static io.mlog.kafka.ShareExchange.error;
import static io.mlog.kafka.ShareExchange.outcomes;
import static io.mlog.kafka.ShareRequests.ACCEPT_AND_REJECT;
import static io.mlog.kafka.ShareRequests.GROUP;
import static io.mlog.kafka.ShareRequests.P0;
import static io.mlog.kafka.ShareRequests.P1;
import static io.mlog.kafka.ShareRequests.acknowledge;
import static io.mlog.kafka.ShareRequests.fetch;
import static io.mlog.kafka.ShareRequests.partition;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.services.shares.Acknowledgement;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Acknowledgements in both requests: a partition gets NONE only after its write has succeeded. */
final class ShareAcknowledgeTest {
    private final ShareExchange client = new ShareExchange();
    private final KafkaExchange kafka = client.kafka;
    private final FakeShares shares = client.shares;

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theResponseWaitsForTheWrite(int version) {
        client.version = version;
        client.open();
        CompletableFuture<Void> write = new CompletableFuture<>();
        shares.writes.put(ORDERS_0, write);

        client.send(acknowledge(1, Map.of(P0, ACCEPT_AND_REJECT)));
        assertThat(kafka.replies).isEmpty();
        write.complete(null);

        ShareAcknowledgeResponseData response = client.acknowledged();
        assertThat(outcomes(response)).containsExactly("0 NONE");
        assertThat(response.acquisitionLockTimeoutMs())
                .isEqualTo(version == 1 ? 0 : FakeShares.LOCK_MS);
        assertThat(shares.acknowledgements)
                .containsExactly(new Acknowledgement(5, 6, ACCEPT_AND_REJECT));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void eachPartitionOfAnAcknowledgeRequestHasItsOwnOutcome(int epoch) {
        assertThat(outcomes(client.acknowledge(acknowledge(epoch, mixedOutcomes()))))
                .containsExactlyInAnyOrder(
                        "0 NONE",
                        "1 INVALID_RECORD_STATE",
                        "2 UNKNOWN_TOPIC_OR_PARTITION",
                        "3 UNKNOWN_TOPIC_ID");
    }

    @Test
    void eachPartitionOfAFetchHasItsOwnOutcomeEvenIfItIsForgotten() {
        var types = mixedOutcomes();

        assertThat(outcomes(client.fetch(fetch(1, List.of(), List.copyOf(types.keySet()), types))))
                .containsExactlyInAnyOrder(
                        "0 NONE, acknowledged NONE",
                        "1 NONE, acknowledged INVALID_RECORD_STATE",
                        "2 NONE, acknowledged UNKNOWN_TOPIC_OR_PARTITION",
                        "3 NONE, acknowledged UNKNOWN_TOPIC_ID");
    }

    /** Opens the session, and returns acknowledgements of which only the first succeeds. */
    private Map<TopicIdPartition, List<Byte>> mixedOutcomes() {
        client.open();
        shares.writes.put(
                ORDERS_1,
                CompletableFuture.failedFuture(
                        new MlogException(ErrorCode.INVALID_RECORD_STATE, "expired")));
        TopicIdPartition unknown = new TopicIdPartition(Uuid.ZERO_UUID, 3, "gone");
        return Map.of(
                P0,
                ACCEPT_AND_REJECT,
                P1,
                ACCEPT_AND_REJECT,
                partition(2),
                ACCEPT_AND_REJECT,
                unknown,
                ACCEPT_AND_REJECT);
    }

    @Test
    void anInterruptedFetchStillReportsTheOutcomeOfItsWrite() {
        client.open();
        CompletableFuture<Void> write = new CompletableFuture<>();
        shares.writes.put(ORDERS_0, write);
        client.send(
                fetch(1, List.of(), List.of(), Map.of(P0, ACCEPT_AND_REJECT)).setMaxWaitMs(500));

        assertThat(outcomes(client.fetch(fetch(2)))).isEmpty();
        write.completeExceptionally(new MlogException(ErrorCode.NOT_READY, "stopping"));

        assertThat(outcomes(client.fetched()))
                .containsExactly("0 NONE, acknowledged NOT_LEADER_OR_FOLLOWER");
    }

    @Test
    void aRenewalNeedsItsFlagAndAcquiresNothing() {
        client.open();
        var renewal = Map.of(P0, List.of(Acknowledgement.RENEW));

        assertThat(outcomes(client.acknowledge(acknowledge(1, renewal))))
                .containsExactly("0 INVALID_REQUEST");
        assertThat(shares.calls).isEmpty();
        assertThat(outcomes(client.acknowledge(acknowledge(2, renewal).setIsRenewAck(true))))
                .containsExactly("0 NONE");
        assertThat(
                        outcomes(
                                client.fetch(
                                        fetch(3, List.of(), List.of(), renewal)
                                                .setIsRenewAck(true)
                                                .setMinBytes(0)
                                                .setMaxBytes(0)
                                                .setMaxRecords(0))))
                .containsExactly("0 NONE, acknowledged NONE");
        assertThat(shares.calls).containsExactly("acknowledge orders-0", "acknowledge orders-0");
    }

    @Test
    void bothRequestsNeedReadOnTheGroup() {
        client.deny(Operation.READ, ResourceType.GROUP, GROUP);

        assertThat(error(client.fetch(fetch(0, P0)))).isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED);
        assertThat(error(client.acknowledge(acknowledge(-1, Map.of(P0, ACCEPT_AND_REJECT)))))
                .isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED);
        assertThat(shares.starts).isZero();
    }

    @Test
    void readOnTheTopicIsCheckedInEveryRequestOfASession() {
        client.open();
        client.deny(Operation.READ, ResourceType.TOPIC, "orders");

        assertThat(
                        outcomes(
                                client.fetch(
                                        fetch(
                                                1,
                                                List.of(),
                                                List.of(),
                                                Map.of(P0, ACCEPT_AND_REJECT)))))
                .containsExactlyInAnyOrder(
                        "0 TOPIC_AUTHORIZATION_FAILED, acknowledged TOPIC_AUTHORIZATION_FAILED",
                        "1 TOPIC_AUTHORIZATION_FAILED, acknowledged NONE");
        assertThat(outcomes(client.acknowledge(acknowledge(2, Map.of(P0, ACCEPT_AND_REJECT)))))
                .containsExactly("0 TOPIC_AUTHORIZATION_FAILED");
        assertThat(shares.calls).isEmpty();
    }

    @Test
    void aRequestThatIsTooLargeIsRejectedAsAWhole() {
        client.open();
        var types = Map.of(P0, ACCEPT_AND_REJECT);
        for (ApiMessage request :
                List.of(fetch(1, List.of(), List.of(), types), acknowledge(1, types))) {
            ByteBuffer frame = KafkaExchange.frame(ApiKeys.forId(request.apiKey()), 2, request);
            kafka.api.reject(frame, "too long", kafka.connection, kafka.replies::add);
        }

        assertThat(error(client.fetched())).isEqualTo(Errors.POLICY_VIOLATION);
        assertThat(error(client.acknowledged())).isEqualTo(Errors.POLICY_VIOLATION);
        assertThat(shares.calls).isEmpty();
    }
}
