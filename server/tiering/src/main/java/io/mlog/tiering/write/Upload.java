package io.mlog.tiering.write;

import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.tiering.Rewrite;
import io.mlog.core.tiering.TierPlan;
import io.mlog.core.tiering.TierPlan.Step;
import io.mlog.core.tiering.TierPolicy;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import io.mlog.partitions.Partition;
import io.mlog.records.BatchHeader;
import io.mlog.records.GapBatch;
import io.mlog.records.RecordsSlice;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.StableReader;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Manifest;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.storage.segment.SegmentSlice;
import io.mlog.tiering.objects.DataObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One change of a remote log: writes the data objects and then the manifest. Nothing refers to them
 * until the result is committed in the metadata. One use; blocks on the disk and the store.
 */
final class Upload {
    /** Small objects are merged up to this fraction of a full one. */
    private static final int MERGED_DIVISOR = 8;

    /** An object holds its segments open, so tiny segments end it early. */
    private static final int MOST_SEGMENTS = 256;

    private final Uploader.Context context;
    private final Partition partition;
    private final Task task;
    private long mergedBytes;
    private long mergedAgeFromMs;
    private boolean expiredByAge;
    private boolean expiredBySize;
    private @Nullable RemoteLog kept;

    /**
     * What the plan has seen and decided.
     *
     * @param version has the leader epoch in which the local log was looked at
     * @param rewrite present for {@link Step#REWRITE} and {@link Step#REPLACE}
     * @param keeper the entry that keeps what retention removes, if there is one
     */
    record Task(
            Step step,
            TierPolicy policy,
            RemoteLog remote,
            TierPlan.Local local,
            RemoteLog.Version version,
            @Nullable Rewrite rewrite,
            @Nullable KeptTopic keeper) {

        /** An estimate for the rate limit. */
        long bytes() {
            long left =
                    switch (step) {
                        case UPLOAD -> local.waitingBytes();
                        case REWRITE ->
                                local.bytes() - Objects.requireNonNull(rewrite).draft().bytes();
                        case WAIT, DELETE_ALL, EXPIRE, REPLACE -> 0;
                    };
            return Math.clamp(left, 0, policy.objectBytes());
        }
    }

    Upload(Uploader.Context context, Partition partition, Task task) {
        this.context = context;
        this.partition = partition;
        this.task = task;
    }

    /** The new remote log; empty if nothing had to change. */
    Optional<RemoteLog> run() throws IOException {
        TierPlan.Local local = task.local;
        ManifestDraft draft = draftAfter(base());
        draft.producers().expireBy(context.deletionClock());
        if (task.step == Step.UPLOAD) {
            uploadNext(draft);
        } else if (task.step == Step.REWRITE) {
            upload(draft, draft.end(), context.clock().millis());
        }
        draft.startAt(task.remote.start());
        if (task.policy.keptLocally()
                && (!task.policy.replacesRecords() || draft.end() >= local.stableEnd())) {
            draft.startAt(local.start());
        }
        boolean sized = task.policy.topic().retentionBytes() >= 0 || task.keeper != null;
        long localBytes = sized ? bytesFrom(draft.end()) : 0;
        long deletionMs = context.deletionClock().limit(context.clock().millis());
        draft.expire((oldest, start, remoteBytes) ->
                expires(oldest, start, remoteBytes + localBytes, deletionMs));
        boolean changed =
                draft.isChanged() || !continues() || !draft.oldest().equals(task.remote.oldest());
        if (!changed) {
            return Optional.empty();
        }
        RemoteLog written = draft.write();
        List<Extent> expired =
                task.policy.keptLocally()
                        ? droppedFromBackup(written)
                        : draft.expiredObjects().stream().filter(it -> !isHole(it)).toList();
        if (task.keeper != null && !expired.isEmpty()) {
            kept =
                    new KeptObjects(context, partition.tiered(), task.keeper)
                            .add(
                                    expired,
                                    task.remote,
                                    written.bytes() + localBytes,
                                    task.version.leaderEpoch(),
                                    deletionMs);
        }
        return Optional.of(written);
    }

