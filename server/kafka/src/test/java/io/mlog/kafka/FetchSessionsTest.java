package io.mlog.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.FakeCaller;
import io.mlog.kafka.records.FetchPlan;
import io.mlog.kafka.records.FetchSession;
import io.mlog.kafka.records.FetchSessions;
import io.mlog.kafka.records.PartitionFetchRequest;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How many fetch sessions there are, who has to go for whom, and what one remembers. */
final class FetchSessionsTest {
    private static final long MINUTE_MS = 60_000;

    private long nowMs = 1;
    private long borrowableBytes;

    /** Three sessions, 100 partitions in all and 60 in one. */
    private final FetchSessions sessions =
            new FetchSessions(
                    new FetchSessions.Limits(3, 100, 60, 2 * MINUTE_MS),
                    () -> nowMs,
                    () -> borrowableBytes);

    private final FakeConnection a = new FakeConnection();
    private final FakeConnection b = new FakeConnection();
    private final FakeConnection c = new FakeConnection();
    private final FakeConnection d = new FakeConnection();

    @Test
    void whoFindsNoRoomHasNoSessionAndIsServedAllTheSame() {
        int first = open(a, 1);
        open(b, 1);
        open(c, 1);

        assertThat(plan(d, 0, 0, 5)).isInstanceOf(FetchPlan.Sessionless.class);
        assertThat(goesOn(a, first, 1)).isTrue();
        assertThat(sessions.size()).isEqualTo(3);
        assertThat(sessions.evictions()).isZero();
    }

    @Test
    void whoWasSilentForLongMakesRoom() {
        int first = open(a, 50);
        open(b, 1);
        open(c, 1);
        pass(1);
        goesOn(b, 2, 1);
        goesOn(c, 3, 1);
        pass(1.5);

        open(d, 1);

        assertThat(goesOn(a, first, 1)).isFalse();
        assertThat(goesOn(b, 2, 2)).isTrue();
        assertThat(sessions.partitions()).isEqualTo(3);
        assertThat(sessions.evictions()).isEqualTo(1);
    }

    @Test
    void anOldSmallerOneMakesRoomForALargerOneButNotForASmaller() {
        open(a, 9);
        open(b, 4);
        open(c, 6);
        for (int epoch = 1; epoch <= 3; epoch++) {
            pass(1);
            goesOn(a, 1, epoch);
            goesOn(b, 2, epoch);
            goesOn(c, 3, epoch);
        }

        assertThat(plan(d, 0, 0, 4)).isInstanceOf(FetchPlan.Sessionless.class);
        open(d, 5);

        assertThat(goesOn(b, 2, 4)).as("the smallest").isFalse();
        assertThat(goesOn(a, 1, 4)).isTrue();
        assertThat(goesOn(c, 3, 4)).isTrue();
    }

    @Test
    void aYoungOneDoesNotMakeRoom() {
        open(a, 1);
        open(b, 1);
        open(c, 1);
        pass(1);

        assertThat(plan(d, 0, 0, 50)).isInstanceOf(FetchPlan.Sessionless.class);
    }

    @Test
    void partitionsAreCountedOverAllSessions() {
        open(a, 60);
        assertThat(plan(b, 0, 0, 41)).isInstanceOf(FetchPlan.Sessionless.class);
        open(b, 40);
        assertThat(sessions.partitions()).isEqualTo(100);

        assertThat(plan(c, 0, 0, 1)).isInstanceOf(FetchPlan.Sessionless.class);
        b.whenClosed.run();
        open(c, 40);
        assertThat(sessions.partitions()).isEqualTo(100);
    }

    @Test
    void sessionsLeaveTheMemoryThatAwaitRecordsUses() {
        MemoryKind kind = MemoryKind.FETCH_SESSIONS;
        MemoryBudget memory = new MemoryBudget(10 << 20);
        FetchSessions counted = FetchSessions.within(memory, () -> nowMs);
        memory.add(MemoryKind.WORK, 2 * memory.totalBytes()); // Nothing can be borrowed.
        memory.add(kind, memory.shareBytes(kind) - 10_000);

        assertThat(counted.plan(wants(50).setSessionEpoch(0), false, a))
                .isInstanceOf(FetchPlan.InSession.class);
        assertThat(counted.plan(wants(1).setSessionEpoch(0), false, b))
                .isInstanceOf(FetchPlan.Sessionless.class);
        assertThat(counted.plan(wants(50).setSessionEpoch(-1), false, c))
                .isInstanceOf(FetchPlan.Sessionless.class);
        assertThat(memory.usedBytes(kind)).isEqualTo(memory.shareBytes(kind));

        memory.add(kind, 20_000);
        counted.shrink();
        assertThat(counted.size()).isZero();
    }

    @Test
    void aSessionThatGrowsBeyondTheBoundsIsOver() {
        int one = open(a, 59);
        assertThat(plan(a, one, 1, 60)).as("one more").isInstanceOf(FetchPlan.InSession.class);
        assertThat(plan(a, one, 2, 61))
                .isEqualTo(new FetchPlan.Rejected(Errors.FETCH_SESSION_ID_NOT_FOUND));
        assertThat(sessions.size()).isZero();
        assertThat(sessions.partitions()).isZero();
        assertThat(plan(b, 0, 0, 61)).isInstanceOf(FetchPlan.Sessionless.class);
    }

