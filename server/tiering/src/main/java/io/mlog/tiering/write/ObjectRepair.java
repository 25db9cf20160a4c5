package io.mlog.tiering.write;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import io.mlog.partitions.RemoteTier;
import io.mlog.partitions.TieredLog;
import io.mlog.records.BatchCheck;
import io.mlog.records.BatchHeader;
import io.mlog.records.GapBatch;
import io.mlog.records.Room;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.log.BatchSource;
import io.mlog.storage.log.BatchSource.Kind;
import io.mlog.storage.log.LogRepair.Loss;
import io.mlog.storage.log.RepairResult;
import io.mlog.storage.remote.CorruptObjectException;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Footer;
import io.mlog.storage.segment.IntactBatches.Run;
import io.mlog.tiering.objects.DataObject;
import io.mlog.tiering.objects.Keys;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a corrupt or missing data object with one that has its intact batches, copies of the
 * others from replicas, and gaps for an accepted loss. Nothing refers to the replacement until the
 * caller commits the new remote log. One use, one thread; blocks.
 */
public final class ObjectRepair {
    private final Uploader.Context context;
    private final TieredLog replica;
    private final Extent object;
    private final RemoteTier.Repair request;

    private final List<OffsetGap> missing = new ArrayList<>();

    /** Why a source may still have missing offsets, by its name. */
    private final Map<String, String> doubts = new LinkedHashMap<>();

    public ObjectRepair(
            Uploader.Context context, TieredLog replica, Extent object, RemoteTier.Repair request) {
        this.context = context;
        this.replica = replica;
        this.object = object;
        this.request = request;
    }

    /** Uses the file {@code scratch}, which needs twice the size of the object. */
    public RemoteTier.Repaired run(FileStore files, Path scratch) throws IOException {
        RemoteObjects objects = context.objects();
        objects.confirm();
        Footer footer = null;
        try {
            footer = objects.footer(replica.id(), object);
            for (Footer.Chunk chunk : footer.chunks()) {
                objects.download(replica.id(), object, chunk, (_, _) -> {});
            }
            return result(List.of(), null);
        } catch (IOException failure) {
            if (!(failure instanceof CorruptObjectException) && !RemoteObjects.isMissing(failure)) {
                throw failure;
            }
        }
        files.delete(scratch);
        try (StoreFile file = files.open(scratch, FileStore.Open.CREATE)) {
            var staged = new StagedObject(file, object, new RepairedTransactions(footer));
            staged.download(objects, replica.id(), replica.remote().lastEpoch());
            return repair(staged);
        } finally {
            files.delete(scratch);
        }
    }

    private RemoteTier.Repaired repair(StagedObject staged) throws IOException {
        List<Run> holes =
                staged.write((from, to, before, after) -> fill(staged, from, to, before, after));
        long undecidedAt = staged.transactions().decide(object.end(), this::readLater);
        boolean accepted =
                request.loss() == Loss.FORCE || (request.loss() == Loss.ACCEPT && doubts.isEmpty());
        if (!accepted && (!missing.isEmpty() || undecidedAt >= 0)) {
            return result(
                    missing.isEmpty()
                            ? List.of(new OffsetGap(undecidedAt, undecidedAt + 1))
                            : missing,
                    null);
        }
        if (!missing.isEmpty()) {
            for (Run hole : holes) {
                request.local().setAsideCorrupt(staged.file(), hole);
            }
        }
        return result(List.of(), upload(staged));
    }

    private RemoteTier.Repaired result(List<OffsetGap> lacking, @Nullable RemoteLog next) {
        List<String> unreachable =
                doubts.entrySet().stream()
                        .filter(_ -> !lacking.isEmpty())
                        .map(each -> "%s (%s)".formatted(each.getKey(), each.getValue()))
                        .toList();
        List<OffsetGap> givenUp = next == null ? List.of() : List.copyOf(missing);
        return new RemoteTier.Repaired(
                new RepairResult(List.copyOf(lacking), givenUp, unreachable, ""),
                object.end(),
                next);
    }

