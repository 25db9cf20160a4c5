package io.mlog.systemtests.faults;

import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The program behind every {@link FaultyDisk}, {@code faulty-disk.c}: whether it can run on this
 * machine, and where it is. It is compiled when it is first asked for.
 */
final class FaultyDiskProgram {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Path SOURCE =
            Checkout.root().resolve("testing/system-tests/src/test/c/faulty-disk.c");
    private static final Path TARGET = Checkout.root().resolve("testing/system-tests/target");
    private static final int MAY_MOUNT = 21; // CAP_SYS_ADMIN

    private FaultyDiskProgram() {}

    /** What the machine forbids or has not; empty when nothing is missing. */
    static Optional<String> machineLacks() throws IOException {
        for (String device : new String[] {"/dev/fuse", "/dev/loop-control"}) {
            if (Files.notExists(Path.of(device))) {
                return Optional.of("there is no " + device);
            }
        }
        return mayMount() ? Optional.empty() : Optional.of("this user may not mount");
    }

    private static boolean mayMount() throws IOException {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/status"))) {
            return lines.filter(line -> line.startsWith("CapEff:"))
                    .mapToLong(line -> Long.parseUnsignedLong(line.substring(7).strip(), 16))
                    .anyMatch(rights -> (rights >> MAY_MOUNT & 1) == 1);
        }
    }

    /** A tool that could be installed and is not; empty when all are there. */
    static Optional<String> missingTool() {
        return Stream.of("gcc", "mkfs.ext4", "mount", "fallocate")
                .filter(tool -> !Tools.isThere(tool))
                .map(tool -> tool + " is not installed")
                .findFirst();
    }

    /** The program, newer than its source. */
    static synchronized Path path() throws IOException, InterruptedException {
        Path program = TARGET.resolve("faulty-disk");
        if (Files.notExists(program) || changedMs(program) < changedMs(SOURCE)) {
            Files.createDirectories(TARGET);
            Path made = Files.createTempFile(TARGET, "faulty-disk", ".tmp");
            Commands.run(
                            LIMIT,
                            Launch.of("gcc", "-O2", "-Wall", "-Werror", "-pthread")
                                    .with("-o", made.toString(), SOURCE.toString()))
                    .ok();
            Files.move(made, program, StandardCopyOption.ATOMIC_MOVE);
        }
        return program;
    }

    private static long changedMs(Path file) throws IOException {
        return Files.getLastModifiedTime(file).toMillis();
    }
}
