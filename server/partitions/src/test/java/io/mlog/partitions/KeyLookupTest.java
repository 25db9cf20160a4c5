package io.mlog.partitions;

import static io.mlog.partitions.Node.ORDERS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.transaction.TransactionVersion;
import io.mlog.model.AppendHeaders;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.partitions.keys.KeyIndex;
import io.mlog.partitions.keys.KeyReader;
import io.mlog.partitions.keys.ReadPosition;
import io.mlog.partitions.keys.Term;
import io.mlog.records.Codec;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.records.RecordHeader;
import io.mlog.records.Room;
import io.mlog.services.keys.KeyPage;
import io.mlog.services.keys.KeyRange;
import io.mlog.services.keys.KeyService;
import io.mlog.services.memory.MemoryKind;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a read by key returns, and when. */
class KeyLookupTest extends IndexedReplicas {
    private final Transactor transactor = new Transactor(7, TransactionVersion.V2);

    @BeforeEach
    void enableIndex() {
        configure(INDEXED);
    }

    @ParameterizedTest
    @EnumSource(Codec.class)
    void findsTheLastRecordInRunsAndInTheTail(Codec compression) {
        codec = compression;
        String longKey = "k".repeat(100_000);
        leadAlone(1);
        write(leader, "ann=1", "bob=1", "ann=2", "=empty", longKey + "=1", "cy=1");
        writeRuns(leader);
        write(leader, "bob=2", "cy=");

        assertThat(runFiles(leader)).hasSize(1);
        assertThat(latest(leader, "ann")).isEqualTo("2:ann=2");
        assertThat(latest(leader, "bob")).isEqualTo("6:bob=2");
        assertThat(latest(leader, "cy")).isEqualTo("7:cy=");
        assertThat(latest(leader, "")).isEqualTo("3:=empty");
        assertThat(latest(leader, longKey)).isEqualTo("4:" + longKey + "=1");
        assertThat(latest(leader, "dee")).isEqualTo("absent");
    }

    @Test
    void pagesOfAHistoryContinueInsideABatch() {
        leadAlone(1);
        write(leader, "a=1", "b=1", "a=2", "a=3");
        writeRuns(leader);
        write(leader, "a=", "a=4");

        List<String> all = List.of("0:a=1", "2:a=2", "3:a=3", "4:a=", "5:a=4");
        assertThat(history(leader, "a", false, 2)).isEqualTo(all);
        assertThat(history(leader, "a", true, 2)).isEqualTo(all.reversed());
    }

    @Test
    void theCurrentValuesOmitOverwrittenAndDeletedKeysAndRecordsWithoutAKey() {
        leadAlone(1);
        write(leader, "a=1", "b=1", "c=1");
        produce(leader, "no key");
        writeRuns(leader);
        write(leader, "b=", "a=2", "d=1");

        assertThat(current(leader, 1)).containsExactly("2:c=1", "5:a=2", "6:d=1");
        assertThat(current(leader, 100)).containsExactly("2:c=1", "5:a=2", "6:d=1");
    }

    @Test
    void aScanMissesNoKeyThatIsOverwrittenAndCompactedMeanwhile() {
        configure(Map.of("cleanup.policy", "compact"));
        leadAlone(1);
        write(leader, "a=1", "b=1");
        KeyService keys = leader.records.keys();
        KeyPage first = await(keys.current(ORDERS, new KeyRange(0, KeyService.LOG_END, 1, 100)));
        write(leader, "b=2");
        compact(leader);

        KeyRange rest = new KeyRange(first.fromOffset(), first.endOffset(), 10, 1000);
        assertThat(await(keys.current(ORDERS, rest)).records())
                .map(IndexedReplicas::text)
                .containsExactly("2:b=2");
    }

    @Test
    void aTopicWithoutAnIndexAndAFollowerRejectLookups() {
        lead(1, 1);
        assertThat(errorOf(lookUp(second, "a"))).isEqualTo(ErrorCode.NOT_LEADER);

        configure(Map.of("key.index", "false"));
        assertThat(errorOf(lookUp(leader, "a"))).isEqualTo(ErrorCode.INVALID_CONFIG);
    }

