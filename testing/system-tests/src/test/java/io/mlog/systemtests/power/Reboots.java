package io.mlog.systemtests.power;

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
import java.util.List;
import java.util.Map;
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

    /** Every value in each partition; the image is mended by this. */
    Map<TopicPartition, List<byte[]>> values(Path image) throws Exception {
        copyData(fileSystem, image, root, dataInImage, data);
        String address =
                brokers.start(
                        "--data-dir=" + data,
                        "--bind-addr=127.0.0.1:" + firstPort,
                        "--raft-addr=127.0.0.1:" + (firstPort + 1),
                        "--rpc-port=" + (firstPort + 2));
        Map<TopicPartition, List<byte[]>> values = KafkaClients.readEverything(address);
        brokers.stop();
        Folders.delete(data);
        return values;
    }

    /** Repairs an image, mounts it at {@code root}, and copies a directory out of it. */
    static void copyData(FileSystem fileSystem, Path image, Path root, String directory, Path to)
            throws IOException, InterruptedException {
        fileSystem.repair(image);
        fileSystem.mount(image, root);
        try {
            Folders.copy(root.resolve(directory), to);
        } finally {
            Commands.run(LIMIT, Launch.of("umount", root.toString())).ok();
        }
    }

    @Override
    public void close() {
        brokers.close();
    }
}
