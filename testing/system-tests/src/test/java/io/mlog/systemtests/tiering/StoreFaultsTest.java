package io.mlog.systemtests.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.admin.Inspector;
import io.mlog.admin.Volume;
import io.mlog.client.AdminClient;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.LongTest;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.SeaweedFs;
import io.mlog.systemtests.harness.SharedSeaweedFs;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.tiering.StoreProxy.Fault;
import java.io.File;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One broker with its default heap, and an S3 server that is down, slow or wrong. */
@ExtendWith(SharedSeaweedFs.class)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@LongTest
class StoreFaultsTest {
    private static final int OUTAGE_SECONDS = Scale.of(8, 600);
    private static final int CACHE_BYTES = Scale.of(16, 64) << 20;
    private static final int READERS = Scale.of(25, 100);
    private static final Map<String, Object> WOULD_SKIP =
            Map.of("auto.offset.reset", "latest", "fetch.max.wait.ms", 500);

    private static StoreProxy proxy;
    private static TestBroker broker;
    private static Admin admin;

    @BeforeAll
    static void start(SeaweedFs server, @TempDir Path directory) throws Exception {
        proxy = new StoreProxy(server.port());
        broker =
                server.configure(TestBroker.in(directory.resolve("data")), "faults")
                        .environment("MLOG_REMOTE_ENDPOINT", proxy.endpoint())
                        .flag(
                                "--remote-upload-ms",
                                "1000",
                                "--retention-check-interval-ms",
                                "100",
                                "--remote-cache-bytes",
                                Integer.toString(CACHE_BYTES));
        broker.start();
        admin = KafkaClients.admin(broker.address());
    }

    @AfterEach
    void heal() {
        proxy.set(Fault.NONE);
    }

    @AfterAll
    static void stop() throws Exception {
        if (admin != null) {
            admin.close();
        }
        for (AutoCloseable each : Arrays.asList(broker, proxy)) {
            if (each != null) {
                each.close();
            }
        }
    }

    private static TieredTopic onlyRemote(String name, int records) throws Exception {
        TieredTopic topic = TieredTopic.create(admin, name, List.of(1), Map.of());
        topic.awaitOnlyRemote(Numbered.write(broker.address(), topic, records));
        return topic;
    }

