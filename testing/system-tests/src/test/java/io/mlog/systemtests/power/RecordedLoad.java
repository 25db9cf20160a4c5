package io.mlog.systemtests.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.faults.FaultyDisk;
import io.mlog.systemtests.faults.FaultyDisk.Manner;
import io.mlog.systemtests.faults.FileSystem;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.history.DatedHistory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.apache.kafka.common.TopicPartition;

/**
 * A broker had a {@link Load} on a disk of its own.
 *
 * @param flags further ones of the broker
 * @param disk what reached the disk, see {@link io.mlog.systemtests.faults.RecordedDisk}
 * @param told what the producers were told
 * @param checkpoints of the journal, each of which reuses space
 * @param sparseJournal whether the journal had a sparse file at the end
 */
record RecordedLoad(
        FileSystem fileSystem,
        List<String> flags,
        Path disk,
        Map<TopicPartition, DatedHistory> told,
        long beganNanos,
        long endedNanos,
        long checkpoints,
        boolean sparseJournal) {

    /** Enough for any file system; what nobody writes takes no room. */
    static final long DISK_BYTES = 320L << 20;

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final long MOST_RECORDED = 2L << 30;

    /** As long as a good disk takes: who does not wait for it is seen. */
    private static final Duration FLUSH = Duration.ofMillis(2);

    /**
     * Runs it. Segments are so small that they roll all the time.
     *
     * @param records of each writer
     * @param flags further ones of the broker
     */
    static RecordedLoad run(Path folder, FileSystem fileSystem, int records, List<String> flags)
            throws Exception {
        List<String> all = new ArrayList<>(List.of("--segment-bytes", "16384"));
        all.addAll(flags);
        return run(folder, fileSystem, Load.Shape.SMALL, records, all);
    }

    /** Runs a load with these records and only these flags. */
    static RecordedLoad run(
            Path folder, FileSystem fileSystem, Load.Shape shape, int records, List<String> flags)
            throws Exception {
        try (FaultyDisk disk =
                FaultyDisk.mountRecorded(folder, DISK_BYTES, fileSystem, MOST_RECORDED)) {
            disk.behave(Manner.PROMPT, Manner.slow(FLUSH));
            try (BrokerProcess broker = BrokerProcess.in(disk.dataDir())) {
                broker.flag(flags.toArray(String[]::new)).start();
                try (Load load = new Load(broker.address(), shape)) {
                    long began = System.nanoTime();
                    load.write(records);
                    long ended = System.nanoTime();
                    return new RecordedLoad(
                            fileSystem,
                            flags,
                            disk.record(),
                            load.told(),
                            began,
                            ended,
                            checkpoints(broker),
                            hasSparseFile(disk.dataDir().resolve("journal")));
                }
            }
        }
    }

    /** In the output of {@code find}, {@code %S} is the allocated fraction of a file's size. */
    private static boolean hasSparseFile(Path journal) throws Exception {
        Launch find =
                Launch.of(
                        "find",
                        journal.toString(),
                        "-name",
                        "*.journal",
                        "-size",
                        "+64k",
                        "-printf",
                        "%S\\n");
        return Commands.run(LIMIT, find)
                .out()
                .lines()
                .anyMatch(fraction -> Double.parseDouble(fraction) < 0.5);
    }

    private static long checkpoints(BrokerProcess broker) throws Exception {
        String name = "mlog_journal_checkpoints_total ";
        return broker.http("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length())))
                .sum();
    }

    /**
     * Cuts the power at the end of this load, and records the next start on a new disk: the replay
     * of the journal, the recovery of the logs and the removal of the journal.
     */
    RecordedLoad replayed(Path folder) throws Exception {
        Path image = Files.createDirectories(folder).resolve("after-the-cut");
        PowerCut last =
                PowerCut.draw(disk, beganNanos, endedNanos, 1, new SplittableRandom(0)).getLast();
        PowerCut cut = new PowerCut(last.done(), endedNanos, PowerCut.Unflushed.LOST, 0);
        try (CutDisks disks =
                new CutDisks(
                        disk, fileSystem.untornBytes(), List.of(cut), folder.resolve("flushed"))) {
            disks.next(image);
        }
        try (FaultyDisk next =
                FaultyDisk.mountRecorded(
                        folder.resolve("disk"), DISK_BYTES, fileSystem, MOST_RECORDED)) {
            Path root = Files.createDirectory(folder.resolve("root"));
            Reboots.copyData(fileSystem, image, root, "data", next.dataDir());
            // Remounting also writes what syncfs leaves out on ext4 without a journal.
            for (String mode : List.of("remount,ro", "remount,rw")) {
                Commands.run(LIMIT, Launch.of("mount", "-n", "-o", mode, next.root().toString()))
                        .ok();
            }
            try (BrokerProcess broker = BrokerProcess.in(next.dataDir())) {
                long began = System.nanoTime();
                broker.start();
                assertThat(broker.process().output()).contains("replayed the journal into");
                Await.until(
                        LIMIT,
                        "the journal is removed",
                        () -> !Files.exists(next.dataDir().resolve("journal")));
                return new RecordedLoad(
                        fileSystem,
                        List.of("replay"),
                        next.record(),
                        told,
                        began,
                        System.nanoTime(),
                        0,
                        false);
            }
        }
    }

    long acknowledged() {
        return told.values().stream()
                .mapToLong(history -> history.acknowledgedBefore(endedNanos))
                .sum();
    }
}
