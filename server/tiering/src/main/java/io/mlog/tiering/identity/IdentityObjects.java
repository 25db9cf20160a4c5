package io.mlog.tiering.identity;

import io.mlog.core.metadata.image.StoreIdentity;
import io.mlog.storage.remote.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One listing of the objects that identify a store. Only their names have a meaning. Methods that
 * throw {@link IOException} block.
 *
 * <pre>
 * CLUSTER_ID/identity/ID.store             written before the metadata records the ID
 *                     SEQUENCE-NONCE.mark  written after the metadata records the mark
 *                     ID.contested         one copy of the cluster stops the other
 * </pre>
 */
record IdentityObjects(ObjectStore store, String cluster, List<String> names) {
    private static final Pattern MARK = Pattern.compile("(\\d{18})-\\p{XDigit}{16}\\.mark");
    private static final byte FORMAT_VERSION = 1;

    static IdentityObjects list(ObjectStore store, String cluster) throws IOException {
        List<String> names = new ArrayList<>();
        store.forEach(directory(cluster), names::add);
        return new IdentityObjects(store, cluster, names);
    }

    static String directory(String cluster) {
        return cluster + "/identity/";
    }

    static String label(StoreIdentity identity) {
        return String.format(Locale.ROOT, "%016x.store", identity.id());
    }

    static String mark(StoreIdentity identity) {
        return String.format(
                Locale.ROOT, "%018d-%016x.mark", identity.sequence(), identity.nonce());
    }

    static String objection(StoreIdentity identity) {
        return String.format(Locale.ROOT, "%016x.contested", identity.id());
    }

    static boolean exists(ObjectStore store, String key) throws IOException {
        try (ReadableByteChannel in = store.get(key, 0, 1)) {
            // A response that is read to its end leaves the connection reusable.
            var _ = Channels.newInputStream(in).readNBytes(2);
            return true;
        } catch (NoSuchFileException missing) {
            return false;
        }
    }

    /** Whether this is the recorded store, and not an outdated copy of it. */
    boolean confirms(StoreIdentity identity) {
        // The newest mark may still be on its way.
        return names.contains(label(identity)) && lastSequence() >= identity.sequence() - 1;
    }

    /** Whether another history has written here, if {@code identity} is newer than the listing. */
    boolean contradicts(StoreIdentity identity) {
        return names.contains(objection(identity))
                || names.stream()
                        .anyMatch(name ->
                                sequenceOf(name) >= identity.sequence()
                                        && !name.equals(mark(identity)));
    }

    long lastSequence() {
        return Math.max(0, names.stream().mapToLong(IdentityObjects::sequenceOf).max().orElse(0));
    }

    /** Writes an object unless it is listed. */
    void add(String name) throws IOException {
        if (!names.contains(name)) {
            store.put(
                    directory(cluster) + name,
                    ObjectStore.Content.of(ByteBuffer.wrap(new byte[] {FORMAT_VERSION})));
        }
    }

    void deleteMarksBefore(long sequence) throws IOException {
        for (String name : names) {
            if (sequenceOf(name) >= 0 && sequenceOf(name) < sequence) {
                store.delete(directory(cluster) + name);
            }
        }
    }

    /** Deletes the listed IDs, which stops every broker that still relies on one of them. */
    void deleteIds() throws IOException {
        for (String name : names) {
            if (sequenceOf(name) < 0) {
                store.delete(directory(cluster) + name);
            }
        }
    }

    /** -1 unless the object is a mark. */
    private static long sequenceOf(String name) {
        Matcher parts = MARK.matcher(name);
        return parts.matches() ? Long.parseLong(parts.group(1)) : -1;
    }
}
