package io.mlog.admin.why;

import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeLag.Lag;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One group's lags by partition. The entries for partitions without a committed offset are shared
 * with the other groups of the topic, so memory does not grow with groups × partitions. Immutable.
 */
public final class PartitionLags extends AbstractMap<TopicPartition, Lag> {
    private final Map<TopicPartition, Lag> own;
    private final Set<TopicPartition> committed;
    private final Map<String, Map<TopicPartition, Lag>> shared;
    private final int size;

    /**
     * @param own the lags of committed partitions; a leader may not have reported some
     * @param committed the partitions that have a committed offset
     * @param shared for each topic of the group, the entries of a group without commits. They have
     *     no lag. The inner maps are not copied, and must not change.
     */
    public PartitionLags(
            Map<TopicPartition, Lag> own,
            Set<TopicPartition> committed,
            Map<String, Map<TopicPartition, Lag>> shared) {
        this.own = Collections.unmodifiableMap(new HashMap<>(own));
        this.committed = Set.copyOf(committed);
        this.shared = Map.copyOf(shared);
        int hidden = (int) committed.stream().filter(each -> sharedLag(each) != null).count();
        this.size = own.size() + shared.values().stream().mapToInt(Map::size).sum() - hidden;
    }

    static PartitionLags of(Map<TopicPartition, Lag> lags) {
        return lags instanceof PartitionLags same
                ? same
                : new PartitionLags(lags, Set.of(), Map.of());
    }

    /** The entries that can have a lag. */
    Map<TopicPartition, Lag> own() {
        return own;
    }

    @Override
    public @Nullable Lag get(Object key) {
        Lag lag = own.get(key);
        return lag == null
                        && key instanceof TopicPartition partition
                        && !committed.contains(partition)
                ? sharedLag(partition)
                : lag;
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    private @Nullable Lag sharedLag(TopicPartition partition) {
        return shared.getOrDefault(partition.topic(), Map.of()).get(partition);
    }

    @Override
    public Set<Entry<TopicPartition, Lag>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<TopicPartition, Lag>> iterator() {
                Stream<Entry<TopicPartition, Lag>> uncommitted =
                        shared.values().stream()
                                .flatMap(topic -> topic.entrySet().stream())
                                .filter(each -> !committed.contains(each.getKey()));
                return Stream.concat(own.entrySet().stream(), uncommitted).iterator();
            }

            @Override
            public int size() {
                return size;
            }
        };
    }
}
