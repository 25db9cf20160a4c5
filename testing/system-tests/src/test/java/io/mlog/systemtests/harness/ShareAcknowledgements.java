package io.mlog.systemtests.harness;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.TopicPartition;

/**
 * Explicit acknowledgements for a share consumer that can lose its locks.
 *
 * <p>After a leader change or an expired lock, one poll of kafka-clients 4.4.0 can return a record
 * twice. The client applies both acknowledgements to the first copy, and its next poll throws
 * because the second copy has none. A commit between the two removes the first copy.
 */
public final class ShareAcknowledgements {
    private ShareAcknowledgements() {}

    /** Processes and acknowledges the records of one poll. */
    public static <K, V> void acknowledgeEach(
            ShareConsumer<K, V> consumer,
            ConsumerRecords<K, V> records,
            Function<ConsumerRecord<K, V>, AcknowledgeType> process) {
        for (TopicPartition partition : records.partitions()) {
            Set<Long> offsets = new HashSet<>();
            for (ConsumerRecord<K, V> record : records.records(partition)) {
                if (!offsets.add(record.offset())) {
                    consumer.commitAsync();
                }
                consumer.acknowledge(record, process.apply(record));
            }
        }
    }
}
