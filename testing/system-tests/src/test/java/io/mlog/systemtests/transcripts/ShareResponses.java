package io.mlog.systemtests.transcripts;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ShareFetchResponse;

/** Puts ShareFetch and ShareAcknowledge responses into the words of a transcript. */
final class ShareResponses {
    static final String NOTHING = "nothing";

    private ShareResponses() {}

    static String error(short code) {
        return Errors.forCode(code).name();
    }

    static String describe(ShareAcknowledgeResponseData response, Arguments arguments) {
        if (response.errorCode() != 0) {
            return "request " + error(response.errorCode());
        }
        List<String> words = new ArrayList<>();
        response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .sorted(Comparator.comparingInt(partition -> partition.partitionIndex()))
                .forEach(each ->
                        words.add(
                                Delivered.prefix(each.partitionIndex()) + error(each.errorCode())));
        if (arguments.is("show", "lock")) {
            words.add("lock=" + response.acquisitionLockTimeoutMs());
        }
        return sentence(words);
    }

    static String describe(ShareFetchResponseData response, Arguments arguments) {
        if (response.errorCode() != 0) {
            return "request " + error(response.errorCode());
        }
        Set<Integer> acknowledged = ShareRequests.partitionsOf(Acknowledged.in(arguments));
        List<String> words = new ArrayList<>();
        for (PartitionData partition : partitions(response)) {
            String prefix = Delivered.prefix(partition.partitionIndex());
            if (acknowledged.contains(partition.partitionIndex())
                    || partition.acknowledgeErrorCode() != 0) {
                words.add(prefix + "ack=" + error(partition.acknowledgeErrorCode()));
            }
            if (partition.errorCode() != 0) {
                words.add(prefix + error(partition.errorCode()));
            }
            for (Delivered range : delivered(partition)) {
                words.add(range + (isIntact(range, partition) ? "" : "(wrong records)"));
            }
            if (arguments.is("show", "batches")) {
                batches(partition).forEach(batch -> words.add(describe(batch)));
            }
        }
        if (arguments.is("show", "lock") && !words.isEmpty()) {
            words.add("lock=" + response.acquisitionLockTimeoutMs());
        }
        return sentence(words);
    }

    private static String describe(RecordBatch batch) {
        String kind = batch.isControlBatch() ? "marker" : batch.compressionType().name;
        return "[" + Delivered.range(batch.baseOffset(), batch.lastOffset()) + " " + kind + "]";
    }

    static List<Delivered> delivered(ShareFetchResponseData response) {
        return partitions(response).stream().flatMap(each -> delivered(each).stream()).toList();
    }

    private static List<Delivered> delivered(PartitionData partition) {
        return partition.acquiredRecords().stream()
                .map(each ->
                        new Delivered(
                                partition.partitionIndex(),
                                each.firstOffset(),
                                each.lastOffset(),
                                each.deliveryCount()))
                .toList();
    }

    /** Whether the response contains the record that was produced at each acquired offset. */
    private static boolean isIntact(Delivered range, PartitionData partition) {
        long found = 0;
        for (RecordBatch batch : batches(partition)) {
            batch.ensureValid();
            for (Record record : batch) {
                boolean isAcquired =
                        record.offset() >= range.first() && record.offset() <= range.last();
                if (isAcquired && (batch.isControlBatch() || hasItsKey(record))) {
                    found++;
                }
            }
        }
        return found == range.size();
    }

    private static boolean hasItsKey(Record record) {
        return UTF_8.decode(record.key()).toString().equals(TopicSteps.key(record.offset()));
    }

    private static Iterable<? extends RecordBatch> batches(PartitionData partition) {
        return ShareFetchResponse.recordsOrFail(partition).batches();
    }

    private static List<PartitionData> partitions(ShareFetchResponseData response) {
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .sorted(Comparator.comparingInt(PartitionData::partitionIndex))
                .toList();
    }

    static String sentence(List<String> words) {
        return words.isEmpty() ? NOTHING : String.join(" ", words);
    }
}
