package io.mlog.systemtests.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.ListGroups;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.PartitionOffset;
import io.mlog.systemtests.harness.LongTest;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Charts, records, groups and tables on three secure brokers, as an administrator and as a reader.
 */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@LongTest
final class TopicPagesTest {
    private static final String DENIED = "User:alice is not allowed";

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
    void chartsShowWhatAllBrokersHaveMeasured() throws Exception {
        // With one replica, the coordinator must ask other brokers for the lag.
        admin.createTopic("clicks", 6, 1, Map.of());
        try (var producer = console.producer(Map.of())) {
            for (int i = 0; i < 600; i++) {
                var _ = producer.send(new ProducerRecord<>("clicks", i % 6, null, new byte[1000]));
            }
        }
        admin.setOffsets(
                "analytics",
                IntStream.range(0, 6)
                        .mapToObj(each -> new PartitionOffset("clicks", each, 30))
                        .toList());
        for (int partition = 0; partition < 6; partition++) {
            assertThat(admin.fetch(new TopicPartition("clicks", partition), 0)).isPresent();
        }

        Browser browser =
                console.asAdministrator("/topics/clicks/charts")
                        .play("chartShows", "Size on disk", "Size 60\\d KB");
        browser.play("chartHad", "Throughput", "In [1-9].*B/s")
                .play("chartHad", "Throughput", "Out [1-9].*B/s")
                .accessible();
        browser.press("Last day")
                .play("chartShows", "Size on disk", "Size 60\\d KB")
                .play("hoverShowsAnEarlierTime", "Size on disk");
        browser.open("/groups?name=analytics")
                .play("chartShows", "Consumer lag", "analytics 420")
                .accessible();
        browser.follow("Overview")
                .play("chartShows", "Consumer lag", "analytics 420")
                .play("chartHad", "Produce latency", "99th percentile [0-9.]+ m?s")
                .play("chartShows", "Disk use", "node-3 [0-9]+ %")
                .play("chartShows", "Disk use", "node-1 [0-9]+ %")
                .play("diskIsDrawnToScale")
                .accessible();
        browser.follow("node-2")
                .play("chartShows", "Disk use", "Capacity [0-9.]+ [MGT]B")
                .play("chartHad", "Throughput", "In [1-9]")
                .accessible();

        browser =
                console.asReader("/")
                        .play("chartShows", "Consumer lag", "readers 2")
                        .miss("analytics")
                        .miss("Produce latency")
                        .miss("Disk use")
                        .accessible();
        browser.open("/topics/news/charts").play("chartShows", "Size on disk", "Size [1-9]");
        browser.open("/api/history?topic=clicks&group0=analytics&brokers=1").see("\"lines\":[]");
    }

