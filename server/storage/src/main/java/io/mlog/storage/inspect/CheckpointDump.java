package io.mlog.storage.inspect;

import io.mlog.records.AbortedTransaction;
import io.mlog.storage.CleanerOffsetsFile;
import io.mlog.storage.DirectoryMetadata;
import io.mlog.storage.HighWatermarksFile;
import io.mlog.storage.KeptState;
import io.mlog.storage.RecoveryPointsFile;
import io.mlog.storage.TrustedTimeFile;
import io.mlog.storage.compaction.CleanerOffset;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.DeferredLogsFile;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.journal.Address;
import io.mlog.storage.journal.JournalState;
import io.mlog.storage.recovery.LogPosition;
import io.mlog.storage.recovery.RecoveryPoint;
import io.mlog.storage.segment.LeaderEpochs;
import io.mlog.storage.segment.SegmentTransactions;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** Prints a file in the envelope of {@link CheckedFile}: checkpoints and marks. One thread. */
final class CheckpointDump {
    private final FileStore store;
    private final Function<ByteBuffer, List<DumpLine>> producers;
    private final Contents contents;
    private final Consumer<DumpLine> sink;

    CheckpointDump(
            FileStore store,
            Function<ByteBuffer, List<DumpLine>> producers,
            Contents contents,
            Consumer<DumpLine> sink) {
        this.store = store;
        this.producers = producers;
        this.contents = contents;
        this.sink = sink;
    }

    void run(Path file) throws IOException {
        FileKind kind = CheckedFile.kind(store, file);
        ByteBuffer body = CheckedFile.read(store, file, kind);
        sink.accept(
                FileDump.file(
                        file, word(kind), CheckedFile.HEADER_BYTES + (long) body.remaining()));
        try {
            print(file, kind, body);
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            throw CheckedFile.damaged(
                    file, CheckedFile.HEADER_BYTES, "valid contents for this file type", e);
        }
    }

    private static String word(FileKind kind) {
        return switch (kind) {
            case IDENTITY -> "identity";
            case BOOT_EPOCH -> "boot epoch";
            case RECOVERY_POINTS -> "recovery points";
            case HIGH_WATERMARKS -> "high watermarks";
            case FORMER_ENDS -> "former end offsets";
            case STOP_MARKER -> "stop marker";
            case PARTITION_METADATA -> "partition metadata";
            case LEADER_EPOCHS -> "leader epochs";
            case PRODUCERS -> "producers";
            case CLEANER_OFFSETS -> "cleaner offsets";
            case TRANSACTION_INDEX -> "transaction index";
            case JOURNAL_STATE -> "journal state";
            case SYNCED_MARK -> "synced mark";
            case REMOTE_MANIFEST -> "remote manifest";
            case REMOTE_CLAIM -> "remote claim";
            case REMOTE_PAGE -> "remote page";
            case REMOTE_FOOTER -> "remote footer";
            case CLUSTER_BACKUP -> "cluster backup";
            case KEPT_STATE -> "kept state";
            case DEFERRED_LOGS -> "deferred logs";
            case TRUSTED_TIME -> "trusted time";
            case RUN -> "header of a key index run";
        };
    }

    private void print(Path file, FileKind kind, ByteBuffer body) throws IOException {
        switch (kind) {
            case IDENTITY -> identity(file);
            case BOOT_EPOCH, STOP_MARKER, SYNCED_MARK -> bootEpoch(file, kind);
            case RECOVERY_POINTS -> RecoveryPointsFile.decode(body).forEach(this::recoveryPoint);
            case HIGH_WATERMARKS -> HighWatermarksFile.decode(body).forEach(this::highWatermark);
            case FORMER_ENDS -> HighWatermarksFile.decode(body).forEach(this::formerEnd);
            case PARTITION_METADATA ->
                    sink.accept(partition("partition", PartitionName.take(body)));
            case LEADER_EPOCHS -> leaderEpochs(LeaderEpochs.decode(body));
            case PRODUCERS -> producers(file, body);
            case REMOTE_MANIFEST -> new RemoteDump(producers, sink).manifest(body);
            case REMOTE_CLAIM -> new RemoteDump(producers, sink).claim(body);
            case REMOTE_PAGE -> new RemoteDump(producers, sink).page(body);
            case REMOTE_FOOTER -> new RemoteDump(producers, sink).footer(body);
            case CLUSTER_BACKUP -> contents.backup(body, sink);
            case CLEANER_OFFSETS -> CleanerOffsetsFile.decode(body).forEach(this::cleanerOffset);
            case TRANSACTION_INDEX -> transactions(SegmentTransactions.decode(body));
            case JOURNAL_STATE -> journalState(JournalState.read(store, file));
            case TRUSTED_TIME -> trustedTime(TrustedTimeFile.decode(body));
            case RUN -> {} // A whole run is recognized by its name.
            case KEPT_STATE -> keptState(KeptState.decode(body));
            case DEFERRED_LOGS ->
                    DeferredLogsFile.names(store, file)
                            .forEach(name -> sink.accept(partition("partition", name)));
        }
    }

