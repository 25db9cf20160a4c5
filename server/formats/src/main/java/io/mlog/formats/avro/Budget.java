package io.mlog.formats.avro;

/** Ends work that the size of its input does not bound. */
final class Budget {
    private long steps;

    /** The work was abandoned. */
    static final class Exhausted extends RuntimeException {
        Exhausted() {
            super(null, null, false, false);
        }
    }

    Budget(long steps) {
        this.steps = steps;
    }

    void spend(long cost) {
        steps -= cost;
        if (steps < 0) {
            throw new Exhausted();
        }
    }
}
