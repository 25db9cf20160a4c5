package io.mlog.core.tiering;

import io.mlog.core.metadata.image.RemoteLog;

/**
 * The progress of replacing a backup with the compacted local log. The leader uploads one object at
 * a time into a draft, and commits the draft when it has everything that the backup has. Between
 * two objects, new records may still be added to the old backup.
 *
 * @param sequence is in the names of the draft's objects. It is above the committed sequence until
 *     the end, so they are not {@link Garbage}.
 * @param leastEnd the last stable offset at the start; it covers every record that replaced a
 *     compacted or deleted one
 * @param draft has no manifest before the first object
 * @param seenSequence the committed sequence when the last object was uploaded
 */
public record Rewrite(int sequence, long leastEnd, RemoteLog draft, int seenSequence) {

    /** Leaves room for one upload of new records between any two objects. */
    public static Rewrite begin(TierPolicy policy, RemoteLog remote, TierPlan.Local local) {
        int committed = remote.version().sequence();
        return new Rewrite(
                committed + 1 + (int) (local.bytes() / policy.objectBytes()),
                local.stableEnd(),
                RemoteLog.NONE.startingAt(local.start()),
                committed);
    }

    /** The state after one more object, which was planned with {@code remote}. */
    public Rewrite advanced(RemoteLog longerDraft, RemoteLog remote) {
        return new Rewrite(sequence, leastEnd, longerDraft, remote.version().sequence());
    }

    /** False if the draft is no longer wanted, may have been collected, or cannot be continued. */
    public boolean canContinue(TierPolicy policy, RemoteLog remote, long localStart) {
        return policy.uploads()
                && (policy.keptLocally() || localStart <= remote.start())
                && remote.version().sequence() < sequence
                && localStart <= draft.end();
    }

    boolean isComplete(RemoteLog remote) {
        return draft.end() >= Math.max(leastEnd, remote.end());
    }

    /** Whether an upload of new records may come before the next object. */
    boolean givesWay(RemoteLog remote) {
        int committed = remote.version().sequence();
        return committed == seenSequence && committed + 1 < sequence;
    }
}
