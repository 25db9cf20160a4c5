package io.mlog.partitions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.records.AbortedTransaction;
import io.mlog.records.BatchHeader;
import io.mlog.records.MarkerBatch;
import io.mlog.records.RecordReader;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.PartitionFetched;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Reads a replica as Kafka's consumers do with read_committed: a producer is hidden from the first
 * offset that the answer names until its abort marker is met.
 */
final class CommittedReader {
    private CommittedReader() {}

    static List<String> readCommitted(Node node) {
        return readCommitted(node, node.partition.log().logStartOffset());
    }

    static List<String> readCommitted(Node node, long from) {
        List<String> values = new ArrayList<>();
        long next = from;
        while (true) {
            node.consumeLater(Isolation.READ_COMMITTED, next, true, 0);
            PartitionFetched answer = node.fetched.removeLast();
            assertThat(answer.message()).isNull();
            ByteBuffer batches = Node.bytes(answer.records());
            if (!batches.hasRemaining()) {
                return values;
            }
            next = filter(batches, new ArrayList<>(answer.aborted()), values);
        }
    }

    private static long filter(
            ByteBuffer batches, List<AbortedTransaction> ahead, List<String> values) {
        Set<Long> hidden = new HashSet<>();
        long next = 0;
        for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
            long last = BatchHeader.lastOffset(batches, at);
            long producerId = BatchHeader.producerId(batches, at);
            ahead.stream()
                    .filter(each -> each.firstOffset() <= last)
                    .forEach(each -> hidden.add(each.producerId()));
            ahead.removeIf(each -> each.firstOffset() <= last);
            if (BatchHeader.control(batches, at)) {
                MarkerBatch.read(batches, at)
                        .filter(marker -> !marker.commit())
                        .ifPresent(abort -> hidden.remove(producerId));
            } else if (!hidden.contains(producerId)) {
                try (RecordReader records = RecordReader.open(batches, at, 1 << 20)) {
                    while (records.hasNext()) {
                        values.add(
                                UTF_8.decode(Objects.requireNonNull(records.next().value()))
                                        .toString());
                    }
                }
            }
            next = last + 1;
        }
        return next;
    }
}
