package io.mlog.tiering.write;

import io.mlog.core.metadata.image.RemoteLog.Version;
import io.mlog.model.TopicIdPartition;
import io.mlog.records.AbortedTransaction;
import io.mlog.storage.remote.CorruptObjectException;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Footer;
import io.mlog.tiering.objects.Keys;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * The data objects that a partition's directory has for a range of offsets, as their names and
 * footers describe them. They include objects that were never committed, and replaced ones. One
 * use, one thread; {@link #read} blocks.
 */
final class FoundObjects {
    /** Limits the memory of a rebuild to about 30 MB. Full objects of this number have 3 TiB. */
    private static final int MAX_OBJECTS = 50_000;

    private final RemoteObjects objects;
    private final TopicIdPartition id;
    private final ObjectChain.Wanted wanted;
    private final List<Found> intact = new ArrayList<>();
    private final List<String> corrupt = new ArrayList<>();

    /** The lowest sequence that the leader of each epoch has written. */
    private final TreeMap<Integer, Integer> firstSequences = new TreeMap<>();

    private long nextBase = Long.MAX_VALUE;

    /**
     * A data object with an intact footer.
     *
     * @param aborting its aborted transactions whose markers are after the range
     */
    record Found(Extent extent, Version version, List<AbortedTransaction> aborting) {}

    FoundObjects(RemoteObjects objects, TopicIdPartition id, ObjectChain.Wanted wanted) {
        this.objects = objects;
        this.id = id;
        this.wanted = wanted;
    }

    /** Lists the directory and reads the footers, for as long as {@code needed} is true. */
    void read(BooleanSupplier needed) throws IOException {
        List<String> names = new ArrayList<>();
        note(wanted.committed());
        objects.store().forEach(Keys.directory(objects.cluster(), id), name -> visit(name, names));
        for (String name : names) {
            if (!needed.getAsBoolean()) {
                throw new IOException("the rebuild is no longer needed");
            }
            try {
                intact.add(describe(name));
            } catch (CorruptObjectException _) {
                corrupt.add(name);
            } catch (IOException failure) {
                // The collector may have deleted an unused object since the listing.
                if (!RemoteObjects.isMissing(failure)) {
                    throw failure;
                }
            }
        }
        objects.confirm(); // A store whose mount has vanished lists nothing.
    }

    private void visit(String name, List<String> names) throws NoChainException {
        Version version = Keys.versionOf(name).orElse(null);
        if (version == null) {
            return;
        }
        note(version);
        long base = Keys.baseOfData(name);
        if (base >= wanted.end()) {
            nextBase = Math.min(nextBase, base);
        } else if (base >= 0 && (base >= wanted.from() || wanted.oldest() != null)) {
            names.add(name);
        }
        if (Math.max(names.size(), firstSequences.size()) > MAX_OBJECTS) {
            throw new NoChainException("there are more than " + MAX_OBJECTS + " data objects");
        }
    }

    private void note(Version version) {
        firstSequences.merge(version.leaderEpoch(), version.sequence(), Math::min);
    }

    /**
     * The upload times are lost. The latest possible one deletes no record early, and a first
     * upload at time 0 keeps the object from being merged.
     */
    private Found describe(String name) throws IOException {
        RemoteObjects.Tail tail = objects.tail(id, name);
        List<Footer.Chunk> chunks = tail.footer().chunks();
        Extent extent =
                new Extent(
                        objects.cluster(),
                        name,
                        Keys.baseOfData(name),
                        chunks.getLast().end(),
                        chunks.stream().mapToLong(Footer.Chunk::bytes).sum(),
                        tail.footerBytes(),
                        chunks.stream().mapToLong(Footer.Chunk::maxTimestampMs).max().orElseThrow(),
                        0,
                        wanted.uploadedMs());
        if (!tail.footer().matches(extent)) {
            throw new CorruptObjectException(name + " has the footer of another object");
        }
        return new Found(
                extent,
                Keys.versionOf(name).orElseThrow(),
                tail.footer().aborted().stream()
                        .filter(each -> wanted.isManifest() && each.markerOffset() >= wanted.end())
                        .toList());
    }

    List<Found> intact() {
        return intact;
    }

    /** The names of the objects without an intact footer. */
    List<String> corrupt() {
        return corrupt;
    }

    /** The base offset of the first data object after the range, or {@link Long#MAX_VALUE}. */
    long nextBase() {
        return nextBase;
    }

    /**
     * False if the attempt is newer than the committed manifest's leader epoch, or if a later
     * leader has used its sequence again. That leader knew every earlier commit.
     */
    boolean mayBeCommitted(Version version) {
        return version.equals(wanted.committed())
                || (version.leaderEpoch() <= wanted.committed().leaderEpoch()
                        && firstSequences.tailMap(version.leaderEpoch(), false).values().stream()
                                .allMatch(first -> first > version.sequence()));
    }
}
