package io.mlog.kafka;

import static io.mlog.kafka.ShareExchange.ORDERS_0;
import static io.mlog.kafka.ShareExchange.ORDERS_1;
import static io.mlog.kafka.ShareExchange.error;
import static io.mlog.kafka.ShareExchange.outcomes;
import static io.mlog.kafka.ShareExchange.partitions;
import static io.mlog.kafka.ShareRequests.ACCEPT_AND_REJECT;
import static io.mlog.kafka.ShareRequests.GROUP;
import static io.mlog.kafka.ShareRequests.P0;
import static io.mlog.kafka.ShareRequests.P1;
import static io.mlog.kafka.ShareRequests.acknowledge;
import static io.mlog.kafka.ShareRequests.fetch;
import static io.mlog.kafka.ShareRequests.partition;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Unused;
import io.mlog.kafka.api.KafkaLimits;
import io.mlog.model.Principals;
import io.mlog.model.QuotaKey;
import io.mlog.services.runtime.Throttle;
import io.mlog.services.security.Caller;
import io.mlog.services.shares.Acknowledgement;
import io.mlog.services.shares.AcquiredRecords;
import io.mlog.services.shares.ShareFetchCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a ShareFetch request passes to the service, and what it returns. */
final class ShareFetchTest {
    private final ShareExchange client = new ShareExchange();
    private final KafkaExchange kafka = client.kafka;
    private final FakeShares shares = client.shares;

    @AfterEach
    void everySliceIsReleasedAndEveryResponseIsExpected() {
        assertThat(kafka.replies).isEmpty();
        assertThat(shares.slicesOut).isZero();
    }

    private AcquiredRecords records() {
        ByteBuffer batch = Requests.batch("one", "two").buffer();
        byte[] bytes = new byte[batch.remaining()];
        batch.get(bytes);
        return shares.acquired(ORDERS_0, bytes, false);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aFetchReturnsTheBatchesWithTheAcquiredOffsets(int version) {
        client.version = version;
        shares.offer(records());

        ShareFetchResponseData response = client.fetch(fetch(0, P0).setMaxWaitMs(400));

        assertThat(shares.fetches)
                .containsExactly(
                        new ShareFetchCommand(
                                GROUP,
                                ShareRequests.MEMBER.toString(),
                                List.of(ORDERS_0),
                                400,
                                1,
                                1 << 20,
                                500,
                                50,
                                false,
                                true,
                                shares.fetches.getFirst().isAllowed(),
                                Principals.ANONYMOUS));
        assertThat(response.acquisitionLockTimeoutMs()).isEqualTo(FakeShares.LOCK_MS);
        assertThat(response.responses().iterator().next().topicId()).isEqualTo(P0.topicId());
        var partition = partitions(response).getFirst();
        assertThat(partition.records()).isEqualTo(Requests.batch("one", "two"));
        assertThat(partition.acquiredRecords())
                .containsExactly(
                        new ShareFetchResponseData.AcquiredRecords()
                                .setFirstOffset(5)
                                .setLastOffset(6)
                                .setDeliveryCount((short) 2));
    }

    @Test
    void theLimitsOfTheBrokerApplyAndOnlyTheFirstFetchIsOpening() {
        client.open();
        client.send(
                fetch(1).setMaxWaitMs(Integer.MAX_VALUE)
                        .setMinBytes(-1)
                        .setMaxBytes(Integer.MAX_VALUE)
                        .setShareAcquireMode((byte) 1));

        ShareFetchCommand command = shares.fetches.getLast();
        assertThat(command.maxWaitMs()).isEqualTo(KafkaLimits.DEFAULTS.maxFetchWaitMs());
        assertThat(command.minBytes()).isZero();
        assertThat(command.maxBytes()).isEqualTo(KafkaLimits.DEFAULTS.maxFetchBytes());
        assertThat(command.exact()).isTrue();
        assertThat(command.opening()).isFalse();
    }

    @Test
    void invalidRequestsAreRejectedAsAWhole() {
        for (ShareFetchRequestData request :
                List.of(
                        fetch(0, P0).setGroupId(null),
                        fetch(0, P0).setGroupId(""),
                        fetch(0, P0).setMemberId(null),
                        fetch(0, P0).setMemberId(""),
                        fetch(0, P0).setMemberId("m".repeat(37)),
                        fetch(0, P0).setShareAcquireMode((byte) 7),
                        fetch(0, P0).setIsRenewAck(true),
                        fetch(0, List.of(P0), List.of(), Map.of(P0, ACCEPT_AND_REJECT)))) {
            assertThat(error(client.fetch(request)))
                    .as("%s", request)
                    .isEqualTo(Errors.INVALID_REQUEST);
        }
        assertThat(shares.calls).isEmpty();
        assertThat(client.usedBytes()).isZero();
        assertThat(error(client.fetch(fetch(0, P0).setMemberId("m".repeat(36)))))
                .isEqualTo(Errors.NONE);
    }

    @Test
    void aWaitingFetchRespondsWhenRecordsArrive() {
        client.send(fetch(0, P0).setMaxWaitMs(500));
        assertThat(kafka.replies).isEmpty();

        shares.offer(records());
        shares.wake();

        assertThat(partitions(client.fetched()).getFirst().acquiredRecords()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, -1})
    void theNextFetchOfTheMemberEndsAWaitingOne(int epoch) {
        client.open();
        client.send(fetch(1).setMaxWaitMs(500));

        client.send(fetch(epoch, P0));

        assertThat(partitions(client.fetched())).isEmpty();
        assertThat(partitions(client.fetched())).isEmpty();
        assertThat(shares.waiting).isEmpty();
    }

    @Test
    void aRejectedFetchDoesNotEndAWaitingOne() {
        client.send(fetch(0, P0).setMaxWaitMs(500));

        assertThat(error(client.fetch(fetch(9)))).isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH);

        assertThat(shares.waiting).hasSize(1);
    }

