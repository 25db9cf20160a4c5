package io.mlog.tiering.write;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.partitions.TieredLog;
import io.mlog.partitions.TieredLog.Missing;
import io.mlog.records.BatchHeader;
import io.mlog.records.RecordsSlice;
import io.mlog.storage.log.StableReader;
import io.mlog.storage.remote.CorruptObjectException;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Footer;
import io.mlog.storage.remote.Manifest;
import io.mlog.tiering.objects.DataObject;
import io.mlog.tiering.objects.Keys;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that the store has the objects of a remote log, by reading its manifest, pages and
 * footers, and on request the records. Any replica that has the batches of a missing or corrupt
 * data object uploads it again under the same key, which needs no change of the metadata. Other
 * losses are noted in the replica's {@link TieredLog}. Any thread; blocks.
 */
public final class StoredRecords {
    private static final Logger LOG = LoggerFactory.getLogger(StoredRecords.class);

    /** One step checks at most this many data objects, and uploads at most one. */
    private static final int STEP_OBJECTS = 8;

    private final RemoteObjects objects;
    private final BooleanSupplier hasIdentity;

    /** How much of a data object is read. */
    enum Depth {
        FOOTERS,
        RECORDS
    }

    /** The offset at which a check continues, and the object before it if that is missing. */
    record Checked(long end, @Nullable Missing missing) {}

    /** Without {@code hasIdentity}, a store that lacks a manifest may be the wrong store. */
    public StoredRecords(RemoteObjects objects, BooleanSupplier hasIdentity) {
        this.objects = objects;
        this.hasIdentity = hasIdentity;
    }

    /** See {@link io.mlog.partitions.RemoteTier#storedEnd}. */
    public long storedEnd(TieredLog replica, RemoteLog remote, long from, long to)
            throws IOException {
        return end(replica, remote, from, to, Depth.FOOTERS);
    }

    /** See {@link io.mlog.partitions.RemoteTier#verifiedEnd}. */
    public long verifiedEnd(TieredLog replica, RemoteLog remote, long from, long to)
            throws IOException {
        return end(replica, remote, from, to, Depth.RECORDS);
    }

    private long end(TieredLog replica, RemoteLog remote, long from, long to, Depth depth)
            throws IOException {
        long offset = Math.max(from, remote.start());
        while (offset < Math.min(to, remote.end())) {
            Checked checked = step(replica, remote, offset, to, depth);
            if (checked.missing != null) {
                return Math.max(offset, checked.missing.from());
            }
            offset = checked.end;
        }
        return Math.min(offset, to);
    }

    /** Checks the next few objects. {@code from} is in the remote log, and below {@code to}. */
    Checked step(TieredLog replica, RemoteLog remote, long from, long to, Depth depth)
            throws IOException {
        objects.confirm();
        Checked checked = check(replica, remote, from, to, depth);
        // The objects of an earlier version may have been collected, which is no loss.
        if (checked.missing == null || replica.remote().version().equals(remote.version())) {
            note(replica, remote, from, checked);
        }
        return checked;
    }

    /** Keeps the first run of adjacent missing objects, so that one deletion can pass them all. */
    private synchronized void note(
            TieredLog replica, RemoteLog remote, long from, Checked checked) {
        Missing found = checked.missing;
        Missing known = replica.missing().orElse(null);
        long presentEnd = found == null ? checked.end : found.from();
        if (known != null && from < Math.min(presentEnd, known.to()) && presentEnd > known.from()) {
            known = from > Math.max(known.from(), remote.start()) ? known.endingAt(from) : null;
        }
        if (found != null) {
            if (known == null
                    || found.from() < known.from()
                    || found.rewritable() != known.rewritable()) {
                LOG.warn(
                        "the object {} with offsets {} to {} of {} is missing from the remote store",
                        found.key(),
                        found.from(),
                        found.to() - 1,
                        replica.name());
                known = found;
            } else if (found.from() <= known.to()) {
                known = known.endingAt(Math.max(known.to(), found.to()));
            }
        }
        replica.missing(known);
    }

