package io.mlog.storage.log;

import io.mlog.model.OffsetGap;
import java.util.List;

/**
 * The outcome of one attempt to repair a log.
 *
 * @param missing the offsets for which no source had a usable copy
 * @param accepted the offsets that were given up
 * @param unreachable the sources that may still have the missing offsets, with their errors
 * @param obstacle why this replica cannot repair itself although a copy may exist; empty if none
 */
public record RepairResult(
        List<OffsetGap> missing,
        List<OffsetGap> accepted,
        List<String> unreachable,
        String obstacle) {
    /** Whether every source has responded, and some offsets exist in none of them. */
    public boolean isLoss() {
        return !missing.isEmpty() && unreachable.isEmpty();
    }
}
