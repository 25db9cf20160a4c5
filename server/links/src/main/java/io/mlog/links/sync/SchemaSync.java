package io.mlog.links.sync;

import io.mlog.config.SchemaSettings;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.SchemaIds;
import io.mlog.features.FeatureContext;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.records.BatchHeader;
import io.mlog.records.RecordReader;
import io.mlog.records.RecordsCheck;
import io.mlog.schemas.feature.RestoredSchemaIds;
import io.mlog.services.memory.WorkMemory;
import io.mlog.services.records.CommittedReader;
import java.nio.ByteBuffer;
import java.util.Collection;

/** Prepares the schema registry's topic for a link, and for a failover. Every method blocks. */
public record SchemaSync(FeatureContext context) {
    /** Whether the topic exists without ever having had a record. */
    public boolean isUnused() {
        MetadataImage image = context.log().image();
        // A registration reserves its ID before it appends its record.
        return image.schemaIds().equals(SchemaIds.NONE)
                && image.topic(partition().topic())
                        .filter(topic ->
                                topic.partitions().size() == 1
                                        && image.links().topic(topic.id()).isEmpty())
                        .isPresent()
                && new LocalLeaders(context).highWatermark(partition()) == 0;
    }

    /** Makes room for the source's topic of the same name. */
    public void deleteIfUnused() {
        if (isUnused()) {
            CommittedReader.await(
                    context.topics().delete(partition().topic()), LocalLeaders.TIMEOUT_MS);
        }
    }

    /**
     * Reserves the IDs that a lost source may have assigned after the last copied record, because
     * serializers have cached them. Does nothing unless the registry's topic is one of these.
     */
    public void raiseIds(Collection<String> topics) {
        if (topics.contains(partition().topic())) {
            SchemaIds known = context.log().image().schemaIds().with(copiedIds());
            var raise = new MetadataCommand.RaiseSchemaIds(SchemaIds.NONE.with(known).afterLoss());
            if (CommittedReader.await(context.log().submit(raise), LocalLeaders.TIMEOUT_MS)
                    instanceof CommandResult.Refused refused) {
                throw refused.toException();
            }
        }
    }

    /** The registry may be off, or may not have read the newest records yet. */
    private SchemaIds copiedIds() {
        RestoredSchemaIds ids = new RestoredSchemaIds();
        Leaders local = new LocalLeaders(context);
        long end = local.highWatermark(partition());
        for (long next = local.logStartOffset(partition()); next < end; ) {
            try (WorkMemory memory = new WorkMemory(context.memory(), LocalLeaders.TIMEOUT_MS)) {
                ByteBuffer batches = local.batches(partition(), next, memory);
                if (!Leaders.hasBatch(batches, 0)) {
                    throw new MlogException(
                            ErrorCode.OFFSET_NOT_AVAILABLE,
                            "offset %d of %s cannot be read yet".formatted(next, partition()));
                }
                for (int at = 0;
                        Leaders.hasBatch(batches, at);
                        at += BatchHeader.sizeBytes(batches, at)) {
                    try (RecordReader records =
                            RecordReader.open(
                                    batches, at, RecordsCheck.MAX_DECOMPRESSED_BYTES, memory)) {
                        records.forEachRemaining(ids::note);
                    }
                    next = BatchHeader.lastOffset(batches, at) + 1;
                }
            }
        }
        return ids.highest();
    }

    private TopicPartition partition() {
        return new TopicPartition(context.config().settings().of(SchemaSettings.SCHEMAS_TOPIC), 0);
    }
}
