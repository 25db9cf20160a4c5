package io.mlog.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.broker.FetchingConsumer.Kind;
import io.mlog.broker.FetchingConsumer.Result;
import io.mlog.core.access.AccessEdit;
import io.mlog.fixtures.FakeCaller;
import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.scale.Scale;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.security.Caller;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A fetch visits only the partitions that have changed, and misses no change. */
@Timeout(300)
@Tag("long")
final class IncrementalFetchTest {
    private static final int PARTITIONS = 24;
    private static final int WAIT_MS = 500;
    private static final Acl DENIAL =
            new Acl(
                    ResourceType.TOPIC,
                    FetchedTopic.NAME,
                    false,
                    "User:ann",
                    "*",
                    Operation.READ,
                    false);

    private final FetchedTopic topic;

    IncrementalFetchTest() throws IOException {
        topic = new FetchedTopic(PARTITIONS);
    }

    @AfterEach
    void noWaitingMemoryIsLeft() {
        topic.close();
        assertThat(topic.memory.usedBytes(MemoryKind.WAITING_REQUESTS)).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"SESSION", "NO_SESSION"})
    void onlyTheActivePartitionIsVisited(Kind kind) throws Exception {
        FetchingConsumer consumer = started(kind);
        for (int round = 0; round < 5; round++) {
            consumer.send(WAIT_MS);
            topic.produce(7);
            assertThat(withRecords(consumer.receive())).containsExactly(7);
        }
        assertThat(topic.visited).containsExactly(7);

        consumer.fetch();
        topic.visited.clear();
        consumer.send(WAIT_MS);
        assertThat(consumer.hasResponse()).isFalse();
        consumer.receiveAfterTimeout();
        assertThat(topic.visited).isEmpty();
    }

    @Test
    void aWakeUpReadsOnlyItsPartitionAlsoWithoutASession() throws Exception {
        FetchingConsumer consumer = started(Kind.NO_MEMORY);
        consumer.send(WAIT_MS);
        topic.visited.clear();
        topic.produce(7);

        assertThat(consumer.receive()).hasSize(PARTITIONS);
        assertThat(topic.visited).containsExactly(7);
    }

    @Test
    void aPendingDownloadIsNotVisitedUntilItEndsOrTheFetchTimesOut() throws Exception {
        IntStream.range(1, 4).forEach(index -> topic.upload(index, 1));
        topic.produce(0);
        FetchingConsumer consumer = started(Kind.SESSION);

        consumer.send(WAIT_MS);
        topic.downloadOrEvict(2);
        assertThat(withRecords(consumer.receive())).containsExactly(2);
        assertThat(topic.visited).containsOnly(0, 2);

        consumer.send(WAIT_MS);
        assertThat(consumer.receiveAfterTimeout())
                .extractingByKeys(1, 3)
                .extracting(Result::error)
                .containsOnly(Errors.KAFKA_STORAGE_ERROR);
    }

    @Test
    void aChangeWithoutAMarkArrivesWithThePeriodicFullVisit() throws Exception {
        topic.upload(1, 2);
        FetchingConsumer consumer = started(Kind.SESSION);
        consumer.offsets.put(1, 2L);
        consumer.fetch();
        topic.deleteRemoteBefore(1, 1);
        consumer.sessionClockMs += 10_000;

        assertThat(consumer.fetch()).extractingByKey(1).returns(1L, Result::logStart);
    }

    @ParameterizedTest
    @EnumSource
    void aPartitionThatChangesDuringTheWaitIsAuthorizedAgain(Kind kind) throws Exception {
        FetchingConsumer consumer = started(kind);
        consumer.send(WAIT_MS);
        deny(consumer, true);
        topic.produce(7);
        assertThat(consumer.receive())
                .extractingByKey(7)
                .returns(Errors.TOPIC_AUTHORIZATION_FAILED, Result::error)
                .returns(0, Result::bytes);

        deny(consumer, false);
        assertThat(withRecords(consumer.fetch())).containsExactly(7);
    }

    @ParameterizedTest
    @EnumSource
    void recordsThatAnExpiredLoginWithholdsArriveAfterReauthentication(Kind kind) throws Exception {
        FetchingConsumer consumer = started(kind);
        consumer.send(WAIT_MS);
        consumer.security.ended = Optional.of("expired");
        topic.produce(7);
        assertThat(withRecords(consumer.receive())).isEmpty();

        consumer.security.ended = Optional.empty();
        assertThat(withRecords(consumer.fetch())).containsExactly(7);
    }

    @Test
    void anOvertakenFetchEndsAndLosesNoChange() throws Exception {
        FetchingConsumer consumer = started(Kind.SESSION);
        consumer.template.setMinBytes(1000);
        consumer.send(WAIT_MS);
        topic.produce(7);
        consumer.send(0);

        assertThat(consumer.response().errorCode())
                .isEqualTo(Errors.INVALID_FETCH_SESSION_EPOCH.code());
        assertThat(withRecords(consumer.receive())).containsExactly(7);
    }

    @ParameterizedTest
    @EnumSource(names = {"SESSION", "NO_SESSION"})
    void anEvictionEndsTheWait(Kind kind) throws Exception {
        FetchingConsumer consumer = started(kind);
        consumer.send(WAIT_MS);
        consumer.sessionBytes = 0;
        consumer.sessions.shrink();

        assertThat(consumer.receive()).hasSize(PARTITIONS);
        assertThat(consumer.sessions.heapBytes()).isZero();
    }

    @Test
    void pipelinedFetchesWithoutASessionAreAllServed() throws Exception {
        FetchingConsumer consumer = started(Kind.NO_SESSION);
        consumer.send(WAIT_MS);
        consumer.send(WAIT_MS);
        topic.produce(7);

        assertThat(consumer.receive()).hasSize(PARTITIONS);
        assertThat(withRecords(consumer.receive())).containsExactly(7);
    }

    /** No time passes, so a lost mark or wake-up leaves the consumer waiting. */
    @ParameterizedTest
    @EnumSource
    void noWakeUpIsLostWhileAnotherThreadAppends(Kind kind) throws Exception {
        FetchingConsumer consumer = started(kind);
        try (ExecutorService producer = Executors.newSingleThreadExecutor()) {
            for (int round = 0; round < 500; round++) {
                int index = round % PARTITIONS;
                producer.execute(() -> {
                    topic.produce(index);
                    topic.produce(0);
                });
                int received = 0;
                while (received < 2) {
                    consumer.send(WAIT_MS);
                    received += withRecords(consumer.receive()).size();
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("scaled")
    void everyResponseMeansTheSameAsThatOfAFullFetch(Kind kind) throws Exception {
        long seed = Scale.seed(54);
        Random random = new Random(seed);
        topic.upload(0, 3);
        topic.upload(1, 3);
        FetchingConsumer consumer = started(kind);
        FetchingConsumer full = new FetchingConsumer(topic, Kind.NO_MEMORY);
        full.security = consumer.security;
        full.template = consumer.template;
        Set<Errors> errors = EnumSet.noneOf(Errors.class);
        for (int step = 0; step < Scale.of(2000, 30_000); step++) {
            changeConsumer(consumer, random);
            while (random.nextBoolean()) {
                changePartition(random);
            }
            full.offsets.clear();
            full.offsets.putAll(consumer.offsets);
            full.quotaBytes = consumer.quotaBytes;

            consumer.send(random.nextInt(4) == 0 ? 0 : WAIT_MS);
            for (int i = 0; i < 3 && !consumer.hasResponse(); i++) {
                changePartition(random);
            }
            boolean prompt = consumer.hasResponse();
            Map<Integer, Result> results = consumer.receiveAfterTimeout();

            String where = "seed %d, step %d".formatted(seed, step);
            assertThat(results).as(where).isEqualTo(full.fetch());
            assertThat(prompt || withRecords(results).isEmpty()).as(where).isTrue();
            results.forEach((index, result) -> {
                errors.add(result.error());
                if (random.nextInt(3) > 0) {
                    recover(consumer, index, result);
                }
            });
        }
        assertThat(errors)
                .contains(
                        Errors.NOT_LEADER_OR_FOLLOWER,
                        Errors.OFFSET_OUT_OF_RANGE,
                        Errors.KAFKA_STORAGE_ERROR,
                        Errors.TOPIC_AUTHORIZATION_FAILED,
                        Errors.UNKNOWN_TOPIC_ID,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    private void changePartition(Random random) {
        int index = random.nextInt(random.nextBoolean() ? 4 : PARTITIONS);
        switch (random.nextInt(16)) {
            case 0 -> topic.follow(index, random.nextBoolean());
            case 1 -> topic.lead(index);
            case 2 -> topic.remove(Math.max(2, index));
            case 3 -> topic.deleteRecords(index);
            case 4 -> topic.applyRetention(index);
            case 5, 6, 7 -> topic.transact(index, random.nextBoolean());
            case 8, 9 -> topic.downloadOrEvict(index % 2);
            default -> topic.produce(index);
        }
    }

    private void changeConsumer(FetchingConsumer consumer, Random random) {
        int index = random.nextInt(PARTITIONS);
        switch (random.nextInt(60)) {
            case 0 -> deny(consumer, true);
            case 1 -> consumer.security.caller = new FakeCaller((_, _, _) -> false);
            case 2 -> topic.deleted(true);
            case 3 -> consumer.template.setIsolationLevel((byte) random.nextInt(2));
            case 4 -> consumer.template.setRackId(random.nextBoolean() ? "" : "rack");
            case 5, 6 -> consumer.template.setMaxBytes(random.nextInt(400));
            case 7, 8 -> consumer.quotaBytes = 1 + random.nextInt(400);
            case 9 -> consumer.offsets.remove(Math.max(1, index));
            case 10, 11, 12, 13, 14 -> consumer.offsets.putIfAbsent(index, 0L);
            case 15, 16 ->
                    consumer.offsets.computeIfPresent(index, (_, at) -> at + random.nextInt(-3, 3));
            default -> {}
        }
    }

    private void recover(FetchingConsumer consumer, int index, Result result) {
        switch (result.error()) {
            case OFFSET_OUT_OF_RANGE ->
                    consumer.offsets.put(
                            index, Math.max(result.logStart(), result.highWatermark() - 3));
            case TOPIC_AUTHORIZATION_FAILED -> {
                deny(consumer, false);
                logIn(consumer);
            }
            case UNKNOWN_TOPIC_ID -> topic.deleted(false);
            case NONE, KAFKA_STORAGE_ERROR -> {}
            default -> topic.lead(index);
        }
    }

    @Test
    void aFollowerThatLeavesTheIsrRejectsAnIdlePartition() throws Exception {
        FetchingConsumer consumer = started(Kind.SESSION);
        consumer.template.setRackId("rack");
        topic.follow(7, true);
        assertThat(consumer.fetch()).extractingByKey(7).returns(Errors.NONE, Result::error);

        topic.follow(7, false);
        assertThat(consumer.fetch())
                .extractingByKey(7)
                .returns(Errors.NOT_LEADER_OR_FOLLOWER, Result::error);
    }

    /** A consumer of all partitions after its first fetch. */
    private FetchingConsumer started(Kind kind) throws Exception {
        FetchingConsumer consumer = new FetchingConsumer(topic, kind);
        logIn(consumer);
        IntStream.range(0, PARTITIONS).forEach(index -> consumer.offsets.put(index, 0L));
        consumer.fetch();
        topic.visited.clear();
        return consumer;
    }

    private static void logIn(FetchingConsumer consumer) {
        consumer.security.caller =
                new FakeCaller((_, _, _) -> consumer.security.access().acls().isEmpty());
    }

    private static void deny(FetchingConsumer consumer, boolean denied) {
        AccessEdit edit = denied ? new AccessEdit.AddAcl(DENIAL) : new AccessEdit.RemoveAcl(DENIAL);
        consumer.security.change(Caller.UNRESTRICTED, List.of(edit), false).join();
    }

    private static List<Integer> withRecords(Map<Integer, Result> results) {
        return results.entrySet().stream()
                .filter(each -> each.getValue().bytes() > 0)
                .map(Map.Entry::getKey)
                .toList();
    }
}
