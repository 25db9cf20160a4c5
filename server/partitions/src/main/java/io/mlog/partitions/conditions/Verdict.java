package io.mlog.partitions.conditions;

import io.mlog.model.ErrorCode;
import io.mlog.services.records.PartitionProduced;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * What the IDs and conditions of a batch demand, unless its sequence shows it to be a retry.
 *
 * @param duplicates in the order of the records; complete also with a rejection, because a retry
 *     must report them again
 * @param rejection of the first record that rejects the batch; null if it may be appended
 */
public record Verdict(List<Duplicate> duplicates, @Nullable Rejection rejection) {
    /**
     * A record whose ID an earlier record has.
     *
     * @param offset of the earlier record; its number in the batch if {@code inBatch}
     * @param timestampMs of the earlier record, unless it is in the batch
     */
    public record Duplicate(int index, long offset, long timestampMs, boolean inBatch) {}

    /**
     * Why the record with the number {@code index} rejects its batch.
     *
     * @param currentOffset what the client learns; see {@link PartitionProduced#currentOffset}
     * @param causeOffset the stored record that must be committed before the rejection is reported;
     *     -1 if there is none
     */
    public record Rejection(
            ErrorCode code,
            int index,
            String reason,
            OptionalLong currentOffset,
            long causeOffset) {}

    /** The numbers of the duplicates in the batch. */
    public BitSet dropped() {
        BitSet dropped = new BitSet();
        duplicates.forEach(each -> dropped.set(each.index));
        return dropped;
    }

    /**
     * The duplicates of the batch that is stored at {@code baseOffset}. After a retry, the search
     * has also found the batch's own records, which are no duplicates.
     */
    public List<PartitionProduced.Duplicate> duplicatesAt(long baseOffset, long appendTimeMs) {
        List<PartitionProduced.Duplicate> reported = new ArrayList<>();
        for (Duplicate each : duplicates) {
            long offset = each.inBatch ? baseOffset + each.offset : each.offset;
            if (offset < baseOffset + each.index) {
                reported.add(
                        new PartitionProduced.Duplicate(
                                each.index,
                                offset,
                                each.inBatch ? appendTimeMs : each.timestampMs));
            }
        }
        return reported;
    }
}
