package io.mlog.links.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.links.sync.Leaders;
import io.mlog.model.TopicPartition;
import io.mlog.records.Room;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartitionComparisonTest {
    private final Log source = new Log();
    private final Log local = new Log();
    private MemoryBudget memory = new MemoryBudget(128 << 20);
    private BiConsumer<Cursor, UnmatchedRecords> afterFetch = (_, _) -> {};
    private long undecided;
    private boolean compacts;
    private boolean returned;
    private OptionalLong cutover = OptionalLong.empty();

    @Test
    void batchingCompressionAndMessageFormatDoNotMatter() throws Exception {
        source.add(1, Compression.gzip().build(), "v", 0, 1, 2).add(3, 4).add(5).add(6);
        local.add(0).add(2, Compression.lz4().build(), "v", 1, 2, 3).add(4).add(5).add(6);

        assertThat(compare()).isEqualTo(new PageComparison(7, 0, Optional.empty()));
    }

    @Test
    void anotherValueIsFoundAtTheEndOfALongBatchOfACompactedTopic() throws Exception {
        compacts = true;
        source.add(LongStream.range(0, 40_001).toArray());
        local.add(LongStream.range(0, 40_000).toArray()).add(2, Compression.NONE, "w", 40_000);

        assertThat(compare())
                .isEqualTo(
                        new PageComparison(
                                40_000,
                                0,
                                Optional.of(
                                        "the clusters have different records at offset 40000")));
    }

    @Test
    void aMissingRecordIsADifferenceUnlessTheTopicIsCompacted() throws Exception {
        source.add(0, 1, 2).add(9);
        local.add(0, 2).add(4).add(5).add(9);

        assertThat(compare().difference()).contains("only the source has the record at offset 1");
        compacts = true;
        assertThat(compare()).isEqualTo(new PageComparison(3, 3, Optional.empty()));
        local.start = 10;
        assertThat(compare().difference().orElseThrow())
                .startsWith("only the source has the record at offset 9");
    }

    /** The notation is that of {@link Log#write}. */
    @ParameterizedTest
    @CsvSource({
        "a b a z, . b a z,",
        "a . a z, . a a z,",
        "a b a z, a . a z, the source has the record at offset 1",
        "a . a z, a b a z, this cluster has the record at offset 1",
        "a a z, . . z, the source has the record at offset 1",
        "a a- z, . . z,",
        ". . z, a a- z,",
        ". a- z, a . z, this cluster has the record at offset 0",
        "z . . y, z a a- y,",
        "_ z, . z,",
        "a! # z, . . z,",
        "a! # b+ # z, . . . # z, the source has the record at offset 2",
        "a a+ # z, . a+ # z,",
        "a a! # z, . a! # z, the source has the record at offset 0",
        "a a! # z, . . . z, the source has the record at offset 0",
        "a b a? z, . b a? z, the source has the record at offset 0"
    })
    void aMissingRecordIsADifferenceUnlessCompactionExplainsIt(
            String there, String here, @Nullable String only) throws Exception {
        compacts = true;
        source.write(0, there);
        local.write(0, here);

        assertThat(compare().difference())
                .isEqualTo(
                        Optional.ofNullable(only)
                                .map("only %s, and compaction does not explain that"::formatted));
    }

    @Test
    void aRecordAfterTheComparedOnesExplainsAMissingRecord() throws Exception {
        compacts = true;
        source.write(0, "a . z");
        local.write(0, ". b z");
        afterFetch =
                (_, _) -> {
                    source.write(3, "x x x x b");
                    local.write(3, "x x x x . a");
                };

        assertThat(compare()).isEqualTo(new PageComparison(1, 2, Optional.empty()));
    }

    @Test
    void aTombstoneThatExpiresDuringTheComparisonCausesNoDifference() throws Exception {
        compacts = true;
        source.write(0, "a x y y a- z");
        local.write(0, ". x y y . z");
        afterFetch = (_, _) -> source.batches.keySet().removeAll(Set.of(0L, 4L));

        assertThat(compare()).isEqualTo(new PageComparison(4, 1, Optional.empty()));
    }

    @Test
    void aPartitionThatIsComparedAgainIsCountedOnce() throws Exception {
        compacts = true;
        source.write(0, "a x y a z");
        local.write(0, ". x y a z");
        afterFetch =
                (cursor, unmatched) -> {
                    unmatched.close();
                    cursor.begin(Cursor.Pass.COMPARE, 0);
                    afterFetch = (_, _) -> {};
                };

        assertThat(compare()).isEqualTo(new PageComparison(4, 1, Optional.empty()));
    }

    @Test
    void keysBeyondTheMemoryLimitAreUndecidedAndTheOthersAreStillChecked() throws Exception {
        compacts = true;
        String keys = String.join(" ", LongStream.range(0, 500).mapToObj(i -> "k" + i).toList());
        source.write(0, keys + " " + keys);
        local.write(500, keys);
        assertThat(compare()).isEqualTo(new PageComparison(500, 500, Optional.empty()));
        assertThat(undecided).isZero();

        memory = new MemoryBudget(128 << 10);
        local.batches.remove(600L);
        assertThat(compare().difference().orElseThrow()).contains("at offset 600");
        assertThat(undecided).isEqualTo(500 - 192);
    }

    @Test
    void onlyTheSourceMayDeleteRecordsBeforeTheCutover() throws Exception {
        source.add(0, 1, 2, 3).start = 1;
        local.add(0, 1, 2, 3);
        assertThat(compare()).isEqualTo(new PageComparison(3, 0, Optional.empty()));

        local.start = 2;
        assertThat(compare().difference()).contains("only the source has the record at offset 1");
        cutover = OptionalLong.of(4);
        assertThat(compare()).isEqualTo(new PageComparison(2, 0, Optional.empty()));
    }

    @Test
    void aShorterLogOnEitherSideIsReported() {
        source.add(0).add(1);
        local.add(0);
        assertThatThrownBy(this::compare)
                .hasMessage(
                        "the source ends at offset 2, but this cluster has copied only up to 1");
        local.add(1).add(2);
        assertThatThrownBy(this::compare)
                .hasMessage("the source ends at offset 2, but this cluster has copied up to 3");
    }

    @Test
    void afterTheCutoverOnlyARecordOnTheSourceIsADifference() throws Exception {
        cutover = OptionalLong.of(1);
        local.add(0).add(1, 2, 3);
        source.add(0)
                .batches
                .put(
                        1L,
                        MemoryRecords.withEndTransactionMarker(
                                1,
                                0,
                                0,
                                7,
                                (short) 0,
                                new EndTransactionMarker(ControlRecordType.ABORT, 0)));
        assertThat(compare()).isEqualTo(new PageComparison(1, 0, Optional.empty()));

        source.add(2);
        assertThat(compare().difference().orElseThrow())
                .contains("offset 2 was written to the source after the cutover");
    }

    @Test
    void anEmptyResponseIsNoEvidenceOfCompaction() {
        compacts = true;
        source.write(0, "z . .");
        local.write(0, "z a a-");

        assertThatThrownBy(this::compare).hasMessageContaining("returns no records at offset 1");
    }

    /** The cutover is at offset 1. A rollback writes markers in place of everything uncommitted. */
    @ParameterizedTest
    @CsvSource({
        "z a # # # b, z a+ # c! # b,",
        "z a # # # b later, z a+ # c! # b,",
        "z a # c # b, z a+ # c! # b, only the source has the record at offset 3",
        "z # # # # b, z a+ # c! # b, only this cluster has the record at offset 1",
        "z x # # # b, z a+ # c! # b, the clusters have different records at offset 1",
        "z a #, z a+ # c! # b, 'the source ends at offset 3, so the rollback has not returned offsets 3 to 5'"
    })
    void afterARollbackTheSourceMustHaveTheCommittedRecords(
            String there, String here, @Nullable String difference) throws Exception {
        cutover = OptionalLong.of(1);
        returned = true;
        source.write(0, there);
        local.write(0, here);

        assertThat(compare().difference()).isEqualTo(Optional.ofNullable(difference));
    }

    private PageComparison compare() throws Exception {
        var unmatched = new UnmatchedRecords(memory);
        var comparison =
                new PartitionComparison(
                        new TopicPartition("t", 0),
                        source,
                        local,
                        memory,
                        compacts,
                        unmatched,
                        cutover,
                        returned);
        Cursor cursor = new Cursor();
        PageComparison sum = new PageComparison(0, 0, Optional.empty());
        do {
            cursor = Cursor.parse(cursor.toString());
            PageComparison page = comparison.next(cursor);
            afterFetch.accept(cursor, unmatched);
            sum =
                    new PageComparison(
                            sum.records() + page.records(),
                            sum.compacted() + page.compacted(),
                            page.difference());
        } while (sum.difference().isEmpty() && cursor.pass != Cursor.Pass.DONE);
        undecided = unmatched.overflow();
        unmatched.close();
        assertThat(memory.usedBytes(MemoryKind.WORK)).isZero();
        return sum;
    }

    /** Returns two batches for each fetch, and a part of the third. */
    private static final class Log implements Leaders {
        final TreeMap<Long, MemoryRecords> batches = new TreeMap<>();
        final List<Long> aborted = new ArrayList<>();
        long open = Long.MAX_VALUE;
        long start;
        long end;

        /**
         * A word is the key at one offset, _ for no key, a dot for a hole, or # for a marker. The
         * suffixes mean tombstone (-), committed (+), aborted (!) and open (?).
         */
        void write(long from, String words) {
            long offset = from;
            for (String word : words.split(" ", -1)) {
                var record =
                        new SimpleRecord(
                                0,
                                word.equals("_")
                                        ? null
                                        : word.replaceAll("\\W", "").getBytes(UTF_8),
                                word.endsWith("-") ? null : new byte[1]);
                if (word.equals("#")) {
                    var type =
                            aborted.contains(offset - 1)
                                    ? ControlRecordType.ABORT
                                    : ControlRecordType.COMMIT;
                    batches.put(
                            offset,
                            MemoryRecords.withEndTransactionMarker(
                                    offset, 0, 0, 7, (short) 0, new EndTransactionMarker(type, 0)));
                } else if (word.matches(".*[+!?]")) {
                    batches.put(
                            offset,
                            MemoryRecords.withTransactionalRecords(
                                    offset, Compression.NONE, 7, (short) 0, 0, 0, record));
                } else if (!word.equals(".")) {
                    batches.put(
                            offset, MemoryRecords.withRecords(offset, Compression.NONE, record));
                }
                if (word.endsWith("!")) {
                    aborted.add(offset);
                }
                open = word.endsWith("?") ? offset : open;
                end = ++offset;
            }
        }

        Log add(long... offsets) {
            return add(2, Compression.NONE, "v", offsets);
        }

        Log add(int magic, Compression codec, String value, long... offsets) {
            var batch =
                    MemoryRecords.builder(
                            ByteBuffer.allocate(100),
                            (byte) magic,
                            codec,
                            TimestampType.CREATE_TIME,
                            offsets[0]);
            for (long offset : offsets) {
                batch.appendWithOffset(offset, 1000 + offset, new byte[1], value.getBytes(UTF_8));
            }
            batches.put(offsets[offsets.length - 1], batch.build());
            return this;
        }

        @Override
        public PartitionData fetch(
                TopicPartition partition, long offset, IsolationLevel isolation, Room room) {
            boolean committed = isolation == IsolationLevel.READ_COMMITTED;
            List<MemoryRecords> next =
                    batches.subMap(offset, committed ? open : Long.MAX_VALUE).values().stream()
                            .limit(3)
                            .toList();
            ByteBuffer bytes =
                    ByteBuffer.allocate(next.stream().mapToInt(MemoryRecords::sizeInBytes).sum());
            next.forEach(batch -> bytes.put(batch.buffer()));
            return new PartitionData()
                    .setLastStableOffset(lastStableOffset(partition))
                    .setAbortedTransactions(
                            aborted.stream()
                                    .filter(first -> committed && first + 1 >= offset)
                                    .map(first ->
                                            new AbortedTransaction()
                                                    .setProducerId(7)
                                                    .setFirstOffset(first))
                                    .toList())
                    .setRecords(
                            MemoryRecords.readableRecords(
                                    bytes.slice(0, bytes.position() - (next.size() == 3 ? 5 : 0))));
        }

        @Override
        public long lastStableOffset(TopicPartition partition) {
            return Math.min(open, highWatermark(partition));
        }

        @Override
        public long logStartOffset(TopicPartition partition) {
            return start;
        }

        @Override
        public long highWatermark(TopicPartition partition) {
            return Math.max(end, batches.lastKey() + 1);
        }

        @Override
        public <R extends AbstractResponse> R send(
                TopicPartition partition, AbstractRequest.Builder<?> request, Class<R> type) {
            throw new UnsupportedOperationException();
        }
    }
}
