package io.mlog.systemtests.harness;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Runs a command to its end. */
public final class Commands {
    private Commands() {}

    /**
     * Runs the command; with no stdin file it reads an empty stdin. At CI scale, an {@link
     * InProcessCommand} starts no process.
     *
     * @throws AssertionError when it lives longer than {@code limit}
     */
    public static Ran run(Duration limit, Launch launch) throws IOException, InterruptedException {
        return Launch.CI_SCALE ? runInProcess(limit, launch) : runProcess(limit, launch);
    }

    /** The same, without a process at any scale if the command allows that. */
    public static Ran runInProcess(Duration limit, Launch launch)
            throws IOException, InterruptedException {
        Optional<InProcessCommand> inProcess = InProcessCommand.of(launch);
        return inProcess.isPresent() ? inProcess.get().run(limit) : runProcess(limit, launch);
    }

    /** The same, always as a process, for tests of the launcher or of the process itself. */
    public static Ran runProcess(Duration limit, Launch launch)
            throws IOException, InterruptedException {
        long began = System.nanoTime();
        try (Child child = Child.start(launch)) {
            if (launch.stdin().isEmpty()) {
                child.stdin().close();
            }
            int exit = child.awaitExit(limit);
            return new Ran(
                    String.join(" ", launch.command()),
                    exit,
                    child.out().text(),
                    child.err().text(),
                    Duration.ofNanos(System.nanoTime() - began));
        }
    }
}
