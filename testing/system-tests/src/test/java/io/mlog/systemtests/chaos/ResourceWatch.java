package io.mlog.systemtests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.history.Trend;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the live heap, threads and file descriptors of one broker process. One thread.
 *
 * <p>Three structures grow up to a limit. Ratis keeps an index and a cache of the metadata log
 * until a snapshot purges them, every 5,000 entries. Kafka's coordinators keep weak references in
 * their {@code SnapshotRegistry} for 10,000 registrations per partition. {@code RemoteIndex} evicts
 * its least recently used entries.
 */
final class ResourceWatch {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    // Leaderships, idle pool threads and bounded caches vary by less than these.
    private static final int HEAP_TOLERANCE_KIB = 6144;
    private static final int THREAD_TOLERANCE = 15;
    private static final int DESCRIPTOR_TOLERANCE = 35;

    private final String name;
    private final BrokerProcess broker;
    private final long pid;
    private final Path folder;
    private final Trend heap;
    private final Trend threads;
    private final Trend descriptors;
    private int samples;

    /** The folder gets each sample's class histogram, threads and descriptors. */
    ResourceWatch(String name, BrokerProcess broker, Path folder) throws IOException {
        this.name = name;
        this.broker = broker;
        this.pid = broker.process().pid();
        this.folder = Files.createDirectories(folder.resolve("resources"));
        this.heap = new Trend(name + ", KiB of heap after GC", HEAP_TOLERANCE_KIB);
        this.threads = new Trend(name + ", threads", THREAD_TOLERANCE);
        this.descriptors = new Trend(name + ", descriptors", DESCRIPTOR_TOLERANCE);
    }

    /** Takes a sample, and returns a line that describes it. */
    String sample() throws Exception {
        assertThat(broker.process().pid())
                .as("the process of %s, whose restart would hide a leak", name)
                .isEqualTo(pid);
        String file = "%s-%03d.".formatted(name, ++samples);
        // These come first, because a collection closes some leaked descriptors.
        List<String> open = openFiles();
        List<String> running = broker.threadNames();
        Files.write(folder.resolve(file + "descriptors"), open);
        Files.write(folder.resolve(file + "threads"), running);
        Path histogram = folder.resolve(file + "heap");
        jcmd(broker, "GC.class_histogram", histogram);
        long heapKib = liveBytes(histogram) >> 10;
        assertThat(heapKib).as("the heap in %s", histogram).isPositive();
        heap.add(heapKib);
        threads.add(running.size());
        descriptors.add(open.size());
        return "%s: %d KiB of heap after GC, %d threads, %d descriptors"
                .formatted(name, heapKib, running.size(), open.size());
    }

    boolean hasEnoughSamples() {
        return samples >= Trend.MIN_SAMPLES;
    }

    List<Trend> trends() {
        return List.of(heap, threads, descriptors);
    }

    static void jcmd(BrokerProcess broker, String command, Path output) throws Exception {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Commands.run(
                        LIMIT,
                        Launch.of(jcmd, Long.toString(broker.process().pid()), command).to(output))
                .ok();
    }

    /**
     * The rows are rank, instances, bytes and class. Fillers are garbage that the collector left in
     * place.
     */
    private static long liveBytes(Path histogram) throws IOException {
        return Files.readAllLines(histogram).stream()
                .map(line -> line.strip().split(" +"))
                .filter(row ->
                        row.length > 3 && row[0].endsWith(":") && !row[3].contains("vm.Filler"))
                .mapToLong(row -> Long.parseLong(row[2]))
                .sum();
    }

    private List<String> openFiles() throws IOException {
        List<String> targets = new ArrayList<>();
        try (var links = Files.newDirectoryStream(Path.of("/proc/" + pid + "/fd"))) {
            for (Path link : links) {
                try {
                    targets.add(Files.readSymbolicLink(link).toString());
                } catch (NoSuchFileException _) {
                    // The descriptor was closed after it was listed.
                }
            }
        }
        return targets;
    }
}
