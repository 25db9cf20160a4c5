package io.mlog.systemtests.chaos;

import io.mlog.systemtests.history.Violation;
import java.time.Duration;
import java.util.List;

/** An application that runs during the faults, and whose results are checked afterwards. */
interface Job extends AutoCloseable {
    /** Is called before each fault. */
    default void before(Fault fault) {}

    /** Is called when every broker runs again after a fault. */
    default void after(Fault fault) {}

    /** Waits after each fault until the job has completed new work. One broker may be down. */
    default void awaitProgress(Duration limit) {}

    /** Runs the slower checks that end a long run early. Every broker must be running. */
    void check(Duration limit);

    /** Whether the faults should continue after the run's duration. */
    default boolean needsMoreFaults() {
        return false;
    }

    /**
     * Lets the job finish, and checks its results. Every broker must be running.
     *
     * @return the violations; empty if there are none
     */
    List<Violation> judge(Duration limit) throws Exception;

    @Override
    void close();
}