    /** {@code before} and {@code after} are the leader epochs of the adjacent batches, or -1. */
    private void fill(StagedObject staged, long from, long to, int before, int after)
            throws IOException {
        int epoch = before == after ? before : -1;
        long lostFrom = from;
        for (long next = from; next < to; ) {
            long retryAt = to;
            ByteBuffer copy = ByteBuffer.allocate(0);
            for (BatchSource source : request.sources()) {
                ByteBuffer batches = read(source, next, epoch);
                long base = batches.hasRemaining() ? BatchHeader.baseOffset(batches, 0) : to;
                if (batches.hasRemaining() && GapBatch.is(batches, 0)) {
                    retryAt = Math.min(retryAt, BatchHeader.lastOffset(batches, 0) + 1);
                } else if (base > next) {
                    retryAt = Math.min(retryAt, base);
                } else if (trim(source, batches, next, to, epoch).hasRemaining()) {
                    copy = batches;
                    break;
                }
            }
            if (copy.hasRemaining()) {
                giveUp(staged, lostFrom, next, after);
                staged.append(copy);
                lostFrom = staged.end();
            }
            next = copy.hasRemaining() ? lostFrom : retryAt;
        }
        giveUp(staged, lostFrom, to, after);
    }

    private void giveUp(StagedObject staged, long from, long to, int epochAfter)
            throws IOException {
        if (from < to) {
            missing.add(new OffsetGap(from, to));
            staged.appendLoss(to, epochAfter);
        }
    }

    /** The source's batches, of which the first is intact and ends after the offset; or none. */
    private ByteBuffer read(BatchSource source, long offset, int epoch) {
        if (source.kind() != Kind.STORE
                && (epoch >= 0 || source.kind() != Kind.SET_ASIDE)
                && !doubts.containsKey(source.name())) {
            try {
                ByteBuffer batches = source.reader().read(offset, epoch).slice();
                if (!batches.hasRemaining()
                        || (BatchCheck.whole(batches, 0).isWhole()
                                && BatchHeader.lastOffset(batches, 0) >= offset)) {
                    return batches;
                }
                doubts.put(source.name(), "it has sent an invalid batch");
            } catch (IOException | MlogException failure) {
                doubts.put(
                        source.name(),
                        failure instanceof MlogException error
                                ? error.reason()
                                : String.valueOf(failure.getMessage()));
            }
        }
        return ByteBuffer.allocate(0);
    }

    /**
     * Limits the buffer to the batches that fit. A source outside the ISR may have diverged, so its
     * batches count only between two batches of their own leader epoch.
     */
    private ByteBuffer trim(BatchSource source, ByteBuffer batches, long from, long to, int epoch) {
        boolean inSync = source.kind() == Kind.IN_SYNC;
        if (!inSync && epoch < 0) {
            doubts.put(source.name(), "it is not in sync, so its copy cannot be verified");
        }
        long next = from;
        int at = 0;
        while (at < batches.limit()
                && BatchCheck.whole(batches, at).isWhole()
                && BatchHeader.baseOffset(batches, at) == next
                && BatchHeader.lastOffset(batches, at) < to
                && !GapBatch.is(batches, at)
                && (BatchHeader.leaderEpoch(batches, at) == epoch || (inSync && epoch < 0))) {
            next = BatchHeader.lastOffset(batches, at) + 1;
            at += BatchHeader.sizeBytes(batches, at);
        }
        return batches.limit(at);
    }

    /** Reads the partition after the object. The result is empty if the offset is lost too. */
    private ByteBuffer readLater(long offset) throws IOException {
        if (!replica.isOnlyRemote(offset)) {
            return request.local().read(offset, Room.UNSHARED).slice();
        }
        for (BatchSource source : request.sources()) {
            try {
                if (source.kind() == Kind.STORE) {
                    return source.reader().read(offset, -1).slice();
                }
            } catch (IOException failure) {
                if (!RemoteObjects.isMissing(failure)) {
                    throw failure;
                }
            }
        }
        return ByteBuffer.allocate(0);
    }

    private RemoteLog upload(StagedObject staged) throws IOException {
        RemoteObjects objects = context.objects();
        DataObject replacement = new DataObject(objects, _ -> {});
        replacement.add(staged.content(), staged.transactions().aborted());
        RemoteLog remote = replica.remote();
        var version =
                new RemoteLog.Version(
                        remote.version().sequence() + 1,
                        request.leaderEpoch(),
                        context.random().nextLong());
        var draft =
                new ManifestDraft(
                        objects,
                        replica.id(),
                        version,
                        objects.manifest(replica.id(), remote.version()),
                        context.producerExpirationMs(),
                        context.clock());
        if (!draft.replace(object, replacement)) {
            throw new IOException(
                    "the remote log no longer has the object " + Keys.of(replica.id(), object));
        }
        objects.countRepair();
        draft.startAt(remote.start());
        return draft.write();
    }
}
