package io.mlog.storage.runs;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The runs of a log at one moment. Immutable.
 *
 * @param generation changes whenever records of the log may have been replaced
 * @param slices in offset order and without overlaps. There can be holes between them.
 */
public record RunView(RunScheme scheme, long generation, List<Slice> slices) {
    public RunView {
        slices = List.copyOf(slices);
    }

    /** The part of a run that is in use. A rebuild replaces a large run from its start on. */
    public record Slice(Run run, long startOffset) {
        public RunRange range() {
            return run.header().range();
        }

        public long endOffset() {
            return range().endOffset();
        }

        boolean overlaps(long from, long end) {
            return Math.max(from, startOffset) < Math.min(end, endOffset());
        }
    }

    /** The offset after the last run; 0 without runs. */
    public long endOffset() {
        return slices.isEmpty() ? 0 : slices.getLast().endOffset();
    }

    /** The first offset at or after {@code from} that no run covers. */
    public long coveredEnd(long from) {
        long end = from;
        for (Slice slice : slices) {
            if (slice.startOffset <= end) {
                end = Math.max(end, slice.endOffset());
            }
        }
        return end;
    }

    public long sizeBytes() {
        return slices.stream().mapToLong(slice -> slice.run.sizeBytes()).sum();
    }

    /**
     * Adds a run. Of a slice that overlaps it, only the part after the run remains. An earlier part
     * has only deleted records, or else becomes a hole.
     */
    RunView with(Run run) {
        RunRange range = run.header().range();
        List<Slice> next = new ArrayList<>();
        for (Slice slice : slices) {
            if (slice.endOffset() <= range.startOffset()) {
                next.add(slice);
            } else if (slice.endOffset() > range.endOffset()) {
                next.add(new Slice(slice.run, Math.max(slice.startOffset, range.endOffset())));
            }
        }
        next.add(new Slice(run, range.startOffset()));
        next.sort(Comparator.comparingLong(Slice::startOffset));
        return new RunView(scheme, generation, next);
    }

    /** Adds the part of a run that lies after all slices, if there is one. */
    RunView extendedBy(Run run) {
        RunRange range = run.header().range();
        List<Slice> next = new ArrayList<>(slices);
        if (range.endOffset() > endOffset()) {
            next.add(new Slice(run, Math.max(range.startOffset(), endOffset())));
        }
        return new RunView(scheme, generation, next);
    }

    boolean uses(Run run) {
        return slices.stream().anyMatch(slice -> slice.run.equals(run));
    }
}
