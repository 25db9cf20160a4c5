package io.mlog.shares.delivery;

import io.mlog.model.TopicPartition;
import io.mlog.services.memory.MemoryKind;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * The partitions of a share fetch, with a mark on each one that may have records or an error. A
 * partition sets its mark when it wakes its waiters, also between two fetches of a member: see
 * {@link CachedPartitions}. Used by the owner thread.
 */
final class FetchPartitions {
    /** More partitions count against the budget while a fetch waits, and while they are kept. */
    static final int UNCOUNTED_PARTITIONS = 16;

    private static final int WAITING_PARTITION_BYTES = 100;

    private final DeliveryContext context;
    private final long metadataIndex;
    private final List<Slot> slots = new ArrayList<>();
    private final List<TopicPartition> names = new ArrayList<>();
    private final BitSet marked = new BitSet();
    private Runnable fetch = () -> {};

    /** The index of the slot at position 0. Each fetch of a member begins with another one. */
    private int first;

    private long countedBytes;

    /** One partition. */
    final class Slot implements GroupPartition.Waiter {
        final GroupPartition partition;
        private final int index;

        private Slot(GroupPartition partition, int index) {
            this.partition = partition;
            this.index = index;
        }

        @Override
        public void attempt() {
            marked.set(index);
            fetch.run();
        }

        void unmark() {
            marked.clear(index);
        }
    }

    FetchPartitions(DeliveryContext context) {
        this.context = context;
        metadataIndex = context.broker().image().appliedIndex();
    }

    /** Adds a marked partition, which is not idle until {@link #close}. */
    void add(GroupPartition partition) {
        Slot slot = new Slot(partition, slots.size());
        slots.add(slot);
        names.add(partition.lead().partition());
        marked.set(slot.index);
        partition.add(slot);
    }

    /** Runs {@code attempt} after each new mark, until {@link #endFetch}. */
    void beginFetch(Runnable attempt) {
        fetch = attempt;
    }

    /** In the partitions with traffic, the fetches of other members now come first. */
    void endFetch() {
        fetch = () -> {};
        marked.stream()
                .mapToObj(slots::get)
                .forEach(slot -> {
                    slot.partition.remove(slot);
                    slot.partition.add(slot);
                });
    }

    /** Takes the order of a further fetch. Returns false if that fetch needs other partitions. */
    boolean continueWith(List<TopicPartition> wanted) {
        if (wanted.size() != size()
                || metadataIndex != context.broker().image().appliedIndex()
                || hasClosed()) {
            return false;
        }
        first = Math.max(0, names.indexOf(wanted.getFirst()));
        for (int position = 0; position < wanted.size(); position++) {
            if (!wanted.get(position).equals(names.get(indexAt(position)))) {
                return false;
            }
        }
        return true;
    }

    int size() {
        return slots.size();
    }

    Slot at(int position) {
        return slots.get(indexAt(position));
    }

    private int indexAt(int position) {
        int index = first + position;
        return index < size() ? index : index - size();
    }

    /** The first marked position from this one on; at least {@link #size} if there is none. */
    int nextMarked(int position) {
        int index = marked.nextSetBit(first + position);
        if (index >= 0) {
            return index - first;
        }
        index = marked.nextSetBit(Math.max(0, first + position - size()));
        return index >= 0 ? index + size() - first : size();
    }

    Stream<GroupPartition> all() {
        return slots.stream().map(slot -> slot.partition);
    }

    /** A closed partition marks itself, and is never unmarked. */
    boolean hasClosed() {
        return marked.stream().anyMatch(index -> slots.get(index).partition.closed() != null);
    }

    /** A request of a few bytes can wait for thousands of partitions of its session. */
    boolean hasMemoryToWait() {
        if (size() <= UNCOUNTED_PARTITIONS || countedBytes > 0) {
            return true;
        }
        long bytes = (long) WAITING_PARTITION_BYTES * size();
        countedBytes =
                context.broker().memory().addWithinShare(MemoryKind.WAITING_REQUESTS, bytes)
                        ? bytes
                        : 0;
        return countedBytes > 0;
    }

    /** Called once. */
    void close() {
        slots.forEach(slot -> slot.partition.remove(slot));
        context.broker().memory().add(MemoryKind.WAITING_REQUESTS, -countedBytes);
    }
}
