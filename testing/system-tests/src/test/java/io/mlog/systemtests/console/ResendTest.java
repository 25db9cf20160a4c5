package io.mlog.systemtests.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.console.registry.Registry;
import io.mlog.console.registry.Schema;
import io.mlog.model.KeyHash;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.RecordHeader;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A record that is resent or downloaded in the console changes only where the user edits it. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ResendTest {
    private static final int PARTITIONS = 16;
    private static final String EVENT =
            """
            {"type": "record", "name": "Event", "fields": [{"name": "note", "type": "string"},
              {"name": "body", "type": [
                {"type": "record", "name": "Created", "fields": [{"name": "id", "type": "long"}]},
                {"type": "record", "name": "Cancelled", "fields": [{"name": "id", "type": "long"}]}]},
              {"name": "blob", "type": ["string", "bytes"]}, {"name": "rate", "type": ["float", "double"]}]}
            """;
    private static final String TWO_MESSAGES =
            """
            syntax = "proto3";
            message First { string name = 1; }
            message Second { string name = 1; }
            """;

    @AutoClose private Browser browser;
    @AutoClose private AdminClient admin;
    private TestBroker broker;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        browser = new Browser();
        broker = TestBroker.in(directory);
        broker.start();
        admin = AdminClient.connect(broker.address());
    }

    @AfterAll
    void stop() {
        if (broker != null) {
            broker.close();
        }
    }

    @Test
    void editingOneAvroFieldKeepsTheBranchesAndDigitsOfTheOthers() throws Exception {
        int id = register("events-value", "AVRO", EVENT);
        // Cancelled with the ID 2^53 + 1, one byte, and the double -0.0.
        String rest = "02 8280808080808020 02 0200 02 0000000000000080";
        TopicPartition events = new TopicPartition("events", 0);
        admin.produce(events, NewRecord.of(encoded(id, "0261" + rest)));

        edit(events).see("\"Cancelled\": {").see("9007199254740993");
        typeAfter("Value", "{\n  \"note\": \"a", "b").accessible().press("Produce").play("closed");

        assertThat(stored(events, 1).value()).isEqualTo(encoded(id, "046162" + rest));
    }

    @Test
    void aProtobufKeyAndValueKeepTheirSchemaMessageAndUnknownFields() throws Exception {
        int keyId = register("proto-key", "PROTOBUF", TWO_MESSAGES);
        int valueId = register("proto-value", "PROTOBUF", TWO_MESSAGES + "message Third {}");
        register("proto-value", "PROTOBUF", TWO_MESSAGES + "message Third {} message Fourth {}");
        TopicPartition proto = new TopicPartition("proto", 0);
        String before = "0202 0a0161 980601";
        admin.produce(proto, NewRecord.of(encoded(keyId, before), encoded(valueId, before)));

        edit(proto);
        typeAfter("Key", "{\n  \"name\": \"a", "b");
        typeAfter("Value", "{\n  \"name\": \"a", "c")
                .see("--key-message Second")
                .accessible()
                .press("Produce")
                .play("closed");

        assertThat(stored(proto, 1).key()).isEqualTo(encoded(keyId, "0202 0a026162 980601"));
        assertThat(stored(proto, 1).value()).isEqualTo(encoded(valueId, "0202 0a026163 980601"));
    }

    @Test
    void aKeyedRecordIsResentWithoutItsChecksAndBecomesTheLatestOfItsHistory() throws Exception {
        admin.createTopic(
                "accounts",
                1,
                1,
                Map.of(
                        "key.partitioner",
                        "murmur2",
                        "key.index",
                        "true",
                        "key.conditions",
                        "true"));
        TopicPartition keyed = new TopicPartition("accounts", 0);
        admin.produce(keyed, NewRecord.of("a/b c", "opened").ifAbsent());
        admin.produce(keyed, NewRecord.of("other", "x"));

        edit(keyed).fill("Value", "paid").press("Produce").play("closed");
        browser.see("partition 0, offset 2")
                .follow("History of this key")
                .see("Latest record")
                .see("Search complete: 2 matches")
                .see("partition 0, offset 2")
                .accessible();

        admin.produce(keyed, NewRecord.tombstone(Bytes.utf8("a/b c")));
        browser.press("Search").see("This key has no value").see("Search complete: 3 matches");
    }

    @Test
    void onlyAnotherKeySelectsAnotherPartition() throws Exception {
        admin.createTopic("plain", PARTITIONS, 1, Map.of());
        TopicPartition ofBob = partitionOf("plain", Bytes.utf8("bob"));
        TopicPartition original = otherThan(ofBob, partitionOf("plain", Bytes.utf8("ann")));
        admin.produce(original, NewRecord.of("ann", "v"));

        edit(original).fill("Value", "w").press("Produce").play("closed");
        edit(original).fill("Key", "bob").press("Produce").play("closed");
        edit(original).fill("Key", "cem").fill("Partition", "" + original.partition());
        browser.press("Produce").play("closed");

        assertThat(stored(original, 1).value()).isEqualTo(Bytes.utf8("w"));
        assertThat(stored(ofBob, 0).key()).isEqualTo(Bytes.utf8("bob"));
        assertThat(stored(original, 2).key()).isEqualTo(Bytes.utf8("cem"));
    }

    @Test
    void anEditedKeyIsEncodedWithTheSchemaOfItsContextAndSelectsThePartition() throws Exception {
        register("other-value", "AVRO", "\"string\"");
        int id = register(":.shop:keyed-key", "AVRO", "\"int\"");
        admin.createTopic("keyed", PARTITIONS, 1, Map.of());
        TopicPartition ofEight = partitionOf("keyed", encoded(id, "10"));
        TopicPartition original = otherThan(ofEight, ofEight);
        admin.produce(original, NewRecord.of(encoded(id, "0e"), Bytes.utf8("v")));

        edit(original).fill("Key", "eight").press("Produce").see("the key must be JSON");
        browser.fill("Key", "8").press("Produce").play("closed");

        assertThat(stored(ofEight, 0).key()).isEqualTo(encoded(id, "10"));
    }

    @Test
    void textThatReplacesANullKeyIsEncodedWithTheTopicsSchema() throws Exception {
        int id = register("keyless-key", "AVRO", "\"long\"");
        TopicPartition keyless = new TopicPartition("keyless", 0);
        admin.produce(keyless, NewRecord.of("v"));

        edit(keyless).fill("Key", "7").press("Replace with sample key");
        browser.see("\"key\":\"1\"").accessible().press("Produce").play("closed");

        assertThat(stored(keyless, 1).key()).isEqualTo(encoded(id, "02"));
        assertThat(stored(keyless, 1).value()).isEqualTo(Bytes.utf8("v"));
    }

    @Test
    void resendingKeepsNullEmptyAndBinaryParts() throws Exception {
        TopicPartition odd = new TopicPartition("odd", 0);
        admin.produce(odd, new NewRecord(Bytes.EMPTY, null, oddHeaders()));

        edit(odd).press("Produce").play("closed");

        assertThat(stored(odd, 1))
                .extracting(FetchedRecord::key, FetchedRecord::value, FetchedRecord::headers)
                .containsExactly(Bytes.EMPTY, null, oddHeaders());
    }

    @Test
    void downloadedMatchesAreProducedAsTheSameRecords(@TempDir Path directory) throws Exception {
        int id = register("saved-value", "AVRO", "\"double\"");
        TopicPartition saved = new TopicPartition("saved", 0);
        long nanoseconds = 1_764_000_000_000_000_001L;
        List<NewRecord> records =
                List.of(
                        new NewRecord(Bytes.EMPTY, null, oddHeaders()),
                        new NewRecord(null, Bytes.EMPTY, List.of(), OptionalLong.of(nanoseconds)),
                        NewRecord.of(Bytes.utf8("k"), encoded(id, "000000000000f87f")),
                        NewRecord.of("long", "{\"n\": 9007199254740993}\r\n".repeat(100)));
        Map<String, String> anyTime = Map.of("message.timestamp.after.max.ms", "" + Long.MAX_VALUE);
        admin.createTopic("saved", 1, 1, anyTime);
        admin.createTopic("copy", 1, 1, anyTime);
        records.forEach(record -> admin.produce(saved, record));
        Path file = directory.resolve("saved.jsonl");

        browser.visit("http://" + broker.address() + "/topics/saved?columns=n")
                .play("download", "Download matches", file.toString());
        Launch produce = Launch.bin("mlog", "produce", "copy", "--input", "json");
        Commands.run(Duration.ofMinutes(1), produce.with("-b", broker.address()).from(file)).ok();

        assertThat(file).content(UTF_8).doesNotContain("cells");
        for (int offset = 0; offset < records.size(); offset++) {
            assertThat(stored(new TopicPartition("copy", 0), offset))
                    .isEqualTo(stored(saved, offset));
        }
    }

    @Test
    void aNumberWithAThousandsSeparatorIsAnErrorInASearch() throws Exception {
        admin.produce(new TopicPartition("totals", 0), NewRecord.of("{\"total\":25.99}"));

        browser.visit("http://" + broker.address() + "/topics/totals")
                .fill("Where", "total > 1,000")
                .press("Search")
                .see("'1,000' is not a valid number")
                .miss("25.99");
    }

    private Browser edit(TopicPartition partition) throws Exception {
        return browser.visit(
                        "http://%s/topics/%s/record?partition=%s&offset=0"
                                .formatted(
                                        broker.address(), partition.topic(), partition.partition()))
                .press("Edit and resend…");
    }

    private Browser typeAfter(String label, String beginning, String text) throws Exception {
        return browser.play("caret", label, "" + beginning.length()).play("type", text);
    }

    private int register(String subject, String type, String schema) {
        return new Registry(admin.schemas())
                .register(subject, new Schema(type, List.of(), schema), false);
    }

    private FetchedRecord stored(TopicPartition partition, long offset) {
        return admin.fetch(partition, offset).orElseThrow();
    }

    private static TopicPartition partitionOf(String topic, Bytes key) {
        return new TopicPartition(topic, KeyHash.partition(key.toByteArray(), PARTITIONS));
    }

    private static TopicPartition otherThan(TopicPartition one, TopicPartition another) {
        int partition = 0;
        while (partition == one.partition() || partition == another.partition()) {
            partition++;
        }
        return new TopicPartition(one.topic(), partition);
    }

    private static List<RecordHeader> oddHeaders() {
        return List.of(
                new RecordHeader("twice", null),
                new RecordHeader("twice", Bytes.EMPTY),
                new RecordHeader("", Bytes.of(new byte[] {0, -1})),
                new RecordHeader(" a\r\nb ", Bytes.utf8("\uFEFF x\r")));
    }

    private static Bytes encoded(int schemaId, String hex) {
        byte[] payload = HexFormat.of().parseHex(hex.replace(" ", ""));
        return Bytes.of(
                ByteBuffer.allocate(5 + payload.length)
                        .put((byte) 0)
                        .putInt(schemaId)
                        .put(payload)
                        .array());
    }
}