    @Test
    void waitsUntilAWriteThatOnlyTheLeaderAcknowledgedIsCommitted() {
        all(1, 1, 1, 1, 2);
        write(leader, "a=1", "b=1");
        second.catchUpWith(leader);
        write(leader, "a=2");

        CompletableFuture<String> waiting = lookUp(leader, "a");
        assertThat(waiting).isNotDone();
        assertThat(lookUp(leader, "b")).isCompletedWithValue("1:b=1");
        second.catchUpWith(leader);
        assertThat(waiting).isCompletedWithValue("2:a=2");
    }

    @Test
    void failsInsteadOfReturningAnUncommittedOrAnOlderValue() {
        all(1, 1, 1, 1, 2);
        write(leader, "a=1");
        second.catchUpWith(leader);
        write(leader, "a=2");

        assertThat(errorOf(lookUp(leader, "a"))).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
        CompletableFuture<String> waiting = lookUp(leader, "a");
        lead(2, 2);
        assertThat(errorOf(waiting)).isEqualTo(ErrorCode.NOT_LEADER);
    }

    @Test
    void aNewLeaderWhoseHighWatermarkLagsReturnsNoOldValue() {
        all(1, 1, 1, 1, 2);
        write(leader, "a=1");
        second.catchUpWith(leader);
        write(leader, "a=2");
        second.fetchFrom(leader);
        second.flush();
        var _ = second.answerOf(leader, second.position()); // The response is lost.
        assertThat(List.of(leader.hw(), second.hw())).containsExactly(2L, 1L);

        nodes.forEach(node -> node.image(2, 2, 2, 1, 1, 2));
        CompletableFuture<String> waiting = lookUp(second, "a");
        assertThat(waiting).isNotDone();
        leader.catchUpWith(second);
        assertThat(waiting).isCompletedWithValue("1:a=2");
    }

    @Test
    void aLeaderRespondsOnlyAfterItsLeadershipIsConfirmed() {
        leadAlone(1);
        write(leader, "a=1");
        leader.leadership = new CompletableFuture<>();

        CompletableFuture<String> present = lookUp(leader, "a");
        CompletableFuture<String> absent = lookUp(leader, "b");
        assertThat(present).isNotDone();
        leader.leadership.completeExceptionally(
                new MlogException(ErrorCode.NOT_LEADER, "replaced"));

        assertThat(errorOf(present)).isEqualTo(ErrorCode.NOT_LEADER);
        assertThat(errorOf(absent)).isEqualTo(ErrorCode.NOT_LEADER);
    }

    @Test
    void resultsThatWaitForTheirConfirmationDrawOnTheBudget() {
        leadAlone(1);
        write(leader, "large=" + "x".repeat(10_000), "small=1");
        leader.leadership = new CompletableFuture<>();
        MemoryKind kind = MemoryKind.WAITING_REQUESTS;
        long others = leader.memory.shareBytes(kind);
        leader.memory.add(kind, others);

        CompletableFuture<String> admitted = lookUp(leader, "large");
        assertThat(errorOf(lookUp(leader, "large"))).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
        CompletableFuture<String> small = lookUp(leader, "small");
        leader.leadership.complete(null);

        assertThat(admitted.resultNow()).startsWith("0:large=x");
        assertThat(small).isCompletedWithValue("1:small=1");
        assertThat(leader.memory.usedBytes(kind)).isEqualTo(others);
    }

    @Test
    void anOpenTransactionHidesOnlyItsOwnRecords() {
        leadAlone(1);
        write(leader, "a=1");
        transactor.write(leader, "a open");
        write(leader, "b=1");
        new Transactor(8, TransactionVersion.V2).write(leader, "c committed").commit(leader);
        new Transactor(9, TransactionVersion.V2).write(leader, "b aborted").abort(leader);
        assertThat(leader.partition.lastStableOffset()).isEqualTo(1);

        assertThat(lookUp(leader, "b")).isCompletedWithValue("2:b=1");
        assertThat(lookUp(leader, "c")).isCompletedWithValue("3:c=c committed");
        assertThat(lookUp(leader, "a")).isCompletedWithValue("0:a=1");
        assertThat(current(leader, 10)).containsExactly("0:a=1", "2:b=1", "3:c=c committed");
    }

