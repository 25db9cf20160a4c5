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
    private final int firstPort;
    private final BrokerAfterBroker brokers;

    /**
     * @param folder where it may have files of its own
     */
    Reboots(FileSystem fileSystem, Path folder) throws IOException {
        this.fileSystem = fileSystem;
        this.root = Files.createDirectory(folder.resolve("root"));
        this.data = folder.resolve("data");
        this.firstPort = Ports.firstOfFree(3);
        this.brokers = new BrokerAfterBroker();
    }

    /** Every value in each partition; the image is mended by this. */
    Map<TopicPartition, List<byte[]>> values(Path image) throws Exception {
        copyData(image);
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

    private void copyData(Path image) throws IOException, InterruptedException {
        fileSystem.mount(image, root);
        try {
            Folders.copy(root.resolve("data"), data);
        } finally {
            Commands.run(LIMIT, Launch.of("umount", root.toString())).ok();
        }
    }

    @Override
    public void close() {
        brokers.close();
    }
}
