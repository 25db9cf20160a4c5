package io.mlog.systemtests.history;

import static io.mlog.systemtests.history.QueueEvent.AcknowledgementType.ACCEPT;
import static io.mlog.systemtests.history.QueueEvent.AcknowledgementType.REJECT;
import static io.mlog.systemtests.history.QueueEvent.AcknowledgementType.RELEASE;
import static io.mlog.systemtests.history.QueueEvent.Outcome.CONFIRMED;
import static io.mlog.systemtests.history.QueueEvent.Outcome.DENIED;
import static io.mlog.systemtests.history.QueueEvent.Outcome.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.history.QueueEvent.Acknowledgement;
import io.mlog.systemtests.history.QueueEvent.AcknowledgementType;
import io.mlog.systemtests.history.QueueEvent.Delivery;
import io.mlog.systemtests.history.QueueEvent.Outcome;
import io.mlog.systemtests.history.QueueEvent.Request;
import io.mlog.systemtests.history.Violation.Kind;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Each history is about one record, which worker "a" receives first, between the times 1 and 2. */
class QueueHistoryTest {
    private static final int LIMIT = 3;
    private static final long OFFSET = 7;
    private static final String CONTENT = "key=value";

    private final QueueHistory history = new QueueHistory("jobs", 1, "workers", LIMIT);

    @BeforeEach
    void produceAndDeliver() {
        history.produced(0, OFFSET, CONTENT);
        deliver(request("a", 1, 2), 1);
        history.polled(0, OFFSET, CONTENT);
    }

    @Test
    void aRecordMayBeReleasedAndThenAccepted() {
        acknowledge(request("a", 3, 4), RELEASE, CONFIRMED);
        deliver(request("b", 5, 6), 2);
        assertThat(history.unfinished()).isOne();
        acknowledge(request("b", 7, 8), ACCEPT, CONFIRMED);
        assertThat(history.unfinished()).isZero();
        assertThat(kinds()).isEmpty();
    }

    @Test
    void aRetryWithinTheBackoffIsFound() {
        acknowledge(request("a", 3, 4), RELEASE, CONFIRMED);
        deliver(request("b", 5, 6), 2);
        assertThat(history.retries()).isOne();
        assertThat(history.earlyRetries(Duration.ofNanos(5))).isEmpty();
        assertThat(history.earlyRetries(Duration.ofNanos(6))).hasSize(1);
    }

    @Test
    void aRecordThatIsNeverDeliveredIsLost() {
        acknowledge(request("a", 3, 4), ACCEPT, CONFIRMED);
        history.produced(0, OFFSET + 1, "another");
        assertThat(history.isCaughtUp(0)).isFalse();
        assertThat(kinds()).containsExactly(Kind.LOST);
    }

    @ParameterizedTest
    @CsvSource({
        "RELEASE,CONFIRMED",
        "GAP,CONFIRMED",
        "ACCEPT,DENIED",
        "REJECT,UNKNOWN",
        "REJECT,CONFIRMED"
    })
    void aRecordWithNeitherAcceptNorDeadLetterIsLost(AcknowledgementType type, Outcome outcome) {
        acknowledge(request("a", 3, 4), type, outcome);
        assertThat(kinds()).containsExactly(Kind.LOST);
    }

    @Test
    void anUnknownAcceptCountsOnlyWithoutBacklog() {
        acknowledge(request("a", 3, 4), ACCEPT, UNKNOWN);
        assertThat(kinds()).isEmpty();
        assertThat(history.toString()).contains("0 accepted,", "1 accepted without confirmation");
        assertThat(history.against(List.of(1L)))
                .extracting(Violation::kind)
                .containsExactly(Kind.BACKLOG, Kind.LOST);
    }

    @ParameterizedTest
    @CsvSource({"2,5", "1,3"})
    void anUnknownAcceptDoesNotCountIfTheRecordCameBack(int node, long fetchSent) {
        acknowledge(request("a", 3, 4), ACCEPT, UNKNOWN);
        deliver(new Request("b", node, fetchSent, 6, Request.NEVER), 1);
        assertThat(kinds()).containsExactly(Kind.LOST);
    }

