package io.mlog.tiering.backup;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Manifest;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The objects that one remote log refers to. It keeps hashes, so that years of objects need little
 * memory; a collision only leaves an unused object in the store.
 */
final class References {
    private final long[] hashes;

    private References(long[] hashes) {
        this.hashes = hashes;
    }

    /** Reads the manifest and its pages. Blocks. */
    static References of(RemoteObjects objects, TopicIdPartition partition, RemoteLog remote)
            throws IOException {
        LongStream.Builder found = LongStream.builder();
        if (remote.hasManifest()) {
            Manifest manifest = objects.manifest(partition, remote.version());
            found.add(hash(objects.cluster(), manifest.name()));
            for (Extent page : manifest.pages()) {
                found.add(hash(page.owner(), page.name()));
                add(objects.page(partition, page).objects(), manifest.start(), found);
            }
            add(manifest.objects(), manifest.start(), found);
        }
        return new References(found.build().sorted().toArray());
    }

    private static void add(List<Extent> objects, long start, LongStream.Builder found) {
        objects.stream()
                .filter(object -> object.end() > start)
                .forEach(object -> found.add(hash(object.owner(), object.name())));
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
