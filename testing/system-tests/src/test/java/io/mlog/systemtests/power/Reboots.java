package io.mlog.systemtests.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.admin.Inspector;
import io.mlog.client.AdminClient;
import io.mlog.protocol.Finding;
import io.mlog.systemtests.faults.FileSystem;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;

/**
 * What a broker serves when its machine has power again: the file system mends itself from its
 * journal, then the broker on a copy of its data directory. One thread.
 */
final class Reboots implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final FileSystem fileSystem;
    private final Path root;
    private final Path data;
    private final String dataInImage;
    private final int firstPort;
    private final BrokerAfterBroker brokers;

    /**
     * @param folder where it may have files of its own
     */
    Reboots(FileSystem fileSystem, Path folder) throws IOException {
        this(fileSystem, folder, "data");
    }

    /** The same for a data directory at this path in the images. */
    Reboots(FileSystem fileSystem, Path folder, String dataInImage) throws IOException {
        this.dataInImage = dataInImage;
        this.fileSystem = fileSystem;
        this.root = Files.createDirectory(folder.resolve("root"));
        this.data = folder.resolve("data");
        this.firstPort = Ports.firstOfFree(3);
        this.brokers = new BrokerAfterBroker();
    }

    /**
     * What a broker serves.
     *
     * @param values every value in each partition
     * @param fileEmptied whether the repair of the file system discarded the contents of a file
     * @param losses the losses that the broker reports
     */
    record Served(Map<TopicPartition, List<byte[]>> values, boolean fileEmptied, String losses) {
        /**
         * Whether the file system has lost a file, and the broker reports a loss in this partition.
         */
        boolean explainsLossIn(TopicPartition partition) {
            return fileEmptied
                    && (losses.contains(" " + partition + " ")
                            || losses.contains("the journal was corrupt"));
        }
    }

    /** Repairs the image, starts a broker on it, and reads everything. */
    Served boot(Path image) throws Exception {
        boolean fileEmptied = copyData(fileSystem, image, root, dataInImage, data);
        List<String> zeroedSegments = notesForZeroedSegments();
        String address =
                brokers.start(
                        "--data-dir=" + data,
                        "--bind-addr=127.0.0.1:" + firstPort,
                        "--raft-addr=127.0.0.1:" + (firstPort + 1),
                        "--rpc-port=" + (firstPort + 2));
        Served served =
                fileEmptied
                        ? readDamaged(address)
                        : new Served(
                                KafkaClients.readEverything(address),
                                false,
                                notedLossesExcept(zeroedSegments));
        brokers.stop();
        Folders.delete(data);
        return served;
    }

    /** Reads each partition up to its corruption, and requires a finding for each kind of loss. */
    private Served readDamaged(String address) throws IOException {
        Map<TopicPartition, List<byte[]>> values = new HashMap<>();
        StringBuilder losses = new StringBuilder(notedLosses());
        Set<String> causes = new HashSet<>(losses.isEmpty() ? Set.of() : Set.of("RECORDS_LOST"));
        try (AdminClient admin = AdminClient.connect(address);
                var consumer = KafkaClients.consumer(address, Map.of())) {
            for (PartitionInfo info :
                    consumer.listTopics().values().stream().flatMap(List::stream).toList()) {
                TopicPartition partition = new TopicPartition(info.topic(), info.partition());
                List<byte[]> read = new ArrayList<>();
                values.put(partition, read);
                try {
                    KafkaClients.readAll(address, info.topic(), info.partition(), read::add);
                } catch (KafkaException corrupt) {
                    assertThat(corrupt).hasMessageContaining("corrupt");
                    losses.append("the log of ").append(partition).append(" is corrupt\n");
                    causes.add("DAMAGED_LOG");
                }
            }
            assertThat(new Inspector(admin).survey().findings())
                    .extracting(Finding::cause)
                    .containsAll(causes);
        }
        return new Served(values, true, losses.toString());
    }

    /**
     * ext4 can commit a new file's size before its first blocks count as written. The broker cannot
     * distinguish such a segment from one that a repair has emptied, so it reports a possible loss.
     */
    private List<String> notesForZeroedSegments() throws IOException {
        List<String> notes = new ArrayList<>();
        try (Stream<Path> files = Files.walk(data, 2)) {
            for (Path segment : files.filter(file -> file.toString().endsWith(".log")).toList()) {
                byte[] bytes = Files.readAllBytes(segment);
                if (bytes.length > 0 && Arrays.equals(bytes, new byte[bytes.length])) {
                    long baseOffset =
                            Long.parseLong(segment.getFileName().toString().replace(".log", ""));
                    notes.add(
                            "the log of %s had a segment of zeros at offset %d;"
                                    .formatted(data.relativize(segment).getName(0), baseOffset));
                }
            }
        }
        return notes;
    }

    private String notedLossesExcept(List<String> expected) throws IOException {
        return notedLosses()
                .lines()
                .filter(line -> expected.stream().noneMatch(line::contains))
                .collect(Collectors.joining("\n"));
    }

    private String notedLosses() throws IOException {
        Path notes = data.resolve("lost-records.txt");
        return Files.exists(notes) ? Files.readString(notes) : "";
    }

    /**
     * Repairs an image, mounts it at {@code root}, and copies a directory out of it.
     *
     * @return the result of {@link FileSystem#repair}
     */
    static boolean copyData(FileSystem fileSystem, Path image, Path root, String directory, Path to)
            throws IOException, InterruptedException {
        boolean fileEmptied = fileSystem.repair(image);
        fileSystem.mount(image, root);
        try {
            Folders.copy(root.resolve(directory), to);
            return fileEmptied;
        } finally {
            Commands.run(LIMIT, Launch.of("umount", root.toString())).ok();
        }
    }

    @Override
    public void close() {
        brokers.close();
    }
}