    /** The store first stalls in an upload, and is stopped after a quarter of the time. */
    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    @Tag("scaled")
    void producingContinuesDuringAnOutageAndTheBacklogDrains() throws Exception {
        TieredTopic topic = onlyRemote("outage", 300);
        try (Numbered records = new Numbered(broker.address(), topic);
                var old = Reading.consumer(broker.address(), topic, 0, WOULD_SKIP);
                var recent = Reading.consumer(broker.address(), topic, 300, WOULD_SKIP)) {
            proxy.set(Fault.STALL_IN_UPLOAD);
            Numbered.verify(recent, 300, records.write(16));
            topic.await("an upload is stalled", () -> proxy.fault() == Fault.STALL);
            for (int second = 0; second < OUTAGE_SECONDS; second++) {
                if (second == OUTAGE_SECONDS / 4) {

                    proxy.set(Fault.CUT);
                }
                long from = records.end();
                Numbered.verify(recent, from, records.write(16));
                assertThat(old.poll(Duration.ofSeconds(1))).isEmpty();
                assertThat(old.position(topic.partition())).isZero();
            }
            assertThat(topic.remoteEnd()).isEqualTo(300);
            assertThat(topic.localStart()).isEqualTo(300);

            proxy.set(Fault.NONE);
            topic.awaitOnlyRemote(records.end());
            Numbered.verify(old, 0, records.end());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CORRUPT_RECORDS", "CORRUPT_ALL"})
    void wrongBytesAreNeitherServedNorCached(Fault fault) throws Exception {
        TieredTopic topic = onlyRemote("wrong-" + fault, 100);
        double before = BrokerMetrics.of(broker, "mlog_remote_corrupt_reads");
        proxy.set(fault);
        try (var consumer =
                Reading.consumer(
                        broker.address(),
                        topic,
                        0,
                        Map.of("check.crcs", false, "auto.offset.reset", "latest"))) {
            topic.await(
                    "several downloads have failed",
                    () -> {
                        assertThat(consumer.poll(Duration.ofMillis(200))).isEmpty();
                        return BrokerMetrics.of(broker, "mlog_remote_corrupt_reads") >= before + 6;
                    });
            proxy.set(Fault.NONE);
            Numbered.verify(consumer, 0, 100);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CUT", "STALL"})
    void readersInTheBrokerReportAnErrorInsteadOfAnEmptyResult(Fault fault) throws Exception {
        TieredTopic topic = onlyRemote("unreadable-" + fault, 10);
        String records = "/v1/topics/" + topic.name() + "/records";
        String receive =
                "/v1/groups/workers-%s/topics/%s/receive?from=start".formatted(fault, topic.name());
        proxy.set(fault);

        for (HttpResponse<String> response : List.of(http("GET", records), http("POST", receive))) {
            assertThat(response.statusCode()).as(response.body()).isEqualTo(503);
            assertThat(response.body()).contains("remote store");
        }
        for (Ran search :
                List.of(
                        mlog("search", topic.name()),
                        mlog("search", topic.name(), "--oldest-first"),
                        mlog("search", topic.name(), "--since", "-1h"))) {
            assertThat(search.exit()).as(search.toString()).isOne();
            assertThat(search.err()).contains("remote store");
        }

        proxy.set(Fault.NONE);
        topic.await(
                "it can be read again", () -> http("GET", records).body().lines().count() == 10);
        assertThat(JsonRpc.number(http("POST", receive).body(), "offset")).hasValue(0);
    }

    @ParameterizedTest
    @EnumSource(names = {"CUT", "STALL"})
    void lagIsReportedWithoutTheStore(Fault fault) throws Exception {
        TieredTopic topic = onlyRemote("lagging-" + fault, 10);
        proxy.set(fault);
        admin.alterConsumerGroupOffsets(
                        topic.name(), Map.of(topic.partition(), new OffsetAndMetadata(3)))
                .all()
                .get();

        assertThat(
                        JsonRpc.number(
                                mlog("group", "lag", topic.name(), "--output", "json").ok().out(),
                                "records"))
                .hasValue(7);
        topic.await(
                "the metrics have its lag in time",
                () ->
                        BrokerMetrics.of(broker, "mlog_group_lag_seconds{group=\"" + topic.name())
                                > 0);
    }

    @Test
    void brokerDeletesRecordsAndRestartsWhileTheStoreStalls() throws Exception {
        TieredTopic topic = onlyRemote("restarted", 100);
        proxy.set(Fault.STALL_IN_UPLOAD);
        try (Numbered records = new Numbered(broker.address(), topic)) {
            records.write(100);
            topic.await("an upload is stalled", () -> proxy.fault() == Fault.STALL);
            admin.deleteRecords(Map.of(topic.partition(), RecordsToDelete.beforeOffset(50)))
                    .all()
                    .get();
            assertThat(broker.stop()).isZero();
            broker.start();
            assertThat(topic.start()).isEqualTo(50);
            Numbered.verify(broker.address(), topic, 100, records.write(100));

            proxy.set(Fault.NONE);
            topic.awaitOnlyRemote(records.end());
            Numbered.verify(broker.address(), topic, 50, records.end());
        }
    }

    @Test
    void consumeCommandWaitsForTheStore() throws Exception {
        TieredTopic topic = onlyRemote("waiting", 3);
        proxy.set(Fault.CUT);
        try (Child consume =
                Child.start(
                        Launch.bin(
                                "mlog",
                                "consume",
                                topic.name(),
                                "--until-end",
                                "--format",
                                "%o\\n",
                                "--addrs",
                                broker.address()))) {
            topic.await(
                    "the command names the cause",
                    () -> consume.err().text().contains("remote store"));
            proxy.set(Fault.NONE);
            assertThat(consume.awaitExit(TieredTopic.LIMIT)).as(consume.output()).isZero();
            assertThat(consume.out().text().lines()).containsExactly("0", "1", "2");
        }
    }

    /** If a share fetch waited for each download in turn, the client would time out first. */
    @Test
    void shareGroupGetsLocalRecordsWhileDownloadsStall() throws Exception {
        List<String> topics =
                new ArrayList<>(
                        List.of(
                                TieredTopic.with(admin, "shared-local", List.of(1), Map.of())
                                        .name()));
        for (int i = 0; i < 8; i++) {
            topics.add(onlyRemote("shared-" + i, 1).name());
        }
        TieredTopic.set(
                admin,
                new ConfigResource(ConfigResource.Type.GROUP, "mixed"),
                Map.of("share.auto.offset.reset", "earliest"));
        proxy.set(Fault.STALL);
        List<ConsumerRecord<byte[], byte[]>> received = new ArrayList<>();
        try (var producer = KafkaClients.producer(broker.address(), Map.of());
                var consumer =
                        KafkaClients.shareConsumer(broker.address(), Map.of("group.id", "mixed"))) {
            consumer.subscribe(topics);
            for (int count = 1; count <= 20 + 8; count++) {
                if (count <= 20) {
                    producer.send(new ProducerRecord<>("shared-local", new byte[1])).get();
                } else {
                    proxy.set(Fault.NONE);
                }
                while (received.size() < count) {
                    consumer.poll(Duration.ofMillis(100)).forEach(received::add);
                }
            }
        }
        assertThat(received)
                .extracting(record -> record.topic() + record.offset())
                .doesNotHaveDuplicates()
                .hasSize(28);
    }

    @Test
    void fetchWithALongWaitGetsRecordsWhenTheStoreIsBack() throws Exception {
        TieredTopic topic = onlyRemote("long-wait", 1);
        double before = BrokerMetrics.of(broker, "mlog_remote_failed_downloads");
        proxy.set(Fault.CUT);
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            // The call gives up long before the fetch does.
            Future<String> fetched =
                    thread.submit(() ->
                            JsonRpc.call(
                                    broker.rpcPort(),
                                    "{\"id\":1,\"type\":\"Fetch\",\"topic\":\"long-wait\",\"partition\":0,\"offset\":0,\"maxWaitMs\":60000}"));
            topic.await(
                    "a download has failed",
                    () -> BrokerMetrics.of(broker, "mlog_remote_failed_downloads") > before);
            proxy.set(Fault.NONE);
            assertThat(JsonRpc.number(fetched.get(), "offset")).hasValue(0);
        }
    }

    @Test
    void volumeOfALargeTopicIsEstimatedWithoutDownloadingIt() throws Exception {
        TieredTopic topic = onlyRemote("volume", 96 * Numbered.PER_MIB);
        double before = BrokerMetrics.of(broker, "mlog_remote_downloaded_bytes");
        try (AdminClient client = AdminClient.connect(broker.address())) {
            Volume volume = new Inspector(client).volume(topic.name(), 60);
            assertThat(volume.bars().stream().mapToLong(Long::longValue).sum())
                    .isEqualTo(96 * Numbered.PER_MIB);
            assertThat(volume.bars())
                    .allMatch(bar -> bar >= 0)
                    .filteredOn(bar -> bar > 0)
                    .hasSizeGreaterThan(30);
        }
        assertThat(BrokerMetrics.of(broker, "mlog_remote_downloaded_bytes") - before)
                .isLessThan(40 << 20);
    }

    /** The readers are at different places of a log that is six times the size of the cache. */
    @Test
    @Tag("scaled")
    void manyReadersOfASlowStoreStayWithinTheCacheAndTheHeap() throws Exception {
        int records = 4 * READERS * Numbered.PER_MIB;
        TieredTopic topic = onlyRemote("crowded", records);
        File cache = broker.dataDir().resolve("remote-cache").toFile();
        List<Callable<Void>> readers =
                IntStream.range(0, READERS)
                        .<Callable<Void>>mapToObj(reader ->
                                () -> {
                                    long from =
                                            (long) reader
                                                    * (records - 6 * Numbered.PER_MIB)
                                                    / READERS;
                                    Numbered.verify(
                                            broker.address(),
                                            topic,
                                            from,
                                            from + 6 * Numbered.PER_MIB);
                                    return null;
                                })
                        .toList();
        proxy.set(Fault.DELAY);
        long before = proxy.responseBytes();
        try (Repeated _ =
                        new Repeated(
                                20,
                                () -> assertThat(sizeOf(cache)).isLessThanOrEqualTo(CACHE_BYTES));
                ExecutorService threads = Executors.newFixedThreadPool(readers.size())) {
            for (Future<Void> reader : threads.invokeAll(readers)) {
                reader.get();
            }
        }
        assertThat(proxy.responseBytes() - before)
                .as("downloaded bytes, for %d MiB of records", 6 * READERS)
                .isLessThan((20L * READERS) << 20);
        assertThat(broker.output()).doesNotContain("OutOfMemoryError");
    }

    /** Only files that still exist after all were measured count, so they existed together. */
    private static long sizeOf(File directory) {
        File[] files = directory.listFiles();
        if (files == null) {
            return 0;
        }
        long[] sizes = Arrays.stream(files).mapToLong(File::length).toArray();
        return IntStream.range(0, files.length)
                .filter(i -> files[i].exists())
                .mapToLong(i -> sizes[i])
                .sum();
    }

    private static Ran mlog(String... arguments) throws Exception {
        return Commands.run(
                TieredTopic.LIMIT, Launch.bin("mlog", arguments).with("--addrs", broker.address()));
    }

    private static HttpResponse<String> http(String method, String path) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(
                    HttpRequest.newBuilder(URI.create("http://" + broker.address() + path))
                            .method(method, HttpRequest.BodyPublishers.noBody())
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }
}
