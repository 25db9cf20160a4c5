package io.mlog.systemtests.archives;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.TestCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The backup of a cluster that used its remote store before metadata version 13. */
final class ExistingStoreTest {
    private static final Archive ARCHIVE = new Archive("0.4.0", Scenario.STOPPED);
    private static final String FINDING = "TOPICS_NOT_BACKED_UP";
    private static final List<String> CHECKED = List.of("events", "linked", "orders", "prices");

    @TempDir private Path directory;

    @Test
    void theBackupFailsUntilEachTopicHasChosen() throws Exception {
        ARCHIVE.unpack(directory);
        List<String> records;
        try (TestCluster cluster = TestCluster.in(directory, 1);
                Clients clients = new Clients(cluster.addresses())) {
            ARCHIVE.configure(cluster.node(1), directory);
            cluster.node(1).start("--max-metadata-version=" + (MetadataLevel.TOPIC_BACKUPS - 1));
            assertBackupFails(
                    clients, "empty: events, latecomers, linked, orders, ", "finish the upgrade");
            assertThat(clients.run("cluster", "backup", "--all-topics").err())
                    .contains("needs metadata version 13");

            clients.mlog("cluster", "finish-upgrade");
            Await.eventually(() -> !findings(clients).contains("finish the upgrade"));
            assertBackupFails(clients, "empty: events, latecomers, linked, orders, ");
            assertThat(findings(clients)).contains(FINDING, "mlog cluster backup --all-topics");
            assertThat(isUploaded(clients, "events")).isFalse();

            for (String topic : List.of("events", "linked")) {
                clients.mlog("topic", "alter", topic, "--config", "remote.backup.enable=true");
            }
            // Its open transaction would hold up the backup.
            clients.mlog("topic", "alter", "payments", "--config", "remote.backup.enable=false");
            assertBackupFails(
                    clients,
                    "empty: latecomers, orders, prices, ",
                    "paused their uploads: payments.");
            assertThat(isUploaded(clients, "events")).isTrue();

            assertThat(clients.run("cluster", "backup", "--all-topics").ok().out())
                    .containsPattern("not covered.*: payments\n");
            assertThat(findings(clients)).doesNotContain(FINDING);
            records = records(clients);
        }

        try (TestBroker broker = TestBroker.in(directory.resolve("new"));
                Clients clients = new Clients(broker.address())) {
            ARCHIVE.configure(broker, directory);
            broker.start();
            clients.mlog("cluster", "restore", "--from", Archive.storeUrl(directory), "--yes");

            assertThat(records(clients)).isNotEmpty().isEqualTo(records);
            clients.mlog("cluster", "backup");
        }
    }

    private static void assertBackupFails(Clients clients, String... texts) throws Exception {
        Ran backup = clients.run("cluster", "backup");
        assertThat(backup.exit()).isOne();
        assertThat(backup.err()).contains(texts);
    }

    private static boolean isUploaded(Clients clients, String topic) throws Exception {
        return !clients.mlogJson("topic", "describe", topic).findValues("remote").isEmpty();
    }

    private static List<String> records(Clients clients) throws Exception {
        return Records.describe(clients.address, CHECKED);
    }

    private static String findings(Clients clients) throws Exception {
        return clients.mlogJson("why", "cluster").toString();
    }
}
