package io.mlog.systemtests.restore;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.fixtures.Await;
import io.mlog.model.InternalTopics;
import io.mlog.storage.file.RealFileStore;
import io.mlog.storage.remote.DirectoryObjectStore;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.TestCluster;
import io.mlog.tiering.backup.Backup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/** A remote store in a directory, and the command that restores from it. */
public record BackupStore(Path root) {
    static final Duration LIMIT = Duration.ofMinutes(2);
    static final String KEY = "the-key-of-the-source-cluster";

    public static BackupStore in(Path directory) throws IOException {
        return new BackupStore(Files.createDirectory(directory.resolve("store")));
    }

    public String url() {
        return "file://" + root;
    }

    /** Makes the broker upload and back up within a second. */
    <B extends TestBroker> B configure(B broker) {
        broker.flag("--remote-store", url(), "--remote-upload-ms", "300")
                .flag("--login", "optional", "--super-users", "User:ANONYMOUS")
                .environment("MLOG_CLUSTER_KEY", KEY);
        return broker;
    }

    /** Runs {@code mlog cluster restore}. */
    public static Ran restore(String addresses, String from, String... flags) throws Exception {
        return Commands.run(LIMIT, command(addresses, from).with(flags));
    }

    static Launch command(String addresses, String from) {
        return Launch.bin("mlog", "cluster", "restore", "-b", addresses, "--from", from);
    }

    /** Starts a cluster whose brokers use this store. */
    <C extends TestCluster> C start(C cluster) throws Exception {
        try {
            for (int node = 1; node <= cluster.size(); node++) {
                configure(cluster.node(node));
            }
            cluster.start();
            return cluster;
        } catch (Exception | AssertionError failure) {
            cluster.close();
            throw failure;
        }
    }

    List<Backup> backups(String cluster) throws IOException {
        return Backup.list(objects(), cluster);
    }

    private ObjectStore objects() {
        return new DirectoryObjectStore(new RealFileStore(), root);
    }

    /**
     * Waits for a backup that has every topic, and every stable record except those of the untiered
     * topics. Returns the cluster's ID.
     */
    public String awaitBackup(String addresses, Set<String> untiered) throws Exception {
        return awaitBackup(objects(), addresses, untiered);
    }

    public static String awaitBackup(ObjectStore store, String addresses, Set<String> untiered)
            throws Exception {
        try (Admin admin = KafkaClients.admin(addresses)) {
            String cluster = admin.describeCluster().clusterId().get();
            Set<String> topics =
                    admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
            Map<TopicPartition, Long> ends = stableEnds(admin, topics);
            ends.keySet()
                    .removeIf(each ->
                            untiered.contains(each.topic())
                                    || each.topic().equals(InternalTopics.TRANSACTION_STATE));
            Await.until(
                    LIMIT,
                    "a backup with " + ends,
                    () -> {
                        MetadataImage image = Backup.list(store, cluster).getLast().read(store);
                        ends.forEach((partition, end) -> {
                            long uploaded = endOf(image, partition);
                            if (uploaded < end) {
                                throw new IllegalStateException(partition + " ends at " + uploaded);
                            }
                        });
                        return image.topicsByName().keySet().containsAll(topics);
                    });
            return cluster;
        }
    }

    private static long endOf(MetadataImage image, TopicPartition partition) {
        TopicImage topic = image.topic(partition.topic()).orElseThrow();
        return image.remote().of(topic.id(), partition.partition()).end();
    }

    private static Map<TopicPartition, Long> stableEnds(Admin admin, Set<String> topics)
            throws Exception {
        Map<TopicPartition, OffsetSpec> wanted = new HashMap<>();
        admin.describeTopics(topics)
                .allTopicNames()
                .get()
                .forEach((name, topic) ->
                        topic.partitions()
                                .forEach(each ->
                                        wanted.put(
                                                new TopicPartition(name, each.partition()),
                                                OffsetSpec.latest())));
        Map<TopicPartition, Long> ends = new HashMap<>();
        admin.listOffsets(wanted, new ListOffsetsOptions(IsolationLevel.READ_COMMITTED))
                .all()
                .get()
                .forEach((partition, found) -> ends.put(partition, found.offset()));
        return ends;
    }

    /** The objects under a cluster's prefix whose paths contain the text. */
    List<Path> files(String cluster, String text) throws IOException {
        try (Stream<Path> all = Files.walk(root.resolve(cluster))) {
            return all.filter(Files::isRegularFile)
                    .filter(path -> root.relativize(path).toString().contains(text))
                    .sorted()
                    .toList();
        }
    }

    /** The bytes of every object under a cluster's prefix. */
    Map<Path, String> contents(String cluster) throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        for (Path file : files(cluster, "")) {
            contents.put(file, HexFormat.of().formatHex(Files.readAllBytes(file)));
        }
        return contents;
    }
}
