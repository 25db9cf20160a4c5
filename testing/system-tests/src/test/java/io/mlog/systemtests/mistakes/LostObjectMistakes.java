package io.mlog.systemtests.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.tiering.Numbered;
import io.mlog.systemtests.tiering.StoreDirectory;
import io.mlog.systemtests.tiering.TieredCluster;
import io.mlog.systemtests.tiering.TieredTopic;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.ElectionType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Objects that leave the remote store while a topic still needs them. */
abstract class LostObjectMistakes {
    private static final Map<String, String> TIERED = Map.of("remote.storage.enable", "true");

    @Test
    void objectsThatALifecycleRuleDeletesAreUploadedAgainOrReported(@TempDir Path directory)
            throws Exception {
        StoreDirectory store = StoreDirectory.in(directory);
        try (BrokerProcess broker =
                        BrokerProcess.in(directory.resolve("data")).flag(store.flags());
                Admin admin = KafkaClients.admin(broker.address())) {
            broker.start();
            TieredTopic topic = TieredTopic.with(admin, "orders", List.of(1), TIERED);
            Numbered.write(broker.address(), topic, 20);
            topic.awaitUploaded();

            lose(store, topic);
            topic.set(Map.of("local.retention.ms", "1"));
            topic.awaitOnlyRemote(20);
            Numbered.verify(broker.address(), topic, 0, 20);

            lose(store, topic);
            Numbered.write(broker.address(), topic, 10);
            Why why = new Why(broker.address());
            why.run(why.await("REMOTE_OBJECT_MISSING"), "mlog topic delete-records").ok();

            why.awaitNo("REMOTE_OBJECT_MISSING");
            topic.awaitOnlyRemote(30);
            Numbered.verify(broker.address(), topic, 20, 30);
        }
    }

    @Test
    void disablingTieringKeepsTheRecordsThatANewReplicaLacks(@TempDir Path directory)
            throws Exception {
        try (TieredCluster cluster = TieredCluster.start(directory)) {
            TieredTopic topic = TieredTopic.with(cluster.admin, "orders", List.of(1, 2), TIERED);
            Numbered.write(cluster.addresses(), topic, 50);
            topic.awaitUploaded();
            cluster.reassign(topic, List.of(3, 1, 2));
            Numbered.write(cluster.addresses(), topic, 10);
            TieredTopic even = TieredTopic.with(cluster.admin, "even", List.of(1, 2), TIERED);
            Numbered.write(cluster.addresses(), even, 10);
            even.awaitUploaded();

            for (TieredTopic each : List.of(topic, even)) {
                each.set(
                        Map.of(
                                "remote.storage.enable",
                                "false",
                                "remote.log.delete.on.disable",
                                "true"));
            }
            even.await("its remote log is deleted", () -> even.remoteEnd() == 0);
            cluster.admin
                    .electLeaders(ElectionType.PREFERRED, Set.of(topic.partition()))
                    .partitions()
                    .get();
            topic.await("the new replica leads", () -> topic.localStart() == 50);

            assertThat(topic.start()).isZero();
            Numbered.verify(cluster.addresses(), topic, 0, 60);
            Numbered.verify(cluster.addresses(), even, 0, 10);

            cluster.reassign(topic, List.of(1, 2));
            topic.await("its remote log is deleted", () -> topic.remoteEnd() == 0);
            Numbered.verify(cluster.addresses(), topic, 0, 60);
        }
    }

    /** A listing fails while the collector deletes an object, and is then repeated. */
    private static void lose(StoreDirectory store, TieredTopic topic) {
        topic.await(
                "its objects are deleted",
                () -> {
                    for (Path object : store.objects(topic, "")) {
                        Files.deleteIfExists(object);
                    }
                    return true;
                });
    }
}
