package io.mlog.benchmarks.features;

import java.util.List;

/**
 * An input in two sizes, and the operations that are timed on it.
 *
 * @param name selects it in {@code --scenarios}
 * @param unit what the sizes count
 * @param fill creates the input on a new broker
 */
record Scenario(String name, int small, int large, String unit, Action fill, List<Step> steps) {
    Scenario(String name, int small, int large, String unit, Action fill, Step... steps) {
        this(name, small, large, unit, fill, List.of(steps));
    }

    /** Fails unless its result is correct. A step's action must be repeatable. */
    interface Action {
        void run(Run run) throws Exception;
    }

    /** One operation through one interface. */
    record Step(String operation, String client, Action action) {}
}
