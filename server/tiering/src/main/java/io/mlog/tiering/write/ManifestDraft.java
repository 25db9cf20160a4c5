package io.mlog.tiering.write;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.producer.ProducerStates;
import io.mlog.core.tiering.TierPlan;
import io.mlog.model.TopicIdPartition;
import io.mlog.partitions.ReplayedProducers;
import io.mlog.records.AbortedTransaction;
import io.mlog.records.BatchHeader;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Manifest;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.storage.remote.Page;
import io.mlog.storage.remote.RemoteFormat;
import io.mlog.tiering.objects.DataObject;
import io.mlog.tiering.objects.Keys;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The next manifest of a partition, while objects are added to it and removed. One use; blocks on
 * the store.
 */
public final class ManifestDraft {
    private static final int PAGE_OBJECTS = 256;

    /** These newest objects stay in the manifest, where they can still be merged. */
    private static final int UNPAGED_OBJECTS = 32;

    /** Producers beyond this number are forgotten, the least recently active first. */
    private static final int MOST_PRODUCERS = 20_000;

    private final RemoteObjects store;
    private final TopicIdPartition id;
    private final RemoteLog.Version version;
    private final Manifest before;
    private final InstantSource clock;
    private final List<Extent> pages;
    private final List<Extent> objects;
    private final ProducerStates producers;
    private final ReplayedProducers replay;
    private final TreeMap<Long, AbortedTransaction> aborting = new TreeMap<>();
    private final List<Extent> expiredObjects = new ArrayList<>();
    private @Nullable Page firstPage;

    /** Objects that end at or below it are removed. */
    private long removedTo;

    private long start;
    private long end;
    private int lastEpoch;
    private long bytes;
    private boolean changed;

    /** Continues {@code before} with objects of {@code version}. */
    public ManifestDraft(
            RemoteObjects store,
            TopicIdPartition id,
            RemoteLog.Version version,
            Manifest before,
            long producerExpirationMs,
            InstantSource clock) {
        this.store = store;
        this.id = id;
        this.version = version;
        this.before = before;
        this.clock = clock;
        this.pages = new ArrayList<>(before.pages());
        this.objects = new ArrayList<>(before.objects());
        this.producers = new ProducerStates(MOST_PRODUCERS, producerExpirationMs);
        this.replay = new ReplayedProducers(producers, clock);
        this.removedTo = before.start();
        this.start = before.start();
        this.end = before.end();
        this.lastEpoch = before.lastEpoch();
        this.bytes = before.bytes();
        if (before.producers().hasRemaining()) {
            producers.restore(before.producers());
        }
        before.aborting().forEach(each -> aborting.put(each.markerOffset(), each));
    }

    public long end() {
        return end;
    }

    public int lastEpoch() {
        return lastEpoch;
    }

    /** The state of the producers at {@link #end}. */
    public ProducerStates producers() {
        return producers;
    }

    /** Whether the manifest would list other objects or offsets than its predecessor. */
    boolean isChanged() {
        return changed;
    }

    /** An object whose batches also advance the producer state, as far as they are new. */
    public DataObject newObject() {
        long known = end;
        return new DataObject(
                store,
                head -> {
                    if (BatchHeader.lastOffset(head, 0) >= known) {
                        replay.replay(head, 0);
                    }
                });
    }

    /** Uploads an object from {@link #newObject} and lists it. */
    public void add(DataObject object, long firstUploadMs) throws IOException {
        add(object, firstUploadMs, clock.millis());
    }

    /** Also sets the upload time, which limits how long a wrong timestamp delays retention. */
    void add(DataObject object, long firstUploadMs, long uploadedMs) throws IOException {
        Extent extent = object.upload(before.partition(), id, version, firstUploadMs, uploadedMs);
        lastEpoch = object.lastEpoch();
        list(extent, object.aborted());
    }

    /** Advances the producer state by a batch of the next object that {@link #list} gets. */
    void replay(ByteBuffer head) {
        replay.replay(head, 0);
    }

    /** Lists an object that is in the store. */
    void list(Extent extent, List<AbortedTransaction> aborted) throws IOException {
        objects.add(extent);
        bytes += extent.bytes();
        end = extent.end();
        changed = true;
        aborted.forEach(each -> aborting.putIfAbsent(each.markerOffset(), each));
        aborting.headMap(end).clear();
        producers.advance(end);
        if (objects.size() >= PAGE_OBJECTS + UNPAGED_OBJECTS) {
            writePage();
        }
    }

    /** The last object is a gap whose offsets had other leader epochs on the replicas. */
    void forgetLastEpoch() {
        lastEpoch = -1;
    }

    /**
     * Uploads an object with the same offsets as {@code old}. Returns false if that is not listed.
     */
    boolean replace(Extent old, DataObject object) throws IOException {
        int page = Extent.firstAfter(pages, old.base());
        List<Extent> listed =
                page < pages.size()
                        ? new ArrayList<>(store.page(id, pages.get(page)).objects())
                        : objects;
        int at = listed.indexOf(old);
        if (at < 0 || old.end() <= removedTo) {
            return false;
        }
        listed.set(
                at,
                object.upload(
                        before.partition(), id, version, old.firstUploadMs(), old.uploadedMs()));
        bytes += listed.get(at).bytes() - old.bytes();
        if (page < pages.size()) {
            pages.set(page, uploadPage(listed));
        }
        changed = true;
        return true;
    }