    @Test
    void recordsThatArriveAfterTheSessionHasEndedAreNotSent() {
        client.send(fetch(0, P0).setMaxWaitMs(500));
        FakeShares.Waiting first = shares.waiting.getFirst();

        client.send(acknowledge(-1, Map.of()));
        first.done().accept(List.of(records()));

        assertThat(partitions(client.fetched())).isEmpty();
        assertThat(outcomes(client.acknowledged())).isEmpty();
    }

    @Test
    void aClosedConnectionCancelsTheFetch() {
        client.send(fetch(0, P0).setMaxWaitMs(500));

        kafka.waiting.cancel();
        assertThat(shares.waiting).isEmpty();
        kafka.connection.whenClosed.run();

        assertThat(partitions(client.fetched())).isEmpty();
        assertThat(shares.calls).containsExactly("fetch", "release orders-0");
    }

    @Test
    void anEmptySliceIsReleasedToo() {
        shares.offer(shares.acquired(ORDERS_0, new byte[0], false));

        assertThat(partitions(client.fetch(fetch(0, P0))).getFirst().records())
                .isEqualTo(MemoryRecords.EMPTY);
    }

    @Test
    void slicesAreReleasedIfTheResponseCannotBeWritten() {
        shares.offer(records());
        shares.offer(shares.acquired(ORDERS_1, new byte[1], true));

        client.send(fetch(0, P0, P1));

        assertThat(KafkaExchange.closed(kafka.replies.removeFirst())).contains("a broken slice");
    }

    @Test
    void acquiredRecordsWaitForTheAcknowledgementsOfTheirRequest() {
        client.open();
        CompletableFuture<Void> write = new CompletableFuture<>();
        shares.writes.put(ORDERS_1, write);
        shares.offer(records());

        client.send(fetch(1, List.of(), List.of(), Map.of(P1, ACCEPT_AND_REJECT)));
        assertThat(shares.calls).containsExactly("acknowledge orders-1", "fetch");
        assertThat(kafka.replies).isEmpty();
        write.complete(null);

        assertThat(outcomes(client.fetched()))
                .containsExactlyInAnyOrder(
                        "0 NONE, acknowledged NONE", "1 NONE, acknowledged NONE");
    }

    @Test
    void recordsAreReleasedIfAccessEndsAfterTheyWereLocked() {
        client.open();
        CompletableFuture<Void> write = new CompletableFuture<>();
        shares.writes.put(ORDERS_1, write);
        shares.offer(records());
        client.send(fetch(1, List.of(), List.of(), Map.of(P1, ACCEPT_AND_REJECT)));

        kafka.connection.security.ended = Optional.of("the user has been deleted");
        write.complete(null);

        assertThat(outcomes(client.fetched())).containsExactly("1 NONE, acknowledged NONE");
        assertThat(shares.acknowledgements)
                .endsWith(Acknowledgement.of(5, 6, Acknowledgement.RELEASE).asUndelivered());
    }

    @Test
    void noAclIsEvaluatedAfterAWaitWhileAccessIsUnchanged() {
        client.send(fetch(0, P0).setMaxWaitMs(500));
        kafka.connection.security.caller = Unused.service(Caller.class);

        shares.offer(records());
        shares.wake();

        assertThat(partitions(client.fetched()).getFirst().acquiredRecords()).hasSize(1);
    }

    @Test
    void theQuotaLimitsTheSizeAndCountsTheBatches() {
        List<String> charges = new ArrayList<>();
        kafka.connection.throttle =
                new Throttle() {
                    @Override
                    public int pauseMs() {
                        return 0;
                    }

                    @Override
                    public boolean isActive() {
                        return true;
                    }

                    @Override
                    public int charge(String clientId, QuotaKey key, long amount) {
                        charges.add(clientId + " " + key + " " + amount);
                        return key == QuotaKey.CONSUMER_BYTE_RATE ? 250 : 0;
                    }

                    @Override
                    public int fetchBytes(String clientId, int maxBytes) {
                        return 2_000;
                    }
                };
        AcquiredRecords records = records();
        shares.offer(records);

        ShareFetchResponseData response = client.fetch(fetch(0, P0).setMinBytes(5_000));

        assertThat(response.throttleTimeMs()).isEqualTo(250);
        assertThat(shares.fetches.getFirst().maxBytes()).isEqualTo(2_000);
        assertThat(shares.fetches.getFirst().minBytes()).isEqualTo(2_000);
        assertThat(charges)
                .contains(
                        "a-test "
                                + QuotaKey.CONSUMER_BYTE_RATE
                                + " "
                                + records.records().sizeBytes());
    }
}
