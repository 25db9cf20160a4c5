package io.mlog.systemtests.chaos;

import io.mlog.systemtests.history.Violation;
import java.time.Duration;
import java.util.List;

/** An application that runs during the faults, and whose results are checked afterwards. */
interface Job {
    /**
     * The topics that it needs, including internal ones. Some faults require them to be in sync.
     */
    List<String> topics();

    /** Waits until the job has completed new work, and fails after the limit. */
    void awaitProgress(Duration limit);

    /** Whether the faults should continue after the run's duration. */
    boolean needsMoreFaults();

    /**
     * Lets the job finish, and checks its results. Every broker must be running.
     *
     * @return the violations; empty if there are none
     */
    List<Violation> judge(Duration limit) throws Exception;
}
