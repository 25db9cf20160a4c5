package io.mlog.shares.feature;

import java.util.HashMap;
import java.util.Map;

/**
 * Delays the deletion of old share state until the backup has the records that replace it. The
 * backup would otherwise lose the state of some groups. Any thread.
 */
final class BackedUpPruning {
    private final Map<Integer, Request> waiting = new HashMap<>(); // guarded by this

    /** The records below {@code offset} are replaced by records below {@code logEnd}. */
    record Request(int leaderEpoch, long offset, long logEnd) {}

    /**
     * The offset below which records may be deleted now, from this request or an earlier one; else
     * 0.
     */
    synchronized long deletable(int partition, Request request, long uploadedEnd) {
        Request earlier = waiting.remove(partition);
        if (uploadedEnd >= request.logEnd) {
            return request.offset;
        }
        Request oldest =
                earlier != null && earlier.leaderEpoch == request.leaderEpoch ? earlier : request;
        boolean uploaded = uploadedEnd >= oldest.logEnd;
        waiting.put(partition, uploaded ? request : oldest);
        return uploaded ? oldest.offset : 0;
    }
}
