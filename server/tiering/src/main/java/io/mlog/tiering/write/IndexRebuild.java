package io.mlog.tiering.write;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.RemoteLog.Version;
import io.mlog.model.TopicIdPartition;
import io.mlog.partitions.TieredLog;
import io.mlog.records.AbortedTransaction;
import io.mlog.records.BatchHeader;
import io.mlog.records.GapBatch;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.remote.CorruptObjectException;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Footer;
import io.mlog.storage.remote.Manifest;
import io.mlog.tiering.objects.DataObject;
import io.mlog.tiering.objects.RemoteObjects;
import io.mlog.tiering.read.ChunkCache;
import io.mlog.tiering.write.FoundObjects.Found;
import io.mlog.tiering.write.ObjectChain.Wanted;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Replaces a missing or corrupt manifest or page with one that lists the {@link ObjectChain} in the
 * store. It only writes new keys, and nothing refers to them until the caller commits the new
 * remote log. An interrupted rebuild can therefore be repeated. One use, one thread; blocks.
 */
final class IndexRebuild {
    /** The producer state of a rebuilt manifest comes from this many of the newest bytes. */
    private static final long REPLAYED_BYTES = 1L << 30;

    private final Uploader.Context context;
    private final RemoteObjects objects;
    private final FileStore files;
    private final ChunkCache cache;
    private final TieredLog replica;
    private final TopicIdPartition id;
    private final int leaderEpoch;

    IndexRebuild(
            Uploader.Context context,
            FileStore files,
            ChunkCache cache,
            TieredLog replica,
            int leaderEpoch) {
        this.context = context;
        this.objects = context.objects();
        this.files = files;
        this.cache = cache;
        this.replica = replica;
        this.id = replica.id();
        this.leaderEpoch = leaderEpoch;
    }

    /** The new remote log; empty if the manifest and the page of {@code offset} can be read. */
    Optional<RemoteLog> run(long offset) throws IOException {
        objects.confirm();
        RemoteLog remote = replica.remote();
        if (remote.isEmpty()) {
            return Optional.empty();
        }
        Manifest manifest;
        try {
            manifest = objects.manifest(id, remote.version());
        } catch (IOException failure) {
            requireLost(failure);
            return Optional.of(rebuildManifest(remote));
        }
        int page = Extent.firstAfter(manifest.pages(), Math.max(offset, remote.start()));
        try {
            if (page < manifest.pages().size()) {
                var _ = objects.page(id, manifest.pages().get(page));
            }
            return Optional.empty();
        } catch (IOException failure) {
            requireLost(failure);
            return Optional.of(rebuildPage(remote, manifest, page));
        }
    }

    private static void requireLost(IOException failure) throws IOException {
        if (!(failure instanceof CorruptObjectException) && !RemoteObjects.isMissing(failure)) {
            throw failure;
        }
    }

    private RemoteLog rebuildManifest(RemoteLog remote) throws IOException {
        ObjectChain chain =
                find(
                        new Wanted(
                                true,
                                remote.version(),
                                remote.oldest(),
                                remote.start(),
                                remote.end(),
                                remote.bytes(),
                                remote.maxTimestampMs(),
                                remote.uploadedMs()));
        Set<Found> doubtful = new RivalObjects(objects, id).compare(chain, remote.version());
        Version version = after(remote);
        long base = chain.objects().getFirst().extent().base();
        ManifestDraft draft =
                draft(version, Manifest.empty(replica.name(), base, remote.lastEpoch()));
        long replayFrom = replayFrom(chain.objects());
        for (Found each : chain.objects()) {
            if (each.extent().end() > replayFrom) {
                replay(each.extent(), draft, remote);
            }
            draft.list(
                    doubtful.contains(each) ? copy(each.extent(), version) : each.extent(),
                    each.aborting());
        }
        draft.startAt(remote.start());
        return draft.write();
    }

    private RemoteLog rebuildPage(RemoteLog remote, Manifest manifest, int index)
            throws IOException {
        Extent page = manifest.pages().get(index);
        // The first page also counts the bytes of its deleted objects.
        long laterBytes =
                Stream.concat(manifest.pages().stream().skip(1), manifest.objects().stream())
                        .mapToLong(Extent::bytes)
                        .sum();
        boolean first = index == 0;
        ObjectChain chain =
                find(
                        new Wanted(
                                false,
                                remote.version(),
                                first ? remote.oldest() : null,
                                first ? remote.start() : page.base(),
                                page.end(),
                                first ? manifest.bytes() - laterBytes : page.bytes(),
                                page.maxTimestampMs(),
                                page.uploadedMs()));
        Set<Found> doubtful = new RivalObjects(objects, id).compare(chain, remote.version());
        RemoteLog now = replica.remote(); // Uploads have continued during the search.
        Version version = after(now);
        List<Extent> paged = new ArrayList<>();
        for (Found each : chain.objects()) {
            paged.add(doubtful.contains(each) ? copy(each.extent(), version) : each.extent());
        }
        ManifestDraft draft = draft(version, objects.manifest(id, now.version()));
        if (!draft.replacePage(page, paged)) {
            throw new IOException("the remote log no longer has the page " + page.name());
        }
        draft.startAt(now.start());
        return draft.write();
    }

