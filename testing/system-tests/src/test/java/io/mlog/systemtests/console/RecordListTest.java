package io.mlog.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.console.registry.Registry;
import io.mlog.console.registry.Schema;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.RecordHeader;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Filter expressions, columns and formats, in the console and in {@code mlog search}. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RecordListTest {
    /** JavaScript's numbers cannot represent this one. */
    private static final String LARGE = "9007199254740993";

    private static final String MARKUP = "<b>Graz</b>";
    private static final String AVRO =
            """
            {"type": "record", "name": "Order", "fields": [{"name": "envelope", "type": "string"},
              {"name": "id", "type": "long"}, {"name": "city", "type": "string"}]}
            """;

    @AutoClose private Browser browser;
    @AutoClose private AdminClient admin;
    private TestBroker broker;
    private String site;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        browser = new Browser();
        broker = TestBroker.in(directory);
        broker.flag("--http-hosts", "foreign.test").start();
        site = "http://" + broker.address();
        admin = AdminClient.connect(broker.address());
        new Registry(admin.schemas())
                .register("avro-value", new Schema("AVRO", List.of(), AVRO), false);
        writeOrder("1", "Lyon");
        writeOrder("20", "Porto");
        writeOrder(LARGE, MARKUP);
    }

    @AfterAll
    void stop() {
        if (broker != null) {
            broker.close();
        }
    }

    @Test
    void theUrlKeepsTheFilterColumnsAndFormatsOfLongEncodedRecords() throws Exception {
        browser.visit(site + "/topics/avro")
                .unfold("Columns and formats")
                .play("choose", "Key format", "integer")
                .play("tick", "city")
                .play("tick", "header.<b>id")
                .play("firstCells", LARGE, MARKUP, LARGE, "20", "Porto", "20");
        browser.fill("Where", "id = 1 '<b>'")
                .press("Search")
                .see("invalid filter at character 8")
                .see("found '<b>'");
        browser.fill("Where", "key < 5 or not (city = Porto or id <= 9007199254740992)")
                .press("Search")
                .see("Search complete: 2 matches")
                .play("reload")
                .play("firstCells", LARGE, MARKUP, LARGE, "1", "Lyon", "1");
        browser.unfold("Columns and formats")
                .see("Fields of record 0@2")
                .unfold("More filters")
                .see("992)' --key-format integer --columns 'city,header.<b>id' --decode")
                .unfold("Graz")
                .play("copies", "Copy JSON", order(LARGE, MARKUP))
                .play("noMarkupRan")
                .accessible();
        browser.follow("Permalink").miss("Columns and formats").see("offset 2").miss("hex 00");
    }

    @Test
    void jsonIsHighlightedAndCopiedExactlyOnPlainHttp() throws Exception {
        browser.visit(site.replace("127.0.0.1", "foreign.test") + "/topics/json/record?offset=2")
                .play("noClipboardApi")
                .play("highlights", "name", "\"envelope\":", "\"id\":")
                .play("highlights", "literal", LARGE)
                .see(MARKUP)
                .play("noMarkupRan")
                .play("copies", "Copy JSON", order(LARGE, MARKUP));
    }

    @Test
    void followingAppliesTheFilterAndColumns() throws Exception {
        TopicPartition live = new TopicPartition("live", 0);
        admin.produce(live, NewRecord.of(order("7", "Bern")));
        browser.visit(site + "/topics/live?follow=1&where=id>5&columns=city,+absent,").see("Bern");
        admin.produce(live, NewRecord.of(order("2", "Lyon")));
        admin.produce(live, NewRecord.of(order("10", "Oslo")));
        browser.play("firstCells", "null", "Oslo", "–", "null", "Bern", "–");
    }

    @Test
    void aFormatChangesWhatIsShownButNotWhatIsResent() throws Exception {
        TopicPartition counts = new TopicPartition("counts", 0);
        admin.produce(counts, new NewRecord(Bytes.utf8("é!"), int64("65"), List.of()));
        browser.visit(site + "/topics/counts?keyFormat=hex&key=c3a921")
                .unfold("Columns and formats")
                .play("choose", "Value format", "text")
                .play("firstCells", "hex c3 a9 21", "·······A")
                .play("choose", "Value format", "integer")
                .play("firstRecords", "65");
        browser.open("/topics/counts/record?offset=0&valueFormat=uuid")
                .see("00 00 41")
                .see("a binary UUID has 16 bytes, not 8");
        browser.open("/topics/counts/record?offset=0&valueFormat=integer")
                .press("Edit and resend…")
                .press("Produce")
                .see("offset 1");
        assertThat(admin.fetch(counts, 1).orElseThrow().value()).isEqualTo(int64("65"));
    }

    @Test
    void theCommandAndTheHttpApiTakeTheSameFilter() throws Exception {
        assertThat(
                        search(
                                        "avro",
                                        "--decode",
                                        "--key-format=integer",
                                        "--where=key > 5 and not city contains graz",
                                        "--columns=city, absent")
                                .out())
                .hasLineCount(1)
                .endsWith("\t0@1\t20\tPorto\t-\n");
        try (var in =
                URI.create(site + "/v1/topics/avro/records?decode&where=id%3E5+and+id%3C50")
                        .toURL()
                        .openStream()) {
            assertThat(Bytes.of(in.readAllBytes()).utf8()).hasLineCount(1).contains("Porto");
        }
    }

    @Test
    void decodeIsSuggestedOnlyForRecordsWithASchema() throws Exception {
        assertThat(search("avro", "--field=city=Lyon").err()).contains("0 found", "add --decode");
        assertThat(search("avro", "--where=city != Lyon").err())
                .contains("3 found", "add --decode");
        assertThat(search("avro", "--field=city=Rome", "--decode").err())
                .doesNotContain("--decode");
        // These keys begin with a zero byte, as a schema ID does.
        assertThat(search("json", "--field=city=Rome").err())
                .isEqualTo("0 found; searched 3 offsets\n");
    }

    private Ran search(String... arguments) throws Exception {
        return Commands.run(
                        Duration.ofMinutes(1),
                        Launch.bin("mlog", "search", "-b", broker.address()).with(arguments))
                .ok();
    }

    private void writeOrder(String id, String city) {
        Bytes json = Bytes.utf8(order(id, city));
        Bytes avro =
                admin.schemas()
                        .encode("avro", OptionalInt.empty(), Optional.empty(), List.of(json))
                        .values()
                        .getFirst()
                        .bytes()
                        .orElseThrow();
        List<RecordHeader> headers = List.of(new RecordHeader("<b>id", Bytes.utf8(id)));
        admin.produce(new TopicPartition("json", 0), new NewRecord(int64(id), json, headers));
        admin.produce(new TopicPartition("avro", 0), new NewRecord(int64(id), avro, headers));
    }

    /** The envelope is longer than the part of a value that the list receives. */
    private static String order(String id, String city) {
        return "{\"envelope\":\"%s\",\"id\":%s,\"city\":\"%s\"}"
                .formatted("same ".repeat(80), id, city);
    }

    private static Bytes int64(String number) {
        return Bytes.of(ByteBuffer.allocate(Long.BYTES).putLong(Long.parseLong(number)).array());
    }
}
