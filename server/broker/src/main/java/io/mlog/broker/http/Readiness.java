package io.mlog.broker.http;

/**
 * The start-up phase of the broker. Written by the thread that starts and stops it, read by any
 * thread.
 */
public final class Readiness {
    /** The phases of a broker. */
    public enum Phase {
        STARTING,
        READY,
        STOPPING
    }

    /**
     * A phase with a text for people.
     *
     * @param detail such as the progress of recovery
     */
    public record State(Phase phase, String detail) {}

    private volatile State state = new State(Phase.STARTING, "starting");

    /** The present state. */
    public State state() {
        return state;
    }

    /** Whether requests are served. */
    public boolean ready() {
        return state.phase == Phase.READY;
    }

    /** Changes the phase. */
    public void become(Phase phase, String detail) {
        state = new State(phase, detail);
    }
}