    private ObjectChain find(Wanted wanted) throws IOException {
        FoundObjects found = new FoundObjects(objects, id, wanted);
        found.read(() -> replica.indexRebuildEpoch() == leaderEpoch);
        return ObjectChain.of(found, wanted);
    }

    private Version after(RemoteLog remote) {
        return new Version(
                remote.version().sequence() + 1, leaderEpoch, context.random().nextLong());
    }

    private ManifestDraft draft(Version version, Manifest before) {
        ManifestDraft draft =
                new ManifestDraft(
                        objects,
                        id,
                        version,
                        before,
                        context.producerExpirationMs(),
                        context.clock());
        draft.producers().expireBy(context.deletionClock());
        return draft;
    }

    /** A restore must find every open transaction that was aborted later, however old it is. */
    private static long replayFrom(List<Found> chain) {
        long from = Long.MAX_VALUE;
        long bytes = 0;
        for (int at = chain.size() - 1; at >= 0; at--) {
            Found each = chain.get(at);
            if (bytes < REPLAYED_BYTES) {
                from = Math.min(from, each.extent().base());
            }
            bytes += each.extent().bytes();
            for (AbortedTransaction aborted : each.aborting()) {
                from = Math.min(from, aborted.firstOffset());
            }
        }
        return from;
    }

    /** Lost batches may have advanced any sequence, and an unknown producer can continue. */
    private void replay(Extent object, ManifestDraft draft, RemoteLog remote) throws IOException {
        if (object.bytes() == BatchHeader.SIZE && !replica.policy().keptLocally()) {
            draft.producers().clear();
            return;
        }
        for (Footer.Chunk chunk : objects.footer(id, object).chunks()) {
            Headers headers = new Headers();
            try {
                objects.download(id, object, chunk, headers);
            } catch (CorruptObjectException _) {
                draft.producers().clear(); // The object's repair needs the manifest first.
                continue;
            }
            ByteBuffer last = headers.all.getLast();
            int epoch = BatchHeader.leaderEpoch(last, 0);
            if (chunk.end() == remote.end()
                    && remote.lastEpoch() >= 0
                    && epoch != remote.lastEpoch()
                    && !GapBatch.is(last, 0)) {
                throw new NoChainException(
                        "the data object %s ends in leader epoch %d, but the committed records end in epoch %d"
                                .formatted(object.name(), epoch, remote.lastEpoch()));
            }
            headers.all.forEach(draft::replay);
        }
    }

    /**
     * If the rival was the committed object, the collector may already have judged this one to be
     * garbage. Only a new key is safe from that.
     */
    private Extent copy(Extent object, Version version) throws IOException {
        Footer footer = objects.footer(id, object);
        Path scratch = cache.scratchFile("scratch-rebuild", object.bytes());
        files.delete(scratch);
        try (StoreFile file = files.open(scratch, FileStore.Open.CREATE)) {
            for (Footer.Chunk chunk : footer.chunks()) {
                objects.download(
                        id,
                        object,
                        chunk,
                        (at, bytes) -> file.write(bytes, (long) chunk.position() + at));
            }
            DataObject copy = new DataObject(objects, _ -> {});
            copy.add(StagedObject.content(file, 0, object.bytes()), footer.aborted());
            return copy.upload(
                    replica.name(), id, version, object.firstUploadMs(), object.uploadedMs());
        } finally {
            files.delete(scratch);
        }
    }

    /** Keeps the batch headers of a chunk, which count only after its checksum is verified. */
    private static final class Headers implements RemoteObjects.ChunkSink {
        private final List<ByteBuffer> all = new ArrayList<>();

        @Override
        public void accept(int position, ByteBuffer bytes) {
            if (position == 0) {
                all.clear();
            }
        }

        @Override
        public void batch(ByteBuffer head, int position) {
            all.add(ByteBuffer.allocate(head.capacity()).put(0, head, 0, head.capacity()));
        }
    }
}