    @Test
    void aNewLeaderSeesACommittedTransactionAboveItsHighWatermark() {
        all(1, 1, 1, 1, 2);
        write(leader, "a=1");
        second.catchUpWith(leader);
        transactor.write(leader, "a new").commit(leader);
        second.fetchFrom(leader);
        second.flush();
        assertThat(second.hw()).isEqualTo(1);

        nodes.forEach(node -> node.image(2, 2, 2, 1, 1, 2));
        CompletableFuture<String> waiting = lookUp(second, "a");
        time.pass(1000);
        assertThat(waiting).isNotDone();
        leader.catchUpWith(second);
        assertThat(await(waiting)).isEqualTo("1:a=a new");
    }

    @Test
    void anAscendingHistoryEndsBeforeAnOpenTransaction() {
        leadAlone(1);
        write(leader, "a=1");
        transactor.write(leader, "a open");
        write(leader, "a=2");

        assertThat(history(leader, "a", false, 10)).containsExactly("0:a=1");
        assertThat(history(leader, "a", true, 10)).containsExactly("2:a=2", "0:a=1");
    }

    @Test
    void aReaderFindsTheLastIdAndReportsAnOpenTransaction() {
        leadAlone(1);
        write(leader, withHeaders(AppendHeaders.ID, "old", AppendHeaders.ID, "p-1"));
        writeRuns(leader);
        transactor.write(leader, "a open");

        KeyReader reader = index().reader(Room.UNSHARED, null);
        assertThat(reader.last(Term.id(UTF_8.encode("p-1")), 0).orElseThrow().record().offset())
                .isZero();
        assertThat(reader.last(Term.id(UTF_8.encode("p-1")), 1)).isEmpty();
        assertThat(reader.last(Term.id(UTF_8.encode("old")), 0)).isEmpty();
        assertThat(reader.last(key("p-1"), 0)).isEmpty();
        assertThat(reader.last(key("a"), 0).orElseThrow().open()).isTrue();
    }

    @Test
    void appendsAfterAReadAreKnownWithoutTheDiskAlsoWhileUncommitted() {
        all(1, 1, 1, 1, 2);
        write(leader, "a=1");
        ReadPosition position = index().reader(Room.UNSHARED, null).position();
        write(leader, "b=1", "a=2");

        assertThat(index().lastSince(position, key("a"))).isEqualTo(2);
        assertThat(index().lastSince(position, key("c"))).isEqualTo(KeyIndex.NONE);
        second.catchUpWith(leader);
        writeRuns(leader);
        assertThat(index().lastSince(position, key("a"))).isEqualTo(KeyIndex.UNKNOWN);
    }

    @Test
    void knowsWhetherARetainedKeyMayHaveASchema() {
        leadAlone(1);
        KeyService keys = leader.records.keys();
        write(leader, "plain key=1", "\0abc=1");
        assertThat(await(keys.mayHaveSchemaKeys(ORDERS))).isFalse();

        write(leader, "\0abcd=1");
        writeRuns(leader);
        assertThat(await(keys.mayHaveSchemaKeys(ORDERS))).isTrue();
        leader.partition.log().advanceLogStart(3);
        assertThat(await(keys.mayHaveSchemaKeys(ORDERS))).isFalse();

        write(leader, withHeaders("other", "x", "__key_schema_id", "guid"));
        assertThat(await(keys.mayHaveSchemaKeys(ORDERS))).isTrue();
    }

    private KeyIndex index() {
        return Objects.requireNonNull(leader.partition.keys());
    }

    private static Term key(String key) {
        return Term.key(UTF_8.encode(key));
    }

    private ByteBuffer withHeaders(String name, String value, String lastName, String lastValue) {
        RecordBatchBuilder builder = new RecordBatchBuilder(128, 1 << 20);
        builder.append(
                time.millis(),
                UTF_8.encode("k"),
                UTF_8.encode("v"),
                List.of(
                        new RecordHeader(name, UTF_8.encode(value)),
                        new RecordHeader(lastName, UTF_8.encode(lastValue))));
        return builder.build();
    }
}
