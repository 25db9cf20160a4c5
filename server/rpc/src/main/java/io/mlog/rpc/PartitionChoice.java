package io.mlog.rpc;

import io.mlog.model.KeyHash;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Chooses the partition for records whose producer has not chosen one: by the key's hash, like
 * Kafka's clients; without a key one partition for a while, then the next. Any thread.
 */
public final class PartitionChoice {
    /** Number of records for one partition before the next one is chosen. */
    public static final int STICKY_RECORDS = 256;

    private final AtomicInteger keylessRecords = new AtomicInteger();

    /**
     * The partition of a batch.
     *
     * @param wanted partition in the request
     * @param first the batch's first record, whose key decides
     * @param records how many the batch has
     * @param partitions how many the topic has, 1 or more
     */
    int choose(OptionalInt wanted, NewRecord first, int records, int partitions) {
        if (wanted.isPresent()) {
            return wanted.getAsInt();
        }
        Bytes key = first.key();
        if (key != null) {
            return KeyHash.partition(key.toByteArray(), partitions);
        }
        int before = keylessRecords.getAndAdd(records);
        return Integer.remainderUnsigned(before / STICKY_RECORDS, partitions);
    }
}
