package io.mlog.systemtests.tiering;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.ConsumerClient;
import io.mlog.client.ConsumerConfig;
import io.mlog.client.StartAt;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.Tools;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every reader gets the same from a tiered topic as from an untiered twin. Each comparison has a
 * tiered topic of its own, so that it starts without cached chunks.
 */
@Timeout(180)
class RemoteReadersTest {
    private static final int TIERED_TOPICS = 16;
    private static final int ROUNDS = 5;
    private static final int RECORDS = 20;

    private static final Queue<TieredTopic> UNREAD = new ArrayDeque<>();
    private static TestBroker broker;
    private static Admin admin;

    private static TieredTopic twin;
    private static long firstMs;
    private static int written;
    private static List<String> committed;

    private interface Reader<T> {
        T read(TieredTopic topic) throws Exception;
    }

    @BeforeAll
    static void write(@TempDir Path directory) throws Exception {

        broker =
                TestBroker.in(directory.resolve("data")).flag(StoreDirectory.in(directory).flags());
        broker.start();
        admin = KafkaClients.admin(broker.address());
        twin = TieredTopic.with(admin, "twin", List.of(1), Map.of());
        for (int i = 0; i < TIERED_TOPICS; i++) {
            UNREAD.add(
                    TieredTopic.create(
                            admin, "tiered-" + i, List.of(1), Map.of("segment.bytes", "16384")));
        }
        List<TieredTopic> all = new ArrayList<>(UNREAD);
        all.add(twin);
        try (Twins twins = new Twins(broker.address(), all, 400)) {
            for (int round = 0; round < ROUNDS; round++) {
                twins.round(RECORDS);
                UNREAD.forEach(TieredTopic::awaitUploaded);
            }
            twins.finish(RECORDS);
            for (TieredTopic topic : UNREAD) {
                topic.awaitOnlyRemote(twins.written() - 3 * RECORDS);
                topic.set(Map.of("local.retention.ms", "-2", "local.retention.bytes", "-2"));
            }
            twins.appendOldest();
            firstMs = twins.firstMs;
            written = twins.written();
        }
        committed = Reading.lines(broker.address(), twin, 0, Reading.COMMITTED);
        assertThat(committed).hasSize(9 * RECORDS + 1).noneMatch(line -> line.contains("aborted"));
    }

    @AfterAll
    static void stop() {
        admin.close();
        broker.close();
    }

    private static <T> List<T> same(Reader<List<T>> reader) throws Exception {
        List<T> expected = reader.read(twin);
        assertThat(reader.read(UNREAD.remove())).isEqualTo(expected);
        return expected;
    }

    private static String sameText(Reader<String> reader) throws Exception {
        return same(topic -> List.of(reader.read(topic))).getFirst();
    }

    @Test
    void kafkaConsumerGetsAllRecords() throws Exception {
        assertThat(same(topic -> Reading.lines(broker.address(), topic, 0, Map.of())))
                .hasSize(written);
    }

    @Test
    void readCommittedHidesAbortedTransactionsFromAnyOffset() throws Exception {
        // One batch for each fetch, so that most responses have neither end of a transaction.
        Map<String, Object> small =
                Map.of(
                        "isolation.level",
                        "read_committed",
                        "max.partition.fetch.bytes",
                        1,
                        "fetch.max.wait.ms",
                        0);
        same(topic ->
                LongStream.iterate(written - 7, from -> from >= 0, from -> from - 43)
                        .mapToObj(from ->
                                Reading.lines(
                                        broker.address(),
                                        topic,
                                        from,
                                        from % 2 == 0 ? small : Reading.COMMITTED))
                        .toList());
    }

    @Test
    void timeLookupsFindTheSameOffsets() throws Exception {
        List<Long> offsets =
                same(topic -> {
                    List<Long> found =
                            new ArrayList<>(
                                    List.of(
                                            topic.offset(OffsetSpec.maxTimestamp()),
                                            topic.start()));
                    for (long ms = 10L * written + 600; ms >= 0; ms -= 37) {
                        found.add(topic.offset(OffsetSpec.forTimestamp(firstMs + ms)));
                    }
                    return found;
                });
        assertThat(offsets).contains(-1L, 0L);
    }

    @Test
    void javaClientGetsCommittedRecords() throws Exception {
        same(topic -> {
            List<String> lines = new ArrayList<>();
            try (ConsumerClient consumer =
                    ConsumerClient.connect(
                            ConsumerConfig.builder()
                                    .addresses(broker.address())
                                    .topic(topic.name())
                                    .start(new StartAt.Beginning())
                                    .maxWait(Duration.ofMillis(1))
                                    .build())) {
                while (lines.size() < committed.size()) {
                    consumer.poll(Duration.ofMillis(100))
                            .forEach(record -> lines.add(record.offset() + " " + record.value()));
                }
            }
            return lines;
        });
    }

    @Test
    void consumeCommandPrintsCommittedRecords() throws Exception {
        assertThat(same(topic -> mlog("consume", topic.name(), "--until-end", "--output", "json")))
                .hasSameSizeAs(committed);
    }

    @Test
    void searchFindsTheNewestFirst() throws Exception {
        assertThat(same(topic -> mlog("search", topic.name(), "--max", "1000", "--output", "json")))
                .hasSameSizeAs(committed);
    }

    @Test
    void searchFindsTheOldestFirstSinceATime() throws Exception {
        String since = Instant.ofEpochMilli(firstMs + 900).toString();
        assertThat(
                        same(topic ->
                                mlog(
                                        "search",
                                        topic.name(),
                                        "--oldest-first",
                                        "--since",
                                        since,
                                        "--max",
                                        "1000",
                                        "--output",
                                        "json")))
                .hasSizeBetween(RECORDS, committed.size() - 1);
    }

