package io.mlog.partitions.flush;

import java.util.List;

/** Waits for threads that were told to end. */
final class Ends {
    private Ends() {}

    /** Waits for all of them, even when interrupted. */
    static void await(List<Thread> threads) {
        boolean interrupted = false;
        for (Thread thread : threads) {
            while (thread.isAlive()) {
                try {
                    thread.join();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
