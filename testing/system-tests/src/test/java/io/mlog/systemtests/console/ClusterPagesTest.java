package io.mlog.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.AlterConfigs;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.ReassignPartitions;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.LongTest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Settings, reassignments, balancing and decommissioning on three secure brokers, as an
 * administrator and as a reader. The tests share the cluster, so the test that removes a broker
 * runs last.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(600)
@LongTest
final class ClusterPagesTest {
    private static final String STAYS = "node-3 stays in the cluster";
    private static final String DENIED = "User:alice is not allowed";
    private static final String VALUE = "Value (leave empty for the default)";

    private SecureConsole console;
    private AdminClient admin;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        console = new SecureConsole(folder);
        admin = console.admin;
    }

    @AfterAll
    void stop() throws Exception {
        if (console != null) {
            console.close();
        }
    }

    @Test
    @Order(1)
    void aSettingIsChangedForOneBrokerOrForAll() throws Exception {
        Browser browser =
                console.asAdministrator("/brokers?name=node-2")
                        .press("Change retention-ms")
                        .fill(VALUE, "172800000")
                        .see("2 days")
                        .fill(VALUE, "48h")
                        .accessible();
        browser.press("Change")
                .play("closed")
                .play("seeRow", "^retention-ms .* 2d ")
                .press("Change log-level")
                .play("choose", "Apply to", "node")
                .fill(VALUE, "loud")
                .press("Change")
                .see("'loud'");
        browser.fill(VALUE, "warn")
                .see("--node node-2 --set log-level=warn")
                .press("Change")
                .play("closed")
                .see("this broker")
                .accessible();
        awaitSetting("node-2", "log-level", "warn");
        awaitSetting("node-3", "retention-ms", "172800000");
        assertThat(setting("node-3", "log-level")).isEqualTo("info");

        browser.press("Change log-level").fill(VALUE, "");
        console.runShownCommand().ok();
        awaitSetting("node-2", "log-level", "info");

        console.asReader("/brokers?name=node-2")
                .see(DENIED)
                .miss("Decommission…")
                .miss("Change…")
                .accessible();
        console.asReader("/topics/news/partitions").play("offers");
    }

    @Test
    @Order(2)
    void replicasAreReassignedAndBalanced() throws Exception {
        change("balance", "advise");
        fill("bulk", "node-1");

        Browser browser =
                console.asAdministrator("/topics/bulk/partitions")
                        .press("Reassign replicas…")
                        .play("choose", "Change", "to")
                        .fill("Node IDs, preferred leader first", "node-9")
                        .press("Reassign")
                        .see("'node-9'")
                        .accessible();
        browser.fill("Node IDs, preferred leader first", "node-3")
                .press("Reassign")
                .play("closed")
                .see("Reassignments in progress")
                .accessible();
        browser.follow("Brokers")
                .play("seeMatch", "^ ?[1-9]\\d? %$")
                .accessible()
                .press("Cancel the reassignment of bulk-0")
                .accessible()
                .press("Cancel reassignment")
                .miss("Reassignments in progress");
        awaitReplicas("bulk", "node-1");

        change("reassignment-bytes-per-second", "100000000");
        admin.createTopic("skewed", 12, 1, Map.of());
        admin.reassign(
                new ReassignPartitions.Request(
                        "skewed",
                        OptionalInt.empty(),
                        new ReassignPartitions.Target.Nodes(List.of("node-3"))));
        Await.until(
                SecureConsole.LIMIT,
                "the end of the moves",
                () -> admin.reassignments(Optional.empty()).isEmpty());
        browser.open("/topics/skewed/partitions")
                .press("Reassign replicas…")
                .play("choose", "Change", "unpin");
        console.runShownCommand().ok();
        browser.open("/brokers")
                .see("nothing moves until you apply the plan")
                .accessible()
                .press("Apply plan…")
                .see("cluster balance")
                .accessible()
                .press("Apply")
                .see("The cluster is balanced");
    }

    @Test
    @Order(3)
    void aBrokerThatIsBeingDecommissionedCanBeKept() throws Exception {
        fill("held", "node-3");
        admin.leave("node-3", true);

        Browser browser =
                console.asAdministrator("/brokers")
                        .play("seeRow", "^node-3 .* leaving ")
                        .accessible()
                        .follow("node-3")
                        .see("Finish decommissioning…")
                        .press("Keep broker…")
                        .see("cluster leave")
                        .accessible()
                        .press("Keep broker")
                        .play("closed");

        browser.miss("Finish decommissioning…").see("Decommission…").see(STAYS).accessible();
        assertThat(admin.cancelLeave("node-3")).as("still leaving").isFalse();

        // The broker is kept elsewhere while the dialog and the command are repeating their
        // request.
        browser.play("reload")
                .press("Decommission…")
                .play("tick", "Reduce the replication factor")
                .fill("Type the node ID to confirm", "node-3")
                .press("Decommission")
                .see("Reassigning");
        try (Child command =
                console.startAsAdministrator("cluster", "leave", "node-3", "--fewer-replicas")) {
            command.out()
                    .awaitLine(
                            SecureConsole.LIMIT,
                            "the progress",
                            line -> line.contains("reassigning"));
            assertThat(admin.cancelLeave("node-3")).isTrue();

            browser.see(STAYS).accessible();
            assertThat(command.awaitExit(SecureConsole.LIMIT)).isOne();
            assertThat(command.output()).contains(STAYS);
        }
        assertThat(admin.cancelLeave("node-3")).as("still leaving").isFalse();
        change("reassignment-bytes-per-second", "100000000");
    }

    @Test
    @Order(4)
    void aBrokerIsDecommissionedOnlyWithALowerReplicationFactor() throws Exception {
        admin.createTopic("everywhere", 1, 3, Map.of());
        Browser browser = console.asAdministrator("/brokers");
        browser.follow("node-3")
                .press("Decommission…")
                .play("disabled", "Decommission")
                .fill("Type the node ID to confirm", "node-3")
                .press("Decommission")
                .see("replication factor")
                .play("seeAlert");
        browser.play("tick", "Reduce the replication factor")
                .accessible()
                .press("Decommission")
                .see("node-3 has left the cluster")
                .press("Close")
                .see("Safe to stop")
                .miss("node-3");
        assertThat(admin.describeCluster().nodes())
                .extracting(DescribeCluster.Node::id)
                .containsExactly("node-1", "node-2");
        assertThat(admin.fetch(new TopicPartition("news", 0), 1)).isPresent();
    }

    /** Creates a topic with one replica, which takes minutes to reassign. */
    private void fill(String topic, String node) throws Exception {
        admin.createTopic(topic, 1, 1, Map.of());
        admin.reassign(
                new ReassignPartitions.Request(
                        topic,
                        OptionalInt.empty(),
                        new ReassignPartitions.Target.Nodes(List.of(node))));
        awaitReplicas(topic, node);
        try (var producer = console.producer(Map.of())) {
            for (int i = 0; i < 3000; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, new byte[10_000]));
            }
        }
        change("reassignment-bytes-per-second", "200000");
    }

    private void awaitReplicas(String topic, String node) {
        Await.until(
                SecureConsole.LIMIT,
                topic + "-0 on " + node,
                () ->
                        admin.describeTopic(topic)
                                .partitions()
                                .getFirst()
                                .replicas()
                                .equals(List.of(node)));
    }

    private void change(String setting, String value) {
        admin.alterConfigs(
                new AlterConfigs.Request(
                        Optional.empty(), Optional.empty(), Map.of(setting, Optional.of(value))));
    }

    private void awaitSetting(String node, String name, String value) {
        Await.until(
                SecureConsole.LIMIT,
                name + "=" + value + " on " + node,
                () -> setting(node, name).equals(value));
    }

    private String setting(String node, String name) {
        return admin.describeSettings(node).configs().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow()
                .value()
                .orElseThrow();
    }
}
