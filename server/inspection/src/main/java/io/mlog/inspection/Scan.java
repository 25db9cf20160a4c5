package io.mlog.inspection;

import io.mlog.protocol.Search;
import io.mlog.services.records.CommittedReader;

/** The search of one span of a partition, in one direction. One thread; blocks. */
sealed interface Scan permits BackwardScan, ForwardScan, KeyScan {
    ScanState state();

    /** Removes the next match. */
    Search.Match take();

    /** Searches some more offsets, and returns the weight of their matches. */
    long advance(CommittedReader reader, SearchPace pace);
}
