package io.mlog.tiering.backup;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Manifest;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The objects that manifests of one partition refer to. It keeps hashes, so that years of objects
 * need little memory; a collision only leaves an unused object in the store.
 */
final class References {
    private final long[] hashes;

    private References(long[] hashes) {
        this.hashes = hashes;
    }

    /** Reads the manifest and its pages. Blocks. */
    static References of(RemoteObjects objects, TopicIdPartition partition, RemoteLog remote)
            throws IOException {
        Builder found = new Builder(objects);
        if (remote.hasManifest()) {
            found.add(objects.cluster(), partition, remote.version());
        }
        return found.build();
    }

    /** Visits the data objects of a manifest that are not deleted. Reads its pages. */
    static void forEachObject(
            RemoteObjects objects,
            TopicIdPartition partition,
            Manifest manifest,
            Consumer<Extent> visitor)
            throws IOException {
        for (Extent page : manifest.pages()) {
            retained(objects.page(partition, page).objects(), manifest.start()).forEach(visitor);
        }
        retained(manifest.objects(), manifest.start()).forEach(visitor);
    }

    private static Stream<Extent> retained(List<Extent> objects, long start) {
        return objects.stream().filter(object -> object.end() > start);
    }

    /** Combines manifests, which share most of their pages. One thread; blocks. */
    static final class Builder {
        private final RemoteObjects objects;
        private final LongStream.Builder found = LongStream.builder();

        /** The offset from which the objects of each page are added. */
        private final Map<Extent, Long> addedFrom = new HashMap<>();

        Builder(RemoteObjects objects) {
            this.objects = objects;
        }

        /** Adds what a remote log of this cluster needs for the records that are not deleted. */
        void addRecords(TopicIdPartition partition, RemoteLog log) throws IOException {
            if (!log.isEmpty()) {
                add(objects.cluster(), partition, log.version(), log.start());
            }
        }

        void add(String owner, TopicIdPartition partition, RemoteLog.Version version)
                throws IOException {
            add(owner, partition, version, 0);
        }

        private void add(
                String owner, TopicIdPartition partition, RemoteLog.Version version, long from)
                throws IOException {
            Manifest manifest = objects.manifest(owner, partition, version);
            long start = Math.max(from, manifest.start());
            found.add(hash(owner, manifest.name()));
            for (Extent page : manifest.pages()) {
                if (start < addedFrom.getOrDefault(page, Long.MAX_VALUE)) {
                    add(page);
                    retained(objects.page(partition, page).objects(), start).forEach(this::add);
                    addedFrom.put(page, start);
                }
            }
            retained(manifest.objects(), start).forEach(this::add);
        }

        private void add(Extent object) {
            found.add(hash(object.owner(), object.name()));
        }

        References build() {
            return new References(found.build().sorted().toArray());
        }
    }

    boolean contains(String owner, String name) {
        return Arrays.binarySearch(hashes, hash(owner, name)) >= 0;
    }

    /** FNV-1a. */
    private static long hash(String owner, String name) {
        return (owner + "/" + name)
                .chars()
                .asLongStream()
                .reduce(0xcbf29ce484222325L, (hash, next) -> (hash ^ next) * 0x100000001b3L);
    }
}
