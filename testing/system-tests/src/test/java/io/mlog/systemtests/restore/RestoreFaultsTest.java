package io.mlog.systemtests.restore;

import static io.mlog.systemtests.restore.BackupStore.restore;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.tiering.StoreDirectory;
import io.mlog.tiering.backup.Backup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restores that are rejected, interrupted or repeated. Each has its own copy of one backup. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class RestoreFaultsTest {
    @TempDir static Path shared;
    private static String source = "";
    private static String ordersId = "";
    private static String visitsId = "";

    @TempDir Path directory;
    private BackupStore store;
    private BrokerProcess broker;

    /** The many topics need a command of their own, which comes before that of the others. */
    @BeforeAll
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    static void loseTheSource() throws Exception {
        BackupStore original = BackupStore.in(shared);
        try (BrokerProcess lost = original.configure(BrokerProcess.in(shared.resolve("lost")))) {
            lost.start();
            try (Shop shop = new Shop(lost.address())) {
                for (int i = 0; i < 50; i++) {
                    shop.mlog.createTopic("a" + i, 1, 1, Shop.TIERED);
                }
                try (var early =
                        KafkaClients.producer(
                                lost.address(), Map.of("transactional.id", "early"))) {
                    early.initTransactions();
                    for (String topic : List.of("a1", "a10")) {
                        early.beginTransaction();
                        early.send(new ProducerRecord<>(topic, new byte[1])).get();
                        early.commitTransaction();
                    }
                }
                shop.fill((short) 1);
                ordersId = shop.topicId("orders");
                shop.kafka
                        .createTopics(
                                List.of(new NewTopic("visits", 2, (short) 1).configs(Shop.TIERED)))
                        .all()
                        .get();
                shop.send("visits", 0, "lost", "v");
                shop.send("visits", 1, "intact", "v");
                visitsId = shop.topicId("visits");
                source = original.awaitBackup(lost.address(), Shop.UNTIERED);
                shop.mlog.createTopic("late");
                original.awaitBackup(lost.address(), Shop.UNTIERED);
                lost.kill9();
            }
        }
    }

    @BeforeEach
    void copyTheStore() throws Exception {
        store = new BackupStore(directory.resolve("store"));
        Folders.copy(shared.resolve("store"), store.root());
        broker = store.configure(BrokerProcess.in(directory.resolve("new")).inJvm());
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void anInterruptedRestoreRejectsWritesAndContinuesAfterAKill() throws Exception {
        broker.asProcess().start();
        Path orders = store.root().resolve(source).resolve("logs").resolve(ordersId);
        Path hidden = Files.move(orders, directory.resolve("hidden"));

        Ran failed = restore(broker.address(), store.url(), "--yes");

        assertThat(failed.exit()).isEqualTo(1);
        assertThat(failed.err())
                .contains("orders-0 cannot be restored", "--without-records orders:0 ");
        broker.kill9();
        broker.inJvm().start();
        try (Shop shop = new Shop(broker.address())) {
            assertThat(shop.kafka.listTopics().names().get())
                    .contains("a0")
                    .doesNotContain("orders");
            assertClosedToWrites(shop);

            Files.move(hidden, orders);
            Ran resumed = restore(broker.address(), store.url(), "--yes").ok();
            assertThat(resumed.out()).contains("the unfinished restore uses");
            assertThat(resumed.err()).contains("may have come back in part: a10-0 has them");
            assertThat(restore(broker.address(), store.url(), "--yes").ok().err())
                    .as("the warning after a lost response")
                    .contains("a10-0 has them");

            assertThat(broker.http("/ready").body()).doesNotContain("restore");
            assertThat(shop.send("a0", "k", "v")).isEqualTo(Shop.GAP);
            shop.verifyRestored();
            shop.verifyContinues();
        }
    }

    private void assertClosedToWrites(Shop shop) throws Exception {
        assertThat(broker.http("/ready").body()).contains("'mlog cluster restore' was interrupted");
        assertThatThrownBy(() ->
                        shop.kafka
                                .createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                                .all()
                                .get())
                .hasCauseInstanceOf(RetriableException.class)
                .hasMessageContaining("being restored");
        assertThat(call("\"Produce\",\"topic\":\"a0\",\"value\":\"dg==\""))
                .contains("NOT_LEADER", "being restored");
        assertThat(
                        call(
                                "\"CommitOffset\",\"consumerId\":\"billing\",\"topic\":\"a0\",\"offset\":1"))
                .contains("COORDINATOR_NOT_AVAILABLE", "being restored");
    }

    private String call(String request) throws Exception {
        return JsonRpc.call(broker.rpcPort(), "{\"id\":1,\"type\":" + request + "}");
    }

    @Test
    void corruptBackupsAreSkippedAndLostRecordsCanBeLeftOut() throws Exception {
        Backup newest = store.backups(source).getLast();
        Path file = store.root().resolve(newest.key());
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
        Folders.delete(store.root().resolve(source).resolve("logs").resolve(ordersId));
        broker.start();

        Ran ran =
                restore(broker.address(), store.url(), "--yes", "--without-records", "orders").ok();

        assertThat(ran.err()).contains(newest.key() + ", is corrupt");
        assertThat(ran.out()).contains("left out: comes back empty");
        try (Shop shop = new Shop(broker.address())) {
            assertThat(shop.read("orders")).isEmpty();
            assertThat(shop.send("orders", "k", "v")).isEqualTo(10 + Shop.GAP);
            assertThat(shop.read("payments")).containsExactly("committed=v");
        }
    }

    @Test
    void oneLostPartitionIsLeftOutAndATakeOverKeepsTheOthers() throws Exception {
        for (Path manifest : store.files(source, visitsId + "/0/")) {
            if (manifest.toString().endsWith(".manifest")) {
                Files.delete(manifest);
            }
        }
        broker.flag("--remote-delete-delay-ms", "500").start();
        assertRejected("add --without-records visits:0 if", store.url());
        assertRejected("write visits:0", store.url(), "--without-records", "visits-0");

        Ran ran =
                restore(
                                broker.address(),
                                store.url(),
                                "--yes",
                                "--take-over",
                                "--without-records",
                                "visits:0")
                        .ok();

        assertThat(ran.out())
                .containsPattern("visits +2 .* ago; partitions left out: 0\n")
                .contains("mlog group seek GROUP --topic visits --partition 0 --start");
        try (Shop shop = new Shop(broker.address())) {
            shop.mlog.releaseClaim(source);
        }
        Await.until(
                BackupStore.LIMIT,
                "the remaining objects of the lost partition are deleted",
                () -> store.files(source, visitsId + "/0/").isEmpty());
        try (Shop shop = new Shop(broker.address())) {
            assertThat(shop.read("visits", 1)).containsExactly("intact=v");
            assertThat(shop.read("visits", 0)).isEmpty();
            assertThat(shop.send("visits", 0, "new", "v")).isEqualTo(1 + Shop.GAP);
        }
    }

    @Test
    void aWrongKeyAnotherStoreAndAUsedClusterChangeNothing() throws Exception {
        broker.environment("MLOG_CLUSTER_KEY", "the-key-of-another-cluster").start();
        try (Shop shop = new Shop(broker.address())) {
            assertRejected("add the source's key to cluster-key", store.url());
            assertRejected("the brokers use the remote store " + store.url(), "s3://elsewhere");
            assertRejected("has no backup of cluster unknown", store.url() + "/unknown");
            shop.mlog.createTopic("mine");
            assertRejected("this cluster has 1 topic (mine)", store.url(), "--without-users");
            assertThat(shop.kafka.listTopics().names().get()).containsExactly("mine");
            assertThat(shop.mlog.listAcls().acls()).isEmpty();

            // The registry's topic does not count while it has no records.
            shop.mlog.deleteTopic("mine");
            shop.mlog.createTopic("_schemas", 1, 1, Map.of("cleanup.policy", "compact"));
            assertThat(
                            restore(broker.address(), store.url(), "--yes", "--without-users")
                                    .ok()
                                    .err())
                    .contains("1 user must be created again");
            assertThat(shop.mlog.listUsers()).isEmpty();
            assertThat(shop.mlog.listAcls().acls()).hasSize(1);
        }
    }

    private void assertRejected(String message, String from, String... flags) throws Exception {
        String[] confirmed = Arrays.copyOf(flags, flags.length + 1);
        confirmed[flags.length] = "--yes";
        Ran ran = restore(broker.address(), from, confirmed);
        assertThat(ran.err()).contains(message);
        assertThat(ran.exit()).isEqualTo(1);
    }

    @Test
    void aRestoredClusterCanBeRestoredAgainAndThenDeletesTheObjectsOfBoth() throws Exception {
        broker.asProcess().start();
        restore(broker.address(), store.url(), "--yes", "--take-over").ok();
        String second;
        try (Shop shop = new Shop(broker.address())) {
            shop.send("orders", "second", "v");
            // The offsets of a topic that came back empty stay used when its tiering ends.
            ConfigResource scratch = new ConfigResource(ConfigResource.Type.TOPIC, "scratch");
            shop.set(scratch, "remote.storage.enable", "true");
            shop.set(scratch, "remote.log.delete.on.disable", "true");
            shop.set(scratch, "remote.storage.enable", "false");
            shop.mlog.createTopic("later"); // The awaited backup is then newer than that change.
            second = store.awaitBackup(broker.address(), Shop.UNTIERED);
        }
        broker.kill9();

        try (TestBroker third = store.configure(TestBroker.in(directory.resolve("third")))) {
            third.flag("--remote-delete-delay-ms", "500").start();
            assertThat(restore(third.address(), store.url()).err())
                    .contains(
                            "backups of 2 clusters",
                            source + " (newest",
                            "restored from " + source);
            restore(third.address(), store.url() + "/" + second, "--yes").ok();
            restore(third.address(), store.url(), "--yes", "--take-over").ok();
            Await.until(
                    BackupStore.LIMIT,
                    "the backups of both are deleted",
                    () -> store.backups(source).isEmpty() && store.backups(second).isEmpty());
            try (Shop shop = new Shop(third.address())) {
                assertThat(shop.read("orders")).hasSize(9).endsWith("o9=v", "second=v");
                assertThat(shop.send("orders", "third", "v")).isEqualTo(11 + 2 * Shop.GAP);
                assertThat(shop.send("scratch", "third", "v")).isEqualTo(2_000_000_000_000L);
                assertThat(shop.register("prices-value", "long")).contains("\"id\":2000002");
                assertThat(shop.read("prices")).endsWith("tea=null");

                shop.mlog.deleteTopic("orders");
                StoreDirectory.discard(third.address(), "orders");
                Await.until(
                        BackupStore.LIMIT,
                        "the objects of the deleted topic are deleted",
                        () ->
                                store.files(source, ordersId).isEmpty()
                                        && store.files(second, ordersId).isEmpty());
                assertThat(shop.read("payments")).containsExactly("committed=v");
            }
        }
    }
}
