package io.mlog.schemas.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * The highest ID that each context has had, in bounded memory. When there are too many contexts,
 * the lowest marks are merged into a floor, above which every context except the default one
 * continues. So IDs may be skipped, but are never reused. One thread.
 */
public final class IdMarks {
    /** The context whose mark is the floor. No request can name it. */
    public static final String FLOOR = ".\0";

    private static final int MAX_BYTES = 256 << 10;
    private static final int ENTRY_BYTES = 64;
    private static final Mark NONE = new Mark(0, 0, 0);

    private final Map<String, Mark> marks = new TreeMap<>();
    private long heapBytes;

    /**
     * @param removed the highest ID that has left the index
     * @param recorded the highest ID at the time of a hard delete, which survives compaction
     */
    record Mark(int highest, int removed, int recorded) {
        Mark max(Mark other) {
            return new Mark(
                    Math.max(highest, other.highest),
                    Math.max(removed, other.removed),
                    Math.max(recorded, other.recorded));
        }
    }

    Set<String> contexts() {
        return Collections.unmodifiableSet(marks.keySet());
    }

    int highest(String context) {
        return of(context).highest;
    }

    Mark of(String context) {
        Mark own = marks.getOrDefault(context, NONE);
        return context.equals(Subject.DEFAULT_CONTEXT)
                ? own
                : own.max(marks.getOrDefault(FLOOR, NONE));
    }

    long heapBytes() {
        return heapBytes;
    }

    void raise(String context, Mark mark) {
        merge(context, mark);
        if (heapBytes > MAX_BYTES) {
            List<String> lowestFirst = new ArrayList<>(marks.keySet());
            lowestFirst.removeAll(List.of(Subject.DEFAULT_CONTEXT, FLOOR));
            lowestFirst.sort(Comparator.comparingInt(this::highest));
            for (int i = 0; heapBytes > MAX_BYTES / 2; i++) {
                heapBytes -= ENTRY_BYTES + SchemaText.heapBytes(lowestFirst.get(i));
                merge(FLOOR, Objects.requireNonNull(marks.remove(lowestFirst.get(i))));
            }
        }
    }

    private void merge(String context, Mark mark) {
        if (!marks.containsKey(context)) {
            heapBytes += ENTRY_BYTES + SchemaText.heapBytes(context);
        }
        marks.merge(context, mark, Mark::max);
    }

    void clear() {
        marks.clear();
        heapBytes = 0;
    }
}
