package io.mlog.systemtests.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.scale.Scale;
import io.mlog.systemtests.faults.FileSystem;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.SmallDisk;
import io.mlog.systemtests.history.RecordId;
import io.mlog.systemtests.history.Violation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Cuts the power of a {@link RecordedLoad} at many moments, and holds what a broker then serves
 * against what was acknowledged before.
 */
final class PowerCuts {
    /** Much of a start and of an end is waiting. */
    private static final int AT_ONCE = Scale.of(1, 2);

    /**
     * The images are kept in a tmpfs, because each state copies one and mounting it would write all
     * of the copy to the disk. There is room for the flushed image, and for an image and a data
     * directory for each worker.
     */
    private static final long MEMORY_BYTES = (1 + 2 * AT_ONCE) * RecordedLoad.DISK_BYTES;

    /** Disks with something wrong, as files for {@code mount -o loop}. */
    private static final Path KEPT =
            Checkout.root().resolve("testing/system-tests/target/power-cuts");

    private final RecordedLoad load;
    private final Path folder;
    private final long seed;

    /**
     * @param folder where it may have files of its own
     * @param seed draws the cuts
     */
    private PowerCuts(RecordedLoad load, Path folder, long seed) {
        this.load = load;
        this.folder = folder;
        this.seed = seed;
    }

    /** The cuts of a load. */
    static PowerCuts of(RecordedLoad load, Path folder) throws IOException {
        return new PowerCuts(load, Files.createDirectory(folder.resolve("cuts")), Scale.seed(1));
    }

    /** What came of a cut at which so many writes were not flushed. */
    record Outcome(
            PowerCut cut,
            int unflushedWrites,
            List<Violation> violations,
            boolean mayReportLoss,
            String reportedLosses) {
        boolean isWrong() {
            return !violations.isEmpty() || (!mayReportLoss && !reportedLosses.isEmpty());
        }
    }

    /**
     * Does so many, and fails if any of them has lost or changed a record, or has raised a false
     * alarm. If e2fsck has emptied a file, the broker must report the loss instead.
     */
    void assertNothingIsLost(int count) throws Exception {
        List<Outcome> outcomes = run(count);

        assertThat(outcomes).anyMatch(outcome -> outcome.unflushedWrites() > 0);
        Optional<Outcome> wrong = outcomes.stream().filter(Outcome::isWrong).findFirst();
        if (wrong.isPresent()) {
            throw new AssertionError(keep(wrong.get().cut()) + " is the disk of " + wrong.get());
        }
    }

    /** Does so many, several at a time, and prints a line about them. */
    List<Outcome> run(int count) throws Exception {
        long began = System.nanoTime();
        List<PowerCut> cuts =
                PowerCut.draw(
                        load.disk(),
                        load.beganNanos(),
                        load.endedNanos(),
                        count,
                        new SplittableRandom(seed));
        List<Outcome> outcomes = new ArrayList<>();
        try (SmallDisk memory = SmallDisk.mountOrSkip(folder.resolve("memory"), MEMORY_BYTES);
                CutDisks disks = disks(cuts, memory.root().resolve("flushed"));
                ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE)) {
            List<Future<List<Outcome>>> workers = new ArrayList<>();
            for (int i = 0; i < AT_ONCE; i++) {
                Path own = Files.createDirectory(memory.root().resolve("worker" + i));
                workers.add(threads.submit(() -> work(disks, own)));
            }
            for (Future<List<Outcome>> worker : workers) {
                outcomes.addAll(worker.get());
            }
        }
        System.out.printf(
                "power cuts: %s %s, seed %d: %d states in %d s, %d with unflushed writes, %d with a reported loss, %d with something wrong; %,d acknowledged records%n",
                load.fileSystem(),
                load.flags(),
                seed,
                outcomes.size(),
                Duration.ofNanos(System.nanoTime() - began).toSeconds(),
                outcomes.stream().filter(outcome -> outcome.unflushedWrites() > 0).count(),
                outcomes.stream().filter(outcome -> !outcome.reportedLosses().isEmpty()).count(),
                outcomes.stream().filter(Outcome::isWrong).count(),
                load.acknowledged());
        return outcomes;
    }

    private CutDisks disks(List<PowerCut> cuts, Path flushedImage) throws IOException {
        return new CutDisks(load.disk(), load.fileSystem().untornBytes(), cuts, flushedImage);
    }

    private List<Outcome> work(CutDisks disks, Path own) throws Exception {
        List<Outcome> outcomes = new ArrayList<>();
        Path image = own.resolve("image");
        try (Reboots reboots = new Reboots(load.fileSystem(), own)) {
            for (var left = disks.next(image); left.isPresent(); left = disks.next(image)) {
                PowerCut cut = left.get().cut();
                try {
                    Reboots.Served served = reboots.boot(image);
                    outcomes.add(
                            new Outcome(
                                    cut,
                                    left.get().unflushedWrites(),
                                    judge(cut, served),
                                    // There, a segment that was never fsynced can look like an
                                    // emptied one.
                                    load.fileSystem() == FileSystem.EXT4_WITHOUT_JOURNAL,
                                    served.losses()));
                } catch (Exception | AssertionError e) {
                    disks.endEarly();
                    throw new AssertionError("no broker served all of " + keep(cut), e);
                }
            }
        }
        return outcomes;
    }

    private List<Violation> judge(PowerCut cut, Reboots.Served served) {
        List<Violation> violations = new ArrayList<>();
        load.told()
                .forEach((partition, history) -> {
                    List<RecordId> log =
                            served.values().getOrDefault(partition, List.of()).stream()
                                    .map(RecordId::of)
                                    .toList();
                    history.against(log, cut.nanos()).stream()
                            .filter(each ->
                                    each.kind() != Violation.Kind.LOST
                                            || !served.explainsLossIn(partition))
                            .forEach(violations::add);
                });
        return violations;
    }

    /** Makes the disk of this cut again, for a person who looks for the reason. */
    Path keep(PowerCut cut) throws IOException, InterruptedException {
        Path image =
                Files.createDirectories(KEPT)
                        .resolve(load.fileSystem() + "-" + seed + "-" + cut.done());
        Path scratch = Files.createTempDirectory(folder, "again");
        try (CutDisks again = disks(List.of(cut), scratch.resolve("flushed"))) {
            again.next(image);
        }
        return image;
    }
}
