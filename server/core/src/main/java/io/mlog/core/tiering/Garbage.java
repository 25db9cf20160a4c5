package io.mlog.core.tiering;

import io.mlog.core.metadata.image.RemoteLog;

/**
 * Decides whether an object that a manifest does not refer to can be deleted. The decision uses one
 * image and no clock, and stays true in every later image.
 */
public final class Garbage {
    private Garbage() {}

    /**
     * Whether the attempt that wrote an object is either committed or can never be committed.
     *
     * @param remote the partition's remote log, whose manifest does not refer to the object
     * @param leaderEpoch the partition's leader epoch in the same image
     */
    public static boolean isSettled(RemoteLog.Version written, RemoteLog remote, int leaderEpoch) {
        return written.sequence() <= remote.version().sequence()
                || written.leaderEpoch() < leaderEpoch;
    }
}
