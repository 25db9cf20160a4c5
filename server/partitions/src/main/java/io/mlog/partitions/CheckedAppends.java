package io.mlog.partitions;

import io.mlog.core.metadata.image.KeySettings;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.model.Acks;
import io.mlog.model.AppendHeaders;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.records.AppendHeaderScan;
import io.mlog.records.BatchHeader;
import io.mlog.services.metrics.MetricSource;
import io.mlog.services.metrics.Samples;
import io.mlog.services.records.ProduceCommand;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Selects the batches that need a {@link CheckedAppend}, and counts their outcomes. Any thread. */
final class CheckedAppends implements MetricSource {
    private static final CompletableFuture<Void> PLACED = CompletableFuture.completedFuture(null);

    final LongAdder conditionsMet = new LongAdder();
    final LongAdder conditionsFailed = new LongAdder();
    final LongAdder duplicates = new LongAdder();

    private volatile Function<String, CompletableFuture<Void>> placement = _ -> PLACED;

    /**
     * What a batch is checked against.
     *
     * @param placed fails unless all records of the topic are in the partitions of their keys
     */
    record Checks(KeySettings settings, CompletableFuture<Void> placed) {}

    void placeBy(Function<String, CompletableFuture<Void>> check) {
        placement = check;
    }

    /** Whether the topic checks conditions or IDs. */
    static boolean areEnabled(KeySettings settings) {
        return settings.conditions() || settings.deduplicates();
    }

    /**
     * Null unless the batch has a header that its topic checks.
     *
     * @throws MlogException if the producer must not send such a batch
     */
    @Nullable Checks select(
            AppendHeaderScan found,
            KeySettings settings,
            ProduceCommand command,
            ProduceCommand.PartitionBatches part) {
        String topic = part.partition().topic();
        boolean conditional = found.hasCondition() && settings.conditions();
        boolean identified = found.hasId() && settings.deduplicates();
        if (command.strict() && found.hasCondition() && !conditional) {
            throw unchecked(
                    topic,
                    "conditions",
                    AppendHeaders.IF_OFFSET,
                    TopicConfigs.KEY_CONDITIONS + "=true");
        }
        if (command.strict() && found.hasId() && !identified) {
            throw unchecked(topic, "IDs", AppendHeaders.ID, TopicConfigs.DEDUPLICATION_WINDOW_MS);
        }
        if (!conditional && !identified) {
            return null;
        }
        String header = conditional ? AppendHeaders.IF_OFFSET : AppendHeaders.ID;
        ByteBuffer batch = part.batches();
        if (conditional) {
            // The outcome reveals whether a key exists, and the offset of its last record.
            command.caller().require(Operation.READ, ResourceType.TOPIC, topic);
        }
        if (command.acks() != Acks.ALL) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUIRED_ACKS,
                    "a record for %s has the header %s, which requires acks=all"
                            .formatted(topic, header));
        }
        if (BatchHeader.transactional(batch, batch.position())) {
            throw invalid(topic, header, "is not allowed in a transaction");
        }
        if (BatchHeader.sizeBytes(batch, batch.position()) != batch.remaining()) {
            throw invalid(
                    topic, header, "requires a request with one record batch for the partition");
        }
        if (topic.equals(command.caller().schemasTopic())) {
            throw invalid(topic, header, "is not allowed in the topic of the schema registry");
        }
        return new Checks(settings, conditional ? placement.apply(topic) : PLACED);
    }

    private static MlogException unchecked(
            String topic, String what, String header, String config) {
        return new MlogException(
                ErrorCode.INVALID_CONFIG,
                "topic %s does not check %s, so the batch is rejected: run 'mlog topic alter %s --keyed', which sets %s, or omit the header %s"
                        .formatted(topic, what, topic, config, header));
    }

    private static MlogException invalid(String topic, String header, String reason) {
        return new MlogException(
                ErrorCode.INVALID_RECORD,
                "a record for %s has the header %s, which %s".formatted(topic, header, reason));
    }

    @Override
    public void collect(Samples samples) {
        samples.counter(
                "mlog_conditions_met",
                "Records that this broker appended because the condition in their header was met.",
                (double) conditionsMet.sum());
        samples.counter(
                "mlog_conditions_failed",
                "Record batches that this broker rejected because a condition was not met.",
                (double) conditionsFailed.sum());
        samples.counter(
                "mlog_duplicate_records",
                "Records that this broker dropped because an earlier record had the same ID.",
                (double) duplicates.sum());
    }
}
