package io.mlog.systemtests.http;

import static io.mlog.systemtests.http.Web.NDJSON;
import static io.mlog.systemtests.http.Web.records;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.TestBroker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The record routes with killed brokers, stalled clients and more data than the heap holds. */
@Timeout(600)
final class RecordRoutesUnderFaultsTest {
    private final HttpClient client = HttpClient.newHttpClient();

    @AfterEach
    void closeClient() {
        client.shutdownNow();
    }

    /** One follower stays connected to a surviving broker, and one resumes there. */
    @Test
    void followingSurvivesTheLeadersDeathWithoutAGap(@TempDir Path directory) throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.in(directory, 3).inJvm()) {
            cluster.start();
            try (AdminClient admin = AdminClient.connect(cluster.addresses())) {
                admin.createTopic("orders", 1, 3, Map.of());
            }
            cluster.awaitConverged();
            BrokerProcess leader =
                    cluster.node(cluster.asProcess(() -> cluster.leader(1, "orders")));
            Web survivor =
                    Web.of(client, cluster.node(cluster.leader(1, "orders") % 3 + 1).address());
            try (Web.Events staying = survivor.follow(records("orders", ""));
                    Web.Events broken =
                            Web.of(client, leader.address()).follow(records("orders", ""))) {
                produce(survivor, 0, 50);
                List<JsonNode> resumed = readUntil(broken, "29");

                leader.kill9();
                produce(survivor, 50, 100);

                try (Web.Events again =
                        survivor.follow(
                                records("orders", "from=end"), "last-event-id", broken.lastId())) {
                    resumed.addAll(readUntil(again, "99"));
                }
                List<JsonNode> stored = survivor.get(records("orders", "limit=1000")).records();
                assertThat(stored.stream().map(record -> record.path("value").asInt()).distinct())
                        .hasSize(100);
                assertThat(readUntil(staying, "99")).isEqualTo(stored);
                assertThat(resumed).isEqualTo(stored);
            }
        }
    }

    private static void produce(Web web, int from, int to) {
        for (int i = from; i < to; i++) {
            String value = String.valueOf(i);
            Await.until(
                    Duration.ofMinutes(2),
                    "record " + value,
                    () -> web.post(records("orders", ""), value).response().statusCode() == 200);
        }
    }

    private static List<JsonNode> readUntil(Web.Events events, String value) throws IOException {
        List<JsonNode> read = new ArrayList<>();
        do {
            read.add(events.next());
        } while (!read.getLast().required("value").asText().equals(value));
        return read;
    }

    @Test
    @Tag("scaled")
    void killNineLosesNothingThatWasAnsweredWith200(@TempDir Path directory) throws Exception {
        Map<Long, String> answered = new ConcurrentHashMap<>();
        AtomicInteger numbers = new AtomicInteger();
        try (BrokerProcess broker = BrokerProcess.in(directory)) {
            Web web = Web.of(client, broker.address());
            for (int round = 1; round <= Scale.of(1, 3); round++) {
                broker.start();
                int wanted = answered.size() + 300;
                try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                    for (int i = 0; i < 8; i++) {
                        var _ = threads.submit(() -> postUntilKilled(web, numbers, answered));
                    }
                    try {
                        Await.eventually(() -> answered.size() >= wanted);
                    } finally {
                        broker.kill9();
                    }
                }
            }
            broker.inJvm().start();

            Map<Long, String> stored = new HashMap<>();
            web.get(records("orders", "limit=10000"))
                    .records()
                    .forEach(record ->
                            stored.put(
                                    record.path("offset").asLong(), record.path("value").asText()));
            assertThat(stored).containsAllEntriesOf(answered);
            assertThat(answered).doesNotContainValue("offset given twice");
        }
    }

    private static boolean postUntilKilled(
            Web web, AtomicInteger numbers, Map<Long, String> answered)
            throws InterruptedException {
        try {
            while (true) {
                String value = String.valueOf(numbers.incrementAndGet());
                long offset =
                        web.post(records("orders", ""), value)
                                .expect(200)
                                .json()
                                .at("/offsets/0/offset")
                                .asLong();
                answered.merge(offset, value, (_, _) -> "offset given twice");
            }
        } catch (IOException killed) {
            return true;
        }
    }

    @Test
    @Tag("scaled")
    void stalledFollowersAndTheLargestBodiesFitASmallHeap(@TempDir Path directory)
            throws Exception {
        int followers = Scale.of(50, 1000);
        List<Socket> stalled = new ArrayList<>();
        try (BrokerProcess broker = BrokerProcess.in(directory).environment("MLOG_HEAP", "256m")) {
            broker.start();
            Web web = Web.of(client, broker.address());
            web.post(records("orders", ""), "first").expect(200);
            for (int i = 0; i < followers; i++) {
                stalled.add(stalledFollower(broker));
            }
            String largest = ("\"" + "x".repeat(80) + "\"\n").repeat(100_000);
            Callable<Web.Reply> post =
                    () -> web.post(records("orders", ""), largest, NDJSON).expect(200);

            try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                for (Future<Web.Reply> reply : threads.invokeAll(Collections.nCopies(4, post))) {
                    reply.get();
                }
            }
            Await.until(
                    Duration.ofMinutes(5),
                    "unread responses of most followers",
                    () -> usedBytes(web, "response_buffers") > 4_000 * followers);

            try (Web.Events events = web.follow(records("orders", "from=end"))) {
                web.post(records("orders", ""), "last").expect(200);
                assertThat(events.nextValue()).isEqualTo("last");
            }
            for (Socket socket : stalled) {
                socket.close();
            }
            Await.eventually(
                    "the memory is released",
                    () ->
                            usedBytes(web, "response_buffers")
                                            + usedBytes(web, "request_buffers")
                                            + usedBytes(web, "work")
                                            + usedBytes(web, "waiting_requests")
                                    < 50_000);
            assertThat(broker.process().output()).doesNotContain("ERROR");
        } finally {
            for (Socket socket : stalled) {
                socket.close();
            }
        }
    }

    @Test
    void aRecordThatIsTooLargeForTheHeapIsAnErrorAndTheNextIsReadable(@TempDir Path directory)
            throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(directory).environment("MLOG_HEAP", "256m");
                AdminClient admin = AdminClient.connect(broker.address())) {
            broker.start();
            Web web = Web.of(client, broker.address());
            admin.createTopic("large", 1, 1, Map.of("max.message.bytes", "20000000"));
            admin.produce(
                    new TopicPartition("large", 0), NewRecord.of(Bytes.of(new byte[16 << 20])));
            String largestBody = "x".repeat(8 << 20);
            web.post(records("large", ""), largestBody).expect(200);

            assertThat(web.get(records("large", "")).expect(500).body())
                    .contains("MESSAGE_TOO_LARGE");
            assertThat(web.get("/v1/topics/large/partitions/0/records/1").expect(200).body())
                    .hasSameSizeAs(largestBody);
        }
    }

    @Test
    void readersOfLargeCompressedRecordsFitASmallHeapAndDoNotFailOthers(@TempDir Path directory)
            throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(directory).environment("MLOG_HEAP", "256m")) {
            broker.start();
            Web web = Web.of(client, broker.address());
            web.post(records("small", ""), "a").expect(200);
            produceCompressed(broker, Map.of("large", 13_000_000, "huge", 24_000_000));
            List<Callable<Web.Reply>> readers = new ArrayList<>();
            for (String query : List.of("", "", "", "", "", "", "", "from=-1")) {
                readers.add(() -> whenNotBusy(web, records("large", query)).expect(200));
            }
            readers.add(() -> whenNotBusy(web, records("huge", "")).expect(500));
            readers.addAll(
                    Collections.nCopies(
                            200, () -> whenNotBusy(web, records("small", "")).expect(200)));
            Collections.shuffle(readers, new Random(1));

            try (ExecutorService threads = Executors.newFixedThreadPool(16)) {
                for (Future<Web.Reply> reply : threads.invokeAll(readers)) {
                    reply.get();
                }
            }

            assertThat(broker.process().output()).doesNotContain("ERROR", "OutOfMemory");
        }
    }

    private static Web.Reply whenNotBusy(Web web, String path) throws Exception {
        Web.Reply reply = web.get(path);
        while (reply.response().statusCode() == 503
                && reply.body().matches("(?s).*(not reading|memory).*")) {
            reply = web.get(path);
        }
        return reply;
    }

    private static void produceCompressed(TestBroker broker, Map<String, Integer> sizes)
            throws Exception {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(
                        Map.of(
                                "bootstrap.servers",
                                broker.address(),
                                "compression.type",
                                "gzip",
                                "max.request.size",
                                30_000_000),
                        new StringSerializer(),
                        new StringSerializer())) {
            for (var topic : sizes.entrySet()) {
                producer.send(new ProducerRecord<>(topic.getKey(), "x".repeat(topic.getValue())))
                        .get();
            }
        }
    }

    private static Socket stalledFollower(TestBroker broker) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(2048);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), broker.rpcPort()));
        socket.getOutputStream()
                .write(
                        "GET /v1/topics/orders/records HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\n\r\n"
                                .getBytes(US_ASCII));
        assertThat(new String(socket.getInputStream().readNBytes(12), US_ASCII))
                .isEqualTo("HTTP/1.1 200");
        return socket;
    }

    private static double usedBytes(Web web, String kind) throws Exception {
        return web.get("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("mlog_memory_used_bytes{kind=\"" + kind + "\"}"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
                .findFirst()
                .orElseThrow();
    }
}
