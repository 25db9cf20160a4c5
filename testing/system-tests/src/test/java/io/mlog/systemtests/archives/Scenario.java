package io.mlog.systemtests.archives;

/** The cluster whose data an archive has, and how that cluster ended. */
enum Scenario {
    /** One broker after a clean stop, with a backup that is up to date. */
    STOPPED,

    /** One broker after a {@link Crash}. */
    CRASHED,

    /** Three brokers after a {@link Crash} of all. */
    CLUSTER;

    int brokers() {
        return this == CLUSTER ? 3 : 1;
    }
}
