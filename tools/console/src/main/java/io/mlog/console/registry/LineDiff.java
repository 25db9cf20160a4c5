package io.mlog.console.registry;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.algorithm.DiffAlgorithmListener;
import com.github.difflib.patch.ChangeDelta;
import com.github.difflib.patch.Chunk;
import com.github.difflib.patch.Patch;
import java.util.ArrayList;
import java.util.List;

/**
 * The differences between two texts by line, as a unified diff. Beyond {@value #MAX_EDITS} changed
 * lines, the whole text is reported as replaced, which bounds time and memory.
 */
public final class LineDiff {
    static final int MAX_EDITS = 1000;
    private static final int CONTEXT = 3;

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
        List<Hunk> hunks = new ArrayList<>();
        for (String line :
                UnifiedDiffUtils.generateUnifiedDiff("", "", from, patch(from, to), CONTEXT)) {
            if (line.startsWith("@@")) {
                hunks.add(new Hunk(line, new ArrayList<>()));
            } else if (!hunks.isEmpty()) {
                hunks.getLast().lines().add(line);
            }
        }
        return hunks;
    }

    private static Patch<String> patch(List<String> from, List<String> to) {
        try {
            return DiffUtils.diff(from, to, new EditLimit());
        } catch (TooManyEditsException _) {
            Patch<String> whole = new Patch<>();
            whole.addDelta(new ChangeDelta<>(new Chunk<>(0, from), new Chunk<>(0, to)));
            return whole;
        }
    }

    private static final class TooManyEditsException extends RuntimeException {}

    /** Each step of the library's search allows one more edit. */
    private static final class EditLimit implements DiffAlgorithmListener {
        @Override
        public void diffStep(int edits, int max) {
            if (edits > MAX_EDITS) {
                throw new TooManyEditsException();
            }
        }

        @Override
        public void diffStart() {}

        @Override
        public void diffEnd() {}
    }
}
