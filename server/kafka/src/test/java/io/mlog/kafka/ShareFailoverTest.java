package io.mlog.kafka;

import static io.mlog.kafka.ShareExchange.ORDERS_0;
import static io.mlog.kafka.ShareExchange.ORDERS_1;
import static io.mlog.kafka.ShareExchange.error;
import static io.mlog.kafka.ShareExchange.outcomes;
import static io.mlog.kafka.ShareExchange.partitions;
import static io.mlog.kafka.ShareRequests.ACCEPT_AND_REJECT;
import static io.mlog.kafka.ShareRequests.P0;
import static io.mlog.kafka.ShareRequests.P1;
import static io.mlog.kafka.ShareRequests.acknowledge;
import static io.mlog.kafka.ShareRequests.fetch;
import static io.mlog.kafka.ShareRequests.partition;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.FakeBroker;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.shares.AcquiredRecords;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Errors of share fetches must neither stop a consumer nor make it spin. */
final class ShareFailoverTest {
    private final ShareExchange client = new ShareExchange();
    private final KafkaExchange kafka = client.kafka;
    private final FakeShares shares = client.shares;

    /** After these errors both Kafka's consumer and librdkafka fetch again. */
    private static final Set<Errors> RETRIED_BY_CLIENTS =
            EnumSet.of(
                    Errors.NOT_LEADER_OR_FOLLOWER,
                    Errors.REPLICA_NOT_AVAILABLE,
                    Errors.KAFKA_STORAGE_ERROR,
                    Errors.FENCED_LEADER_EPOCH,
                    Errors.UNKNOWN_LEADER_EPOCH,
                    Errors.OFFSET_NOT_AVAILABLE,
                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                    Errors.UNKNOWN_TOPIC_ID,
                    Errors.INCONSISTENT_TOPIC_ID);

    private ShareFetchResponseData fetchWith(ErrorCode code) {
        shares.offer(AcquiredRecords.failed(ORDERS_0, code, "the cause"));
        return client.fetch(fetch(0, P0));
    }

    @Test
    void aRetriableErrorBecomesOneThatClientsRetryAndOthersAreKept() {
        for (ErrorCode code : EnumSet.complementOf(EnumSet.of(ErrorCode.NONE))) {
            var partition = partitions(fetchWith(code)).getFirst();

            if (code.retriable() && code != ErrorCode.CORRUPT_MESSAGE) {
                assertThat(Errors.forCode(partition.errorCode()))
                        .as("%s", code)
                        .isIn(RETRIED_BY_CLIENTS);
            } else {
                assertThat(partition.errorCode()).as("%s", code).isEqualTo(code.kafkaCode());
            }
            assertThat(partition.errorMessage()).isEqualTo("the cause");
        }
    }

    @Test
    void bothResponsesNameTheNewLeaderWithItsAddress() {
        kafka.topics.registerAll();
        kafka.topics.add("orders", 2, 8, Map.of());
        shares.writes.put(
                ORDERS_0,
                CompletableFuture.failedFuture(new MlogException(ErrorCode.NOT_LEADER, "moved")));

        ShareFetchResponseData fetched = fetchWith(ErrorCode.NOT_LEADER);
        ShareAcknowledgeResponseData acknowledged =
                client.acknowledge(acknowledge(1, Map.of(P0, ACCEPT_AND_REJECT)));

        assertThat(partitions(fetched).getFirst().currentLeader())
                .isEqualTo(
                        new ShareFetchResponseData.LeaderIdAndEpoch()
                                .setLeaderId(8)
                                .setLeaderEpoch(3));
        assertThat(fetched.nodeEndpoints().find(8).host()).isEqualTo("broker-8");
        assertThat(
                        acknowledged
                                .responses()
                                .iterator()
                                .next()
                                .partitions()
                                .getFirst()
                                .currentLeader())
                .isEqualTo(
                        new ShareAcknowledgeResponseData.LeaderIdAndEpoch()
                                .setLeaderId(8)
                                .setLeaderEpoch(3));
        assertThat(acknowledged.nodeEndpoints().find(8).rack()).isEqualTo("rack-8");
    }

    /** Broker 9 is fenced, and broker 99 is not registered. */
    @ParameterizedTest
    @ValueSource(ints = {FakeBroker.ID, 9, 99, -1})
    void aLeaderThatCannotServeTheClientIsNotNamed(int leader) {
        kafka.topics.registerAll();
        kafka.topics.add("orders", 2, leader, Map.of());

        ShareFetchResponseData response = fetchWith(ErrorCode.NOT_LEADER);

        assertThat(partitions(response).getFirst().currentLeader())
                .isEqualTo(
                        new ShareFetchResponseData.LeaderIdAndEpoch()
                                .setLeaderId(-1)
                                .setLeaderEpoch(-1));
        assertThat(response.nodeEndpoints()).isEmpty();
    }

    private ShareFetchResponseData delayed(ShareFetchRequestData request, int delayMs) {
        client.send(request);
        kafka.timer.pass(delayMs - 1);
        assertThat(kafka.replies).isEmpty();
        kafka.timer.pass(1);
        assertThat(kafka.replies).hasSize(1);
        return client.fetched();
    }

    @Test
    void aFetchThatFindsOnlyErrorsIsDelayed() {
        shares.offer(AcquiredRecords.failed(ORDERS_0, ErrorCode.STORAGE_ERROR, "offline"));

        assertThat(outcomes(delayed(fetch(0, P0, P1).setMaxWaitMs(500), 100)))
                .containsExactly("0 KAFKA_STORAGE_ERROR, acknowledged NONE");
    }

    @Test
    void theDelayIsNoLongerThanTheWaitTime() {
        kafka.topics.byName.clear();

        assertThat(outcomes(delayed(fetch(0, P0).setMaxWaitMs(30), 30)))
                .containsExactly("0 UNKNOWN_TOPIC_ID, acknowledged NONE");
    }

    @Test
    void anErrorDoesNotDelayTheRecordsOfAnotherPartition() {
        shares.offer(AcquiredRecords.failed(ORDERS_0, ErrorCode.STORAGE_ERROR, "offline"));
        shares.offer(shares.acquired(ORDERS_1, new byte[10], false));

        assertThat(partitions(client.fetch(fetch(0, P0, P1).setMaxWaitMs(500)))).hasSize(2);
    }

    @Test
    void aStoppingBrokerMakesTheClientStartANewSession() {
        client.open();
        shares.unavailable = ErrorCode.NOT_READY;

        assertThat(error(client.acknowledge(acknowledge(1, Map.of(P0, ACCEPT_AND_REJECT)))))
                .isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
        assertThat(error(delayed(fetch(0, P0).setMaxWaitMs(500), 100)))
                .isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
    }

    @Test
    void aClusterThatIsNotUpgradedSaysSo() {
        shares.unavailable = ErrorCode.UNSUPPORTED_VERSION;

        ShareFetchResponseData response = client.fetch(fetch(0, P0));

        assertThat(error(response)).isEqualTo(Errors.UNSUPPORTED_VERSION);
        assertThat(response.errorMessage()).isEqualTo("share groups are unavailable");
    }
}
