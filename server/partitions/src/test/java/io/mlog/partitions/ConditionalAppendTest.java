package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.replication.LinkView;
import io.mlog.core.replication.PartitionView;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.fixtures.FakeCaller;
import io.mlog.model.Acks;
import io.mlog.model.AppendHeaders;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.records.BadRecords.BadRecord;
import io.mlog.records.BatchHeader;
import io.mlog.records.Codec;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.services.metrics.Metrics;
import io.mlog.services.records.PartitionProduced;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

final class ConditionalAppendTest extends CheckedTopic {
    private static void assertConflict(PartitionProduced outcome, long currentOffset) {
        assertThat(outcome.error()).as(outcome.message()).isEqualTo(ErrorCode.CONDITION_FAILED);
        assertThat(outcome.currentOffset().orElse(-1)).isEqualTo(currentOffset);
    }

    @ParameterizedTest
    @EnumSource(Codec.class)
    void aRecordIsAppendedOnlyAfterTheKeysLastRecord(Codec used) {
        codec = used;
        assertConflict(write(put("ann", "x").ifOffset(0)), -1);
        assertThat(offsetOf(write(put("ann", "a").ifAbsent()))).isZero();
        assertThat(offsetOf(write(put("bob", "b").ifAbsent()))).isOne();
        assertConflict(write(put("ann", "x").ifAbsent()), 0);
        assertConflict(write(put("ann", "x").ifOffset(1)), 0);
        assertThat(offsetOf(write(put("ann", "c").ifOffset(0)))).isEqualTo(2);
        assertConflict(write(put("ann", "x").ifOffset(0)), 2);

        assertThat(leader.log()).containsExactly("0=a", "1=b", "2=c");
    }

    @Test
    void oneFailedConditionRejectsTheWholeBatchAndNamesItsRecord() {
        write(put("ann", "a"));

        PartitionProduced outcome =
                write(put("bob", "x").ifAbsent(), put("ann", "x").ifOffset(7), put(null, "x"));

        assertConflict(outcome, 0);
        assertThat(outcome.badRecords())
                .containsExactly(
                        new BadRecord(
                                1,
                                "its condition mlog.if.offset=7 failed, because the last record of its key has offset 0"));
        assertThat(leader.log()).containsExactly("0=a");
    }

    @Test
    void aConditionSeesTheEarlierRecordsOfItsBatch() {
        write(put("ann", "a"));

        assertConflict(write(put("bob", "x").ifAbsent(), put("bob", "x").ifAbsent()), -1);
        assertConflict(write(put("ann", "x"), put("ann", "x").ifOffset(0)), 0);
        assertThat(
                        offsetOf(
                                write(
                                        put("ann", "b").ifOffset(0),
                                        put("ann", null).ifOffset(1),
                                        put("ann", "c").ifAbsent())))
                .isOne();
    }

    @Test
    void aTombstoneMakesTheKeyAbsent() {
        write(put("ann", "a"), put("ann", null));

        assertConflict(write(put("ann", "x").ifOffset(1)), -1);
        assertThat(offsetOf(write(put("ann", "b").ifAbsent()))).isEqualTo(2);
    }

    @Test
    void aKeyWhoseRecordsAreBelowTheLogStartOffsetIsAbsent() {
        write(put("ann", "a").ifAbsent(), put("bob", "b"));
        var _ = leader.deleteBefore(1);

        assertConflict(write(put("ann", "x").ifOffset(0)), -1);
        assertConflict(write(put("bob", "x").ifAbsent()), 1);
        assertThat(offsetOf(write(put("ann", "c").ifAbsent()))).isEqualTo(2);
    }

    @Test
    void aConflictIsReportedOnlyAfterTheOtherRecordIsCommitted() {
        lead(1, 2);
        send(leader, batch(put("ann", "a").ifAbsent()));
        send(leader, batch(put("ann", "x").ifAbsent()));
        leader.flush();
        assertThat(leader.produced).isEmpty();

        replicate(leader);

        assertThat(leader.produced)
                .extracting(PartitionProduced::error)
                .containsExactlyInAnyOrder(ErrorCode.NONE, ErrorCode.CONDITION_FAILED);
        assertThat(leader.log()).containsExactly("0=a");
    }