    @ParameterizedTest
    @EnumSource(names = {"ACCEPT", "REJECT"})
    void aFetchSentAfterTheConfirmationMustNotGetTheRecordFromAnyBroker(AcknowledgementType type) {
        acknowledge(request("a", 3, 4), type, CONFIRMED);
        deliver(new Request("b", 2, 5, 6, Request.NEVER), 1);
        acknowledge(new Request("b", 2, 7, 8, Request.NEVER), ACCEPT, CONFIRMED);
        assertThat(kinds()).containsExactly(Kind.REDELIVERED);
    }

    @Test
    void aFetchThatWasAlreadyWaitingIsFoundByItsDeliveryCount() {
        acknowledge(request("a", 3, 4), ACCEPT, CONFIRMED);
        deliver(request("b", 0, 5), 2);
        acknowledge(request("b", 6, 7), ACCEPT, CONFIRMED);
        assertThat(kinds()).containsExactly(Kind.REDELIVERED);
    }

    @Test
    void theFetchThatCarriesTheAcceptMustNotGetTheRecord() {
        acknowledge(request("a", 3, 4), ACCEPT, CONFIRMED);
        deliver(request("a", 3, 4), 2);
        assertThat(kinds()).containsExactly(Kind.REDELIVERED);
    }

    @Test
    void anAcceptMustNotBeConfirmedWhileAnotherWorkerHoldsTheRecord() {
        deliver(request("b", 3, 4), 2);
        acknowledge(request("a", 5, 6), ACCEPT, CONFIRMED);
        acknowledge(request("b", 7, 8), ACCEPT, CONFIRMED);
        assertThat(kinds()).containsExactly(Kind.REDELIVERED);
    }

    @Test
    void anEarlierDeliveryMayArriveAfterTheConfirmation() {
        deliver(request("b", 3, 20), 2);
        deliver(request("c", 10, 11), 3);
        acknowledge(request("c", 12, 13), ACCEPT, CONFIRMED);
        assertThat(kinds()).isEmpty();
    }

    @Test
    void countsThatWereSetBackDoNotOrderDeliveries() {
        deliver(request("b", 3, 20), 2);
        deliver(request("c", 10, 11), 1);
        acknowledge(request("c", 12, 13), ACCEPT, CONFIRMED);
        assertThat(kinds()).isEmpty();
    }

    @Test
    void aFormerLeaderMayDeliverUntilTheConfirmation() {
        deliver(new Request("b", 2, 4, 9, Request.NEVER), 2);
        acknowledge(request("a", 3, 8), ACCEPT, CONFIRMED);
        assertThat(kinds()).isEmpty();
    }

    @Test
    void aWorkerMayHoldTheRecordAgainThroughALostResponse() {
        deliver(request("b", 3, 4), 2);
        acknowledge(new Request("a", 1, 8, 9, 7), ACCEPT, CONFIRMED);
        assertThat(kinds()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"CONFIRMED", "UNKNOWN"})
    void anotherWorkersAcceptExplainsALateRejectWithoutDeadLetter(Outcome outcome) {
        deliver(request("b", 3, 4), 2);
        acknowledge(request("b", 5, 6), ACCEPT, outcome);
        acknowledge(request("a", 7, 8), REJECT, CONFIRMED);
        assertThat(kinds()).isEmpty();
    }

    @Test
    void aDeniedAcceptDoesNotExplainAMissingDeadLetter() {
        deliver(request("b", 3, 4), 2);
        acknowledge(request("a", 5, 6), ACCEPT, DENIED);
        acknowledge(request("b", 7, 8), REJECT, CONFIRMED);
        assertThat(kinds()).containsExactly(Kind.LOST);
    }

    @Test
    void theDeliveryLimitExplainsALateAccept() {
        deliver(request("b", 3, 4), LIMIT);
        acknowledge(request("a", 7, 8), ACCEPT, CONFIRMED);
        history.add(new DeadLetter(headers(DeadLetter.OVER_LIMIT, LIMIT), CONTENT));
        assertThat(kinds()).isEmpty();
    }

