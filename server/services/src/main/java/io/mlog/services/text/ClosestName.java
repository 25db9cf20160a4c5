package io.mlog.services.text;

import java.util.List;
import java.util.Optional;

/** Finds the setting or config that a mistyped name most likely means. */
public final class ClosestName {
    private ClosestName() {}

    /** The nearest of {@code names} within so many edits of {@code typed}. */
    public static Optional<String> among(List<String> names, String typed, int mostEdits) {
        int fewest = mostEdits + 1;
        Optional<String> closest = Optional.empty();
        for (String name : names) {
            int edits =
                    Math.abs(typed.length() - name.length()) < fewest ? edits(typed, name) : fewest;
            if (edits < fewest) {
                fewest = edits;
                closest = Optional.of(name);
            }
        }
        return closest;
    }

    /** Levenshtein distance, by rows. */
    private static int edits(String a, String b) {
        int[] above = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            above[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int[] row = new int[b.length() + 1];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int replace = above[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                row[j] = Math.min(replace, 1 + Math.min(above[j], row[j - 1]));
            }
            above = row;
        }
        return above[b.length()];
    }
}