    /** An entry must not end with the gap of {@link #fillHole}: kept segments have its records. */
    private boolean isHole(Extent object) {
        return object.bytes() == BatchHeader.SIZE
                && OffsetGap.records(task.remote.gaps(), object.base(), object.end()) > 0;
    }

    /**
     * A backup follows the start of its local log. DeleteRecords moves the remote start first, so
     * retention has removed the objects between the two starts.
     */
    private List<Extent> droppedFromBackup(RemoteLog written) throws IOException {
        if (task.keeper == null
                || task.step == Step.REWRITE
                || task.remote.isEmpty()
                || written.start() <= task.remote.start()) {
            return List.of();
        }
        ManifestDraft old = draftAfter(manifestOf(task.remote));
        old.startAt(task.remote.start());
        old.expire((oldest, _, _) -> oldest.end() <= written.start());
        return old.expiredObjects();
    }

    private ManifestDraft draftAfter(Manifest before) {
        return new ManifestDraft(
                context.objects(),
                partition.tiered().id(),
                task.version,
                before,
                context.producerExpirationMs(),
                context.clock());
    }

    /** The change that commits the result of {@link #run}. */
    RemoteChange change(RemoteLog written) {
        RemoteChange.Uploaded uploaded =
                new RemoteChange.Uploaded(partition.tiered().id(), written);
        return task.keeper == null || kept == null
                ? uploaded
                : new RemoteChange.Kept(uploaded, task.keeper.id(), kept);
    }

    private boolean expires(RemoteLog.Oldest oldest, long start, long totalBytes, long nowMs) {
        if (task.keeper != null && task.rewrite != null) {
            return oldest.end() <= start; // A draft is not committed, so it can hand nothing over.
        }
        boolean expired = TierPlan.isExpired(task.policy, oldest, start, totalBytes, nowMs);
        if (expired && oldest.end() > start) {
            boolean overAge = task.policy.isOverAge(oldest.ageFromMs(), nowMs);
            expiredByAge |= overAge;
            expiredBySize |= !overAge;
        }
        return expired;
    }

    /** Why {@link #run} has raised the start of the remote log, if it has. */
    String deletionReason() {
        return expiredByAge || expiredBySize
                ? task.policy.retentionReason(!expiredBySize)
                : "the local log no longer has them";
    }

    /** What {@link #run} has uploaded again, in addition to {@link Task#bytes}. */
    long mergedBytes() {
        return mergedBytes;
    }

    /** Whether any of the listed objects remains. */
    private boolean continues() {
        boolean replaced =
                task.rewrite != null
                        || (task.policy.keptLocally() && task.local.start() > task.remote.end());
        return !replaced && !task.remote.isEmpty();
    }

    private Manifest base() throws IOException {
        if (task.rewrite != null) {
            RemoteLog draft = task.rewrite.draft();
            return draft.hasManifest()
                    ? manifestOf(draft)
                    : Manifest.empty(partition.name(), draft.end());
        }
        if (continues()) {
            return manifestOf(task.remote);
        }
        long first = TierPlan.firstWaiting(task.remote, task.local.start());
        // The epoch marks the last uploaded record, which ListOffsets reports after its deletion.
        return Manifest.empty(
                partition.name(), first, first == task.remote.end() ? task.remote.lastEpoch() : -1);
    }

    private Manifest manifestOf(RemoteLog log) throws IOException {
        return context.objects().manifest(partition.tiered().id(), log.version());
    }

    private void uploadNext(ManifestDraft draft) throws IOException {
        long nowMs = context.clock().millis();
        if (draft.end() < task.local.start()) {
            fillHole(draft, nowMs);
            return;
        }
        long from = draft.end();
        long firstUploadMs = nowMs;
        long bytes = task.local.waitingBytes();
        for (Extent last = draft.last().orElse(null);
                last != null && isMerged(last, bytes, nowMs);
                last = draft.last().orElse(null)) {
            draft.removeLast();
            from = last.base();
            firstUploadMs = last.firstUploadMs();
            bytes += last.bytes();
            mergedBytes += last.bytes();
            mergedAgeFromMs =
                    Math.max(
                            mergedAgeFromMs,
                            TierPlan.ageFromMs(last.maxTimestampMs(), last.uploadedMs()));
        }
        upload(draft, from, firstUploadMs);
    }

