package io.mlog.model;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Chooses the partitions of one topic's records without a key. The partitions take turns, and a
 * turn lasts for a number of bytes or records, as in Kafka's Java client (KIP-794). The spread
 * therefore does not depend on when batches are sent. Thread-safe.
 *
 * @hidden For mlog's own modules.
 */
public final class StickyPartitioner {
    /** The default {@code batch.size} of Kafka's Java client. */
    public static final int TURN_BYTES = 16 << 10;

    /** The usual size of a record in a batch besides its key, value and headers. */
    private static final int RECORD_OVERHEAD_BYTES = 12;

    private final AtomicInteger turns;
    private final int turnBytes;
    private final int turnRecords;

    // Guarded by this object's monitor.
    private int turn;
    private long bytesLeft;
    private long recordsLeft;

    /**
     * Creates a partitioner whose turns end at the first of the two limits.
     *
     * @param firstTurn any number; it selects the first partition
     */
    public StickyPartitioner(int firstTurn, int turnBytes, int turnRecords) {
        this(new AtomicInteger(firstTurn), turnBytes, turnRecords);
    }

    private StickyPartitioner(AtomicInteger turns, int turnBytes, int turnRecords) {
        this.turns = turns;
        this.turnBytes = turnBytes;
        this.turnRecords = turnRecords;
    }

    /**
     * The partition for records that stay together.
     *
     * @param bytes the size of their values and headers
     * @param partitions how many the topic has, at least 1
     */
    public synchronized int choose(int records, long bytes, int partitions) {
        if (bytesLeft <= 0 || recordsLeft <= 0) {
            turn = turns.getAndIncrement();
            bytesLeft = turnBytes;
            recordsLeft = turnRecords;
        }
        bytesLeft -= bytes + (long) records * RECORD_OVERHEAD_BYTES;
        recordsLeft -= records;
        return Math.floorMod(turn, partitions);
    }

    /** A partitioner that takes whole turns of this one's rotation, starting with the next. */
    public StickyPartitioner fork() {
        return new StickyPartitioner(turns, turnBytes, turnRecords);
    }

    /**
     * A server's partitioners. Each topic needs its own: in a shared rotation, two topics that are
     * written alternately would each get only every second partition. Thread-safe.
     */
    public static final class ByTopic {
        /** At this size all topics start again, at a random partition. */
        private static final int MAX_TOPICS = 4096;

        private final Map<TopicId, StickyPartitioner> topics = new HashMap<>();
        private final int turnRecords;
        private int firstTurn;

        /** Creates partitioners whose turns last for {@link #TURN_BYTES} or that many records. */
        public ByTopic(int turnRecords) {
            this.turnRecords = turnRecords;
        }

        /** The topic's partitioner. */
        public synchronized StickyPartitioner of(TopicId topic) {
            if (topics.size() == MAX_TOPICS && !topics.containsKey(topic)) {
                topics.clear();
                firstTurn = ThreadLocalRandom.current().nextInt();
            }
            return topics.computeIfAbsent(
                    topic, id -> new StickyPartitioner(firstTurn, TURN_BYTES, turnRecords));
        }
    }
}
