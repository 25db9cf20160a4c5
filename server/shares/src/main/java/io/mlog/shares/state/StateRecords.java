package io.mlog.shares.state;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.groups.embed.CoordinatorLoad;
import io.mlog.groups.embed.CoordinatorRecords;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;

/**
 * Counts the share coordinator's records in the ledger. A load skips the state of topics that are
 * gone, because no coordinator may have run when they were deleted.
 */
final class StateRecords implements CoordinatorRecords {
    private final Supplier<MetadataImage> metadata;
    private final StatefulTopics topics;
    private final StateLedger ledger;
    private final ShareCoordinatorRecordSerde serde = new ShareCoordinatorRecordSerde();

    StateRecords(Supplier<MetadataImage> metadata, StatefulTopics topics, StateLedger ledger) {
        this.topics = topics;
        this.metadata = metadata;
        this.ledger = ledger;
    }

    @Override
    public Optional<Runnable> replay(CoordinatorLoad load) {
        MetadataImage image = metadata.get();
        load.replay(batch -> load.unlessUnloaded(() -> replay(load, batch, image)), () -> true);
        return Optional.of(() -> {});
    }

    private void replay(CoordinatorLoad load, RecordBatch batch, MetadataImage image) {
        for (Record record : batch) {
            CoordinatorRecord decoded = load.decode(serde, record);
            if (decoded == null) {
                continue;
            }
            StateKey key = StateLedger.keyOf(decoded);
            if (topics.includes(image, key.topic())) {
                load.playback()
                        .replay(
                                record.offset(),
                                batch.producerId(),
                                batch.producerEpoch(),
                                decoded);
                ledger.apply(key, decoded);
            }
        }
    }

    @Override
    public void appended(CoordinatorLoad load, MemoryRecords records) {
        load.unlessUnloaded(() -> {
            for (Record record : records.records()) {
                CoordinatorRecord decoded = serde.deserialize(record.key(), record.value());
                ledger.apply(StateLedger.keyOf(decoded), decoded);
            }
        });
    }

    @Override
    public void unloaded(int partition, boolean loadFollows) {
        ledger.unload(partition);
    }
}