    @Test
    void recordsStartAtAnOffsetOrATimeInEitherOrder() throws Exception {
        long beginMs = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();
        admin.createTopic("numbers", 3, 3, Map.of());
        try (var producer = console.producer(Map.of())) {
            for (int i = 0; i < 300; i++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        "numbers",
                                        i % 3,
                                        beginMs + 1000L * i,
                                        null,
                                        ("n" + i).getBytes(UTF_8)));
            }
        }

        Browser browser =
                console.asAdministrator("/topics/numbers")
                        .play("firstRecords", "n299", "n298")
                        .play("countsOfRecords", "1");
        browser.play("choose", "Order", "1")
                .play("firstRecords", "n0", "n1")
                .press("Search newer records")
                .see("100 records so far")
                .see("n99")
                .accessible();
        browser.fill("Partition", "1")
                .fill("Start at offset", "97")
                .press("Search")
                .play("firstRecords", "n292", "n295", "n298")
                .see("Search complete: 3 matches")
                .unfold("More filters");
        assertThat(
                        console.runShownCommand()
                                .ok()
                                .out()
                                .lines()
                                .map(line -> line.replaceAll(".*\t", "")))
                .containsExactly("n292", "n295", "n298");
        browser.play("choose", "Order", "").play("firstRecords", "n292", "n289");
        browser.press("Use UTC")
                .fill("Partition", "")
                .fill("Start at offset", "")
                .fill("Start at time", "2026-01-01T00:02")
                .press("Search")
                .play("firstRecords", "n120", "n119");
        browser.play("choose", "Order", "1").play("firstRecords", "n120", "n121");

        console.asReader("/topics/news?oldest=1")
                .play("firstRecords", "first", "second")
                .open("/topics/numbers?oldest=1")
                .see(DENIED);
    }

    @Test
    void largeJsonIsFoldedAndKeepsItsDigits() throws Exception {
        String items =
                IntStream.range(0, 2000)
                        .mapToObj("{\"sku\":\"<b>A-%d</b>\",\"tags\":[]}"::formatted)
                        .collect(Collectors.joining(","));
        admin.produce(
                new TopicPartition("catalog", 0),
                NewRecord.of(
                        "{\"version\":12345678901234567890,\"a\\\"b\":\"]\",\"items\":["
                                + items
                                + "]}"));

        Browser browser =
                console.asAdministrator("/topics/catalog/record?offset=0")
                        .see("\"version\": 12345678901234567890")
                        .see("\"a\\\"b\": \"]\"")
                        .miss("A-0");
        browser.unfold("2,000 items")
                .press("Show 100 more")
                .unfold("199: ")
                .see("\"sku\": \"<b>A-199</b>\"")
                .see("\"tags\": []")
                .play("noMarkupRan")
                .accessible();
        browser.press("Show raw")
                .see("Only the beginning is shown")
                .press("Show formatted")
                .see("2,000 items");
    }

    @Test
    void onlyAnAdministratorDeletesRecordsAndGroups() throws Exception {
        console.asReader("/topics/news/record?partition=0&offset=1")
                .play("offers")
                .play("refused", "/api/delete-records?topic=news&partition=0&offset=1");
        console.asReader("/groups?name=readers")
                .play("offers", "Reset offsets…")
                .play("refused", "/api/delete-group?group=readers");

        TopicPartition old = new TopicPartition("old", 0);
        IntStream.range(0, 5).forEach(each -> admin.produce(old, NewRecord.of("r" + each)));
        admin.commitOffset("retired", old, 0);
        Browser browser =
                console.asAdministrator("/topics/old/partitions")
                        .press("Delete records of partition 0")
                        .fill("First offset to keep", "9")
                        .play("disabled", "Delete records")
                        .accessible();
        browser.fill("Type the topic name to confirm", "old")
                .press("Delete records")
                .see("high watermark")
                .fill("First offset to keep", "1");
        assertThat(console.runShownCommand().ok().out()).contains("old-0 now starts at offset 1");
        browser.fill("First offset to keep", "3")
                .press("Delete records")
                .play("closed")
                .open("/topics/old?oldest=1")
                .play("firstRecords", "r3", "r4");
        browser.open("/groups?name=retired")
                .press("Delete group…")
                .see("group delete")
                .accessible()
                .press("Delete")
                .see("Cause of lag")
                .miss("retired");
        assertThat(admin.listGroups()).noneMatch(group -> group.group().equals("retired"));
    }

    @Test
    void tablesSortByColumnAcrossPages() throws Exception {
        admin.createTopic("sort-a", 2, 1, Map.of());
        admin.createTopic("sort-b", 210, 1, Map.of());
        admin.createTopic("sort-c", 2, 1, Map.of());
        admin.produce(new TopicPartition("sort-b", 207), NewRecord.of("x"));

        Browser browser =
                console.asAdministrator("/topics?like=sort-")
                        .play("firstRows", "Topics", "sort-a", "sort-b", "sort-c");
        browser.press("Partitions")
                .play("firstRows", "Topics", "sort-b", "sort-a", "sort-c")
                .accessible();
        browser.press("Partitions").play("firstRows", "Topics", "sort-a", "sort-c", "sort-b");
        // A click would miss if a finding about the new topic moved the table at that moment.
        browser.open("/topics/sort-b/partitions")
                .play("sortByKeyboard", "Partitions", "High watermark")
                .play("firstRows", "Partitions", "207", "0", "1");
        browser.open("/brokers")
                .play("sortBy", "Brokers", "Broker")
                .play("firstRows", "Brokers", "node-1")
                .play("sortBy", "Brokers", "Broker")
                .play("firstRows", "Brokers", "node-3", "node-2");
        admin.deleteTopic("sort-b");
    }

    @Test
    void rowsUnderThePointerFollowANewSortOrderButNotARefresh() throws Exception {
        admin.createTopic("hover-a", 1, 1, Map.of());
        admin.createTopic("hover-b", 1, 1, Map.of());
        admin.produce(new TopicPartition("hover-b", 0), NewRecord.of("x"));

        Browser browser =
                console.asAdministrator("/topics?like=hover-")
                        .see("Create topic…")
                        .play("seeRow", "hover-b healthy 1 ")
                        .play("sortAndPointAtRows", "Topics", "Records")
                        .play("firstRows", "Topics", "hover-b", "hover-a");

        admin.produce(new TopicPartition("hover-a", 0), NewRecord.of("x"));
        admin.produce(new TopicPartition("hover-a", 0), NewRecord.of("y"));
        browser.play("seeRow", "hover-a healthy 2 ")
                .play("firstRows", "Topics", "hover-b", "hover-a")
                .play("pointAway")
                .play("firstRows", "Topics", "hover-a", "hover-b");
    }

    @Test
    void rowsUnderThePointerAreSortedAfterAChangeOfTheFilter() throws Exception {
        admin.createTopic("filter-a", 1, 1, Map.of());
        admin.createTopic("filter-b", 1, 1, Map.of());

        console.asAdministrator("/topics?like=filter-b")
                .play("pointAtRows", "Topics")
                .fill("Filter by name", "filter-")
                .play("firstRows", "Topics", "filter-a", "filter-b");
    }

    @Test
    void rowsUnderThePointerCanBeSortedWithTheKeyboard() throws Exception {
        console.asAdministrator("/brokers")
                .play("pointAtRows", "Brokers")
                .play("sortByKeyboard", "Brokers", "Broker")
                .play("sortByKeyboard", "Brokers", "Broker")
                .play("firstRows", "Brokers", "node-3", "node-2", "node-1");
    }

    @Test
    void theOverviewFindsAStalledGroupAmongManyWithAHigherLag() throws Exception {
        admin.createTopic("busy", 2, 1, Map.of());
        TopicPartition fresh = new TopicPartition("busy", 0);
        TopicPartition old = new TopicPartition("busy", 1);
        long nowMs = System.currentTimeMillis();
        admin.produce(
                old,
                new NewRecord(null, Bytes.utf8("x"), List.of(), OptionalLong.of(nowMs - 600_000)));
        for (int i = 0; i < 5; i++) {
            admin.produce(
                    fresh,
                    new NewRecord(
                            null, Bytes.utf8("x"), List.of(), OptionalLong.of(nowMs + 600_000)));
        }
        List<String> groups = IntStream.range(0, 110).mapToObj("many-%03d"::formatted).toList();
        try {
            groups.forEach(
                    group -> admin.commitOffset(group, group.equals("many-105") ? old : fresh, 0));

            Browser browser = console.asAdministrator("/").see("many-105 is 10 min behind");
            browser.open("/groups?like=many")
                    .see("1 to 100 of 110")
                    .miss("many-105")
                    .press("Time lag")
                    .play("firstRows", "Consumer groups", "many-105", "many-000");
            browser.press("Lag")
                    .press("Lag")
                    .play("firstRows", "Consumer groups", "many-105", "many-000");
            browser.open("/topics/busy/partitions")
                    .see("20 of 110 groups")
                    .play("firstRows", "Consumer groups", "many-105");

            groups.forEach(group -> admin.commitOffset(group, fresh, 5));
            groups.forEach(group -> admin.commitOffset(group, old, 0));
            browser.open("/")
                    .see("At least")
                    .see("more groups may have issues")
                    .see("this page checks only 30 groups")
                    .accessible();
            browser.follow("Check all groups")
                    .play("pressMatch", "^Show all 11\\d$")
                    .see("many-109 is")
                    .miss("more groups may have issues");
        } finally {
            admin.deleteTopic("busy");
            admin.listGroups().stream()
                    .map(ListGroups.Group::group)
                    .filter(groups::contains)
                    .forEach(admin::deleteGroup);
        }
    }

    @Test
    void theOverviewSaysWhatAReaderCouldNotCheck() throws Exception {
        console.asReader("/")
                .see("The other checks require DESCRIBE on the cluster")
                .miss("No issues found")
                .accessible();
    }

    @Test
    void configsAreGroupedWithTheChangedOnesFirstAndInUnits() throws Exception {
        admin.createTopic(
                "weekly", 1, 3, Map.of("retention.ms", "604800000", "segment.bytes", "1572864"));

        Browser browser =
                console.asAdministrator("/topics/weekly/settings")
                        .play(
                                "firstRows",
                                "Changed for this topic",
                                "retention.ms",
                                "segment.bytes");
        browser.see("7d")
                .see("1536KiB")
                .see("unlimited")
                .see("Retention and compaction")
                .accessible();
        browser.press("Change retention.ms")
                .fill("Value (leave empty for the default)", "5400000")
                .see("1.5 hours")
                .press("Change")
                .play("closed")
                .see("90m");
        browser.press("Change retention.ms")
                .see("m (minutes)")
                .fill("Value (leave empty for the default)", "<b>1</b>M")
                .press("Change")
                .see("'<b>1</b>M' is invalid")
                .accessible()
                .fill("Value (leave empty for the default)", "2d")
                .press("Change")
                .play("closed")
                .play("seeRow", "^retention.ms 2d ");

        console.asReader("/topics/news/settings").see("not authorized to view the configs");
    }
}
