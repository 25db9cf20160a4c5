package io.mlog.tiering.restore;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.producer.SavedProducer;
import io.mlog.model.OffsetGap;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.records.AbortedTransaction;
import io.mlog.records.BatchHeader;
import io.mlog.records.MarkerBatch;
import io.mlog.records.RecordReader;
import io.mlog.services.remote.SchemaIdScan;
import io.mlog.storage.remote.Manifest;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.objects.DataObject;
import io.mlog.tiering.objects.RemoteObjects;
import io.mlog.tiering.read.RemoteIndex;
import io.mlog.tiering.read.WholeLog;
import io.mlog.tiering.write.ManifestDraft;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Writes the first manifest of a restored partition. The manifest refers to the source's objects,
 * and adds a closing object: the markers of the open transactions, and then a gap.
 *
 * <p>The gap keeps the offsets of lost records from being used again, so that positions beyond the
 * last upload stay valid. It continues the last leader epoch, so that consumers see no truncation.
 * It has no timestamp, so it neither delays retention nor is found by a time lookup. One use;
 * blocks.
 */
final class RestoredLog {
    /**
     * The gap after records that were uploaded late, which may be far behind the lost end. A
     * compacted log needs a local segment for each {@link RemoteLog#GAP_OFFSETS} of it.
     */
    static final long LONG_GAP_OFFSETS = 32 * RemoteLog.GAP_OFFSETS;

    private static final int INDEX_BYTES = 1 << 20;
    private static final int MOST_SCHEMA_BATCH_BYTES = 64 << 20;

    private final RestoreContext context;
    private final String source;
    private final TopicPartition name;
    private final TopicIdPartition id;
    private final RemoteLog remote;

    /**
     * @param source ID of the cluster whose metadata has {@code remote}
     */
    RestoredLog(
            RestoreContext context,
            String source,
            TopicPartition name,
            TopicIdPartition id,
            RemoteLog remote) {
        this.context = context;
        this.source = source;
        this.name = name;
        this.id = id;
        this.remote = remote;
    }

    /** A log without records, which starts above every offset that a consumer may have. */
    static RemoteLog emptyAfter(RemoteLog remote) {
        long least = remote.end() + LONG_GAP_OFFSETS;
        long start = (least / RemoteLog.EMPTY_START + 1) * RemoteLog.EMPTY_START;
        return RemoteLog.NONE.startingAt(start).skipping(new OffsetGap(0, start));
    }

    /**
     * Stores the closing object and the manifest, and returns the pointer to them.
     *
     * @param gapOffsets a multiple of {@link RemoteLog#GAP_OFFSETS}
     * @param schemas whether the log is the schema registry's
     */
    RemoteLog write(int leaderEpoch, long gapOffsets, boolean schemas, PartialTransactions partial)
            throws IOException {
        Manifest before =
                remote.isEmpty()
                        ? Manifest.empty(name, remote.end())
                        : context.objects().manifest(source, id, remote.version());
        ManifestDraft draft =
                new ManifestDraft(
                        context.objects(),
                        id,
                        new RemoteLog.Version(1, leaderEpoch, context.random().nextLong()),
                        before,
                        context.settings().producerExpirationMs(),
                        context.clock());
        DataObject closing = draft.newObject();
        int epoch = Math.max(0, remote.lastEpoch());
        long offset = before.end();
        Set<Long> aborted =
                before.aborting().stream()
                        .map(AbortedTransaction::producerId)
                        .collect(Collectors.toSet());
        partial.note(name, before);
        for (SavedProducer open : draft.producers().inTransaction(Integer.MAX_VALUE)) {
            addMarker(closing, open, !aborted.contains(open.producerId()), offset++, epoch);
        }
        OffsetGap gap = new OffsetGap(offset, offset + gapOffsets);
        // Links and the replay of producers recognize the batches of a restore by this size.
        for (long from = gap.from(); from < gap.to(); from += RemoteLog.GAP_OFFSETS) {
            closing.addGap(from, from + RemoteLog.GAP_OFFSETS, epoch);
        }
        if (schemas) {
            ByteBuffer raised = schemaIds().raised(context.clock().millis());
            BatchHeader.assign(raised, raised.position(), closing.end(), epoch);
            closing.add(ObjectStore.Content.of(raised), List.of());
        }
        // The lost batches may have advanced any sequence, and an unknown producer can continue.
        draft.producers().clear();
        draft.add(closing, context.clock().millis());
        draft.startAt(remote.start());
        return draft.write().withGaps(remote.gaps()).skipping(gap);
    }

    /** The transaction had ended in the source by the time of the last upload. */
    private void addMarker(
            DataObject closing, SavedProducer open, boolean commit, long offset, int epoch)
            throws IOException {
        ByteBuffer marker =
                new MarkerBatch(
                                open.producerId(),
                                open.epoch(),
                                commit,
                                Math.max(0, open.coordinatorEpoch()))
                        .encode(remote.uploadedMs());
        BatchHeader.assign(marker, marker.position(), offset, epoch);
        long firstOffset = open.transaction().orElseThrow().firstOffset();
        closing.add(
                ObjectStore.Content.of(marker),
                commit
                        ? List.of()
                        : List.of(new AbortedTransaction(open.producerId(), firstOffset, offset)));
    }

    private SchemaIdScan schemaIds() throws IOException {
        SchemaIdScan ids = context.schemaIds().get();
        if (!remote.isEmpty()) {
            // Never closed, because it shares the store.
            RemoteObjects ofSource =
                    new RemoteObjects(
                            context.objects()::store, source, context.objects().buffers());
            new WholeLog(
                            ofSource,
                            new RemoteIndex(ofSource, () -> INDEX_BYTES),
                            context.memory(),
                            id)
                    .download(remote, batches -> note(batches, ids));
        }
        return ids;
    }

    private static void note(ByteBuffer batches, SchemaIdScan ids) {
        for (int at = batches.position();
                at < batches.limit();
                at += BatchHeader.sizeBytes(batches, at)) {
            if (!BatchHeader.control(batches, at) && BatchHeader.recordCount(batches, at) > 0) {
                try (RecordReader records =
                        RecordReader.open(batches, at, MOST_SCHEMA_BATCH_BYTES)) {
                    while (records.hasNext()) {
                        ids.note(records.next());
                    }
                }
            }
        }
    }
}