    /** Uploads a page with the objects of {@code lost}. Returns false if that is not listed. */
    boolean replacePage(Extent lost, List<Extent> paged) throws IOException {
        int at = pages.indexOf(lost);
        if (at >= 0) {
            pages.set(at, uploadPage(paged));
            changed = true;
        }
        return at >= 0;
    }

    private void writePage() throws IOException {
        List<Extent> paged = objects.subList(0, PAGE_OBJECTS);
        pages.add(uploadPage(paged));
        paged.clear();
    }

    private Extent uploadPage(List<Extent> paged) throws IOException {
        String name = Keys.page(version, paged.getFirst().base());
        Page page = new Page(name, paged);
        store.put(id, name, ObjectStore.Content.of(RemoteFormat.encode(page)));
        store.copies().keep(id, page);
        return new Extent(
                store.cluster(),
                name,
                paged.getFirst().base(),
                paged.getLast().end(),
                paged.stream().mapToLong(Extent::bytes).sum(),
                0,
                maxTimestampMs(paged),
                paged.getFirst().firstUploadMs(),
                uploadedMs(paged));
    }

    /** The newest object, if the manifest lists it directly. */
    Optional<Extent> last() {
        return objects.isEmpty() ? Optional.empty() : Optional.of(objects.getLast());
    }

    /** Removes the newest object. The next object that is added must contain its records. */
    void removeLast() {
        bytes -= objects.remove(objects.size() - 1).bytes();
    }

    /** Deletes the records below {@code offset}; {@link #expire} removes their objects. */
    public void startAt(long offset) {
        if (offset > start) {
            start = Math.min(offset, end);
            changed = true;
        }
    }

    /** Decides whether the oldest object is removed. */
    public interface Expiry {
        boolean test(RemoteLog.Oldest oldest, long start, long remoteBytes);
    }

    /** Removes the oldest objects for as long as {@code expired} holds. */
    public void expire(Expiry expired) throws IOException {
        removeDeletedPages();
        for (RemoteLog.Oldest oldest = oldest();
                oldest.bytes() > 0 && expired.test(oldest, start, bytes);
                oldest = oldest()) {
            if (oldest.end() > start) {
                expiredObjects.add(Objects.requireNonNull(first()));
            }
            removedTo = oldest.end();
            start = Math.max(start, removedTo);
            bytes -= oldest.bytes();
            changed = true;
            pages.subList(0, Extent.firstAfter(pages, removedTo)).clear();
            objects.subList(0, Extent.firstAfter(objects, removedTo)).clear();
        }
    }

    /** The objects that {@link #expire} has removed although not all their records were deleted. */
    List<Extent> expiredObjects() {
        return expiredObjects;
    }

    /** These pages are not read, because their records may have been deleted after their loss. */
    private void removeDeletedPages() {
        List<Extent> deleted = pages.subList(0, Extent.firstAfter(pages, start));
        if (!deleted.isEmpty()) {
            removedTo = deleted.getLast().end();
            deleted.clear();
            bytes = Stream.concat(pages.stream(), objects.stream()).mapToLong(Extent::bytes).sum();
            changed = true;
        }
    }

    private @Nullable Extent first() throws IOException {
        List<Extent> first = pages.isEmpty() ? objects : firstPage().objects();
        return first.isEmpty() ? null : first.get(Extent.firstAfter(first, removedTo));
    }

    RemoteLog.Oldest oldest() throws IOException {
        Extent object = first();
        if (object == null) {
            return RemoteLog.Oldest.NONE;
        }
        return new RemoteLog.Oldest(
                object.end(),
                Math.toIntExact(object.bytes()),
                TierPlan.ageFromMs(object.maxTimestampMs(), object.uploadedMs(), clock.millis()));
    }

    private Page firstPage() throws IOException {
        if (firstPage == null || !firstPage.name().equals(pages.getFirst().name())) {
            firstPage = store.page(id, pages.getFirst());
        }
        return firstPage;
    }

    /** Stores the manifest, and returns the pointer to it. */
    public RemoteLog write() throws IOException {
        expire((oldest, from, total) -> oldest.end() <= from);
        String name = Keys.manifest(version);
        Manifest manifest =
                new Manifest(
                        name,
                        before.partition(),
                        start,
                        end,
                        lastEpoch,
                        bytes,
                        pages,
                        objects,
                        ByteBuffer.wrap(producers.snapshot()),
                        List.copyOf(aborting.values()));
        RemoteLog.Oldest oldest = oldest();
        store.put(id, name, ObjectStore.Content.of(RemoteFormat.encode(manifest)));
        store.copies().keep(id, manifest);
        long uploadedMs =
                objects.isEmpty() ? clock.millis() : Math.max(newestMs(pages), uploadedMs(objects));
        return new RemoteLog(
                start,
                end,
                lastEpoch,
                bytes,
                Math.max(maxTimestampMs(pages), maxTimestampMs(objects)),
                uploadedMs,
                version,
                oldest);
    }

    private static long maxTimestampMs(List<Extent> extents) {
        return extents.stream().mapToLong(Extent::maxTimestampMs).max().orElse(-1);
    }

    /**
     * The last upload time, unless a slow clock has put it before the records of earlier objects.
     */
    private static long uploadedMs(List<Extent> extents) {
        return Math.max(extents.getLast().uploadedMs(), newestMs(extents));
    }

    private static long newestMs(List<Extent> extents) {
        return extents.stream()
                .mapToLong(each -> TierPlan.ageFromMs(each.maxTimestampMs(), each.uploadedMs()))
                .max()
                .orElse(0);
    }
}
