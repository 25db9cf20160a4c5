package io.mlog.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.transaction.Transaction;
import io.mlog.core.transaction.TransactionState;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.kafka.api.KafkaReply;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TransactionListsTest {
    private final KafkaExchange kafka = new KafkaExchange();
    private final long nowMs = System.currentTimeMillis();

    @BeforeEach
    void knowThreeIds() {
        know("pay-1", 1, TransactionState.ONGOING, nowMs - 7_200_000);
        know("pay-2", 2, TransactionState.COMPLETE_COMMIT, nowMs);
        know("ship", 3, TransactionState.ONGOING, nowMs);
    }

    @Test
    void anIdIsListedWhenItPassesEveryFilter() {
        assertThat(ids(all())).containsExactly("pay-1", "pay-2", "ship");
        assertThat(ids(all().setStateFilters(List.of("Ongoing")))).containsExactly("pay-1", "ship");
        assertThat(ids(all().setProducerIdFilters(List.of(2L, 9L)))).containsExactly("pay-2");
        assertThat(ids(all().setDurationFilter(3_600_000))).containsExactly("pay-1");
        assertThat(ids(like("(?i)PAY-\\d{1,3}"))).containsExactly("pay-1", "pay-2");
        assertThat(ids(like("pay"))).isEmpty();
        assertThat(ids(like("pay.*").setStateFilters(List.of("Ongoing")))).containsExactly("pay-1");
    }

    @Test
    void anUnknownStateIsNamedAndMatchesNothing() {
        ListTransactionsResponseData listed =
                list(all().setStateFilters(List.of("Open", "Dead", "Empty")));

        assertThat(listed.unknownStateFilters()).containsExactly("Open");
        assertThat(listed.transactionStates()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(",
                "((a{1000}){1000}){1000}",
                "a{999}\\Q\\E{999}\\Q\\E{999,}",
                "(a?){1,1000}",
                "(?i)\\x{1c80}"
            })
    void aMalformedOrHugePatternIsRefused(String pattern) {
        assertThat(list(like(pattern)).errorCode())
                .isEqualTo(Errors.INVALID_REGULAR_EXPRESSION.code());
    }

    @Test
    void noIdMakesAPatternRunForEver() {
        know("a".repeat(200), 4, TransactionState.EMPTY, -1);
        know(Character.toString(0x1c80), 5, TransactionState.EMPTY, -1);

        assertThat(ids(like("(.*a){20}b"))).isEmpty();
        assertThat(ids(like("(?i)k"))).isEmpty();
    }

    @Test
    void aCoordinatorThatLoadsSaysSo() {
        kafka.transactions.refusal = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;

        assertThat(list(like("p.*")).errorCode())
                .isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
    }

    @Test
    void eachIdIsDescribedOnceOrRefusedByItself() {
        var told =
                kafka.ask(
                                ApiKeys.DESCRIBE_TRANSACTIONS,
                                0,
                                new DescribeTransactionsRequestData()
                                        .setTransactionalIds(List.of("ship", "none", "ship")),
                                new DescribeTransactionsResponseData())
                        .transactionStates();

        assertThat(told).hasSize(2);
        assertThat(told.getFirst().toString())
                .contains(
                        "'Ongoing'",
                        "TimeoutMs=60000",
                        "StartTimeMs=" + nowMs,
                        "producerId=3",
                        "producerEpoch=5",
                        "'a', partitions=[0, 2]",
                        "'b', partitions=[1]");
        assertThat(told.getLast().errorCode()).isEqualTo(Errors.TRANSACTIONAL_ID_NOT_FOUND.code());
    }

    private void know(String id, long producerId, TransactionState state, long startMs) {
        List<TopicPartition> partitions =
                List.of(
                        new TopicPartition("a", 0),
                        new TopicPartition("b", 1),
                        new TopicPartition("a", 2));
        kafka.transactions.known.add(
                new Transaction(
                        id,
                        producerId,
                        (short) 5,
                        60_000,
                        state,
                        partitions,
                        startMs,
                        nowMs,
                        TransactionVersion.V2,
                        -1,
                        (short) -1,
                        -1));
    }

    private static ListTransactionsRequestData all() {
        return new ListTransactionsRequestData();
    }

    private static ListTransactionsRequestData like(String pattern) {
        return all().setTransactionalIdPattern(pattern);
    }

    private List<String> ids(ListTransactionsRequestData request) {
        ListTransactionsResponseData listed = list(request);
        assertThat(listed.errorCode()).isZero();
        return listed.transactionStates().stream().map(each -> each.transactionalId()).toList();
    }

    private ListTransactionsResponseData list(ListTransactionsRequestData request) {
        CompletableFuture<KafkaReply> reply = new CompletableFuture<>();
        kafka.api.handle(
                KafkaExchange.frame(ApiKeys.LIST_TRANSACTIONS, 2, request),
                kafka.connection,
                reply::complete);
        return KafkaExchange.read(
                reply.join(), ApiKeys.LIST_TRANSACTIONS, 2, new ListTransactionsResponseData());
    }
}
