package io.mlog.systemtests.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.admin.Inspector;
import io.mlog.admin.SearchProgress;
import io.mlog.client.AdminClient;
import io.mlog.console.Console;
import io.mlog.console.registry.Registry;
import io.mlog.console.registry.Schema;
import io.mlog.fixtures.Await;
import io.mlog.model.InternalTopics;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.AlterConfigs;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.Finding;
import io.mlog.protocol.ListGroups;
import io.mlog.protocol.ListTopics;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.PartitionOffset;
import io.mlog.protocol.RecordFilter;
import io.mlog.protocol.RecordHeader;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.LongTest;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each page does what it is for, in a real browser. The tests share a broker, and remove the topics
 * and groups that they add.
 */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@LongTest
class ConsoleTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Set<String> SHARED =
            Set.of("orders", "payments", "billing", "nightly-report", "warehouse");

    private Path folder;
    private TestBroker broker;
    private AdminClient admin;
    private Browser browser;
    private String site;
    private final Deque<AutoCloseable> begun = new ArrayDeque<>();

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        browser = begun(new Browser());
        broker = begun(TestBroker.in(folder.resolve("data")));
        broker.start();
        site = siteOf(broker, folder);
        admin = begun(AdminClient.connect(broker.address()));
        admin.createTopic("orders", 4, 1, Map.of());
        Orders.write(broker.address());
        write("payments", NewRecord.of("paid"));
        place("billing", 25_000, 21_000);
        place("nightly-report", 9000, 9000);
        place("warehouse", 25_000, 25_000);
        var stalled =
                begun(
                        KafkaClients.consumer(
                                broker.address(),
                                Map.of(
                                        "group.id",
                                        "billing",
                                        "client.id",
                                        "billing-1",
                                        "enable.auto.commit",
                                        false,
                                        "max.poll.interval.ms",
                                        3_600_000)));
        stalled.subscribe(List.of("orders"));
        Await.until(
                LIMIT,
                "the member's first records",
                () -> !stalled.poll(Duration.ofMillis(100)).isEmpty());
    }

    @AfterEach
    void removeWhatWasAdded() {
        admin.listGroups().stream()
                .map(ListGroups.Group::group)
                .filter(name -> !SHARED.contains(name))
                .forEach(admin::deleteGroup);
        admin.listTopics().stream()
                .map(ListTopics.Topic::name)
                .filter(name -> !SHARED.contains(name) && !InternalTopics.contains(name))
                .forEach(admin::deleteTopic);
        Await.until(
                Duration.ofSeconds(60),
                "no finding about the deleted schemas",
                () -> {
                    boolean reported =
                            new Inspector(admin)
                                    .survey(_ -> false).findings().stream()
                                            .anyMatch(each -> each.cause().equals("SCHEMAS_LOST"));
                    if (reported) {
                        new Registry(admin.schemas()).acceptLoss();
                        admin.deleteTopic("_schemas");
                    }
                    return !reported;
                });
        admin.deletedTopics().discard(admin.deletedTopics().list(Optional.empty()).entries());
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable each : begun) {
            each.close();
        }
    }

    @Test
    void findsARecordByKeyAmongAHundredThousandByKeyboard() throws Exception {
        visit("/topics/orders").see("\"order\":99999,").see("50 records so far");
        browser.play("key", "/")
                .play("type", "customer-17")
                .play("key", "Enter")
                .see("Search complete: 20 matches");
        browser.play("openSecondRecordByKeys").see("\"order\": 90017").see("\"total\": 57.50");
        browser.play("picture", picture("records"), "dark").accessible();
        assertThat(Files.readAllLines(download("Download matches")))
                .hasSize(20)
                .first()
                .asString()
                .contains("\"offset\":4,", "trace");
        browser.follow("Permalink")
                .miss("Search complete")
                .miss("Search incomplete")
                .miss("so far")
                .see("partition 1, offset 22504");
    }

    @Test
    void findsByTextFieldHeaderAndTime() throws Exception {
        visit("/topics/orders")
                .fill("Contains", "ORDER\":4711,")
                .press("Search")
                .see("Search complete: 1 match")
                .see("customer-4711");
        browser.fill("Contains", "")
                .unfold("More filters")
                .fill("JSON field", "order=12")
                .press("Search")
                .see("\"order\":12,")
                .see("Search complete: 1 match");
        browser.fill("JSON field", "")
                .fill("Header", "trace=ff")
                .press("Search")
                .see("\"order\":255,")
                .accessible();
        browser.open(site + "/topics/orders")
                .press("Search older records")
                .see("100 records so far");
        long first = new Inspector(admin).volume("orders", 60).bars().getFirst();
        browser.play("pickFirstBar")
                .see("\"order\":" + (first - 1) + ",")
                .miss("\"order\":" + first + ",");
    }

    @Test
    void everyRecordIsFoundOnceInEitherOrder() {
        admin.createTopic("events", Events.PARTITIONS, 1, Map.of());
        Events events = new Events();
        events.write(broker.address());
        events.searchesAreExact(admin);
    }

    @Test
    void hugeRecordsOfOneTimeAreFoundAndOneThatIsTooLargeIsNamed() throws Exception {
        admin.createTopic("huge", 3, 1, Map.of());
        try (var producer =
                KafkaClients.producer(
                        broker.address(),
                        Map.of("compression.type", "zstd", "max.request.size", 20 << 20))) {
            for (int partition = 0; partition < 3; partition++) {
                producer.send(
                                new ProducerRecord<>(
                                        "huge",
                                        partition,
                                        1000L,
                                        null,
                                        new byte[(partition < 2 ? 9 : 17) << 20]))
                        .get();
            }
        }
        for (boolean oldestFirst : List.of(false, true)) {
            List<Integer> found = new ArrayList<>();
            Map<Integer, String> missed = new HashMap<>();
            SearchProgress search =
                    new Inspector(admin)
                            .search("huge", OptionalInt.empty(), RecordFilter.ALL)
                            .from(OptionalLong.empty(), oldestFirst);
            for (int step = 0; step < 20 && !search.done(); step++) {
                search = new Inspector(admin).searchOn(search, 10, OptionalInt.empty());
                search.matches().forEach(match -> found.add(match.partition()));
                missed.putAll(search.missed());
            }

            assertThat(found).containsExactlyInAnyOrder(0, 1);
            assertThat(missed)
                    .containsOnlyKeys(2)
                    .asString()
                    .contains("decompressed record batch exceeds");
        }
    }

    @Test
    void followsWhatIsWrittenNow() throws Exception {
        admin.createTopic("live");
        visit("/topics/live")
                .see("No records yet")
                .fill("Contains", "apple")
                .press("Follow")
                .see("Following: 0 new records");
        write("live", NewRecord.of("a pear"));
        write("live", NewRecord.of("an apple"));
        browser.see("an apple").see("Following: 2 new records").miss("a pear");
    }

    @Test
    void showsWhyAGroupLagsAndTheRecordAtWhichItStands() throws Exception {
        visit("/")
                .see("heartbeats are arriving from billing-1")
                .see("no member is assigned to 4 partitions")
                .see("2 issues found")
                .see("2 topics")
                .see("3 consumer groups");
        browser.play("picture", picture("overview"), "light").accessible();
        browser.follow("Consumer groups").see("Cause of lag").accessible();
        browser.follow("billing").see("Lag: 4,000 records").accessible();
        browser.press("Reset offsets…")
                .press("Preview")
                .see("stop its consumers first")
                .press("Close");
        browser.follow("21,000").see("\"order\": 84003");
        browser.follow("Partitions and consumers").see("nightly-report").accessible();
        assertThat(mlog("why", "group", "billing", "--output", "json").out())
                .containsOnlyOnce("\"cause\":\"MEMBER_STALLED\"");
        assertThat(mlog("why", "cluster").out())
                .containsOnlyOnce("no member is assigned to 4 partitions");
        assertThatThrownBy(() -> place("billing", 0, 0)).hasMessageContaining("stop all members");
    }

    @Test
    void aFindingLeadsToItsRunbookEntry() throws Exception {
        visit("/groups?name=nightly-report")
                .follow("What to do")
                .play("runbookShows", "NO_READER")
                .follow("DISK_FULL")
                .play("runbookShows", "DISK_FULL")
                .see("(docs/operations/scaling.md")
                .accessible();
        visit("/console/runbook#balance_upgrade").play("runbookShows", "BALANCE_UPGRADE");

        String entry = "docs/operations/runbook.md#no_reader\n";
        assertThat(mlog("why", "group", "nightly-report").out()).contains(entry);
        // The shell forces a process of its own, which runs from the installed jars.
        Launch why = Launch.of("sh", Checkout.bin("mlog"), "why", "cluster");
        assertThat(Commands.run(LIMIT, why.with("--addrs", broker.address())).ok().out())
                .contains("Runbook: " + Checkout.root().toRealPath() + "/" + entry);
    }

    @Test
    void setsAGroupBackAndForwardAgain() throws Exception {
        place("mailer", 20_000, 15_000);
        visit("/groups?name=mailer").press("Reset offsets…").play("choose", "Reset to", "start");
        browser.press("Preview").see("75,000 records will be consumed again").accessible();
        assertThat(new Inspector(admin).lag("mailer").records()).isEqualTo(25_000);
        browser.press("Reset offsets").see("The offsets were reset");
        assertThat(new Inspector(admin).lag("mailer").records()).isEqualTo(100_000);
        browser.press("Restore previous offsets").play("closed").see("Lag: 25,000 records");
        browser.press("Reset offsets…")
                .play("choose", "Reset to", "end")
                .press("Preview")
                .see("25,000 records will be skipped");
        runShownCommand();
        browser.press("Close").see("No lag");
    }

    @Test
    void createsChangesAndDeletesATopicOnAnEmptyBrokerThatDiesMeanwhile() throws Exception {
        try (BrokerProcess empty = BrokerProcess.in(folder.resolve("empty"))) {
            empty.start();
            assertThat(empty.http("/").body()).contains("This port serves");
            List<String> threads = new ArrayList<>();
            Await.until(
                    LIMIT,
                    "a listing during which no thread ends",
                    () -> threads.addAll(empty.threadNames()));
            assertThat(threads)
                    .noneMatch(name ->
                            name.matches(
                                    "mlog-(console|admin|search|lookup|sums|sign-in|refresh|oauth).*"));
            browser.visit("http://" + empty.address()).see("No issues found").see("No topics yet");
            browser.press("Create topic…")
                    .fill("Name", "a b")
                    .press("Create")
                    .see("use only a-z")
                    .accessible();
            browser.fill("Name", "first")
                    .fill("Partitions", "2")
                    .see("--topic first --partitions 2")
                    .press("Create")
                    .see("No records yet");
            browser.press("Produce record…")
                    .fill("Value", "hello")
                    .press("Produce")
                    .see("offset 0");
            Await.until(LIMIT, "another whole listing", () -> threads.addAll(empty.threadNames()));
            assertThat(threads)
                    .as("viewing records starts no registry")
                    .doesNotContain("mlog-schemas");
            browser.follow("Overview").see("No issues found");
            empty.kill9();
            browser.see("The broker is not responding").miss("No issues found").see("1 record (");
            empty.inJvm().start();
            browser.see("No issues found")
                    .follow("first")
                    .follow("Configs")
                    .press("Change retention.ms");
            browser.fill("Value (leave empty for the default)", "7654321")
                    .press("Change")
                    .play("closed")
                    .see("7654321")
                    .accessible();
            browser.press("Add partitions…").press("Add").see("3 partitions");
            browser.press("Delete topic…")
                    .play("disabled", "Delete")
                    .fill("Type the topic name to confirm", "first")
                    .press("Delete")
                    .see("No topics yet");
        }
    }

    @Test
    void aDeletionIsPreviewedAndCanBeUndoneOrMadeFinal() throws Exception {
        write("mistake", NewRecord.of("precious"));
        visit("/topics/mistake/settings")
                .press("Change retention.ms")
                .fill("Value (leave empty for the default)", "7")
                .see("(7 milliseconds)")
                .press("Close");
        browser.press("Delete topic…")
                .see("about 1 record")
                .see("can be undone for 24 hours")
                .accessible()
                .fill("Type the topic name to confirm", "mistake")
                .press("Delete")
                .play("closed");
        browser.open(site + "/").see("A topic named mistake was deleted");

        write("mistake", NewRecord.of("successor"));
        browser.follow("View deleted topics").play("seeRow", "mistake Topic deleted").accessible();
        browser.press("Restore mistake")
                .see("--as mistake-undeleted")
                .fill("Name of the restored topic", "<img src=x onerror='ran=1'>")
                .press("Restore topic")
                .see("use only a-z")
                .play("noMarkupRan")
                .accessible();
        browser.fill("Name of the restored topic", "rescued")
                .press("Restore topic")
                .see("precious");

        admin.alterTopic("mistake", Map.of("retention.ms", Optional.of("3600000")));
        Await.until(
                LIMIT,
                "no advice about a retention that has removed nothing",
                () -> !new Inspector(admin).clusterNotes().toString().contains("DATA_KEPT"));
        browser.open(site + "/topics/mistake")
                .follow("View deleted topics")
                .press("Restore mistake")
                .see("No kept record was found")
                .press("Restore anyway")
                .see("No records yet");

        admin.deleteTopic("rescued");
        browser.follow("Topics")
                .follow("Deleted topics")
                .press("Discard rescued")
                .play("disabled", "Discard")
                .fill("Type the topic name to confirm", "rescued")
                .press("Discard")
                .play("closed");
        assertThat(admin.deletedTopics().list(Optional.of("rescued")).entries()).isEmpty();
    }

    @Test
    void markupStaysTextAndLongNamesFit() throws Exception {
        String topic = "t".repeat(249);
        String markup = "<img src=x onerror='ran=1'><script>ran=1</script><b>$(false)";
        write(
                topic,
                new NewRecord(
                        Bytes.utf8(markup),
                        Bytes.utf8(markup),
                        List.of(new RecordHeader(markup, Bytes.utf8(markup)))));
        admin.commitOffset(markup, new TopicPartition(topic, 0), 0);
        visit("/topics")
                .see(topic)
                .accessible()
                .follow("Consumer groups")
                .follow(markup)
                .see("Lag: 1 record")
                .play("noMarkupRan");
        browser.follow("0")
                .see(markup + "=" + markup)
                .play("noMarkupRan")
                .accessible()
                .press("Edit and resend…")
                .accessible();
        runShownCommand();
        assertWrittenAgain(topic);
    }

    @Test
    void aMegabyteUnderABinaryKeyIsFoundDownloadedAndWrittenAgain() throws Exception {
        String value = "line ä\r\n.".repeat(100_000);
        write(
                "large",
                new NewRecord(
                        Bytes.of(new byte[] {0, -1, 7}),
                        Bytes.utf8(value),
                        List.of(new RecordHeader("none", null))));
        visit("/topics/large")
                .unfold("More filters")
                .play("tick", "Hexadecimal key")
                .fill("Key equals", "00ff08")
                .press("Search")
                .see("Search complete: 0 matches");
        browser.fill("Key equals", "00 ff 07")
                .press("Search")
                .unfold("hex 00 ff 07")
                .see("Download the value to get all 1.0 MB");
        assertThat(download("Download value (1.0 MB)")).hasBinaryContent(value.getBytes(UTF_8));
        browser.press("Edit and resend…").press("Produce").see("offset 1");
        assertWrittenAgain("large");
    }

    @Test
    void editingKeepsTheLineEndingsThatWereNotEdited() throws Exception {
        write("endings", textRecord("k\r\nk", "a\r\nb\nc\rd\r\n\n\re\r\n\nf", "h\rh\r\n"));
        visit("/topics/endings/record?partition=0&offset=0").press("Edit and resend…");
        // A new line ends with CRLF where all others do, and otherwise with LF.
        browser.play("caret", "Key", "3").play("key", "Enter").play("type", "new");
        browser.play("caret", "Header 1 value", "1").play("type", "12").play("key", "Enter");
        // Only the caret tells which of several adjacent endings is deleted or added.
        browser.play("caret", "Value", "12").play("key", "Enter");
        browser.play("caret", "Value", "9").play("key", "Backspace");
        browser.play("caret", "Value", "0").play("type", "xy");
        browser.play("caret", "Value", "8").play("key", "Backspace").play("key", "Control+z");
        runShownCommand();
        browser.press("Produce").see("offset 2");

        NewRecord edited =
                textRecord("k\r\nk\r\nnew", "xya\r\nb\nc\rd\r\n\re\r\n\n\nf", "h12\n\rh\r\n");
        for (long offset = 1; offset <= 2; offset++) {
            FetchedRecord stored =
                    admin.fetch(new TopicPartition("endings", 0), offset).orElseThrow();
            assertThat(new NewRecord(stored.key(), stored.value(), stored.headers()))
                    .isEqualTo(edited);
        }
    }

    @Test
    void shownCommandsActOnExactlyTheNameThatAClientChose() throws Exception {
        for (String group :
                List.of("-x y", "@pom.xml", "it's $(false)\\ !!\n\t\033[2J\r\u202e\u00a0ä\n")) {
            place(group, 0, 0);
            previewResetToLatest(group);
            assertThat(shownCommand()).content(UTF_8).matches("mlog [ -~ä]+");
            runShownCommand("bash");
            assertThat(new Inspector(admin).lag(group).records()).isZero();
        }
        place("billing\0x", 0, 0);
        previewResetToLatest("billing\0x");
        assertThat(shownCommand()).content(UTF_8).startsWith("# No command");
    }

    @Test
    void aShownCommandProducesInvisibleCharactersWithoutContainingThem() throws Exception {
        String text = "it's \u007f\u009b\u202e\u00a0\udb40\udc01";
        write("-invisible", textRecord(text, text, text));
        visit("/topics/-invisible/record?partition=0&offset=0").press("Edit and resend…");
        assertThat(shownCommand()).content(UTF_8).matches("[ -~]+");
        runShownCommand();
        assertWrittenAgain("-invisible");
    }

    @Test
    void abortedRecordsAndMarkersAreNeitherFoundNorLag() throws Exception {
        admin.createTopic("ledger");
        try (var producer =
                KafkaClients.producer(
                        broker.address(),
                        Map.of("transactional.id", "clerk", "transaction.timeout.ms", 600_000))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("ledger", "kept".getBytes(UTF_8))).get();
            producer.commitTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("ledger", "regretted".getBytes(UTF_8))).get();
            admin.commitOffset("auditor", new TopicPartition("ledger", 0), 1);
            assertThat(new Inspector(admin).lag("auditor").findings())
                    .extracting(Finding::cause)
                    .containsExactly("AT_TRANSACTION");
            visit("/topics/ledger")
                    .see("A transaction has been open")
                    .see("1 record before the open transaction")
                    .play("countsOfRecords", "1");
            producer.abortTransaction();
        }
        Await.until(
                LIMIT,
                "the end of the lag",
                () -> new Inspector(admin).lag("auditor").records() == 0);
        browser.press("Search").see("Whole topic: 1 record").see("kept").miss("regretted");
        browser.play("choose", "Order", "1")
                .see("Whole topic: 1 record")
                .miss("regretted")
                .play("countsOfRecords", "1");
    }

    @Test
    void showsTheVersionsOfASubjectAndTheirDifferences() throws Exception {
        String subject = "../<b>a&b</b>";
        register(subject, parcelSchema(""));
        register(subject, parcelSchema("<img src=x onerror='ran=1'>"));
        register(subject, parcelSchema("third"));
        register("other", "\"string\"");

        visit("/")
                .follow("Schemas")
                .see("other")
                .fill("Filter by name", "A&B")
                .miss("other")
                .accessible();
        browser.follow(subject)
                .see("3 versions · compatibility BACKWARD (global)")
                .see("Changes from version 2 to version 3")
                .play("changed", "removed", "onerror")
                .play("changed", "added", "third")
                .play("noMarkupRan")
                .accessible();
        browser.play("choose", "Show", "1").miss("Changes from").miss("third");
        browser.play("choose", "Compare with", "3").play("changed", "removed", "third");
        browser.open(site + "/console/schemas?subject=othr").see("did you mean 'other'?");
    }

    @Test
    void recordsWithASchemaAreWrittenFoundAndEditedAsJson() throws Exception {
        int id = register("parcels-value", parcelSchema(""));
        write("parcels", NewRecord.of(Bytes.of(new byte[] {0, 0, 0, 0x7f, 0, 1})));
        visit("/topics/parcels/record?offset=0").see("Not decoded:").see("00 00 00 7f 00 01");

        browser.press("Produce record…")
                .fill("Value", "{\"ship\":{\"city\":7}}")
                .fill("Encode JSON with schema (latest or an ID)", "latest")
                .press("Produce")
                .see("field 'ship.city'")
                .accessible();
        browser.fill("Value", "{\"ship\":{\"city\":\"Lyon\"}}").press("Produce").see("offset 1");
        browser.see("\"city\": \"Lyon\"")
                .accessible()
                .press("Show raw bytes")
                .see("08 4c 79 6f 6e");
        browser.press("Edit and resend…").fill("Value", "{\"ship\":{\"city\":\"Porto\"}}");
        runShownCommand();

        browser.press("Close").follow("Records").see("Porto");
        browser.unfold("More filters")
                .fill("JSON field", "ship.city=Lyon")
                .press("Search")
                .see("Search complete: 1 match");
        assertThat(download("Download matches"))
                .content(UTF_8)
                .contains("\"valueBase64\":", "\"decoded\":{\"ship\":{\"city\":\"Lyon\"}}}");
        browser.unfold("Lyon")
                .follow("ID " + id)
                .see("Schema " + id)
                .see("parcels-value")
                .accessible();
    }

    @Test
    void theSearchCommandDecodesOnlyWhileTheRegistryIsOn() throws Exception {
        visit("/topics/payments?text=paid").unfold("More filters").see("--contains paid --decode");
        setRegistry(Optional.of("off"));
        try {
            visit("/topics/payments?text=paid").unfold("More filters");
            assertThat(shownCommand()).content().endsWith("--contains paid");
            runShownCommand();
        } finally {
            setRegistry(Optional.empty());
        }
    }

    @Test
    void aReadOnlyConsoleOffersAndTakesNoCommand() throws Exception {
        try (TestBroker guarded =
                TestBroker.in(folder.resolve("guarded")).flag("--console", "read")) {
            guarded.start();
            browser.visit("http://" + guarded.address())
                    .see("read-only")
                    .see("No issues found")
                    .miss("Create topic…")
                    .play("refused", "/api/create-topic?topic=slip");
            browser.follow("Security").see("No user has a password").miss("Create user…");
            browser.follow("Brokers")
                    .follow("node-1")
                    .see("retention-ms")
                    .miss("Decommission…")
                    .miss("Change…");
            for (String path : Console.commandPaths()) {
                browser.play("refused", path);
            }
        }
    }

    @Test
    void theOnlyBrokerMayNotBeStopped() throws Exception {
        visit("/brokers").unfold("No").see("would have no leader").accessible();
        browser.follow("node-1")
                .fill("Filter by name", "console")
                .see("Web console mode")
                .accessible();
    }

    @Test
    void foreignPagesAndNamesAreRefused() throws Exception {
        browser.visit("http://foreign.test:" + broker.rpcPort())
                .see("is not a known name of this broker");
        browser.play("foreignPage", site + "/api/topics", site + "/api/create-topic?topic=planted");
        assertThat(broker.http("/api/create-topic?topic=planted").statusCode()).isEqualTo(400);
        assertThat(admin.listTopics()).noneMatch(topic -> topic.name().equals("planted"));
    }

    @Test
    void withoutJavaScriptThereIsTheStatusPage() throws Exception {
        visit("/status").accessible().play("noWordIsBroken").play("withoutJavaScript", site);
    }

    @Test
    void commandsTellTheSame() throws Exception {
        Ran found =
                mlog(
                        "search",
                        "--topic",
                        "orders",
                        "--key",
                        "customer-17",
                        "--field",
                        "ship.city=Porto");
        assertThat(found.out().lines()).hasSize(7).last().asString().contains("1@4\tcustomer-17\t");
        assertThat(found.err()).contains("7 found; searched 100000 offsets");
        assertThat(
                        mlog("topic", "volume", "--topic", "orders")
                                .out()
                                .lines()
                                .mapToLong(line -> Long.parseLong(line.replaceAll(".* ", "")))
                                .sum())
                .isEqualTo(Orders.COUNT);
        assertThat(mlog("group", "lag").out())
                .containsSubsequence("nightly-report", "64000", "billing", "warehouse");
    }

    @Test
    void aDryRunOfSetOffsetsTellsTheWayBackAndSetsNothing() throws Exception {
        assertThat(
                        JsonRpc.call(
                                broker.rpcPort(),
                                "{\"id\":1,\"type\":\"SetOffsets\",\"group\":\"warehouse\",\"dryRun\":true,\"offsets\":[{\"topic\":\"orders\",\"offset\":0}]}"))
                .contains("\"offset\":25000");
        assertThat(new Inspector(admin).lag("warehouse").records()).isZero();
    }

    /** The address at which the browser reaches the shared broker. */
    String siteOf(TestBroker shared, Path temporary) throws Exception {
        return "http://" + shared.address();
    }

    <T extends AutoCloseable> T begun(T thing) {
        begun.push(thing);
        return thing;
    }

    private Browser visit(String path) throws Exception {
        return browser.visit(site + path);
    }

    private void write(String topic, NewRecord record) {
        admin.produce(new TopicPartition(topic, 0), record);
    }

    private static String parcelSchema(String doc) {
        return """
        {"type": "record", "name": "Parcel", "doc": "%s", "fields": [{"name": "ship", "type":
          {"type": "record", "name": "Address", "fields": [{"name": "city", "type": "string"}]}}]}
        """
                .formatted(doc);
    }

    private int register(String subject, String avro) {
        return new Registry(admin.schemas())
                .register(subject, new Schema("AVRO", List.of(), avro), false);
    }

    private void place(String group, long offset, long inLastPartition) {
        admin.setOffsets(
                group,
                IntStream.range(0, 4)
                        .mapToObj(each ->
                                new PartitionOffset(
                                        "orders", each, each == 3 ? inLastPartition : offset))
                        .toList());
    }

    private Ran mlog(String... words) throws Exception {
        return Commands.run(LIMIT, Launch.bin("mlog", words).with("--addrs", broker.address()))
                .ok();
    }

    private static NewRecord textRecord(String key, String value, String header) {
        return new NewRecord(
                Bytes.utf8(key),
                Bytes.utf8(value),
                List.of(new RecordHeader("note", Bytes.utf8(header))));
    }

    private void previewResetToLatest(String group) throws Exception {
        visit("/groups?name=" + URLEncoder.encode(group, UTF_8))
                .press("Reset offsets…")
                .play("choose", "Reset to", "end")
                .press("Preview")
                .see("100,000 records will be skipped");
    }

    private void setRegistry(Optional<String> mode) {
        admin.alterConfigs(
                new AlterConfigs.Request(
                        Optional.empty(), Optional.empty(), Map.of("schema-registry", mode)));
    }

    private Path shownCommand() throws Exception {
        Path script = folder.resolve("shown.sh");
        browser.play("saveCommand", script.toString());
        return script;
    }

    private void runShownCommand() throws Exception {
        runShownCommand("sh");
    }

    private void runShownCommand(String shell) throws Exception {
        String path = Checkout.root().resolve("bin") + ":" + System.getenv("PATH");
        Commands.run(
                        LIMIT,
                        Launch.of(shell, "-e", shownCommand().toString())
                                .env("PATH", path)
                                .env("LC_ALL", "C.UTF-8"))
                .ok();
    }

    private Path download(String text) throws Exception {
        Path file = folder.resolve("download");
        browser.play("download", text, file.toString());
        return file;
    }

    private void assertWrittenAgain(String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        Await.until(LIMIT, "the second record", () -> admin.fetch(partition, 1).isPresent());
        FetchedRecord first = admin.fetch(partition, 0).orElseThrow();
        FetchedRecord second = admin.fetch(partition, 1).orElseThrow();
        assertThat(second)
                .isEqualTo(
                        new FetchedRecord(
                                1,
                                second.timestampMs(),
                                first.key(),
                                first.value(),
                                first.headers()));
    }

    private static String picture(String name) {
        return Checkout.root()
                .resolve("testing/system-tests/target/console-" + name + ".png")
                .toString();
    }
}
