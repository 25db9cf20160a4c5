package io.mlog.shares.delivery;

import static io.mlog.services.shares.Acknowledgement.ACCEPT;
import static io.mlog.services.shares.Acknowledgement.REJECT;
import static io.mlog.services.shares.Acknowledgement.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.DeadLetterConfigs;
import io.mlog.model.ErrorCode;
import io.mlog.services.shares.Acknowledgement;
import io.mlog.shares.delivery.FakeStore.Fault;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.share.fetch.RecordState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurableDeliveryTest extends DeliveryScene {
    @Test
    void anAcknowledgementIsConfirmedOnlyAfterItsWrite() {
        log.append(5);
        fetch("a");
        store.delayMs = () -> 50;

        var response = acknowledge("a", 0, 4, ACCEPT);
        steps.pass(99);
        assertThat(response).isNotDone();
        steps.pass(1);

        assertThat(response).isCompleted();
        assertThat(stored.batches).containsExactly(batch(0, 4, RecordState.ACKNOWLEDGED));
    }

    @Test
    void acknowledgementsDuringAWriteBecomeOneWrite() {
        log.append(10);
        fetch("a");
        store.delayMs = () -> 10;

        var responses =
                LongStream.range(0, 10).mapToObj(at -> acknowledge("a", at, at, ACCEPT)).toList();
        steps.pass(40);

        assertThat(responses).allMatch(CompletableFuture::isDone);
        assertThat(store.writes).hasSize(2);
        assertThat(store.writes.getLast().stateBatches()).hasSize(1);
    }

    @Test
    void aWriteIsRetriedAfterItsAcknowledgementHasTimedOut() {
        log.append(5);
        fetch("a");
        store.writeFault = () -> Fault.REQUEST_LOST;

        var response = acknowledge("a", 0, 4, ACCEPT);
        steps.pass(2 * LOCK_MS);
        assertThat(errorOf(response)).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
        assertThat(status().problem()).contains("cannot be stored");
        assertThat(fetch("b")).isEmpty();
        assertThat(store.writes).hasSizeBetween(10, 200);

        store.writeFault = () -> Fault.NONE;
        steps.pass(2_000);
        assertThat(stored.startOffset).isEqualTo(5);
        assertThat(status().problem()).isEmpty();
    }

    @Test
    void aLostResponseDoesNotUndoAnAcknowledgement() {
        log.append(5);
        fetch("a");
        store.writeFault = () -> store.writes.size() == 1 ? Fault.RESPONSE_LOST : Fault.NONE;

        var response = acknowledge("a", 0, 4, ACCEPT);
        steps.pass(2 * LOCK_MS);

        assertThat(response).isCompleted();
        assertThat(fetch("b")).isEmpty();
    }

    @Test
    void acknowledgementsApplyAllOrNone() {
        log.append(2, 2);
        exactly(2).start("a");
        fetch("b");

        var both =
                acknowledge(
                        "a",
                        true,
                        Acknowledgement.of(0, 1, ACCEPT),
                        Acknowledgement.of(2, 3, ACCEPT));

        assertThat(errorOf(both)).isEqualTo(ErrorCode.INVALID_RECORD_STATE);
        assertThat(store.writes).isEmpty();
        acknowledged("a", 0, 1, ACCEPT);
    }

    @ParameterizedTest
    @CsvSource({"3,2,1", "0,0,5", "0,0,-1"})
    void anInvalidAcknowledgementIsRejected(long first, long last, byte type) {
        assertThat(errorOf(acknowledge("a", first, last, type)))
                .isEqualTo(ErrorCode.INVALID_REQUEST);
    }

    @Test
    void negativeAndRepeatedOffsetsGetKafkasErrors() {
        log.append(5);
        fetch("a");

        acknowledged("a", -1, -1, ACCEPT);
        Acknowledgement first = Acknowledgement.of(0, 2, ACCEPT);
        assertThat(errorOf(acknowledge("a", true, first, Acknowledgement.of(2, 4, ACCEPT))))
                .isEqualTo(ErrorCode.INVALID_RECORD_STATE);
        assertThat(errorOf(acknowledge("a", true, first, Acknowledgement.of(1, 4, ACCEPT))))
                .isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(status().inFlight()).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStatusNeverChoosesTheStartOffset(boolean wasLoaded) {
        if (wasLoaded) {
            fetch("a");
        }
        FakeStore.Stored fresh = store.initialize(KEY, -1);

        var status = deliveries.status("g", JOBS);
        steps.run();

        assertThat(errorOf(status)).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(fresh.startOffset).isEqualTo(-1);
    }

    @Test
    void aFinishedOffsetIsIgnoredOrRejectedAsTheCallerWishes() {
        log.append(2);
        fetch("a");
        acknowledged("a", 0, 0, ACCEPT);

        assertThat(errorOf(acknowledge("a", false, Acknowledgement.of(0, 1, ACCEPT))))
                .isEqualTo(ErrorCode.INVALID_RECORD_STATE);
        acknowledged("a", 0, 1, ACCEPT);
    }

    @Test
    void theFirstStartOffsetIsStoredBeforeAnyDelivery() {
        stored.startOffset = -1;
        log.append(3);
        store.writeFault = () -> Fault.REQUEST_LOST;
        Fetch fetch = waiting().start("a");
        log.append(2);
        steps.pass(5_000);
        assertThat(fetch.result).isNull();

        store.writeFault = () -> Fault.NONE;
        steps.pass(500);

        assertThat(stored.startOffset).isEqualTo(3);
        assertThat(fetch.result).isEqualTo("3-4");
    }

    @ParameterizedTest
    @CsvSource({"earliest,-1,1", "latest,-1,5", "by_duration:PT1H,3,3", "by_duration:PT1H,-1,5"})
    void aNewGroupStartsWhereItsConfigSays(String reset, long atTime, long expected) {
        stored.startOffset = -1;
        log.append(5);
        log.deleteBefore(1);
        records.offsetAtTime = atTime;
        configure("share.auto.offset.reset", reset);

        fetch("a");

        assertThat(stored.startOffset).isEqualTo(expected);
    }

    @Test
    void aReplacedLeaderStopsDeliveringWhenItsLeaseEnds() {
        broker.brokers(3);
        log.appendSingly(3);
        assertThat(exactly(1).start("a").result).isEqualTo("0-0");
        stored.leaderEpoch = 1;

        steps.pass(Confirmations.LEASE_MS - 1);
        assertThat(exactly(1).start("a").result).isEqualTo("1-1");
        steps.pass(1);
        assertThat(fetch("a")).isEqualTo("NOT_LEADER");
    }

    @Test
    void aNewLeaderConfirmsNothingWhileTheOldLeaseMayLast() {
        broker.brokers(3);
        lead(1, 1);
        log.append(1);
        fetch("a");

        var response = acknowledge("a", 0, 0, ACCEPT);
        steps.pass(Confirmations.LEASE_MS);
        assertThat(response).isNotDone();
        steps.pass(2 * Deliveries.TICK_MS);
        assertThat(response).isCompleted();
    }

    @Test
    void aLeaderChangeEndsWaitingRequests() {
        log.append(1);
        fetch("a");
        store.delayMs = () -> 10;
        var response = acknowledge("a", 0, 0, ACCEPT);
        Fetch fetch = waiting().start("b");

        lead(2, 1);

        assertThat(errorOf(response)).isEqualTo(ErrorCode.NOT_LEADER);
        assertThat(fetch.result).isEqualTo("NOT_LEADER");
    }

    @Test
    void aGapBeforeAFullWindowOfFinishedRecordsDoesNotStallTheGroup() {
        configure("share.partition.max.record.locks", 100);
        log.append(5, 150, 5);
        stored.batches = List.of(batch(5, 154, RecordState.ACKNOWLEDGED));
        assertThat(fetch("a")).isEqualTo("0-4");

        acknowledged("a", 0, 4, ACCEPT);

        assertThat(fetch("a")).isEqualTo("155-159");
    }

    @Test
    void aGapThatWasDeletedFromTheLogIsSkipped() {
        log.append(5, 5, 5);
        stored.batches = List.of(batch(10, 14, RecordState.ACKNOWLEDGED));
        log.deleteBefore(5);

        assertThat(fetch("a")).isEqualTo("5-9");
    }

    @Test
    void recordsInFlightMayBeDeletedFromTheLog() {
        log.append(5, 5, 5);
        exactly(2).start("a");
        log.deleteBefore(10);

        assertThat(fetch("b")).isEqualTo("10-14");
        acknowledged("a", 0, 1, ACCEPT);
        acknowledged("b", 10, 14, ACCEPT);
        assertThat(status().startOffset()).isEqualTo(15);
    }

    @Test
    void aResetIsNoticedByTheFirstFetchOfAMember() {
        log.append(5);
        fetch("a");
        acknowledged("a", 0, 4, ACCEPT);
        store.initialize(KEY, 2);

        Fetch fetch = new Fetch();
        fetch.opening = true;

        assertThat(fetch.start("b").result).isEqualTo("2-4");
    }

    @Test
    void theStatusShowsAResetThatHasKeptTheStateEpoch() {
        log.append(5);
        assertThat(status().backlog()).isEqualTo(5);

        stored.startOffset = 3;

        assertThat(status().startOffset()).isEqualTo(3);
        assertThat(status().backlog()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"prompt", "slow", "failing"})
    void aNewGroupWithTheNameAndStateEpochOfADeletedOneSkipsNoRecord(String check) {
        log.append(5);
        fetch("a");
        acknowledged("a", 1, 4, ACCEPT);
        acknowledged("a", 0, 0, RELEASE);
        store.states.clear();
        store.initialize(KEY, 0);
        store.delayMs = () -> check.equals("slow") ? 1_500 : 1;
        store.readFault = () -> check.equals("failing") ? Fault.REQUEST_LOST : Fault.NONE;

        Fetch fetch = waiting();
        fetch.opening = true;
        fetch.start("b");
        store.readFault = () -> Fault.NONE;
        steps.pass(10_000);

        assertThat(fetch.result).isEqualTo("0-4");
    }

    @Test
    void theFirstFetchOfAMemberKeepsStateThatIsConfirmedOrHasLocks() {
        log.append(2);
        fetch("a");
        acknowledged("a", 1, 1, ACCEPT);
        store.readFault = () -> Fault.REQUEST_LOST;
        Fetch unconfirmed = new Fetch();
        unconfirmed.opening = true;
        assertThat(unconfirmed.start("b").result).isEmpty();

        store.readFault = () -> Fault.NONE;
        acknowledged("a", 0, 0, RELEASE);
        Fetch confirmed = new Fetch();
        confirmed.opening = true;

        assertThat(confirmed.start("c").result).isEqualTo("0-0#2");
        assertThat(store.reads).isOne();
    }

    @Test
    void deletedOffsetsAreNoticedByAWrite() {
        log.append(5);
        fetch("a");
        store.states.clear();

        assertThat(errorOf(acknowledge("a", 0, 4, ACCEPT))).isEqualTo(ErrorCode.NOT_LEADER);
        Fetch fetch = waiting().start("a");
        steps.pass(1_000);
        assertThat(fetch.result).isEqualTo("UNKNOWN_TOPIC_OR_PARTITION");
    }

    @Test
    void aWriteThatDoesNotFitIntoMemoryFailsItsAcknowledgement() {
        log.append(1);
        fetch("a");
        store.writeError = Errors.POLICY_VIOLATION;

        assertThat(errorOf(acknowledge("a", 0, 0, ACCEPT))).isEqualTo(ErrorCode.POLICY_VIOLATION);
    }

    @Test
    void aDeadLetterIsRetriedAndResumedByTheNextLeader() {
        configure("errors.deadletterqueue.topic.name", "dlq.jobs");
        deadLetters.error = () -> ErrorCode.NOT_LEADER;
        log.append(5);
        fetch("a");
        acknowledged("a", 0, 4, REJECT);
        steps.pass(10_000);
        assertThat(status().awaitingDeadLetter()).isEqualTo(5);
        assertThat(status().problem()).contains("cannot be written yet");

        lead(1, 1);
        deadLetters.error = () -> ErrorCode.NONE;

        assertThat(fetch("a")).isEmpty();
        assertThat(deadLetters.written).containsExactly(0L, 1L, 2L, 3L, 4L);
        assertThat(status().deadLettered()).isEqualTo(5);
        assertThat(status().startOffset()).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recordsWithoutAUsableDeadLetterTopicAreCountedOnce(boolean removed) {
        configure("errors.deadletterqueue.topic.name", "dlq.jobs");
        deadLetters.error = () -> ErrorCode.NOT_LEADER;
        log.append(5);
        fetch("a");
        acknowledged("a", 0, 4, REJECT);

        configure("errors.deadletterqueue.topic.name", removed ? "" : "dlq.other");
        deadLetters.error = () -> ErrorCode.INVALID_CONFIG;
        steps.pass(1_000);

        assertThat(status().problem()).contains("discarded");
        steps.pass(30_000);
        assertThat(status().problem()).contains("discarded");
        steps.pass(30_000);
        assertThat(status().problem()).isEmpty();
        assertThat(status().discarded()).isEqualTo(5);
        assertThat(status().startOffset()).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(bytes = {Acknowledgement.RELEASE, Acknowledgement.RENEW})
    void undeliveredRecordsNeverReachTheDeliveryLimit(byte type) {
        configure("share.delivery.count.limit", 2);
        log.append(5);
        for (int round = 0; round < 4; round++) {
            assertThat(fetch("a")).isNotEmpty().doesNotContain("#");
            assertThat(acknowledge("a", true, Acknowledgement.of(0, 4, type).asUndelivered()))
                    .isCompleted();
            steps.pass(LOCK_MS + 1_000);
        }
        lead(1, 1);

        assertThat(fetch("a")).isEqualTo("0-4");
    }

    @Test
    void onlyTheHolderCanTakeBackADelivery() {
        log.append(5);
        fetch("a");

        assertThat(
                        acknowledge(
                                "b",
                                true,
                                Acknowledgement.of(0, 4, Acknowledgement.RELEASE).asUndelivered()))
                .isCompletedExceptionally();
        steps.pass(LOCK_MS + 1_000);

        assertThat(fetch("a")).isEqualTo("0-4#2");
    }

    @Test
    void aFetchThatIsNoLongerAllowedLeavesTheRecordsToTheNextOne() {
        Fetch denied = waiting().start("a");
        Fetch next = waiting().start("b");

        denied.allowed = false;
        log.append(2);
        steps.run();

        assertThat(denied.result).isEmpty();
        assertThat(next.result).isEqualTo("0-1");
    }

    @Test
    void recordsWaitWhileTheAuthorOfADeadLetterConfigLacksAPermission() {
        configure(DeadLetterConfigs.TOPIC, "dlq.jobs");
        configure(DeadLetterConfigs.COPY, true);
        configure(
                DeadLetterConfigs.authorEntry(DeadLetterConfigs.COPY), "10.0.0.1 User:CN=Ann Lee");
        broker.grants = (_, _, _) -> false;
        log.append(2);
        fetch("a");
        acknowledged("a", 0, 1, REJECT);
        steps.pass(100_000);
        assertThat(findings()).contains("--user 'CN=Ann Lee' --operation READ --topic jobs");
        assertThat(broker.audit).containsExactly("denied READ jobs");

        broker.grants = (_, _, topic) -> topic.equals("jobs");
        steps.pass(2_000);
        assertThat(findings()).contains("--operation WRITE --topic dlq.jobs");
        assertThat(deadLetters.requests).isEmpty();

        broker.grants = (_, _, _) -> true;
        steps.pass(2_000);
        assertThat(deadLetters.written).containsExactly(0L, 1L);
        assertThat(findings()).isEmpty();
    }

    @Test
    void recordsWaitUntilTheDeadLetterTopicIsRepaired() {
        configure("errors.deadletterqueue.topic.name", "dlq.jobs");
        configure("errors.deadletterqueue.wait.enable", true);
        deadLetters.error = () -> ErrorCode.INVALID_CONFIG;
        log.append(2);
        fetch("a");
        acknowledged("a", 0, 1, REJECT);
        steps.pass(100_000);
        assertThat(status().problem()).contains("delivery will stop");

        deadLetters.error = () -> ErrorCode.NONE;
        steps.pass(2_000);

        assertThat(deadLetters.written).containsExactly(0L, 1L);
        assertThat(status().problem()).isEmpty();
    }

    @Test
    void recordsWaitUntilTheGroupHasADeadLetterTopic() {
        configure("errors.deadletterqueue.wait.enable", true);
        log.append(2);
        fetch("a");
        acknowledged("a", 0, 1, REJECT);
        steps.pass(100_000);
        assertThat(status().discarded()).isZero();
        assertThat(findings()).contains("mlog queue create jobs --group g");

        configure("errors.deadletterqueue.topic.name", "dlq.jobs");
        steps.pass(2_000);

        assertThat(deadLetters.written).containsExactly(0L, 1L);
        assertThat(findings()).isEmpty();
    }

    @Test
    void aLeaderThatLagsBehindTheMetadataSkipsNoRecordOfANewGroup() {
        store.initialize(KEY, -1);
        log.append(2);
        broker.caughtUp = new CompletableFuture<>();
        Fetch first = waiting().start("a");

        broker.configure("g", "share.auto.offset.reset", "earliest");
        broker.caughtUp.complete(true);
        steps.pass(1_000);

        assertThat(first.result).isEqualTo("0-1");
    }

    @Test
    void onlyTheDeletionOfUndeliveredRecordsIsReported() {
        log.append(5);
        fetch("a");
        acknowledged("a", 0, 4, ACCEPT);
        log.deleteBefore(5);
        fetch("a");
        assertThat(findings()).isEmpty();

        log.append(3, 2);
        log.deleteBefore(8);

        assertThat(fetch("a")).isEqualTo("8-9");
        assertThat(findings()).contains("offsets 5 to 7 of jobs-0");
        assertThat(deliveries.acceptLoss("g", false)).isCompletedWithValue(true);
        assertThat(findings()).isEmpty();
    }

    @Test
    void theDeletionOfARecordThatWaitsForItsDeadLetterIsReportedOnce() {
        configure("errors.deadletterqueue.topic.name", "dlq.jobs");
        configure("errors.deadletterqueue.wait.enable", true);
        deadLetters.error = () -> ErrorCode.INVALID_CONFIG;
        log.append(2, 1);
        fetch("a");
        acknowledged("a", 1, 2, REJECT);

        log.deleteBefore(2);
        steps.pass(2_000);

        assertThat(findings()).contains("offsets 1 to 1 of jobs-0");
        assertThat(deliveries.acceptLoss("g", false)).isCompleted();
        steps.pass(2_000);
        assertThat(findings()).doesNotContain("deleted");
    }

    @Test
    void onlyTheUnreadableRecordsThatWereReportedAreGivenUp() {
        configure("errors.deadletterqueue.topic.name", "dlq.jobs");
        log.append(2);
        failToRead(1);
        assertThat(findings()).isEmpty();
        failToRead(1);
        assertThat(findings()).contains("offsets 0 to 1 cannot be read");

        var accepted = deliveries.acceptLoss("g", true);
        log.append(1);
        failToRead(2);

        assertThat(accepted).isCompletedWithValue(true);
        assertThat(deadLetters.written).containsExactly(0L, 1L);
        assertThat(findings()).isEmpty();
        assertThat(fetch("a")).isEqualTo("2-2");
    }

    @Test
    void aRecordThatCanBeReadAgainEndsItsFinding() {
        log.append(1);
        failToRead(0);
        failToRead(0);

        fetch("a");
        acknowledged("a", 0, 0, ACCEPT);

        assertThat(findings()).isEmpty();
    }

    private void failToRead(long lastOffset) {
        fetch("a");
        assertThat(
                        acknowledge(
                                "a",
                                true,
                                Acknowledgement.of(0, lastOffset, Acknowledgement.RENEW)
                                        .asUndelivered()))
                .isCompleted();
        steps.pass(LOCK_MS + 1_000);
    }
}