    private void trustedTime(TrustedTimeFile time) {
        sink.accept(
                DumpLine.of(
                        "trustedTime", "trustedMs", time.trustedMs(), "datingMs", time.datingMs()));
        for (TrustedTimeFile.Step step : time.steps()) {
            sink.accept(
                    DumpLine.of(
                            "clockStep",
                            "clockMs",
                            step.clockMs(),
                            "remainingMs",
                            step.remainingMs(),
                            "atStart",
                            step.atStart()));
        }
    }

    private void keptState(KeptState state) {
        sink.accept(
                DumpLine.of(
                        "keptState",
                        "logStartOffset",
                        state.startOffset(),
                        "highWatermark",
                        state.committedOffset(),
                        "exactEpoch",
                        state.exactEpoch(),
                        "outsideIsr",
                        state.outsideIsr()));
    }

    private void journalState(JournalState state) {
        sink.accept(
                DumpLine.of(
                        "journalState",
                        "journalId",
                        String.format("%016x", state.journalId()),
                        "headFile",
                        Address.file(state.head()),
                        "headPosition",
                        Address.position(state.head())));
        state.discarded()
                .forEach((name, address) ->
                        sink.accept(
                                partition(
                                        "discarded",
                                        name,
                                        "lastFile",
                                        Address.file(address),
                                        "lastPosition",
                                        Address.position(address))));
    }

    private void transactions(SegmentTransactions index) {
        sink.accept(
                DumpLine.of(
                        "indexed",
                        "endOffset",
                        index.end().offset(),
                        "endPosition",
                        index.end().position()));
        for (AbortedTransaction each : index.aborted(0, Long.MAX_VALUE)) {
            sink.accept(
                    DumpLine.of(
                            "aborted",
                            "producerId",
                            each.producerId(),
                            "firstOffset",
                            each.firstOffset(),
                            "markerOffset",
                            each.markerOffset()));
        }
        index.open(Long.MAX_VALUE)
                .forEach((id, first) ->
                        sink.accept(DumpLine.of("open", "producerId", id, "firstOffset", first)));
        index.firstMarkers()
                .forEach((id, abort) ->
                        sink.accept(
                                DumpLine.of(
                                        "firstMarker", "producerId", id, "abortOffset", abort)));
    }

    private void identity(Path file) throws IOException {
        DirectoryMetadata.Identity identity = new DirectoryMetadata(store, file).readIdentity(file);
        sink.accept(
                DumpLine.of(
                        "identity",
                        "format",
                        identity.format(),
                        "directoryId",
                        identity.directoryId(),
                        "clusterId",
                        identity.clusterId(),
                        "nodeId",
                        identity.nodeId()));
    }

    private void bootEpoch(Path file, FileKind kind) throws IOException {
        Long number = new DirectoryMetadata(store, file).readLong(file, kind);
        if (number != null) {
            sink.accept(DumpLine.of("bootEpoch", "bootEpoch", number));
        }
    }

    private void recoveryPoint(PartitionName name, RecoveryPoint point) {
        LogPosition durable = point.durable();
        sink.accept(
                partition(
                        "recoveryPoint",
                        name,
                        "segmentBaseOffset",
                        durable.segmentBase(),
                        "position",
                        durable.position(),
                        "offset",
                        durable.offset(),
                        "logStartOffset",
                        point.logStartOffset()));
    }

    private void highWatermark(PartitionName name, long highWatermark) {
        sink.accept(partition("highWatermark", name, "highWatermark", highWatermark));
    }

    private void formerEnd(PartitionName name, long endOffset) {
        sink.accept(partition("formerEnd", name, "endOffset", endOffset));
    }

    private void cleanerOffset(PartitionName name, CleanerOffset cleaned) {
        sink.accept(
                partition(
                        "cleanerOffset",
                        name,
                        "firstDirtyOffset",
                        cleaned.offset(),
                        "deleteHorizonMs",
                        cleaned.deleteHorizonMs() == CleanerOffset.NO_TOMBSTONES
                                ? -1
                                : cleaned.deleteHorizonMs()));
    }

    static DumpLine partition(String type, PartitionName name, Object... more) {
        Object[] fields = new Object[6 + more.length];
        fields[0] = "topic";
        fields[1] = name.topicPartition().topic();
        fields[2] = "partition";
        fields[3] = name.topicPartition().partition();
        fields[4] = "topicId";
        fields[5] = name.topicId().toString();
        System.arraycopy(more, 0, fields, 6, more.length);
        return DumpLine.of(type, fields);
    }

    private void leaderEpochs(LeaderEpochs epochs) {
        for (int i = 0; i < epochs.size(); i++) {
            sink.accept(
                    DumpLine.of(
                            "leaderEpoch",
                            "leaderEpoch",
                            epochs.epoch(i),
                            "startOffset",
                            epochs.start(i)));
        }
    }

    private void producers(Path file, ByteBuffer body) throws IOException {
        if (body.remaining() < Long.BYTES) {
            throw CheckedFile.damaged(
                    file, CheckedFile.HEADER_BYTES, "8 bytes of offset", body.remaining());
        }
        long offset = body.getLong();
        sink.accept(DumpLine.of("producers", "offset", offset, "stateBytes", body.remaining()));
        producers.apply(body.slice()).forEach(sink);
    }
}
