package io.mlog.partitions.keys;

import static io.mlog.storage.runs.RunSearch.NONE;

import io.mlog.records.LoopBudget;
import io.mlog.storage.runs.RunSearch;
import io.mlog.storage.runs.RunSet;
import io.mlog.storage.runs.RunView;
import io.mlog.storage.runs.UnreadableRunException;
import org.jspecify.annotations.Nullable;

/**
 * Searches the recent entries and the runs together. Entries move from the former to the latter
 * during a search, so each method looks at the recent entries first, and then requires the runs to
 * cover the rest of its range. One thread.
 *
 * <p>Ranges include their first offset and exclude their last. If the index is incomplete, a method
 * throws {@link KeyIndex#incomplete}, unless the recent entries decide its result.
 */
final class Hints {
    private final KeyIndex index;
    private final RecentEntries recent;
    private final RunSearch runs;

    private interface Search {
        long in(RunView view) throws UnreadableRunException;
    }

    Hints(KeyIndex index, RecentEntries recent, @Nullable LoopBudget budget) {
        this.index = index;
        this.recent = recent;
        this.runs = new RunSearch(budget);
    }

    long sortKey(Term term) {
        return recent.sortKeys().of(term);
    }

    long last(long sortKey, long from, long end) {
        long offset = recent.last(sortKey, from, end);
        return offset != NONE
                ? offset
                : inRuns(from, end, view -> runs.last(view, sortKey, from, end));
    }

    long first(long sortKey, long from, long end) {
        long later = recent.first(sortKey, from, end);
        long earlier = inRuns(from, end, view -> runs.first(view, sortKey, from, end));
        return earlier != NONE && (later == NONE || earlier < later) ? earlier : later;
    }

    long count(long sortKey, long from, long end) {
        while (true) {
            long boundary = recent.startOffset();
            long count = recent.count(sortKey, from, end);
            if (recent.startOffset() == boundary) {
                long runsEnd = Math.min(end, boundary);
                return count + inRuns(from, end, view -> runs.count(view, sortKey, from, runsEnd));
            }
        }
    }

    private long inRuns(long from, long end, Search search) {
        long neededEnd = Math.min(end, recent.startOffset());
        RunSet files = index.log().local().runs();
        while (true) {
            RunView view = files.view();
            if (view == null
                    || view.generation() != recent.generation()
                    || view.coveredEnd(from) < neededEnd) {
                throw index.incomplete();
            }
            try {
                return search.in(view);
            } catch (UnreadableRunException e) {
                if (files.discard(e)) {
                    throw index.incomplete();
                }
            }
        }
    }
}