    /**
     * Whether an object is uploaded again as a part of the next one. Sizes at least halve from each
     * small object to the next, so a record is uploaded a logarithmic number of times.
     */
    private boolean isMerged(Extent object, long newerBytes, long nowMs) {
        return object.base() >= Math.max(task.local.start(), task.local.cleanedOffset())
                && object.bytes() <= 2 * newerBytes
                && object.bytes() + newerBytes <= task.policy.objectBytes() / MERGED_DIVISOR
                && nowMs - object.firstUploadMs() < task.policy.mergeSpanMs();
    }

    private void fillHole(ManifestDraft draft, long nowMs) throws IOException {
        DataObject gap = draft.newObject();
        gap.addGap(draft.end(), task.local.start(), Math.max(0, draft.lastEpoch()));
        // The lost batches may have advanced any sequence, and an unknown producer can continue.
        draft.producers().clear();
        draft.add(gap, nowMs);
        draft.forgetLastEpoch();
    }

    private void upload(ManifestDraft draft, long from, long firstUploadMs) throws IOException {
        DataObject object = draft.newObject();
        List<RecordsSlice> held = new ArrayList<>();
        try {
            long offset = from;
            while (offset < task.local.stableEnd()
                    && (offset <= draft.end() || hasRoom(object, held))) {
                int room = (int) Math.max(1, task.policy.objectBytes() - object.size());
                StableReader.Read read =
                        partition.tiered().readLocal(offset, room, task.local.stableEnd());
                held.add(read.records());
                if (task.policy.replacesRecords() && task.rewrite == null) {
                    BackupErasure.checkUncompacted(read.records(), offset);
                }
                add(object, read, offset);
                offset = object.end();
            }
            // A slow clock must not make the records older than they are on the local disk.
            long appendedMs = Math.max(mergedAgeFromMs, partition.log().lastAppendMs(from, offset));
            draft.add(object, firstUploadMs, Math.max(context.clock().millis(), appendedMs));
        } finally {
            held.forEach(RecordsSlice::release);
        }
    }

    private boolean hasRoom(DataObject object, List<RecordsSlice> held) {
        return object.size() < task.policy.objectBytes() && held.size() < MOST_SEGMENTS;
    }

    /** A gap batch of a compacted log may begin below {@code offset}, and is then shortened. */
    static void add(DataObject object, StableReader.Read read, long offset) throws IOException {
        RecordsSlice batches = read.records();
        if (batches.sizeBytes() == 0) {
            throw new MlogException(
                    ErrorCode.OFFSET_OUT_OF_RANGE, "the local log no longer has offset " + offset);
        }
        ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
        batches.read(0, header);
        boolean shortened = GapBatch.is(header, 0) && BatchHeader.baseOffset(header, 0) < offset;
        if (shortened) {
            object.addGap(
                    offset,
                    BatchHeader.lastOffset(header, 0) + 1,
                    BatchHeader.leaderEpoch(header, 0));
        }
        object.add(
                new SliceContent(batches, shortened ? BatchHeader.sizeBytes(header, 0) : 0),
                read.aborted());
    }

    /**
     * Exact, because an estimate that is too high would delete records within {@code
     * retention.bytes}.
     */
    private long bytesFrom(long offset) {
        PartitionLog log = partition.log();
        long from = Math.max(offset, log.logStartOffset());
        RecordsSlice first = log.read(from, Integer.MAX_VALUE, log.logEndOffset(), true);
        try {
            return first instanceof SegmentSlice slice
                    ? slice.sizeBytes() + log.estimateBytesFrom(slice.endOffset())
                    : 0;
        } finally {
            first.release();
        }
    }

    private record SliceContent(RecordsSlice slice, int skipped) implements ObjectStore.Content {
        @Override
        public long size() {
            return (long) slice.sizeBytes() - skipped;
        }

        @Override
        public void read(long position, ByteBuffer target) throws IOException {
            slice.read(skipped + (int) position, target);
        }
    }
}
