package io.mlog.storage.runs;

import java.util.List;
import java.util.function.Predicate;

/**
 * Chooses the runs to merge: adjacent ones of similar size. Each merge rewrites all their entries,
 * so wide merges cost less CPU, and narrow ones leave fewer runs for a search.
 */
public final class MergePlan {
    /** The number of runs that a merge needs at least. */
    public static final int NARROW = 4;

    public static final int WIDE = 12;

    private static final int MAX_RUNS = 16;

    /** Smaller runs count as this large, because they cost a lookup as much. */
    private static final long MIN_ENTRIES = 4096;

    /** Bounds the time and the free disk space that one merge needs: 2 GiB. */
    private static final long MAX_ENTRIES = 1L << 27;

    /** The memory that a merge needs at most. */
    public static final long MEMORY_BYTES = (MAX_RUNS + 1L) * RunCursor.WINDOW_BYTES;

    private MergePlan() {}

    /** The cheapest merge of eligible slices; empty if none is due. */
    public static List<RunView.Slice> of(
            RunView view, int minRuns, Predicate<RunView.Slice> eligible) {
        List<RunView.Slice> slices = view.slices();
        List<RunView.Slice> best = List.of();
        long bestEntries = MAX_ENTRIES + 1;
        for (int first = 0; first + minRuns <= slices.size(); first++) {
            long sum = 0;
            long largest = 0;
            for (int last = first; last < Math.min(slices.size(), first + MAX_RUNS); last++) {
                RunView.Slice slice = slices.get(last);
                if (!eligible.test(slice)
                        || (last > first && !continues(slices.get(last - 1), slice))) {
                    break;
                }
                long entries = Math.max(MIN_ENTRIES, slice.run().header().entries());
                sum += entries;
                largest = Math.max(largest, entries);
                // The largest run grows threefold or more, and ninefold in a wide merge.
                if (last - first + 1 >= minRuns
                        && 4 * sum >= 3L * minRuns * largest
                        && sum < bestEntries) {
                    best = slices.subList(first, last + 1);
                    bestEntries = sum;
                }
            }
        }
        return best;
    }

    /** An undecided run is rebuilt later, so it must not join a large decided one. */
    private static boolean continues(RunView.Slice before, RunView.Slice slice) {
        return before.endOffset() == slice.startOffset()
                && before.range().decided() == slice.range().decided();
    }
}
