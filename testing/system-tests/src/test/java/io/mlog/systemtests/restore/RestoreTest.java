package io.mlog.systemtests.restore;

import static io.mlog.systemtests.restore.BackupStore.restore;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicPartition;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A single broker loses its disk, and a new one is restored from a directory store. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class RestoreTest {

    @Test
    void aNewBrokerGetsTheStateOfTheLostOneAndLeavesItsObjectsUnchanged(@TempDir Path directory)
            throws Exception {
        BackupStore store = BackupStore.in(directory);
        String source;
        try (BrokerProcess lost = store.configure(BrokerProcess.in(directory.resolve("lost")))) {
            lost.start();
            try (Shop shop = new Shop(lost.address())) {
                shop.fill((short) 1);
                source = store.awaitBackup(lost.address(), Shop.UNTIERED);
                lost.kill9();
            }
        }
        Map<Path, String> before = store.contents(source);

        try (TestBroker broker = store.configure(TestBroker.in(directory.resolve("new")))) {
            broker.flag("--remote-delete-delay-ms", "200").start();
            try (Shop shop = new Shop(broker.address())) {
                // Early clients get the producer IDs of the source, and an own __consumer_offsets.
                assertThat(
                                shop.kafka
                                        .listConsumerGroupOffsets("billing")
                                        .partitionsToOffsetAndMetadata()
                                        .get())
                        .isEmpty();

                Ran unconfirmed = restore(broker.address(), store.url() + "/");
                assertThat(unconfirmed.exit()).isEqualTo(1);
                assertThat(unconfirmed.err()).contains("nothing was changed: add --yes");
                assertThat(unconfirmed.out())
                        .containsPattern(
                                "backup \\d+ of cluster " + source + ", written .* m?s ago")
                        .containsPattern("orders +2 .* m?s ago")
                        .containsPattern("scratch +1 +- +not backed up: comes back empty");
                assertThat(shop.kafka.listTopics().names().get()).isEmpty();

                assertThat(restore(broker.address(), store.url(), "--yes").ok().out())
                        .containsPattern("restored: (\\d+) of \\1 partitions served")
                        .contains("mlog group seek GROUP --topic scratch --start");
                assertThat(shop.mlog.committedOffset("billing", new TopicPartition("orders", 0)))
                        .hasValue(7);
                shop.verifyRestored();
                shop.verifyContinues();
            }
        }
        assertThat(store.contents(source)).isEqualTo(before);
        assertThat(dump(store, source))
                .contains(
                        "remote manifest",
                        "remote data",
                        "footer",
                        "chunk",
                        "cluster backup",
                        "encryptedBytes",
                        "orders")
                .doesNotContain("storedKey");
    }

    private static String dump(BackupStore store, String cluster) throws Exception {
        List<String> files =
                List.of(
                        store.files(cluster, ".manifest").getLast().toString(),
                        store.files(cluster, ".data").getLast().toString(),
                        store.files(cluster, ".image").getLast().toString());
        return Commands.run(
                        BackupStore.LIMIT,
                        Launch.bin("mlog", "dump").with(files.toArray(String[]::new)))
                .ok()
                .out();
    }
}
