package io.mlog.core.metadata.image;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map whose versions share their unchanged buckets, so that a change or a comparison
 * visits a 256th of the entries for each changed key. The order of iteration is unspecified.
 */
@SuppressWarnings("ReferenceEquality") // Shared parts are recognized without reading them.
final class SharedMap<K, V> extends AbstractMap<K, V> {
    private static final int BUCKET_BITS = 8;
    private static final int BUCKETS = 1 << BUCKET_BITS;
    private static final SharedMap<?, ?> EMPTY =
            new SharedMap<>(Collections.nCopies(BUCKETS, Map.of()), 0);

    private final List<Map<K, V>> buckets;
    private final int size;

    private SharedMap(List<Map<K, V>> buckets, int size) {
        this.buckets = buckets;
        this.size = size;
    }

    /** Returns a {@code SharedMap} as it is, and copies any other map. */
    @SuppressWarnings("unchecked") // The empty map has no entry of a wrong type.
    static <K, V> SharedMap<K, V> copyOf(Map<K, V> map) {
        return map instanceof SharedMap<K, V> shared ? shared : ((SharedMap<K, V>) EMPTY).with(map);
    }

    /** This map with the given entries; a null value removes its key. */
    SharedMap<K, V> with(Map<K, ? extends @Nullable V> changes) {
        if (changes.isEmpty()) {
            return this;
        }
        Map<Integer, Map<K, V>> drafts = new HashMap<>();
        changes.forEach((key, value) ->
                drafts.computeIfAbsent(bucketOf(key), index -> new HashMap<>(buckets.get(index)))
                        .compute(key, (_, _) -> value));
        List<Map<K, V>> next = new ArrayList<>(buckets);
        int nextSize = size;
        for (var draft : drafts.entrySet()) {
            Map<K, V> replaced = next.set(draft.getKey(), Map.copyOf(draft.getValue()));
            nextSize += draft.getValue().size() - replaced.size();
        }
        return new SharedMap<>(next, nextSize);
    }

    /** Passes the older and the present value of each changed key; null stands for no entry. */
    void forEachChange(SharedMap<K, V> older, BiConsumer<@Nullable V, @Nullable V> change) {
        for (int i = 0; i < BUCKETS; i++) {
            Map<K, V> before = older.buckets.get(i);
            Map<K, V> after = buckets.get(i);
            if (before == after) {
                continue;
            }
            after.forEach((key, value) -> {
                V old = before.get(key);
                if (!value.equals(old)) {
                    change.accept(old, value);
                }
            });
            before.forEach((key, old) -> {
                if (!after.containsKey(key)) {
                    change.accept(old, null);
                }
            });
        }
    }

    @Override
    public @Nullable V get(Object key) {
        return buckets.get(bucketOf(key)).get(key);
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<K, V>> iterator() {
                return new Entries();
            }

            @Override
            public int size() {
                return size;
            }
        };
    }

    /** The multiplication spreads the consecutive hash codes of numbered names. */
    private static int bucketOf(Object key) {
        return (key.hashCode() * 0x9E3779B9) >>> (Integer.SIZE - BUCKET_BITS);
    }

    private final class Entries implements Iterator<Entry<K, V>> {
        private Iterator<Entry<K, V>> bucket = Collections.emptyIterator();
        private int nextBucket;
        private int returned;

        @Override
        public boolean hasNext() {
            return returned < size;
        }

        @Override
        public Entry<K, V> next() {
            while (hasNext() && !bucket.hasNext()) {
                Map<K, V> next = buckets.get(nextBucket++);
                if (!next.isEmpty()) {
                    bucket = next.entrySet().iterator();
                }
            }
            returned++;
            return bucket.next();
        }
    }
}
