package io.mlog.systemtests.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.LongTest;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two of three voters create a topic, and one of them forgets it while the other is offline. */
@Timeout(200)
@LongTest
class LostMetadataTest {
    @TempDir private Path directory;

    @Test
    void aTopicSurvivesAVoterWhoseMetadataLogLostItsEnd() throws Exception {
        try (TestCluster cluster = TestCluster.in(directory, 3)) {
            cluster.start();
            cluster.node(3).stop();
            fillATopicAndStop(cluster);
            truncateBefore("orders", cluster.node(2));

            FutureTask<Boolean> first =
                    new FutureTask<>(() -> {
                        cluster.startAgain(List.of(2, 3));
                        return true;
                    });
            Thread.ofPlatform().start(first);
            Await.until(
                    Duration.ofSeconds(60),
                    "node-3 explains why it waits",
                    () -> cluster.node(3).http("/ready").body().contains("applies to node-2"));
            assertThat(cluster.node(3).http("/ready").body()).contains("mlog cluster recover");
            cluster.node(1).start();
            first.get();

            new Workload(cluster.node(3).address()).assertHas("orders", 30);
        }
    }

    @Test
    void aBrokerThatWasOverruledKeepsItsRecordsAndNamesTheTopic() throws Exception {
        try (TestCluster cluster = TestCluster.in(directory, 3)) {
            cluster.start();
            TestBroker reverted = cluster.node(2);
            Path snapshot = directory.resolve("snapshot");
            reverted.stop();
            Folders.copy(reverted.dataDir(), snapshot);
            cluster.node(3).stop();
            reverted.start();
            fillATopicAndStop(cluster);
            Folders.delete(reverted.dataDir());
            Files.move(snapshot, reverted.dataDir());
            cluster.startAgain(List.of(2, 3));

            cluster.node(1).start();

            Why why = new Why(cluster.node(1).address());
            assertThat(why.await("RECORDS_LOST").sentence())
                    .contains("overruled", "missing topics: orders");
            assertThat(why.await("DATA_SET_ASIDE").sentence())
                    .contains("orders-0.unknown.", "raft.overruled.", "mlog topic undelete orders")
                    .doesNotContain("rm ");
        }
    }

    private static void fillATopicAndStop(TestCluster cluster) throws Exception {
        try (Admin admin = KafkaClients.admin(cluster.node(1).address())) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 2))).all().get();
        }
        new Workload(cluster.node(1).address()).write("orders", 0, 30);
        cluster.node(2).stop();
        cluster.node(1).stop();
    }

    /** Also deletes the snapshots, which only a clean stop has taken. */
    private static void truncateBefore(String topic, TestBroker broker) throws IOException {
        for (Path file : Folders.files(broker.dataDir().resolve("raft"))) {
            byte[] bytes = Files.readAllBytes(file);
            int position = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(topic);
            if (file.getFileName().toString().startsWith("snapshot.")) {
                Files.delete(file);
            } else if (position >= 0) {
                Files.write(file, Arrays.copyOf(bytes, position));
            }
        }
    }
}