    @Test
    void aDeliveryBeyondTheLimitIsFound() {
        deliver(request("b", 3, 4), LIMIT + 1);
        acknowledge(request("b", 5, 6), ACCEPT, CONFIRMED);
        assertThat(kinds()).containsExactly(Kind.REDELIVERED);
    }

    @Test
    void aRejectedRecordMayHaveTwoDeadLetters() {
        acknowledge(request("a", 3, 4), REJECT, CONFIRMED);
        history.add(new DeadLetter(headers(DeadLetter.REJECTED, 1), CONTENT));
        history.add(new DeadLetter(headers(DeadLetter.REJECTED, 1), CONTENT));
        assertThat(kinds()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "topic,other",
        "group,other",
        "partition,1",
        "partition,x",
        "offset,8",
        "delivery.count,2",
        "delivery.count,''",
        "message,''",
        "message," + DeadLetter.OVER_LIMIT
    })
    void aWrongHeaderIsFound(String name, String value) {
        acknowledge(request("a", 3, 4), REJECT, CONFIRMED);
        Map<String, String> headers = headers(DeadLetter.REJECTED, 1);
        headers.put("__dlq.errors." + name, value);
        history.add(new DeadLetter(headers, CONTENT));
        assertThat(kinds()).contains(Kind.WRONG_DEAD_LETTER);
    }

    @Test
    void aDeadLetterWithOtherContentIsFound() {
        acknowledge(request("a", 3, 4), REJECT, CONFIRMED);
        history.add(new DeadLetter(headers(DeadLetter.REJECTED, 1), "null=null"));
        assertThat(kinds()).containsExactly(Kind.WRONG_DEAD_LETTER);
    }

    @Test
    void aDeadLetterOfARecordThatNobodyRejectedIsFound() {
        acknowledge(request("a", 3, 4), ACCEPT, CONFIRMED);
        history.add(new DeadLetter(headers(DeadLetter.REJECTED, 1), CONTENT));
        assertThat(kinds()).containsExactly(Kind.WRONG_DEAD_LETTER);
    }

    @Test
    void aDeliveryWithOtherContentIsFound() {
        history.polled(0, OFFSET, "key=other");
        acknowledge(request("a", 3, 4), ACCEPT, CONFIRMED);
        assertThat(kinds()).containsExactly(Kind.TWO_VALUES);
    }

    @Test
    void aViolationShowsTheHistoryOfItsRecord() {
        acknowledge(request("a", 3, 4), ACCEPT, CONFIRMED);
        deliver(request("b", 5, 6), 2);
        assertThat(history.against(List.of(0L)).getFirst().text())
                .containsSubsequence(
                        "offset 7 of jobs-0",
                        "produced as key=value",
                        "a at node-1: delivery 1",
                        "a at node-1: ACCEPT is CONFIRMED",
                        "b at node-1: delivery 2");
    }

    @Test
    void manyViolationsOfOneKindAreCounted() {
        for (int i = 1; i < 100; i++) {
            history.produced(0, OFFSET + i, CONTENT);
        }
        assertThat(history.against(List.of(0L)))
                .hasSize(11)
                .endsWith(new Violation(Kind.LOST, "90 more of this kind"));
    }

    private static Request request(String worker, long sent, long ended) {
        return new Request(worker, 1, sent, ended, Request.NEVER);
    }

    private void deliver(Request request, int count) {
        history.add(0, OFFSET, OFFSET, new Delivery(request, count));
    }

    private void acknowledge(Request request, AcknowledgementType type, Outcome outcome) {
        history.add(0, OFFSET, OFFSET, new Acknowledgement(request, type, outcome, "any"));
    }

    private static Map<String, String> headers(String message, int count) {
        return new HashMap<>(
                Map.of(
                        DeadLetter.TOPIC,
                        "jobs",
                        DeadLetter.PARTITION,
                        "0",
                        DeadLetter.OFFSET,
                        String.valueOf(OFFSET),
                        DeadLetter.GROUP,
                        "workers",
                        DeadLetter.DELIVERY_COUNT,
                        String.valueOf(count),
                        DeadLetter.MESSAGE,
                        message));
    }

    private List<Kind> kinds() {
        return history.against(List.of(0L)).stream().map(Violation::kind).toList();
    }
}
