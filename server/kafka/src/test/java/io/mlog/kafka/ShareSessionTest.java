package io.mlog.kafka;

import static io.mlog.kafka.ShareExchange.ORDERS_0;
import static io.mlog.kafka.ShareExchange.ORDERS_1;
import static io.mlog.kafka.ShareExchange.error;
import static io.mlog.kafka.ShareExchange.outcomes;
import static io.mlog.kafka.ShareRequests.ACCEPT_AND_REJECT;
import static io.mlog.kafka.ShareRequests.P0;
import static io.mlog.kafka.ShareRequests.P1;
import static io.mlog.kafka.ShareRequests.acknowledge;
import static io.mlog.kafka.ShareRequests.fetch;
import static io.mlog.kafka.ShareRequests.partition;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.FakeCaller;
import io.mlog.kafka.api.KafkaLimits;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.shares.ShareFetchCommand;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Share sessions: their epochs, their partitions, their end and their memory. */
final class ShareSessionTest {
    private final ShareExchange client = new ShareExchange();
    private final KafkaExchange kafka = client.kafka;
    private final FakeShares shares = client.shares;

    @Test
    void bothRequestsAdvanceTheEpochAndAWrongOneChangesNothing() {
        client.open();
        var types = Map.of(P0, ACCEPT_AND_REJECT);

        for (int wrong : new int[] {2, -2, Integer.MIN_VALUE, Integer.MAX_VALUE}) {
            assertThat(error(client.fetch(fetch(wrong, List.of(), List.of(), types))))
                    .isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH);
            assertThat(error(client.acknowledge(acknowledge(wrong, types))))
                    .isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH);
        }
        assertThat(error(client.acknowledge(acknowledge(0, types))))
                .isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH);
        assertThat(shares.calls).isEmpty();

        assertThat(error(client.fetch(fetch(1)))).isEqualTo(Errors.NONE);
        assertThat(error(client.acknowledge(acknowledge(2, types)))).isEqualTo(Errors.NONE);
        assertThat(error(client.fetch(fetch(2)))).isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH);
        assertThat(error(client.fetch(fetch(3)))).isEqualTo(Errors.NONE);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void aSessionBelongsToOneMemberOfOneGroup(int epoch) {
        client.open();

        assertThat(error(client.fetch(fetch(epoch).setMemberId("other"))))
                .isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
        assertThat(
                        error(
                                client.acknowledge(
                                        acknowledge(epoch, Map.of(P0, ACCEPT_AND_REJECT))
                                                .setGroupId("other"))))
                .isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
        assertThat(shares.calls).isEmpty();
    }

    @Test
    void partitionsStayUntilTheyAreForgottenAndTakeTurns() {
        client.fetch(fetch(0, P0));
        client.fetch(fetch(1, P1));
        client.fetch(fetch(2));
        client.fetch(fetch(3, List.of(), List.of(P0), Map.of()));

        assertThat(shares.fetches)
                .extracting(ShareFetchCommand::partitions)
                .containsExactly(
                        List.of(ORDERS_0),
                        List.of(ORDERS_1, ORDERS_0),
                        List.of(ORDERS_0, ORDERS_1),
                        List.of(ORDERS_1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void closingAcknowledgesAndThenReleasesBeforeItResponds(boolean byFetch) {
        client.open();
        CompletableFuture<Void> release = new CompletableFuture<>();
        shares.writes.put(ORDERS_1, release);
        var types = Map.of(P0, ACCEPT_AND_REJECT);

        client.send(byFetch ? fetch(-1, List.of(), List.of(), types) : acknowledge(-1, types));
        assertThat(shares.calls)
                .containsExactlyInAnyOrder(
                        "acknowledge orders-0", "release orders-0", "release orders-1")
                .startsWith("acknowledge orders-0");
        assertThat(kafka.replies).isEmpty();
        release.completeExceptionally(new MlogException(ErrorCode.NOT_LEADER, "moved"));

        assertThat(byFetch ? outcomes(client.fetched()) : outcomes(client.acknowledged()))
                .containsExactly(byFetch ? "0 NONE, acknowledged NONE" : "0 NONE");
        assertThat(error(client.fetch(fetch(1)))).isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
        assertThat(client.usedBytes()).isZero();
    }

    @Test
    void aClosedConnectionEndsItsShareSessionsAndItsFetchSession() {
        client.fetch(fetch(0, P0, partition(-1), partition(2)));
        kafka.ask(
                ApiKeys.FETCH,
                12,
                Requests.fetch(12, "orders", Uuid.ZERO_UUID, 0).setSessionEpoch(0),
                new FetchResponseData());
        client.fetch(fetch(0, P1).setMemberId("other"));
        assertThat(kafka.api.fetchSessions()).isOne();
        assertThat(client.usedBytes()).isPositive();
        shares.calls.clear();

        kafka.connection.whenClosed.run();

        assertThat(shares.calls).containsExactlyInAnyOrder("release orders-0", "release orders-1");
        assertThat(kafka.api.fetchSessions()).isZero();
        assertThat(client.usedBytes()).isZero();
    }

    @Test
    void aSessionThatIsOpenedAgainKeepsItsLocksAndOutlivesTheOldConnection() {
        client.open();
        FakeConnection second = new FakeConnection();
        kafka.api.handle(
                KafkaExchange.frame(ApiKeys.SHARE_FETCH, 2, fetch(0, P0)),
                second,
                kafka.replies::add);

        kafka.connection.whenClosed.run();
        assertThat(shares.calls).containsExactly("fetch");

        second.whenClosed.run();
        assertThat(shares.calls).containsExactly("fetch", "release orders-0");
        assertThat(client.usedBytes()).isZero();
    }

    @Test
    void sessionsEndWhileTheBrokerStops() {
        client.open();
        shares.unavailable = ErrorCode.NOT_READY;

        kafka.connection.whenClosed.run();

        assertThat(client.usedBytes()).isZero();
    }

    @Test
    void beyondTheMemoryLimitANewSessionIsRejectedAfterItsWaitTime() {
        ShareExchange small = new ShareExchange(KafkaLimits.DEFAULTS, 100_000);
        small.open();
        long oneSession = small.usedBytes();

        small.send(fetch(0, P0).setMemberId("other").setMaxWaitMs(500));
        small.kafka.timer.pass(499);
        assertThat(small.kafka.replies).isEmpty();
        small.kafka.timer.pass(1);

        ShareFetchResponseData rejected = small.fetched();
        assertThat(error(rejected)).isEqualTo(Errors.SHARE_SESSION_LIMIT_REACHED);
        assertThat(rejected.errorMessage()).contains("memory limit of 1000 bytes");
        assertThat(small.usedBytes()).isEqualTo(oneSession);
        assertThat(error(small.fetch(fetch(1)))).isEqualTo(Errors.NONE);

        small.acknowledge(acknowledge(-1, Map.of()));
        assertThat(small.usedBytes()).isZero();
        assertThat(error(small.fetch(fetch(0, P0).setMemberId("other")))).isEqualTo(Errors.NONE);
    }

    @Test
    void aClosedConnectionCancelsTheDelayedError() {
        ShareExchange tiny = new ShareExchange(KafkaLimits.DEFAULTS, 1_000);
        tiny.send(fetch(0, P0).setMaxWaitMs(500));
        assertThat(tiny.kafka.timer.waiting()).isOne();

        tiny.kafka.waiting.cancel();

        assertThat(tiny.kafka.timer.waiting()).isZero();
        assertThat(tiny.usedBytes()).isZero();
    }

    @Test
    void theSessionsOfOneUserLeaveRoomForAnother() {
        ShareExchange small = new ShareExchange(KafkaLimits.DEFAULTS, 1_000_000);
        small.kafka.connection.security.caller = FakeCaller.user("ann");
        for (int i = 0; i < 15; i++) {
            assertThat(error(small.fetch(fetch(0, P0).setMemberId("" + (char) ('a' + i)))))
                    .isEqualTo(Errors.NONE);
        }
        small.send(fetch(0, P0).setMaxWaitMs(500));
        small.kafka.timer.pass(500);
        assertThat(small.fetched().errorMessage()).contains("User:ann has reached its part");

        small.kafka.connection.security.caller = FakeCaller.user("bob");
        assertThat(error(small.fetch(fetch(0, P0)))).isEqualTo(Errors.NONE);
    }

    @Test
    void aSessionCannotGrowBeyondWhatOneRequestMayName() {
        ShareExchange tight =
                new ShareExchange(new KafkaLimits(4_000, 1, 1, 1 << 20, 1, 1), 100 << 20);

        assertThat(error(tight.fetch(fetch(0, range(0, 50))))).isEqualTo(Errors.NONE);
        assertThat(error(tight.fetch(fetch(1, range(50, 100))))).isEqualTo(Errors.NONE);
        ShareFetchResponseData rejected = tight.fetch(fetch(2, range(100, 101)));

        assertThat(error(rejected)).isEqualTo(Errors.SHARE_SESSION_LIMIT_REACHED);
        assertThat(rejected.errorMessage()).contains("100 partitions");
        assertThat(tight.shares.calls).contains("release orders-0", "release orders-1");
        assertThat(tight.usedBytes()).isZero();
    }

    private static TopicIdPartition[] range(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(ShareRequests::partition)
                .toArray(TopicIdPartition[]::new);
    }
}
