package io.mlog.links.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.links.sync.Leaders;
import io.mlog.model.TopicPartition;
import io.mlog.records.Room;
import io.mlog.services.MemoryBudget;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.junit.jupiter.api.Test;

class PartitionComparisonTest {
    private final Log source = new Log();
    private final Log local = new Log();
    private boolean compacts;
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
        assertThat(compare().difference()).contains("only the source has the record at offset 9");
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

    private PageComparison compare() throws Exception {
        var comparison =
                new PartitionComparison(
                        new TopicPartition("t", 0),
                        source,
                        local,
                        new MemoryBudget(128 << 20),
                        compacts,
                        cutover,
                        true);
        Cursor cursor = new Cursor();
        PageComparison sum = new PageComparison(0, 0, Optional.empty());
        do {
            cursor = Cursor.parse(cursor.toString());
            PageComparison page = comparison.next(cursor);
            sum =
                    new PageComparison(
                            sum.records() + page.records(),
                            sum.compacted() + page.compacted(),
                            page.difference());
        } while (sum.difference().isEmpty() && cursor.offset < cursor.end);
        return sum;
    }

    /** Returns two batches for each fetch, and a part of the third. */
    private static final class Log implements Leaders {
        final TreeMap<Long, MemoryRecords> batches = new TreeMap<>();
        long start;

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
        public ByteBuffer batches(TopicPartition partition, long offset, Room room) {
            ByteBuffer bytes = ByteBuffer.allocate(1 << 20);
            List<MemoryRecords> next = batches.tailMap(offset).values().stream().limit(3).toList();
            next.forEach(batch -> bytes.put(batch.buffer()));
            return bytes.slice(0, bytes.position() - (next.size() == 3 ? 5 : 0));
        }

        @Override
        public long logStartOffset(TopicPartition partition) {
            return start;
        }

        @Override
        public long highWatermark(TopicPartition partition) {
            return batches.lastKey() + 1;
        }

        @Override
        public <R extends AbstractResponse> R send(
                TopicPartition partition, AbstractRequest.Builder<?> request, Class<R> type) {
            throw new UnsupportedOperationException();
        }
    }
}
