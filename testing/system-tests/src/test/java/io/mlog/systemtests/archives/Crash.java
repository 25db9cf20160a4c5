package io.mlog.systemtests.archives;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Folders;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Ends a cluster with {@code kill -9}, so that its next start must replay metadata commands and the
 * journal.
 *
 * <p>A kill alone leaves nearly all appends in the segments. So the last appends, which only the
 * journal has made durable, are then truncated from their segments, as a power loss would do.
 */
final class Crash {
    private static final int ATTEMPTS = 10;

    private final Archive archive;
    private final ClusterProcesses cluster;
    private final List<BrokerProcess> brokers;

    Crash(Archive archive, ClusterProcesses cluster) {
        this.archive = archive;
        this.cluster = cluster;
        this.brokers = cluster.nodes().stream().map(cluster::node).toList();
    }

    void after(Workload workload) throws Exception {
        if (archive.has(Feature.JOURNAL)) {
            losePower(workload);
        } else {
            workload.lastWrites("last");
            cluster.kill9();
        }
        for (BrokerProcess broker : brokers) {
            Path raft = broker.dataDir().resolve("raft");
            assertThat(contains(raft, "snapshot\\..*", "receipts")).as("a snapshot").isTrue();
            assertThat(contains(raft, "snapshot\\..*", Workload.LATE_TOPIC)).isFalse();
            assertThat(contains(raft, "log_.*", Workload.LATE_TOPIC)).isTrue();
        }
    }

    /**
     * A checkpoint fsyncs the segments, and so does the first append to a new segment. The last
     * writes are therefore repeated until the journal has taken them, and no checkpoint has run.
     */
    private void losePower(Workload workload) throws Exception {
        workload.lastWrites("fsynced");
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            String label = "journaled-" + attempt;
            brokers.forEach(BrokerProcess::awaitSegmentsWritten);
            List<String> checkpoints = checkpoints();
            Map<Path, Long> sizes = segmentSizes();
            workload.lastWrites(label);
            if (allJournalsHave(label) && checkpoints().equals(checkpoints)) {
                cluster.kill9();
                assertThat(checkpoints()).as("no checkpoint, or run again").isEqualTo(checkpoints);
                truncate(sizes);
                for (BrokerProcess broker : brokers) {
                    assertThat(contains(broker.dataDir(), ".*\\.log", label)).isFalse();
                }
                return;
            }
        }
        throw new AssertionError("the segments were fsynced in each of " + ATTEMPTS + " attempts");
    }

    private boolean allJournalsHave(String label) throws IOException {
        for (BrokerProcess broker : brokers) {
            if (!contains(broker.dataDir().resolve("journal"), ".*", label)) {
                return false;
            }
        }
        return true;
    }

    private List<String> checkpoints() throws IOException {
        List<String> files = new ArrayList<>();
        for (BrokerProcess broker : brokers) {
            files.add(Files.readString(broker.dataDir().resolve("recovery-point"), ISO_8859_1));
        }
        return files;
    }

    /** Of the topics to which the last writes go. */
    private Map<Path, Long> segmentSizes() throws IOException {
        Map<Path, Long> sizes = new HashMap<>();
        for (BrokerProcess broker : brokers) {
            for (Path file : Folders.files(broker.dataDir())) {
                if (file.toString().matches(".*/(events|__consumer_offsets)-\\d+/\\d+\\.log")) {
                    sizes.put(file, Files.size(file));
                }
            }
        }
        return sizes;
    }

    private static void truncate(Map<Path, Long> sizes) throws IOException {
        for (var segment : sizes.entrySet()) {
            try (FileChannel file = FileChannel.open(segment.getKey(), WRITE)) {
                file.truncate(segment.getValue());
            }
        }
    }

    /** Whether a file below the directory has a matching name and this text. */
    static boolean contains(Path directory, String namePattern, String text) throws IOException {
        for (Path file : Folders.files(directory)) {
            if (file.getFileName().toString().matches(namePattern)
                    && Files.readString(file, ISO_8859_1).contains(text)) {
                return true;
            }
        }
        return false;
    }
}
