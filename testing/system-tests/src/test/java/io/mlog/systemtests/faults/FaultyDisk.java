package io.mlog.systemtests.faults;

import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.Tools;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;

/**
 * A file system on a disk that is slow, hangs, fails, runs full, and has written down what reached
 * it, as a test wants: a loop device over a file that {@code faulty-disk.c} serves by FUSE. It
 * stays as the file {@code image} when this is closed, for {@code mount -o loop}. One thread.
 */
public final class FaultyDisk implements NodeDisk {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final int BLOCK_BYTES = 4096;
    private static final long LAST_BYTES = 1 << 20;

    private final Path folder;
    private final Child program;
    private int told;

    private FaultyDisk(Path folder, Child program) {
        this.folder = folder;
        this.program = program;
    }

    /**
     * How writes go, or flushes.
     *
     * @param errno what the operating system is told, 0 for success
     */
    public record Manner(Duration takes, int errno) {
        public static final Manner PROMPT = new Manner(Duration.ZERO, 0);

        /** Until the disk is told otherwise. */
        public static final Manner HANGING = new Manner(Duration.ofMinutes(10), 0);

        /** EIO. */
        public static final Manner FAILING = new Manner(Duration.ZERO, 5);

        public static Manner slow(Duration takes) {
            return new Manner(takes, 0);
        }
    }

    /** Why there can be none on this machine; empty when there can. */
    public static Optional<String> whyNot() throws IOException {
        return FaultyDiskProgram.machineLacks().or(FaultyDiskProgram::missingTool);
    }

    /**
     * Goes on only where there can be one. Where the machine forbids it the test is skipped; where
     * only a tool is missing, too, but with {@code MLOG_REQUIRE_TOOLS=1} it fails.
     */
    public static void requireOrSkip() throws IOException {
        FaultyDiskProgram.machineLacks().ifPresent(Assumptions::abort);
        FaultyDiskProgram.missingTool().ifPresent(missing -> Tools.requireOrSkip(false, missing));
    }

    /** Makes one of so many bytes, with ext4 on it and its files in a folder that it makes. */
    public static FaultyDisk mount(Path folder, long bytes) throws Exception {
        return mount(folder, bytes, FileSystem.EXT4);
    }

    /** The same with another file system. */
    public static FaultyDisk mountAs(Path folder, long bytes, FileSystem fileSystem)
            throws Exception {
        return mount(folder, bytes, fileSystem);
    }

    /** The same, with a {@link #record()} of at most so many bytes; after that the disk fails. */
    public static FaultyDisk mountRecorded(
            Path folder, long bytes, FileSystem fileSystem, long mostRecorded) throws Exception {
        String record = folder.resolve("record").toString();
        return mount(folder, bytes, fileSystem, record, Long.toString(mostRecorded));
    }

    private static FaultyDisk mount(
            Path folder, long bytes, FileSystem fileSystem, String... record) throws Exception {
        Files.createDirectories(folder.resolve("root"));
        Path image = folder.resolve("image");
        Path root = folder.resolve("root");
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(bytes);
        }
        Launch program =
                Launch.of(FaultyDiskProgram.path().toString(), image.toString(), root.toString());
        FaultyDisk disk = new FaultyDisk(folder, Child.start(program.with(record)));
        try {
            disk.program.out().awaitLine(LIMIT, "being ready", "ready"::equals);
            fileSystem.make(image);
            fileSystem.mount(image, root);
            return disk;
        } catch (Exception | AssertionError e) {
            disk.close();
            throw e;
        }
    }

    /** The file system's root. */
    public Path root() {
        return folder.resolve("root");
    }

    @Override
    public Path dataDir() {
        return root().resolve("data");
    }

    /** What has reached the disk, for {@link RecordedDisk}. */
    public Path record() {
        return folder.resolve("record");
    }

    /** From now on writes and flushes go like this, those that are waiting, too. */
    public void behave(Manner writes, Manner flushes) throws IOException, InterruptedException {
        String line =
                "%d %d %d %d\n"
                        .formatted(
                                writes.takes.toMillis(),
                                writes.errno,
                                flushes.takes.toMillis(),
                                flushes.errno);
        OutputStream in = program.stdin();
        in.write(line.getBytes(StandardCharsets.US_ASCII));
        in.flush();
        told++;
        program.out().awaitLine(LIMIT, "obeying", ("ok " + told)::equals);
    }

    @Override
    public void hang() throws IOException, InterruptedException {
        behave(Manner.PROMPT, Manner.HANGING);
    }

    @Override
    public void heal() throws IOException, InterruptedException {
        behave(Manner.PROMPT, Manner.PROMPT);
    }

    @Override
    public void fill(long leaves) throws IOException, InterruptedException {
        long free = Files.getFileStore(root()).getUsableSpace();
        String most = Long.toString(free - Math.max(leaves, LAST_BYTES));
        Ran filling =
                Commands.run(
                        LIMIT,
                        Launch.of("fallocate", "-l", most, filler().toString()).env("LC_ALL", "C"));
        if (filling.err().contains("No space left")) {
            // The broker has taken some of the space since it was measured.
            try (RandomAccessFile file = new RandomAccessFile(filler().toFile(), "rw")) {
                file.setLength(file.length() - leaves);
            }
        } else {
            filling.ok();
        }
        if (leaves == 0) {
            fillToTheLastByte();
        }
    }

    private void fillToTheLastByte() throws IOException {
        byte[] block = new byte[BLOCK_BYTES];
        try (RandomAccessFile file = new RandomAccessFile(filler().toFile(), "rw")) {
            file.seek(file.length());
            while (true) {
                file.write(block);
            }
        } catch (IOException e) {
            if (!String.valueOf(e.getMessage()).contains("No space left")) {
                throw e;
            }
        }
    }

    @Override
    public void free() throws IOException {
        Files.deleteIfExists(filler());
    }

    private Path filler() {
        return root().resolve("filler");
    }

    /** Makes it prompt and unmounts it, which nobody may use any more. */
    @Override
    public void close() throws IOException {
        try (program) {
            program.stdin().close();
            int exit = program.awaitExit(LIMIT);
            if (exit != 0) {
                throw new IOException(
                        "the disk in %s ended with %d: %s"
                                .formatted(folder, exit, program.output()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted before " + folder + " was unmounted", e);
        }
    }
}
