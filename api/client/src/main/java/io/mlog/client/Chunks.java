package io.mlog.client;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits a list into parts that each fit into one request.
 *
 * @hidden For mlog's own modules.
 */
public final class Chunks {
    private Chunks() {}

    /** Returns views of {@code size} elements each; the last may be shorter. */
    public static <T> List<List<T>> of(List<T> all, int size) {
        List<List<T>> chunks = new ArrayList<>();
        for (int from = 0; from < all.size(); from += size) {
            chunks.add(all.subList(from, Math.min(all.size(), from + size)));
        }
        return chunks;
    }
}