    @Test
    void anImplicitSessionUsesOnlySpareMemoryAndEndsWithItsConnection() {
        assertThat(plan(a, 0, -1, 60)).isInstanceOf(FetchPlan.Implicit.class);
        assertThat(plan(b, 0, -1, 60)).isInstanceOf(FetchPlan.Sessionless.class);
        assertThat(sessions.size()).isZero();
        long bytes = sessions.heapBytes();

        open(c, 60);
        assertThat(sessions.heapBytes()).isEqualTo(bytes);
        assertThat(sessions.evictions()).isZero();
        assertThat(plan(a, 0, -1, 60)).isInstanceOf(FetchPlan.Sessionless.class);

        assertThat(plan(a, 0, -1, 40)).isInstanceOf(FetchPlan.Implicit.class);
        a.whenClosed.run();
        assertThat(sessions.heapBytes()).isEqualTo(bytes);
    }

    @Test
    void aRequestThatListsAPartitionTwiceGetsNoImplicitSession() {
        FetchRequestData request = wants(20);
        request.topics().getFirst().partitions().getLast().setPartition(0);

        assertThat(sessions.plan(request, false, a)).isInstanceOf(FetchPlan.Sessionless.class);
        assertThat(sessions.heapBytes()).isZero();
    }

    @Test
    void anEpochWrapsToOne() {
        FetchSession session = new FetchSession(1, false);
        session.update(PartitionFetchRequest.of(wants(1)), List.of());
        for (int expected = 1; expected < 4; expected++) {
            assertThat(session.nextEpoch()).isEqualTo(expected);
            assertThat(session.next().nextEpoch()).isEqualTo(expected + 1);
        }
    }

    @Test
    void sessionsBorrowMemoryAndReturnIt() {
        borrowableBytes = 1 << 20;
        int first = open(a, 60);
        int second = open(b, 60);

        borrowableBytes = 0;
        sessions.shrink();

        assertThat(goesOn(a, first, 1)).isFalse();
        assertThat(goesOn(b, second, 1)).isTrue();
        assertThat(sessions.partitions()).isEqualTo(60);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void theUserWithTheMostMakesRoomAndCannotTakeItBack(int count) {
        List<FakeConnection> flood = List.of(a, b, c).subList(0, count);
        flood.forEach(each -> open(each, 100 / count));
        d.security.caller = FakeCaller.user("bob");

        int own = open(d, 1);
        for (int epoch = 1; epoch <= 3; epoch++) {
            pass(1);
            flood.forEach(each -> plan(each, 0, 0, 100 / count));
            assertThat(goesOn(d, own, epoch)).isTrue();
        }
    }

    @Test
    void aChangedLogStartAndANearerReplicaAreNews() {
        FetchSession session = new FetchSession(1, false);
        session.update(PartitionFetchRequest.of(wants(1)), List.of());
        session.told(session.first(), session.due(), List.of(entry(10, 0)));

        assertThat(news(session, entry(10, 0))).isFalse();
        assertThat(news(session, entry(10, 4))).isTrue();
        assertThat(news(session, entry(10, 4))).isFalse();
        assertThat(news(session, entry(10, 4).setPreferredReadReplica(8))).isTrue();
        assertThat(news(session, entry(11, 4))).isTrue();
    }

    private static boolean news(FetchSession session, PartitionData entry) {
        session.update(PartitionFetchRequest.of(wants(1)), List.of());
        return session.told(session.next(), session.due(), List.of(entry)).orElseThrow().get(0);
    }

    private static PartitionData entry(long highWatermark, long logStart) {
        return new PartitionData()
                .setHighWatermark(highWatermark)
                .setLogStartOffset(logStart)
                .setRecords(MemoryRecords.EMPTY);
    }

    private void pass(double minutes) {
        nowMs += (long) (minutes * MINUTE_MS);
    }

    private int open(FakeConnection connection, int partitions) {
        FetchPlan plan = plan(connection, 0, 0, partitions);
        assertThat(plan).isInstanceOf(FetchPlan.InSession.class);
        return ((FetchPlan.InSession) plan).session().id();
    }

    private boolean goesOn(FakeConnection connection, int session, int epoch) {
        return plan(connection, session, epoch, 0) instanceof FetchPlan.InSession;
    }

    private FetchPlan plan(FakeConnection connection, int session, int epoch, int partitions) {
        FetchRequestData request = wants(partitions);
        return sessions.plan(
                request.setSessionId(session).setSessionEpoch(epoch), false, connection);
    }

    private static FetchRequestData wants(int partitions) {
        return new FetchRequestData()
                .setTopics(
                        List.of(
                                new FetchTopic()
                                        .setTopic("orders")
                                        .setPartitions(
                                                IntStream.range(0, partitions)
                                                        .mapToObj(i ->
                                                                new FetchPartition()
                                                                        .setPartition(i))
                                                        .toList())));
    }
}
