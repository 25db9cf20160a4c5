package io.mlog.console.registry;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The differences between two texts by line, as in a unified diff. It uses the greedy algorithm of
 * Myers, "An O(ND) Difference Algorithm and Its Variations" (1986). Beyond {@value #MAX_EDITS}
 * changed lines, everything between the first and the last change is reported as replaced, which
 * bounds time and memory.
 */
public final class LineDiff {
    static final int MAX_EDITS = 1000;
    private static final int CONTEXT = 3;

    private static final char SAME = ' ';
    private static final char REMOVED = '-';
    private static final char ADDED = '+';

    private LineDiff() {}

    /**
     * Changes that lie close together, with the unchanged lines around them.
     *
     * @param header such as {@code @@ -4,6 +4,7 @@}
     * @param lines each begins with a space, {@code -} or {@code +}
     */
    public record Hunk(String header, List<String> lines) {}

    /** The changes that turn {@code from} into {@code to}; empty if the texts are equal. */
    public static List<Hunk> between(List<String> from, List<String> to) {
        int shorter = Math.min(from.size(), to.size());
        int head = 0;
        while (head < shorter && from.get(head).equals(to.get(head))) {
            head++;
        }
        int tail = 0;
        while (head + tail < shorter
                && from.get(from.size() - 1 - tail).equals(to.get(to.size() - 1 - tail))) {
            tail++;
        }
        Map<String, Integer> numbers = new HashMap<>();
        String middle =
                edits(
                        numbered(from.subList(head, from.size() - tail), numbers),
                        numbered(to.subList(head, to.size() - tail), numbers));
        return hunks(run(SAME, head) + middle + run(SAME, tail), from, to);
    }

    private static int[] numbered(List<String> lines, Map<String, Integer> numbers) {
        return lines.stream()
                .mapToInt(line -> numbers.computeIfAbsent(line, _ -> numbers.size()))
                .toArray();
    }

    /**
     * One sign for each line of the result. Round {@code d} holds, for each number {@code r} of
     * removals among {@code d} edits, how many lines of {@code from} they can pass.
     */
    private static String edits(int[] from, int[] to) {
        List<int[]> rounds = new ArrayList<>();
        for (int d = 0; d <= MAX_EDITS; d++) {
            int[] reached = new int[d + 1];
            for (int r = 0; r <= d; r++) {
                int x = d == 0 ? 0 : afterEdit(rounds.get(d - 1), r);
                int y = x - r + (d - r);
                while (x < from.length && y < to.length && from[x] == to[y]) {
                    x++;
                    y++;
                }
                reached[r] = x;
                if (x >= from.length && y >= to.length) {
                    return traced(rounds, r, x);
                }
            }
            rounds.add(reached);
        }
        return run(REMOVED, from.length) + run(ADDED, to.length);
    }

    private static boolean adds(int[] before, int removals) {
        return removals == 0
                || (removals < before.length && before[removals - 1] < before[removals]);
    }

    private static int afterEdit(int[] before, int removals) {
        return adds(before, removals) ? before[removals] : before[removals - 1] + 1;
    }

    /** Follows the path back from the end of both texts. */
    private static String traced(List<int[]> rounds, int allRemovals, int end) {
        StringBuilder signs = new StringBuilder();
        int removals = allRemovals;
        int x = end;
        for (int[] before : rounds.reversed()) {
            boolean adds = adds(before, removals);
            signs.repeat(SAME, x - afterEdit(before, removals)).append(adds ? ADDED : REMOVED);
            removals -= adds ? 0 : 1;
            x = before[removals];
        }
        return signs.repeat(SAME, x).reverse().toString();
    }

    private static List<Hunk> hunks(String signs, List<String> from, List<String> to) {
        List<Hunk> hunks = new ArrayList<>();
        int x = 0;
        int y = 0;
        int next = 0;
        for (int change = nextChange(signs, 0); change >= 0; change = nextChange(signs, next)) {
            int skipped = Math.max(0, change - CONTEXT - next);
            x += skipped;
            y += skipped;
            int firstX = x;
            int firstY = y;
            int end = hunkEnd(signs, change);
            List<String> lines = new ArrayList<>();
            for (next += skipped; next < end; next++) {
                char sign = signs.charAt(next);
                lines.add(sign + (sign == ADDED ? to.get(y) : from.get(x)));
                x += sign == ADDED ? 0 : 1;
                y += sign == REMOVED ? 0 : 1;
            }
            hunks.add(
                    new Hunk("@@ -%s +%s @@".formatted(range(firstX, x), range(firstY, y)), lines));
        }
        return hunks;
    }

    private static int hunkEnd(String signs, int firstChange) {
        int last = firstChange;
        for (int next = nextChange(signs, last + 1);
                next >= 0 && next - last - 1 <= 2 * CONTEXT;
                next = nextChange(signs, last + 1)) {
            last = next;
        }
        return Math.min(signs.length(), last + 1 + CONTEXT);
    }

    private static int nextChange(String signs, int start) {
        for (int i = start; i < signs.length(); i++) {
            if (signs.charAt(i) != SAME) {
                return i;
            }
        }
        return -1;
    }

    /** An empty range is named by the line before it. */
    private static String range(int start, int end) {
        return (start == end ? start : start + 1) + "," + (end - start);
    }

    private static String run(char sign, int count) {
        return String.valueOf(sign).repeat(count);
    }
}
