package io.mlog.formats.json;

/**
 * The work and the stack that one task may use. A step is about 100 nanoseconds of work. One thread
 * owns a budget, and discards it when it is exhausted.
 */
final class Budget {
    /** The task has used all its steps, or is nested too deeply. */
    static final class Exhausted extends RuntimeException {
        Exhausted(String limit) {
            super(limit, null, false, false);
        }
    }

    private final long maxSteps;
    private final int maxDepth;
    private long steps;
    private int depth;

    Budget(long maxSteps, int maxDepth) {
        this.maxSteps = maxSteps;
        this.maxDepth = maxDepth;
    }

    void spend(long more) {
        steps += more;
        if (steps > maxSteps) {
            throw new Exhausted("more than " + maxSteps + " steps");
        }
    }

    void descend() {
        if (++depth > maxDepth) {
            throw new Exhausted("more than " + maxDepth + " nested subschemas");
        }
    }

    void ascend() {
        depth--;
    }
}