    private Checked check(TieredLog replica, RemoteLog remote, long from, long to, Depth depth)
            throws IOException {
        Manifest manifest;
        try {
            manifest = objects.manifest(replica.id(), remote.version());
        } catch (IOException failure) {
            requireMissing(failure);
            String key =
                    Keys.directory(objects.cluster(), replica.id())
                            + Keys.manifest(remote.version());
            return new Checked(
                    remote.end(),
                    new Missing(key, remote.start(), remote.end(), hasIdentity.getAsBoolean()));
        }
        int index = Extent.firstAfter(manifest.pages(), from);
        List<Extent> listed = manifest.objects();
        if (index < manifest.pages().size()) {
            Extent page = manifest.pages().get(index);
            try {
                listed = objects.page(replica.id(), page).objects();
            } catch (IOException failure) {
                requireMissing(failure);
                return missing(replica, page);
            }
        }
        List<Extent> next =
                listed.stream()
                        .filter(each -> each.end() > from && each.base() < to)
                        .limit(STEP_OBJECTS)
                        .toList();
        if (next.isEmpty()) {
            throw new IOException(
                    "the manifest " + manifest.name() + " does not list offset " + from);
        }
        for (Extent object : next) {
            if (hidesRecords(replica, remote, object, Math.max(from, object.base()))) {
                return missing(replica, object);
            }
            try {
                read(replica, object, from, to, depth);
                continue;
            } catch (CorruptObjectException corrupt) {
                if (!uploadAgain(replica, remote, object)) {
                    throw corrupt;
                }
                LOG.warn(
                        "an object of {} was corrupt, and was uploaded again: {}",
                        replica.name(),
                        corrupt.getMessage());
            } catch (IOException failure) {
                requireMissing(failure);
                if (!uploadAgain(replica, remote, object)) {
                    return missing(replica, object);
                }
                LOG.warn(
                        "the object {} of {} was missing from the remote store, and was uploaded again; check that no lifecycle rule deletes objects",
                        Keys.of(replica.id(), object),
                        replica.name());
            }
            read(replica, object, from, to, depth);
            return new Checked(object.end(), null);
        }
        return new Checked(next.getLast().end(), null);
    }

    /**
     * Reads the chunks with offsets of the range. Before the first records of an object leave the
     * disk, it reads all chunks, because the replica cannot upload the object again afterwards.
     */
    private void read(TieredLog replica, Extent object, long from, long to, Depth depth)
            throws IOException {
        for (Footer.Chunk chunk : objects.footer(replica.id(), object).chunks()) {
            if (depth == Depth.RECORDS
                    && (from <= object.base() || (chunk.end() > from && chunk.base() < to))) {
                objects.download(replica.id(), object, chunk, (_, _) -> {});
            }
        }
    }

    /** Whether a leader that had lost records has uploaded a gap, where this replica has them. */
    private static boolean hidesRecords(
            TieredLog replica, RemoteLog remote, Extent object, long offset) {
        if (object.bytes() != BatchHeader.SIZE
                || replica.policy().keptLocally()
                || !replica.hasUploaded(remote, offset, offset + 1)) {
            return false;
        }
        RecordsSlice first = replica.readLocal(offset, 1, object.end()).records();
        try {
            return first.sizeBytes() > BatchHeader.SIZE;
        } finally {
            first.release();
        }
    }

    /** The store is confirmed again, because it may have been unmounted during the check. */
    private void requireMissing(IOException failure) throws IOException {
        if (!(failure.getCause() instanceof NoSuchFileException)) {
            throw failure;
        }
        objects.confirm();
    }

    private static Checked missing(TieredLog replica, Extent extent) {
        return new Checked(
                extent.end(),
                new Missing(Keys.of(replica.id(), extent), extent.base(), extent.end(), true));
    }

    private boolean uploadAgain(TieredLog replica, RemoteLog remote, Extent lost)
            throws IOException {
        if (!lost.owner().equals(objects.cluster())
                || !replica.hasUploaded(remote, lost.base(), lost.end())) {
            return false;
        }
        DataObject object = new DataObject(objects, head -> {});
        List<RecordsSlice> held = new ArrayList<>();
        try {
            for (long offset = lost.base(); offset < lost.end(); offset = object.end()) {
                StableReader.Read read =
                        replica.readLocal(offset, Math.toIntExact(lost.bytes()), lost.end());
                held.add(read.records());
                Upload.add(object, read, offset);
            }
            if (!object.uploadAs(replica.name(), replica.id(), lost)) {
                return false;
            }
        } finally {
            held.forEach(RecordsSlice::release);
        }
        return true;
    }
}
