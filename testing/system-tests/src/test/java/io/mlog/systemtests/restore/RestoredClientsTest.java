package io.mlog.systemtests.restore;

import static io.mlog.systemtests.restore.BackupStore.restore;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.model.InternalTopics;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.SeaweedFs;
import io.mlog.systemtests.harness.SharedSeaweedFs;
import io.mlog.systemtests.harness.TestCluster;
import io.mlog.systemtests.harness.Tools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** All disks are lost, and clients continue on the restored cluster. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class RestoredClientsTest {
    /** The gap of a topic whose uploads are delayed or paused. */
    private static final long LONG_GAP = 32 * Shop.GAP;

    @TempDir Path directory;

    @Test
    void threeBrokersAreRestoredOntoTwo() throws Exception {
        Tools.requireOrSkip("kcat");
        BackupStore store = BackupStore.in(directory);
        try (ClusterProcesses lost =
                        store.start(ClusterProcesses.in(directory.resolve("lost"), 3));
                Shop shop = new Shop(lost.addresses())) {
            shop.fill((short) 3, () -> assertThat(work(lost.addresses(), 8)).hasSize(8));
            shop.send("prices", "salt", "1");
            shop.send("prices", "salt", null);
            shop.send("prices", "tea", null);
            // The groups are already backed up. The open transaction holds back their later
            // records.
            Set<String> ignored = new HashSet<>(Shop.UNTIERED);
            ignored.add(InternalTopics.CONSUMER_OFFSETS);
            ignored.add(InternalTopics.SHARE_GROUP_STATE);
            store.awaitBackup(lost.addresses(), ignored);
            lost.kill9();
        }
        Folders.delete(directory.resolve("lost"));

        try (TestCluster cluster = store.start(TestCluster.in(directory.resolve("new"), 2));
                Shop shop = new Shop(cluster.addresses())) {
            assertThat(restore(cluster.node(2).address(), store.url(), "--yes").ok().err())
                    .contains("is lowered to 2, the number of brokers");

            shop.verifyRestored();
            assertThat(
                            shop.config(
                                    new ConfigResource(ConfigResource.Type.TOPIC, "orders"),
                                    "min.insync.replicas"))
                    .isEqualTo("2");
            shop.verifyContinues();
            assertThat(work(cluster.addresses(), 1)).containsExactly("new=v");
            verifyOtherClients(cluster.addresses());
            verifyCompaction(shop);

            // The followers have the restored logs too.
            assertThat(cluster.node(2).stop()).isZero();
            assertThat(shop.read("orders")).startsWith("o2=v").contains("new=v");
            assertThat(shop.read("payments")).containsExactly("committed=v", "open=v");
            assertThat(shop.read("prices")).contains("milk=4");
        }
    }

    @Test
    void topicsThatWereUploadedLateContinueAboveTheirCommittedOffsets() throws Exception {
        BackupStore store = BackupStore.in(directory);
        List<String> paused = List.of("orders", "prices");
        OffsetAndMetadata committed = new OffsetAndMetadata(20 * Shop.GAP);
        try (TestCluster lost = store.start(TestCluster.in(directory.resolve("lost"), 1));
                Shop shop = new Shop(lost.addresses())) {
            shop.kafka
                    .createTopics(
                            List.of(
                                    tiered("orders", "cleanup.policy", "delete"),
                                    tiered("prices", "cleanup.policy", "compact"),
                                    tiered("visits", "remote.copy.lag.ms", "3600000")))
                    .all()
                    .get();
            shop.set(
                    new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                    "share.auto.offset.reset",
                    "earliest");
            shop.send("orders", "uploaded", "v");
            shop.send("prices", "milk", "2");
            for (String topic : paused) {
                shop.kafka
                        .alterConsumerGroupOffsets(
                                "billing", Map.of(new TopicPartition(topic, 0), committed))
                        .all()
                        .get();
            }
            shop.backUp();
            for (String topic : paused) {
                shop.set(
                        new ConfigResource(ConfigResource.Type.TOPIC, topic),
                        "remote.log.copy.disable",
                        "true");
            }
            shop.backUp();
        }

        try (TestCluster cluster = store.start(TestCluster.in(directory.resolve("new"), 1));
                Shop shop = new Shop(cluster.addresses());
                var consumer = shop.consumer(Map.of("group.id", "billing"))) {
            restore(cluster.node(1).address(), store.url(), "--yes").ok();

            assertThat(shop.send("orders", "new", "v")).isEqualTo(1 + LONG_GAP);
            assertThat(shop.send("prices", "milk", "4")).isEqualTo(1 + LONG_GAP);
            assertThat(shop.send("visits", "new", "v")).isEqualTo(1_000_000_000_000L);
            consumer.assign(paused.stream().map(topic -> new TopicPartition(topic, 0)).toList());
            assertThat(Shop.poll(consumer, 2)).containsExactlyInAnyOrder("new=v", "milk=4");
            assertThat(shop.read("orders")).containsExactly("uploaded=v", "new=v");
            assertThat(shop.read("visits")).containsExactly("new=v");
            assertThat(work(cluster.addresses(), 2)).containsExactly("uploaded=v", "new=v");
            shop.set(
                    new ConfigResource(ConfigResource.Type.TOPIC, "prices"),
                    "remote.log.copy.disable",
                    "false");
            verifyCompaction(shop);
            store.awaitBackup(cluster.addresses(), Set.of("orders", "visits"));
        }
    }

    private static NewTopic tiered(String name, String config, String value) {
        return new NewTopic(name, 1, (short) 1)
                .configs(Map.of("remote.storage.enable", "true", config, value));
    }

    /** Receives and acknowledges so many orders in a share group. */
    private static List<String> work(String addresses, int count) {
        List<String> lines = new ArrayList<>();
        try (var worker = KafkaClients.shareConsumer(addresses, Map.of("group.id", "workers"))) {
            worker.subscribe(List.of("orders"));
            Await.until(
                    BackupStore.LIMIT,
                    count + " records for the share group",
                    () -> {
                        worker.poll(Duration.ofMillis(100))
                                .forEach(each -> lines.add(Shop.line(each)));
                        return lines.size() >= count;
                    });
            assertThat(worker.commitSync().values()).allMatch(Optional::isEmpty);
        }
        return lines;
    }

    private void verifyOtherClients(String addresses) throws Exception {
        Path line = Files.writeString(directory.resolve("line"), "k:more\n");
        run(Launch.of("kcat", "-P", "-b", addresses, "-t", "orders", "-p", "0", "-K:").from(line));
        assertThat(run(Launch.of("kcat", "-C", "-b", addresses, "-t", "orders", "-e", "-q")))
                .hasSize(10)
                .endsWith("more");
        assertThat(
                        run(
                                Launch.of(
                                        "kcat",
                                        "-C",
                                        "-b",
                                        addresses,
                                        "-t",
                                        "payments",
                                        "-e",
                                        "-q",
                                        "-f",
                                        "%k\\n")))
                .containsExactly("committed", "open");
        run(
                Launch.bin("mlog", "produce", "orders", "-b", addresses, "--partition", "1")
                        .from(line));
        assertThat(
                        run(
                                Launch.bin(
                                        "mlog",
                                        "consume",
                                        "orders",
                                        "-b",
                                        addresses,
                                        "--from-beginning",
                                        "--max-messages",
                                        "11")))
                .hasSize(11)
                .contains("more", "k:more");
    }

    private static List<String> run(Launch launch) throws Exception {
        return Commands.run(BackupStore.LIMIT, launch).ok().out().lines().toList();
    }

    private static void verifyCompaction(Shop shop) throws Exception {
        ConfigResource prices = new ConfigResource(ConfigResource.Type.TOPIC, "prices");
        shop.set(prices, "segment.ms", "100");
        shop.set(prices, "min.cleanable.dirty.ratio", "0");
        Await.until(
                BackupStore.LIMIT,
                "compaction across the gap",
                () -> {
                    shop.send("prices", "filler", "v");
                    return !shop.read("prices").contains("milk=2");
                });
        assertThat(shop.read("prices")).contains("milk=4").doesNotContain("tea=3", "salt=1");
    }

    @Test
    @ExtendWith(SharedSeaweedFs.class)
    void clientsThatOutliveTheSourceContinueAfterTheLostRecords(SeaweedFs s3) throws Exception {
        try (ObjectStore bucket = s3.open("restore");
                BrokerProcess broker = BrokerProcess.in(directory.resolve("data"))) {
            s3.configure(broker, "restore");
            broker.flag("--remote-upload-ms", "300", "--auto-create-topics", "false").start();
            try (Shop shop = new Shop(broker.address());
                    var consumer = shop.consumer(Map.of())) {
                shop.kafka
                        .createTopics(
                                List.of(new NewTopic("orders", 1, (short) 1).configs(Shop.TIERED)))
                        .all()
                        .get();
                shop.send("orders", "uploaded", "v");
                BackupStore.awaitBackup(bucket, broker.address(), Shop.UNTIERED);
                // From here on, only 64 MiB or an hour would start an upload.
                ConfigResource orders = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
                shop.set(orders, "remote.copy.lag.ms", "3600000");
                shop.set(orders, "remote.copy.lag.bytes", "67108864");
                shop.backUp();
                shop.send("orders", "lost", "v");
                consumer.assign(List.of(new TopicPartition("orders", 0)));
                consumer.seekToBeginning(consumer.assignment());
                assertThat(Shop.poll(consumer, 2)).containsExactly("uploaded=v", "lost=v");
                broker.kill9();
                Folders.delete(broker.dataDir());
                broker.start();

                restore(broker.address(), SeaweedFs.url("restore"), "--yes").ok();

                assertThat(shop.send("orders", "new", "v")).isEqualTo(1 + LONG_GAP);
                assertThat(Shop.poll(consumer, 1)).containsExactly("new=v");
                assertThat(shop.read("orders")).containsExactly("uploaded=v", "new=v");
            }
        }
    }
}
