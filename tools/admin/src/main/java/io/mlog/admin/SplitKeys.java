package io.mlog.admin;

import io.mlog.client.AdminClient;
import io.mlog.client.ClusterCaller;
import io.mlog.client.Deadline;
import io.mlog.client.RetryPolicy;
import io.mlog.model.FindingCause;
import io.mlog.model.InternalTopics;
import io.mlog.model.KeyPartitioner;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.Diagnosis;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.Finding;
import io.mlog.protocol.ListOffsets;
import io.mlog.protocol.ListResources;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Looks for a key that has a value in two partitions of a compacted topic, where compaction can
 * never remove either. It compares the newest committed records of the partitions, so it can miss
 * such a key, but does not report one that a tombstone has deleted.
 *
 * <p>An instance has one budget of time and bytes for all topics. One thread; blocks.
 */
public final class SplitKeys {
    private static final long BUDGET_MS = 2000;
    private static final long BUDGET_BYTES = 32 << 20;
    private static final int FETCH_BYTES = 512 << 10;
    private static final int MAX_OFFSETS = 5000;

    /** About the memory of a record besides its key and value. */
    private static final int RECORD_BYTES = 100;

    private final ClusterCaller caller;
    private final Deadline deadline;
    private long bytesLeft = BUDGET_BYTES;

    private record Position(int partition, long offset) {}

    public SplitKeys(AdminClient admin) {
        this.caller = admin.caller();
        this.deadline = Deadline.in(BUDGET_MS, caller.clock());
    }

    /** The finding about a topic, or a note that says why its keys were not compared. */
    public List<Diagnosis> ofTopic(String name) {
        try {
            DescribeTopic.Response topic = caller.await(caller.topic(name, false, deadline));
            boolean compacted =
                    topic.configs().stream()
                            .filter(config -> config.name().equals("cleanup.policy"))
                            .anyMatch(config -> config.value().orElse("").contains("compact"));
            return compacted ? check(name, topic.partitions().size()) : List.of();
        } catch (MlogException e) {
            return List.of(
                    Diagnosis.of(
                            Finding.notChecked(
                                    "%s was not checked for keys in several partitions: %s."
                                            .formatted(name, e.reason()))));
        }
    }

    /** The findings about those topics that can be read within the budget. */
    public List<Diagnosis> ofCluster() {
        List<Diagnosis> found = new ArrayList<>();
        try {
            Optional<String> after = Optional.empty();
            ListResources.Response page;
            do {
                var request = new ListResources.Request(ListResources.Kind.TOPIC, after);
                page =
                        caller.await(
                                caller.onLoop(() ->
                                        caller.any(request, RetryPolicy.IF_NOT_SENT, deadline)));
                for (ListResources.Resource topic : page.resources()) {
                    after = Optional.of(topic.name());
                    if (topic.configs().getOrDefault("cleanup.policy", "").contains("compact")) {
                        found.addAll(check(topic.name(), topic.partitions()));
                    }
                }
            } while (page.more() && hasBudget());
        } catch (MlogException _) {
            // Other findings explain an outage, and each further read would log another denial.
        }
        return found;
    }

    /** Kafka Streams writes a changelog to the partition of its task, whatever the key is. */
    private List<Diagnosis> check(String topic, int partitions) {
        if (partitions < 2 || topic.endsWith("-changelog") || InternalTopics.contains(topic)) {
            return List.of();
        }
        Map<Bytes, Position> seen = new HashMap<>();
        for (int partition = 0; partition < partitions && hasBudget(); partition++) {
            for (var entry : newestValues(new TopicPartition(topic, partition)).entrySet()) {
                Position here = new Position(partition, entry.getValue());
                Position other = seen.put(entry.getKey(), here);
                if (other != null) {
                    return List.of(finding(topic, partitions, entry.getKey(), other, here));
                }
            }
        }
        return List.of();
    }

    /** The offsets of current values, by key. Only a read up to the end sees every tombstone. */
    private Map<Bytes, Long> newestValues(TopicPartition partition) {
        Map<Bytes, Long> values = new LinkedHashMap<>();
        long end = offset(partition, new ListOffsets.At.Latest());
        long from = Math.max(offset(partition, new ListOffsets.At.Earliest()), end - MAX_OFFSETS);
        while (from < end && hasBudget()) {
            var request =
                    new FetchBatch.Request(
                            partition.topic(),
                            partition.partition(),
                            from,
                            MAX_OFFSETS,
                            FETCH_BYTES,
                            0,
                            false);
            FetchBatch.Response page = call(partition, request);
            for (FetchedRecord record : page.entries()) {
                Bytes key = record.key();
                Bytes value = record.value();
                bytesLeft -= RECORD_BYTES + lengthOf(key) + lengthOf(value);
                if (key != null) {
                    values.compute(key, (_, _) -> value == null ? null : record.offset());
                }
            }
            if (page.nextOffset() >= end) {
                return Collections.unmodifiableMap(values);
            }
            if (page.nextOffset() <= from) {
                break; // An open transaction hides the rest.
            }
            // Large records get a smaller sample: about two more pages.
            long next = Math.max(page.nextOffset(), end - 2 * (page.nextOffset() - from));
            if (next > page.nextOffset()) {
                values.clear();
            }
            from = next;
        }
        return Map.of();
    }

    private static int lengthOf(@Nullable Bytes bytes) {
        return bytes == null ? 0 : bytes.length();
    }

    private long offset(TopicPartition partition, ListOffsets.At at) {
        var request = new ListOffsets.Request(partition.topic(), partition.partition(), at, false);
        return call(partition, request).offset().orElse(0);
    }

    private <R extends RpcResponse> R call(TopicPartition partition, RpcRequest<R> request) {
        Deadline attempt = Deadline.in(BUDGET_MS, caller.clock());
        return caller.await(caller.leader(partition, request, RetryPolicy.IF_NOT_SENT, attempt));
    }

    private boolean hasBudget() {
        return bytesLeft > 0 && !deadline.hasPassed();
    }

    /** The sentence names offsets, because the key may be confidential. */
    private static Diagnosis finding(
            String topic, int partitions, Bytes key, Position one, Position other) {
        int ofJava = KeyPartitioner.MURMUR2.partition(key.toByteArray(), partitions);
        int ofLibrdkafka = KeyPartitioner.CRC32.partition(key.toByteArray(), partitions);
        String cause =
                Math.min(ofJava, ofLibrdkafka) == one.partition
                                && Math.max(ofJava, ofLibrdkafka) == other.partition
                        ? "Kafka's Java client chooses partition %d for that key, and librdkafka's default chooses partition %d"
                                .formatted(ofJava, ofLibrdkafka)
                        : "The producers choose partitions differently, or partitions were added";
        return Diagnosis.of(
                Finding.of(
                        Finding.WARNING,
                        FindingCause.KEY_IN_SEVERAL_PARTITIONS,
                        "topic",
                        topic,
                        2,
                        "The compacted topic %s has the same key at offset %d of partition %d and at offset %d of partition %d. Compaction keeps both values, and consumers can see the older value last. %s."
                                .formatted(
                                        topic,
                                        one.offset,
                                        one.partition,
                                        other.offset,
                                        other.partition,
                                        cause)));
    }
}
