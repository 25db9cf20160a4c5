package io.mlog.inspection;

import io.mlog.protocol.Search;
import java.util.OptionalLong;

/** The search of one span of a partition, in one direction. One thread; blocks. */
sealed interface Scan permits BackwardScan, ForwardScan {
    /** Whether offsets remain that can be searched. */
    boolean goesOn();

    /**
     * The timestamp that the scan has reached, or that of its next match; empty before it starts.
     */
    OptionalLong atMs();

    boolean hasMatch();

    /** Removes the next match. */
    Search.Match take();

    /** Drops the matches that were not taken; they are found again. */
    void forget();

    /** The offsets whose matches have not been taken. */
    Search.Span rest();

    /** Searches some more offsets, and returns the weight of their matches. */
    long advance(BatchWalker walker, SearchPace pace);
}