    @Test
    void aConflictWithARecordThatAFailoverLosesIsNeverReported() {
        lead(1, 2);
        send(leader, batch(put("ann", "lost").ifAbsent()));
        send(leader, batch(put("ann", "b").ifAbsent()));

        lead(2, 3);
        send(second, batch(put("ann", "b").ifAbsent()));
        replicate(second);

        assertThat(leader.produced)
                .extracting(PartitionProduced::error)
                .containsExactly(ErrorCode.NOT_LEADER, ErrorCode.NOT_LEADER);
        assertThat(offsetOf(second.answer())).isZero();
    }

    @Test
    void aConflictWithARecordThatStaysUncommittedIsRetriable() {
        lead(1, 2);
        send(leader, batch(put("ann", "a")));
        send(leader, batch(put("ann", "x").ifAbsent()));

        time.pass(4000);

        assertThat(leader.answer().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
    }

    @Test
    void aReplacedLeaderReportsNoConflict() {
        write(put("ann", "a"));
        leader.leadership =
                CompletableFuture.failedFuture(new MlogException(ErrorCode.NOT_LEADER, "replaced"));

        assertThat(write(put("ann", "x").ifOffset(5)).error()).isEqualTo(ErrorCode.NOT_LEADER);
    }

    @Test
    void aRetryAfterALostResponseDoesNotConflictWithItself() {
        Put first = put("ann", "a").ifAbsent();
        assertThat(offsetOf(write(leader, batch(7, 0, first)))).isZero();
        write(put("ann", "b"));

        assertThat(offsetOf(write(leader, batch(7, 0, first)))).isZero();
        assertThat(leader.log()).containsExactly("0=a", "1=b");
    }

    @Test
    void aRetryOnTheNextLeaderWaitsForTheCommitOfTheFirstAttempt() {
        lead(1, 2);
        send(leader, batch(7, 0, put("ann", "a").ifAbsent()));
        leader.flush();
        second.fetchFrom(leader);
        lead(2, 3);

        send(second, batch(7, 0, put("ann", "a").ifAbsent()));
        assertThat(second.produced).isEmpty();
        replicate(second);

        assertThat(offsetOf(second.answer())).isZero();
        assertThat(second.log()).containsExactly("0=a");
    }

    @Test
    void aRejectedBatchUsesNoSequenceNumberAndTheNextOneIsRetriable() {
        write(leader, batch(7, 0, put("ann", "a")));

        assertConflict(write(leader, batch(7, 1, put("ann", "x").ifAbsent())), 0);

        assertThat(write(leader, batch(7, 2, put("bob", "b"))).error())
                .isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(offsetOf(write(leader, batch(7, 1, put("bob", "b"))))).isOne();
    }

    @Test
    void anIdempotentProducerLearnsOfAConflictOnlyAfterItsEarlierBatchesAreCommitted() {
        write(put("ann", "a"));
        lead(1, 2);
        send(leader, batch(7, 0, put("bob", "b")));
        send(leader, batch(7, 1, put("ann", "x").ifAbsent()));
        assertThat(leader.produced).isEmpty();

        replicate(leader);

        assertThat(leader.produced)
                .extracting(PartitionProduced::error)
                .containsExactlyInAnyOrder(ErrorCode.NONE, ErrorCode.CONDITION_FAILED);
    }

    @ParameterizedTest
    @EnumSource(TransactionVersion.class)
    void anOpenTransactionDelaysOnlyTheConditionsOnItsKeys(TransactionVersion version) {
        write(put("a", "a0"));
        Transactor transactor = new Transactor(9, version).write(leader, "a1");

        PartitionProduced delayed = write(put("a", "x").ifOffset(0));
        assertThat(delayed.error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(delayed.message()).contains("at offset 1, is in an open transaction");
        assertThat(offsetOf(write(put("b", "b0").ifAbsent()))).isEqualTo(2);

        transactor.abort(leader);
        assertConflict(write(put("a", "x").ifOffset(1)), 0);
        transactor.write(leader, "a2").commit(leader);
        assertConflict(write(put("a", "x").ifOffset(0)), 4);
    }

    @Test
    void aRetryOfAStoredBatchDoesNotWaitForAnOpenTransaction() {
        write(leader, batch(7, 0, put("a", "a0").ifAbsent()));
        new Transactor(9, TransactionVersion.V2).write(leader, "a1");

        assertThat(offsetOf(write(leader, batch(7, 0, put("a", "a0").ifAbsent())))).isZero();
    }

    @Test
    void bothHeadersAreRejectedInATransactionAndWithoutAcksAll() {
        for (Put each : List.of(put("ann", "x").ifAbsent(), put("ann", "x").id("1"))) {
            RecordBatchBuilder builder = builder();
            builder.producer(9, (short) 0, 0);
            builder.transactional();
            acks = Acks.ALL;
            assertThat(write(leader, build(builder, each)).message())
                    .contains("is not allowed in a transaction");
            acks = Acks.LEADER;
            assertThat(write(each).error()).isEqualTo(ErrorCode.INVALID_REQUIRED_ACKS);
        }
        assertThat(offsetOf(write(put("ann", "a")))).isZero();
    }

    @Test
    void anIncompleteIndexIsRetriableAndNeverMakesAKeyAbsent() {
        configure(Map.of("key.index", "false"));
        write(put("ann", "a"));
        Put large = put("bob", "b".repeat(1_000_000));
        for (int i = 0; i < 36; i++) { // This is more than a reader indexes on its own.
            offsetOf(write(large));
        }
        leader.configure(settings(Map.of()));

        PartitionProduced early = write(put("ann", "x").ifAbsent());
        assertThat(early.error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(early.message()).contains("incomplete");

        leader.index();
        assertConflict(write(put("ann", "x").ifAbsent()), 0);
    }

    @ParameterizedTest
    @CsvSource({"MISPLACED_KEYS, MISPLACED_KEYS", "OFFSET_NOT_AVAILABLE, NOT_ENOUGH_REPLICAS"})
    void misplacedRecordsRejectAConditionButNotARetry(ErrorCode placement, ErrorCode expected) {
        write(leader, batch(7, 0, put("ann", "a").ifAbsent()));
        Put withId = put("bob", "b").ifAbsent().id("1");
        write(withId);
        leader.records.placeBy(
                _ -> CompletableFuture.failedFuture(new MlogException(placement, "")));

        assertThat(write(put("cid", "x").ifAbsent()).error()).isEqualTo(expected);

        assertThat(offsetOf(write(leader, batch(7, 0, put("ann", "a").ifAbsent())))).isZero();
        assertThat(offsetOf(write(withId))).isOne();
        assertThat(offsetOf(write(put("cid", "c").id("2")))).isEqualTo(2);
    }

    @Test
    void aConditionNeedsThePermissionToReadButAnIdDoesNot() {
        caller = new FakeCaller((operation, _, _) -> operation == Operation.WRITE);

        assertThat(write(put("ann", "x").ifAbsent()).error())
                .isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        assertThat(offsetOf(write(put("ann", "a").id("1")))).isZero();
    }

    static Stream<Put> malformed() {
        Put ann = put("ann", "x");
        return Stream.concat(
                Stream.of(null, "", "-1", "+1", "1 ", "0x1", "ABSENT", "\"1\"", "9".repeat(19))
                        .map(text -> ann.header(AppendHeaders.IF_OFFSET, text)),
                Stream.of(
                        ann.ifAbsent().ifAbsent(),
                        ann.id("1").id("1"),
                        ann.id(""),
                        ann.id("i".repeat(AppendHeaders.MAX_ID_BYTES + 1)),
                        ann.header(AppendHeaders.ID, null),
                        put(null, "x").id("1"),
                        put(null, "x").ifAbsent()));
    }

    @ParameterizedTest
    @MethodSource("malformed")
    void aMalformedHeaderRejectsItsBatch(Put record) {
        PartitionProduced outcome =
                write(put("bob", "x").id("i".repeat(AppendHeaders.MAX_ID_BYTES)), record);

        assertThat(outcome.error()).isEqualTo(ErrorCode.INVALID_RECORD);
        assertThat(outcome.badRecords()).extracting(BadRecord::index).containsExactly(1);
        assertThat(leader.logEnd()).isZero();
    }

    @Test
    void aTopicThatChecksNothingIgnoresTheHeadersOfKafkaProducersAndRejectsOurs() {
        configure(Map.of("key.partitioner", "any"));
        acks = Acks.LEADER;
        assertThat(
                        offsetOf(
                                write(
                                        put("ann", "a").ifOffset(9).id("1"),
                                        put(null, "b").id("1").id(""))))
                .isZero();

        strict = true;

        assertThat(write(put("ann", "x").ifAbsent()))
                .satisfies(outcome -> {
                    assertThat(outcome.error()).isEqualTo(ErrorCode.INVALID_CONFIG);
                    assertThat(outcome.message())
                            .contains("key.conditions=true", "mlog topic alter orders --keyed");
                });
        assertThat(write(put("ann", "x").id("2")).message()).contains("deduplication.window.ms");
        assertThat(
                        offsetOf(
                                write(
                                        put("ann", "c")
                                                .header("mlog.ix", "1")
                                                .header("mlog.if.offsex", "1"))))
                .isEqualTo(2);
    }

    @Test
    void eachHeaderIsCheckedOnlyIfItsOwnConfigIsSet() {
        configure(Map.of("deduplication.window.ms", "0"));
        write(put("ann", "a").id("1"));
        assertThat(offsetOf(write(put("ann", "b").id("1").ifOffset(0)))).isOne();

        configure(Map.of("key.conditions", "false"));
        assertThat(offsetOf(write(put("ann", "c").id("2").header(AppendHeaders.IF_OFFSET, "?"))))
                .isEqualTo(2);
    }

    @Test
    void aLinkCopiesRecordsUncheckedAndTheirIdsCountAfterItsPromotion() {
        link(2, new LinkView.Following("old"));
        ByteBuffer copied =
                batch(put("ann", "a").ifOffset(9).id("1"), put("ann", "b").ifAbsent().id("1"));
        BatchHeader.assign(copied, 0, 0, 1);
        LinkedLog linked = leader.partition.linked();
        assertThat(linked.append(linked.position().orElseThrow(), copied)).isTrue();
        leader.flush();
        assertThat(write(put("ann", "x").ifAbsent()).error())
                .isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);

        link(3, LinkView.Writable.UNLINKED);

        assertThat(leader.log()).containsExactly("0=a", "1=b");
        assertThat(offsetOf(write(put("ann", "b").id("1")))).isOne();
        assertConflict(write(put("ann", "x").ifAbsent()), 1);
    }

    private void link(int epoch, LinkView link) {
        leader.partition.apply(
                new PartitionView(
                        1,
                        epoch,
                        epoch,
                        List.of(1),
                        List.of(1),
                        List.of(),
                        1,
                        Map.of(1, 10L),
                        link));
    }

    @Test
    void theMetricsCountEachOutcomeOnce() {
        for (int attempt = 0; attempt < 2; attempt++) {
            write(
                    leader,
                    batch(
                            7,
                            0,
                            put("ann", "a").ifAbsent().id("1"),
                            put("ann", "a").ifAbsent().id("1")));
        }
        write(put("ann", "a").id("1"));
        write(put("ann", "x").ifAbsent());

        Metrics metrics = new Metrics();
        metrics.add(leader.records.checkMetrics());
        assertThat(metrics.scrape())
                .asString(StandardCharsets.UTF_8)
                .contains(
                        "mlog_conditions_met_total 1.0\n",
                        "mlog_conditions_failed_total 1.0\n",
                        "mlog_duplicate_records_total 2.0\n");
    }
}
