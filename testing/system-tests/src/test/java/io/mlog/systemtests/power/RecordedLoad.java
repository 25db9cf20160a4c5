package io.mlog.systemtests.power;

import io.mlog.systemtests.faults.FaultyDisk;
import io.mlog.systemtests.faults.FaultyDisk.Manner;
import io.mlog.systemtests.faults.FileSystem;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.history.DatedHistory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * A broker had a {@link Load} on a disk of its own.
 *
 * @param flags further ones of the broker
 * @param disk what reached the disk, see {@link io.mlog.systemtests.faults.RecordedDisk}
 * @param told what the producers were told
 */
record RecordedLoad(
        FileSystem fileSystem,
        List<String> flags,
        Path disk,
        Map<TopicPartition, DatedHistory> told,
        long beganNanos,
        long endedNanos) {

    /** Enough for any file system; what nobody writes takes no room. */
    static final long DISK_BYTES = 320L << 20;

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
        try (FaultyDisk disk =
                FaultyDisk.mountRecorded(folder, DISK_BYTES, fileSystem, MOST_RECORDED)) {
            disk.behave(Manner.PROMPT, Manner.slow(FLUSH));
            try (BrokerProcess broker = BrokerProcess.in(disk.dataDir())) {
                broker.flag("--segment-bytes", "16384").flag(flags.toArray(String[]::new)).start();
                try (Load load = new Load(broker.address())) {
                    long began = System.nanoTime();
                    load.write(records);
                    return new RecordedLoad(
                            fileSystem,
                            flags,
                            disk.record(),
                            load.told(),
                            began,
                            System.nanoTime());
                }
            }
        }
    }

    long acknowledged() {
        return told.values().stream()
                .mapToLong(history -> history.acknowledgedBefore(endedNanos))
                .sum();
    }
}