    @Test
    void consoleShowsTheRecordAfterAnAbortedOne() throws Exception {
        assertThat(sameText(topic -> get("/api/record?partition=0&offset=0&topic=" + topic.name())))
                .contains("kept-" + RECORDS);
    }

    @Test
    void consoleShowsTheSameVolume() throws Exception {
        assertThat(sameText(topic -> get("/api/volume?topic=" + topic.name())))
                .contains("\"missing\":0");
    }

    @Test
    void httpReturnsCommittedRecords() throws Exception {
        assertThat(
                        sameText(topic -> get("/v1/topics/" + topic.name() + "/records?limit=1000"))
                                .lines())
                .hasSameSizeAs(committed);
    }

    @Test
    void httpReturnsTheLastRecords() throws Exception {
        assertThat(
                        sameText(topic ->
                                        get(
                                                "/v1/topics/"
                                                        + topic.name()
                                                        + "/records?from=-150&limit=1000"))
                                .lines())
                .hasSize(150);
    }

    @Test
    void shareGroupGetsCommittedRecords() throws Exception {
        assertThat(
                        same(topic -> {
                            TieredTopic.set(
                                    admin,
                                    new ConfigResource(
                                            ConfigResource.Type.GROUP, "share-" + topic.name()),
                                    Map.of(
                                            "share.auto.offset.reset",
                                            "earliest",
                                            "share.isolation.level",
                                            "read_committed"));
                            List<String> lines = new ArrayList<>();
                            try (var consumer =
                                    KafkaClients.shareConsumer(
                                            broker.address(),
                                            Map.of(
                                                    "group.id",
                                                    "share-" + topic.name(),
                                                    "fetch.max.wait.ms",
                                                    50))) {
                                consumer.subscribe(List.of(topic.name()));
                                while (lines.size() < committed.size()) {
                                    consumer.poll(Duration.ofMillis(100))
                                            .forEach(record -> lines.add(Reading.line(record)));
                                }
                            }
                            return lines;
                        }))
                .isEqualTo(committed);
    }

    @Test
    void httpWorkerThatDoesNotWaitGetsTheFirstCommittedRecord() throws Exception {
        assertThat(
                        sameText(topic -> {
                            URI receive =
                                    URI.create(
                                            "http://%s/v1/groups/http-%s/topics/%2$s/receive?from=start"
                                                    .formatted(broker.address(), topic.name()));
                            try (HttpClient http = HttpClient.newHttpClient()) {
                                String body =
                                        http.send(
                                                        HttpRequest.newBuilder(receive)
                                                                .POST(
                                                                        HttpRequest.BodyPublishers
                                                                                .noBody())
                                                                .build(),
                                                        HttpResponse.BodyHandlers.ofString(UTF_8))
                                                .body();
                                return JsonRpc.text(body, "key");
                            }
                        }))
                .isEqualTo("kept-20");
    }

    @Test
    void lagHasTheTimeOfTheNextCommittedRecord() throws Exception {
        assertThat(
                        sameText(topic ->
                                JsonRpc.call(
                                                broker.rpcPort(),
                                                "{\"id\":1,\"type\":\"DescribeLag\",\"offsets\":[{\"topic\":\"%s\",\"partition\":0,\"offset\":3}]}"
                                                        .formatted(topic.name()))
                                        .replace(topic.name(), "")))
                .contains(committed.getFirst().split(" ", -1)[1]);
    }

    @Test
    void groupIsResetToATime() throws Exception {
        assertThat(
                        same(topic -> {
                            String group = "reset-" + topic.name();
                            admin.alterConsumerGroupOffsets(
                                            group,
                                            Map.of(
                                                    topic.partition(),
                                                    new OffsetAndMetadata(written)))
                                    .all()
                                    .get();
                            mlog(
                                    "group",
                                    "seek",
                                    group,
                                    "--at",
                                    Instant.ofEpochMilli(firstMs + 900).toString());
                            return admin
                                    .listConsumerGroupOffsets(group)
                                    .partitionsToOffsetAndMetadata()
                                    .get()
                                    .values()
                                    .stream()
                                    .map(OffsetAndMetadata::offset)
                                    .toList();
                        }))
                .singleElement()
                .matches(offset -> offset > 0 && offset < 100);
    }

    @Test
    void librdkafkaGetsCommittedRecords() throws Exception {
        Tools.requireOrSkip("kcat");
        assertThat(
                        same(topic ->
                                run(
                                        Launch.of(
                                                "kcat",
                                                "-C",
                                                "-b",
                                                broker.address(),
                                                "-t",
                                                topic.name(),
                                                "-o",
                                                "beginning",
                                                "-e",
                                                "-q",
                                                "-X",
                                                "isolation.level=read_committed",
                                                "-X",
                                                "check.crcs=true",
                                                "-X",
                                                "fetch.wait.max.ms=10",
                                                "-f",
                                                "%o %T %k %s\\n"))))
                .hasSameSizeAs(committed);
    }

    private static List<String> mlog(String... arguments) throws Exception {
        return run(Launch.bin("mlog", arguments).with("--addrs", broker.address()));
    }

    private static List<String> run(Launch launch) throws Exception {
        return Commands.run(TieredTopic.LIMIT, launch).ok().out().lines().toList();
    }

    private static String get(String path) throws Exception {
        HttpResponse<String> response = broker.http(path);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }
}
