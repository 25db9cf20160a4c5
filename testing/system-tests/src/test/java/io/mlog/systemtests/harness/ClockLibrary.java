package io.mlog.systemtests.harness;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Builds {@code slow-clock.c}, which steps the wall clock of a process that preloads it. */
public final class ClockLibrary {
    private ClockLibrary() {}

    /** Compiles the library with gcc, and returns the value for {@code LD_PRELOAD}. */
    public static String compileInto(Path directory) throws IOException, InterruptedException {
        String library = directory.resolve("slow-clock.so").toString();
        Path source = Checkout.root().resolve("testing/system-tests/src/test/c/slow-clock.c");
        Commands.run(
                        Duration.ofMinutes(1),
                        Launch.of("gcc", "-shared", "-fPIC", "-o", library, source.toString()))
                .ok();
        return library;
    }
}
