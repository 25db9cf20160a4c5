package io.mlog.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.admin.Inspector;
import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.NewRecord;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two of three brokers have failed, and no list says that there is nothing. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class OutageListsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private TestCluster cluster;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        cluster = TestCluster.in(directory, 3, node -> node > 1);
        cluster.start();
        try (AdminClient admin = AdminClient.connect(cluster.node(1).address());
                var producer =
                        KafkaClients.producer(
                                cluster.addresses(), Map.of("transactional.id", "till"))) {
            producer.initTransactions();
            admin.createTopic("orders", 3, 3, Map.of());
            admin.produce(new TopicPartition("orders", 0), NewRecord.of("first"));
            String elsewhere =
                    IntStream.range(0, 50)
                            .mapToObj(number -> "billing-" + number)
                            .filter(group -> keepIfElsewhere(admin, group))
                            .findFirst()
                            .orElseThrow();
            assertThat(mlog("group lag").ok().out()).contains(elsewhere);
            Path schema = Files.writeString(directory.resolve("order.avsc"), "\"string\"");
            mlog("schema register orders-value " + schema).ok();
            cluster.process(2).kill9();
            cluster.process(3).kill9();
            Await.until(
                    LIMIT,
                    "two failed brokers",
                    () ->
                            admin.describeCluster().nodes().stream()
                                            .filter(node -> node.state().equals("failed"))
                                            .count()
                                    == 2);
        }
    }

    /** Creates a group, and deletes it again if the surviving broker coordinates it. */
    private static boolean keepIfElsewhere(AdminClient admin, String group) {
        admin.commitOffset(group, new TopicPartition("orders", 0), 0);
        boolean here = new Inspector(admin).lag(group).group().coordinatorNodeId().equals("node-1");
        if (here) {
            admin.deleteGroup(group);
        }
        return !here;
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"group list", "group lag", "queue list", "transaction list"})
    void aCommandFailsInsteadOfPrintingAnEmptyList(String command) throws Exception {
        Ran ran = mlog(command + " --timeout 2s");

        assertThat(ran.out()).isEmpty();
        assertThat(ran.err()).containsAnyOf("unknown", "no leader", "no coordinator");
        assertThat(ran.exit()).isEqualTo(1);
    }

    @Test
    void theClientsAndSchemasAreNotReportedAsNone() throws Exception {
        Ran clients = mlog("clients --topic nowhere");
        assertThat(clients.out()).isEmpty();
        assertThat(clients.err()).contains("are unknown, because");

        Ran schemas = mlog("schema list --timeout 2s");
        assertThat(schemas.exit() == 1 || schemas.out().contains("orders-value"))
                .as("%s", schemas)
                .isTrue();
    }

    @Test
    void thePagesSayWhatIsUnknown() throws Exception {
        String groups = "The groups of node-2, node-3 are unknown";
        try (Browser browser = new Browser()) {
            browser.visit("http://" + cluster.node(1).address() + "/")
                    .see(groups)
                    .see("at least 0 consumer groups")
                    .miss("No consumer groups yet")
                    .accessible();
            for (String page :
                    List.of("/groups", "/groups?sort=members", "/topics/orders/partitions")) {
                browser.open(page).see(groups).miss("No consumer group");
            }
            browser.open("/topics").play("seeRow", "^orders .* [01]\\+ ").accessible();
            for (String page :
                    List.of("/console/transactions", "/console/transactions?topic=orders")) {
                browser.open(page).see("may be incomplete").miss("No open transactions");
            }
            for (String page :
                    List.of("/console/clients?user=nobody", "/topics/orders/producers")) {
                browser.open(page).see("are unknown, because").miss("No client");
            }
            browser.open("/topics?deleted=1").see("did not respond").miss("nothing to restore");
            browser.open("/console/security/denials")
                    .see("denials are unknown")
                    .miss("No operation has been denied")
                    .follow("Certificates")
                    .see("certificates are unknown")
                    .miss("do not use TLS");
        }
    }

    private Ran mlog(String line) throws Exception {
        return Commands.run(
                LIMIT,
                Launch.bin("mlog", line.split(" ", -1)).with("--addrs", cluster.node(1).address()));
    }
}
