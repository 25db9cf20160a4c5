package io.mlog.tiering.feature;

import java.util.ArrayDeque;

/** Since when the records of one replica have waited for their upload. Its owner guards it. */
final class WaitingRecords {
    /** Further records join the newest span, which overstates their age. */
    private static final int MOST_SPANS = 32;

    private final ArrayDeque<Span> spans = new ArrayDeque<>(2);

    private record Span(long sinceMs, long end) {}

    /**
     * Notes that the offsets from {@code first} to {@code end} wait, and returns the age of the
     * first.
     *
     * @param precisionMs records that arrive within this time share an age
     */
    long ageMs(long first, long end, long nowMs, long precisionMs) {
        spans.removeIf(span -> Math.min(span.end, end) <= first);
        Span last = spans.peekLast();
        if (end > (last == null ? first : last.end)) {
            boolean joins =
                    last != null
                            && (nowMs - last.sinceMs < precisionMs || spans.size() == MOST_SPANS);
            spans.add(new Span(joins ? spans.removeLast().sinceMs : nowMs, end));
        }
        return spans.isEmpty() ? 0 : Math.max(1, nowMs - spans.getFirst().sinceMs);
    }
}
