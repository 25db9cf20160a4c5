package io.mlog.systemtests.http;

import static io.mlog.systemtests.http.Web.records;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.Launch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Workers over HTTP and {@code mlog consume --share-group} with three brokers. */
@Timeout(300)
final class WorkersInClusterTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private static ClusterProcesses cluster;
    private static HttpClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        client = HttpClient.newHttpClient();
        cluster = ClusterProcesses.in(directory, 3).inJvm();
        cluster.start();
    }

    @AfterAll
    static void stop() {
        client.shutdownNow();
        cluster.close();
    }

    @Test
    void anyBrokerReceivesFromAllLeadersAndAcknowledgesForAnother() throws Exception {
        createTopic("spread", 3);
        for (int partition = 0; partition < 3; partition++) {
            web(1).post(records("spread", "input=lines&partition=" + partition), "x\n".repeat(4))
                    .expect(200);
        }
        List<JsonNode> jobs = new ArrayList<>();
        while (jobs.size() < 12) {
            List<JsonNode> some = new Worker(web(1), "spread").receive("limit=5").records();
            assertThat(some).hasSizeBetween(1, 5);
            jobs.addAll(some);
        }

        assertThat(jobs).allMatch(job -> job.path("deliveryCount").asInt() == 1);
        new Worker(web(2), "spread").send("renew", jobs).expect(200);
        new Worker(web(3), "spread").send("accept", jobs).expect(200);
        assertThat(new Worker(web(2), "spread").receive("wait=0").values()).isEmpty();
    }

    @Test
    void aConfirmedAcceptSurvivesTheLeaderAndAHeldRecordIsDeliveredAgain() throws Exception {
        createTopic("durable", 1);
        int leader = cluster.asProcess(() -> cluster.leader(1, "durable"));
        Worker worker = new Worker(web(leader % 3 + 1), "durable");
        worker.web().post(records("durable", "input=lines"), "held\naccepted").expect(200);
        List<JsonNode> jobs = worker.receive("limit=2").records();
        worker.send("accept", jobs.getLast()).expect(200);

        cluster.node(leader).kill9();
        try {
            worker.send("accept", jobs.getFirst()).expect(409);
            assertThat(worker.receive("limit=2&wait=60s").values()).containsExactly("held");
        } finally {
            restart(leader);
        }
    }

    @Test
    void theCommandContinuesAfterTheCoordinatorAndALeaderFail() throws Exception {
        createTopic("printed", 3);
        try (Child consume =
                Child.start(
                        Launch.bin(
                                "mlog",
                                "consume",
                                "printed",
                                "--share-group",
                                "printed",
                                "--from-beginning",
                                "-b",
                                cluster.addresses()))) {
            produceAndAwait(1, "before", consume);
            int coordinator =
                    cluster.asProcess(() ->
                            cluster.view()
                                    .coordinator(1, "__consumer_offsets", "printed")
                                    .orElseThrow());
            Await.until(LIMIT, "the loaded group", () -> coordinates(coordinator));
            produceAndAwait(1, "again", consume);

            cluster.node(coordinator).kill9();
            try {
                produceAndAwait(coordinator % 3 + 1, "after", consume);
                consume.signal("TERM");
                assertThat(consume.awaitExit(LIMIT)).as(consume.output()).isZero();
            } finally {
                restart(coordinator);
            }
        }
    }

    private static boolean coordinates(int node) {
        try {
            return JsonRpc.call(cluster.node(node).rpcPort(), "{\"id\":1,\"type\":\"ListGroups\"}")
                    .contains("\"printed\"");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void produceAndAwait(int node, String prefix, Child consume) throws Exception {
        for (int partition = 0; partition < 3; partition++) {
            String value = prefix + partition;
            String path = records("printed", "partition=" + partition);
            Await.until(
                    LIMIT,
                    "a write",
                    () -> web(node).post(path, value).response().statusCode() == 200);
            consume.out().awaitLine(LIMIT, value, value::equals);
        }
    }

    private static void restart(int node) throws Exception {
        cluster.inJvm().startAgain(List.of(node));
        cluster.awaitConverged();
    }

    private static void createTopic(String topic, int partitions) {
        try (AdminClient admin = AdminClient.connect(cluster.addresses())) {
            admin.createTopic(topic, partitions, 3, Map.of());
        }
        cluster.awaitConverged();
    }

    private static Web web(int node) {
        return Web.of(client, cluster.node(node).address());
    }
}
