package io.mlog.kafka.api;

/**
 * The limits of one Kafka request.
 *
 * @param maxStructureBytes most bytes of a request that are not record batches, where each element
 *     of an array (a topic, a partition, a config) counts as {@value #ELEMENT_BYTES} at least: that
 *     is what it costs in memory once parsed, and each costs about a microsecond on the event loop.
 *     So this bounds both the memory of a request and how long it can delay the connections that
 *     share its loop; 1 KiB or more
 * @param maxBatchesPerPartition most record batches for one partition in one Produce, 1 or more;
 *     Kafka's rule for Produce v3 and later is 1
 * @param maxProduceTimeoutMs longest wait of an {@code acks=all} produce; a longer one is reduced
 *     to it
 * @param maxFetchBytes most record bytes in one Fetch response beyond the first batch
 * @param maxFetchWaitMs longest wait of a Fetch; a longer one is reduced to it
 * @param maxChangesPerRequest most topics one request may create, delete or alter
 */
public record KafkaLimits(
        int maxStructureBytes,
        int maxBatchesPerPartition,
        int maxProduceTimeoutMs,
        int maxFetchBytes,
        int maxFetchWaitMs,
        int maxChangesPerRequest) {
    /** What an element of an array counts at least. */
    public static final int ELEMENT_BYTES = 40;

    /** 4 MiB of structure, 1 batch, 2 minutes, 55 MiB, 5 minutes, 1000 changes. */
    public static final KafkaLimits DEFAULTS =
            new KafkaLimits(4 << 20, 1, 120_000, 55 << 20, 300_000, 1_000);

    public KafkaLimits {
        atLeast("maxStructureBytes", maxStructureBytes, 1 << 10);
        atLeast("maxBatchesPerPartition", maxBatchesPerPartition, 1);
        atLeast("maxProduceTimeoutMs", maxProduceTimeoutMs, 1);
        atLeast("maxFetchBytes", maxFetchBytes, 1 << 10);
        atLeast("maxFetchWaitMs", maxFetchWaitMs, 0);
        atLeast("maxChangesPerRequest", maxChangesPerRequest, 1);
    }

    /** Most elements of all arrays of a request together. */
    public int maxElements() {
        return maxStructureBytes / ELEMENT_BYTES;
    }

    private static void atLeast(String name, int value, int least) {
        if (value < least) {
            throw new IllegalArgumentException(
                    name + " is " + value + ", it must be " + least + " or more");
        }
    }
}
