package io.mlog.links;

import io.mlog.core.metadata.image.Link;
import io.mlog.services.cluster.FindingReport;

/** Work that the controller repeats for each link. Different links may run at the same time. */
public interface LinkTask {
    /** Blocks. An exception is a finding until a later run succeeds. */
    void run(Link link) throws Exception;

    /** Whether the task also runs while the link is paused. */
    default boolean runsWhilePaused() {
        return false;
    }

    /** Adds the task's own findings, on the controller. Any thread; must not block. */
    default void report(FindingReport report) {}
}
