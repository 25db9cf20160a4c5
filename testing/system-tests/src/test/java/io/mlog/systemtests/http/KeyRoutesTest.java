package io.mlog.systemtests.http;

import static io.mlog.systemtests.http.Web.records;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.client.KeyClient;
import io.mlog.model.KeyPartitioner;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reads and writes by key over HTTP and with the commands. Each test has its own topic. */
@Timeout(120)
final class KeyRoutesTest {
    private static final Map<String, String> KEYED =
            Map.of(
                    "key.partitioner", "murmur2",
                    "key.index", "true",
                    "key.conditions", "true",
                    "deduplication.window.ms", "3600000",
                    "message.timestamp.type", "LogAppendTime");

    private static TestBroker broker;

    private final String address = broker.address();
    @AutoClose private final AdminClient admin = AdminClient.connect(address);
    @AutoClose private final HttpClient http = HttpClient.newHttpClient();
    private final Web web = Web.of(http, address);
    @TempDir private Path directory;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = TestBroker.in(data);
        broker.start();
    }

    @AfterAll
    static void stop() {
        try (TestBroker stopped = broker) {
            assertThat(stopped.output()).doesNotContain("ERROR");
        }
    }

    @Test
    void aKeyIsCreatedChangedAndDeletedUnderItsEntityTag() throws Exception {
        String ann = keyed("etags") + "ann";
        assertThat(web.get(ann).expect(404).body()).contains("RESOURCE_NOT_FOUND");
        web.send("PUT", ann, "x", "If-Match", "*").expect(412);
        String first = web.send("PUT", ann, "1", "If-None-Match", "*").expect(201).header("ETag");
        web.send("PUT", ann, "x", "If-None-Match", "*").expect(412);

        String second = web.send("PUT", ann, "22", "If-Match", first).expect(200).header("ETag");
        web.send("PUT", ann, "x", "If-Match", first).expect(412);
        web.send("DELETE", ann, "", "If-Match", "W/" + second).expect(412);
        web.get(ann, "If-Match", first).expect(412);
        Web.Reply value = web.get(ann, "If-None-Match", first).expect(200);
        assertThat(List.of(value.body(), value.header("ETag"))).containsExactly("22", second);
        assertThat(web.send("HEAD", ann, "").expect(200).header("Content-Length")).isEqualTo("2");
        Web.Reply same = web.get(ann, "If-None-Match", "\"x\", W/" + second).expect(304);
        assertThat(same.header("ETag")).isEqualTo(second);
        assertThat(same.response().headers().firstValue("Content-Length")).isEmpty();

        web.send("DELETE", ann, "", "If-Match", first, "If-Match", second).expect(200);
        web.get(ann).expect(404);
        web.send("PUT", ann, "", "If-None-Match", "*").expect(201);
        assertThat(web.get(ann).expect(200).body()).isEmpty();
        assertThat(web.get(records("etags", "key=ann")).values())
                .containsExactly("1", "22", "null", "");
    }

    @Test
    void anIdempotencyKeyStoresOneRecordOnce() throws Exception {
        String ann = keyed("once") + "ann";
        String[] id = {"Idempotency-Key", "\"p-1\""};
        String stored = web.post(records("once", "key=ann"), "paid", id).expect(200).body();

        assertThat(web.post(records("once", "key=ann"), "paid", id).expect(200).body())
                .isEqualTo(stored.replace("}]", ",\"duplicate\":true}]"));
        assertThat(web.send("PUT", ann, "paid", id).expect(200).header("ETag")).isEqualTo("\"0\"");
        web.send("PUT", ann, "refunded", id).expect(422);
        web.post(records("once", ""), "paid", id).expect(400);
        web.post(records("once", "key=ann&input=lines"), "a\nb", "Idempotency-Key", "p-2")
                .expect(400);
        assertThat(web.get(records("once", "")).values()).containsExactly("paid");
    }

    @Test
    void everyKeyHasAPathAndNoValueBecomesAPage() throws Exception {
        String keys = keyed("odd-keys");
        Map<String, Bytes> byPath = new HashMap<>();
        for (String plain : List.of("a/b", "a//b/", "/", "a+b", "a.b", "...", "a;b=c", "")) {
            byPath.put(plain, Bytes.utf8(plain));
        }
        byPath.put("c%2Fd%20%3F%25%C3%A9", Bytes.utf8("c/d ?%é"));
        byPath.put("%00%FF", Bytes.of(HexFormat.of().parseHex("00ff")));
        byPath.put("?key-hex=2e2e", Bytes.utf8(".."));
        try (KeyClient client = KeyClient.connect(address)) {
            for (var key : byPath.entrySet()) {
                String page = "<script>" + key.getKey() + "</script>";
                web.send("PUT", keys + key.getKey(), page, "content-type", "text/html").expect(200);

                assertThat(client.latest("odd-keys", key.getValue()).map(it -> it.value()))
                        .contains(Bytes.utf8(page));
                Web.Reply read = web.get(keys + key.getKey(), "accept", "text/html").expect(200);
                assertThat(read.body()).isEqualTo(page);
                assertThat(read.header("Content-Type")).isEqualTo("text/plain; charset=utf-8");
                assertThat(read.header("X-Content-Type-Options")).isEqualTo("nosniff");
            }
            assertThat(client.currentValues("odd-keys").map(record -> record.key()))
                    .containsExactlyInAnyOrderElementsOf(byPath.values());
        }
    }

    @Test
    void aValueIsEncodedAndDecodedWithItsSchemaOnRequest() throws Exception {
        String ann = keyed("typed-keys") + "ann";
        admin.schemas()
                .call(
                        "POST",
                        "/subjects/typed-keys-value/versions",
                        "{\"schema\":\"\\\"int\\\"\"}");
        web.send("PUT", ann + "?schema=latest", "5").expect(200);

        assertThat(web.get(ann).expect(200).header("Content-Type"))
                .isEqualTo("application/octet-stream");
        assertThat(web.get(ann + "?decode").expect(200).body()).isEqualTo("5");
        assertThat(mlog("", "get", "typed-keys", "ann", "--decode").ok().out()).isEqualTo("5\n");
    }

    @Test
    void aTopicWithMisplacedRecordsIsReadOnlyByPartitionOrBySearch() throws Exception {
        String ann = "/v1/topics/misplaced-keys/keys/ann";
        web.send("PUT", ann, "x").expect(404);
        admin.createTopic("misplaced-keys", 2, 1, Map.of());
        int wrong = 1 - KeyPartitioner.MURMUR2.partition(Bytes.utf8("ann").toByteArray(), 2);
        admin.produce(new TopicPartition("misplaced-keys", wrong), NewRecord.of("ann", "old"));
        assertThat(web.get(ann).expect(400).body()).contains("mlog topic alter misplaced-keys");

        admin.alterTopic(
                "misplaced-keys",
                Map.of(
                        "key.partitioner",
                        Optional.of("murmur2"),
                        "key.index",
                        Optional.of("true")));
        assertThat(web.get(ann).expect(409).body()).contains("MISPLACED_KEYS", "1 record");
        assertThat(web.get(ann + "?partition=" + wrong).expect(200).body()).isEqualTo("old");
        assertThat(web.get(records("misplaced-keys", "key=ann")).values()).containsExactly("old");
        assertThat(mlog("", "get", "misplaced-keys", "ann").exit()).isEqualTo(3);
        assertThat(mlog("", "consume", "misplaced-keys", "--latest").exit()).isEqualTo(1);

        admin.deleteRecords(new TopicPartition("misplaced-keys", wrong), 1);
        web.get(ann).expect(404);
    }

    @Test
    void theCommandsWriteOnAConditionAndReportAnAbsentKey() throws Exception {
        keyed("by-command");
        assertThat(mlog("", "get", "by-command", "ann").exit()).isEqualTo(1);
        String[] first = {"produce", "by-command", "-k", "ann", "--if-absent", "--id", "p-1"};
        assertThat(mlog("a\nb\n", first).err()).contains("nothing was sent");
        mlog("a\n", first).ok();
        assertThat(mlog("a\n", first).ok().err()).contains("offset 0 (a duplicate");
        assertThat(mlog("b\n", "produce", "by-command", "-k", "ann", "--if-offset", "7").exit())
                .isEqualTo(1);

        String copy = mlog("", "get", "by-command", "ann", "--output", "json").ok().out();
        assertThat(copy).contains("mlog.id");
        mlog(copy, "produce", "by-command", "--input", "json").ok();
        assertThat(mlog("", "get", "by-command", "ann", "--history").ok().out())
                .isEqualTo("a\na\n");
    }

    /** Creates a topic, and returns the path of its keys. */
    private String keyed(String topic) {
        admin.createTopic(topic, 3, 1, KEYED);
        return "/v1/topics/" + topic + "/keys/";
    }

    private Ran mlog(String input, String... words) throws Exception {
        Path file = Files.writeString(directory.resolve("input"), input);
        return Commands.run(
                Duration.ofSeconds(60),
                Launch.bin("mlog", words).with("--addrs", address).from(file));
    }
}
