package io.mlog.systemtests.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.admin.Inspector;
import io.mlog.admin.Replay;
import io.mlog.client.AdminClient;
import io.mlog.client.ConnectionConfig;
import io.mlog.client.ShareConsumer;
import io.mlog.client.SharedRecord;
import io.mlog.fixtures.Await;
import io.mlog.model.Acks;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.ListOffsets;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.RecordFilter;
import io.mlog.protocol.RecordHeader;
import io.mlog.protocol.ShareAcknowledge;
import io.mlog.systemtests.console.Browser;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Creating queues, replaying dead letters and changing offsets, by command and in the console. */
@Timeout(180)
final class QueueCommandsTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    private static TestBroker broker;
    private static AdminClient admin;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker = TestBroker.in(directory);
        broker.start();
        admin = AdminClient.connect(broker.address());
    }

    @AfterAll
    static void stop() {
        admin.close();
        broker.close();
    }

    @Test
    void creatingAQueueAgainKeepsItsConfigsAndItsProgress() throws Exception {
        produce("again", NewRecord.of("before the queue"));
        mlog("queue create again --backoff 10m").ok();
        assertThat(new Inspector(admin).lag("again").records()).isEqualTo(1);
        reject("again", "again", 1);
        produce("again", NewRecord.of("next"));

        assertThat(mlog("queue create again --max-deliveries 3").ok().out())
                .contains("backoff.ms=10m", "backoff.max.ms=10m", "count.limit=3");

        assertThat(reject("again", "again", 1)).containsExactly("next");
    }

    @Test
    void anUnusableGroupOrDeadLetterTopicCreatesNothing() throws Exception {
        admin.createTopic("read");
        admin.commitOffset("taken", new TopicPartition("read", 0), 0);

        assertThat(mlog("queue create taken").err()).contains("is not a share group");
        assertThat(mlog("queue create taken --group free --dead-letter-topic dead").err())
                .contains("must begin with 'dlq.'");
        assertThat(admin.listTopics().toString()).doesNotContain("taken");
    }

    @Test
    void aReplayRestoresKeyValueAndHeadersAfterTheOriginalIsDeleted() throws Exception {
        mlog("queue create whole").ok();
        NewRecord job =
                new NewRecord(
                        Bytes.utf8("k"),
                        Bytes.of(new byte[] {0, -1}),
                        List.of(
                                header("trace", "1"),
                                new RecordHeader("trace", null),
                                header("__dlq.errors.topic", "elsewhere")));
        NewRecord empty = new NewRecord(null, null, List.of());
        produce("whole", job, empty);
        reject("whole", "whole", 2);
        admin.deleteRecords(new TopicPartition("whole", 0), 2);
        admin.commitOffset("audit", new TopicPartition("whole", 0), 2);

        try (var live =
                KafkaClients.consumer(
                        broker.address(),
                        Map.of(
                                "group.id",
                                "live",
                                "group.protocol",
                                "consumer",
                                "enable.auto.commit",
                                false))) {
            live.subscribe(List.of("whole"));
            Await.eventually(() ->
                    live.poll(Duration.ofMillis(100)).isEmpty() && !live.assignment().isEmpty());
            assertThat(mlog("queue replay whole --dry-run").ok().out())
                    .contains("will also receive the records again: audit, live.");
            assertThat(mlog("group delete-offsets live --topic whole").err())
                    .contains("is subscribed to whole");
        }
        assertThat(records("whole")).isEmpty();
        mlog("queue replay whole --yes").ok();

        assertThat(records("whole")).containsExactly(job, empty);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDeadLetterAndItsReplayOmitTheConditionAndTheId(boolean copied) throws Exception {
        String name = "checked-" + copied;
        mlog("topic create %s --partitions 1 --keyed".formatted(name)).ok();
        mlog("config --group %s --set errors.deadletterqueue.copy.record.enable=%s"
                        .formatted(name, copied))
                .ok();
        mlog("queue create " + name).ok();
        RecordHeader trace = header("trace", "1");
        NewRecord job =
                new NewRecord(
                        Bytes.utf8("k"),
                        Bytes.utf8("v"),
                        List.of(
                                header("mlog.id", "j-1"),
                                trace,
                                header("mlog.if.offset", "absent")));
        produce(name, job);
        reject(name, name, 1);

        mlog("queue replay %s --yes".formatted(name)).ok();

        assertThat(records("dlq." + name).getFirst().headers())
                .noneMatch(each -> each.key().startsWith("mlog."));
        assertThat(records(name))
                .containsExactly(job, new NewRecord(job.key(), job.value(), List.of(trace)));
    }

    @Test
    void whatWasNotCopiedComesFromTheOriginalButNotFromARecreatedTopic() throws Exception {
        mlog("config --group bare --set errors.deadletterqueue.copy.record.enable=false").ok();
        mlog("queue create bare").ok();
        NewRecord job = new NewRecord(Bytes.utf8("k"), Bytes.utf8("v"), List.of(header("h", "1")));
        produce("bare", job, NewRecord.of("lost"));
        reject("bare", "bare", 2);
        mlog("queue replay bare --offset 0 --yes").ok();
        assertThat(records("bare")).containsExactly(job, NewRecord.of("lost"), job);

        admin.deleteTopic("bare");
        assertThat(mlog("queue replay bare --topic bare --yes").out())
                .contains("the topic bare does not exist");
        mlog("queue create bare").ok();
        produce("bare", NewRecord.of("new"), NewRecord.of("unrelated"));
        produce("dlq.bare", letter("bare", "bare", "copied"));
        Ran replay = mlog("queue replay bare --yes");

        assertThat(replay.exit()).isEqualTo(1);
        assertThat(replay.out())
                .contains(
                        "the key and value were not copied",
                        "1 dead letter will be sent without headers");
        assertThat(values("bare")).containsExactly("new", "unrelated", "copied");
    }

    @Test
    void aSelectionLeavesOtherLettersAndOtherGroupsForLaterRuns() throws Exception {
        mlog("queue create some").ok();
        mlog("queue create other --dead-letter-topic dlq.some").ok();
        produce(
                "dlq.some",
                letter("some", "some", "a"),
                letter("other", "other", "x"),
                NewRecord.of("no dead letter"),
                letter("some", "some", "b"),
                letter("some", "some", "c"),
                letter("some", "some", "d"));

        mlog("queue replay some --contains d --yes").ok();
        assertThat(new Inspector(admin).lag("some.dlq-replay").findings()).isEmpty();
        assertThat(new Inspector(admin).estimateLags(Optional.of("dlq.some"), false).groups())
                .isEmpty();
        admin.commitOffset("monitored", new TopicPartition("dlq.some", 0), 0);
        Await.eventually(() ->
                broker.http("/metrics")
                        .body()
                        .contains("mlog_group_lag_seconds{group=\"monitored\""));
        assertThat(broker.http("/metrics").body()).doesNotContain("dlq-replay");
        mlog("queue replay some --offset 3 --skip --yes").ok();
        mlog("queue replay some --yes").ok();
        assertThat(mlog("queue replay some --yes").ok().out()).contains("No pending dead letter");
        assertThat(values("other")).isEmpty();
        mlog("queue replay other --yes").ok();

        assertThat(values("some")).containsExactly("d", "a", "c");
        assertThat(values("other")).containsExactly("x");
    }

    @Test
    void lettersThatNameAForeignTopicOrAreRejectedStayPending() throws Exception {
        mlog("queue create strict -c max.message.bytes=200").ok();
        admin.createTopic("payments");
        String large = new BigInteger(4000, new Random(1)).toString(36);
        String compressible = "x".repeat(1000);
        produce(
                "dlq.strict",
                letter("strict", "payments", "forged"),
                letter("strict", "strict", large),
                letter("strict", "strict", compressible));

        Ran replay = mlog("queue replay strict --yes");
        assertThat(replay.exit()).isEqualTo(1);
        assertThat(replay.out())
                .contains(
                        "does not read the topic payments",
                        "max.message.bytes",
                        "replayed 1 dead letter; 2 could not be replayed");
        mlog("topic alter strict --config max.message.bytes=9000").ok();
        mlog("queue replay strict --topic strict --yes").ok();

        assertThat(values("strict")).containsExactly(compressible, large);
        assertThat(values("payments")).isEmpty();
    }

    @Test
    void concurrentReplaysSendEachLetterOnceAndIgnoreLaterOnes() throws Exception {
        List<String> jobs = queueWithLetters("twice", 500);
        List<FutureTask<Void>> runs = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            Replay replay = new Replay(admin, "twice", Optional.empty(), RecordFilter.ALL);
            List<Replay.Range> ranges = replay.ranges();
            runs.add(
                    new FutureTask<>(
                            () -> {
                                for (List<Replay.Range> rest = ranges; !rest.isEmpty(); ) {
                                    rest = replay.step(Replay.Action.SEND, rest).rest();
                                }
                            },
                            null));
        }
        produce("dlq.twice", letter("twice", "twice", "failed again"));

        runs.forEach(Thread::startVirtualThread);
        for (FutureTask<Void> run : runs) {
            run.get();
        }

        assertThat(values("twice")).isEqualTo(jobs);
    }

    @Test
    void aSelectionThatIsTooScatteredStopsWithoutLossOrRepetition() throws Exception {
        List<String> jobs = queueWithLetters("scattered", 2200);

        assertThat(mlog("queue replay scattered --contains odd --yes").err())
                .contains("too many separate dead letters");
        mlog("queue replay scattered --yes").ok();

        assertThat(values("scattered").stream().sorted().toList())
                .isEqualTo(jobs.stream().sorted().toList());
    }

    @Test
    void oneTopicsOffsetsAreDeletedFromAConsumerGroupAndAShareGroup() throws Exception {
        mlog("config --group sharers --set share.delivery.count.limit=3").ok();
        for (String group : List.of("readers", "sharers")) {
            for (String topic : List.of("kept", "dropped")) {
                produce(topic, NewRecord.of("a"));
                mlog("group seek %s --topic %s --offset 1".formatted(group, topic)).ok();
            }
            String delete = "group delete-offsets " + group + " --topic ";

            assertThat(mlog(delete + "dropped").ok().out()).containsPattern("dropped +0 +1");

            assertThat(new Inspector(admin).lag(group).lags())
                    .containsOnlyKeys(new TopicPartition("kept", 0));
            assertThat(mlog(delete + "dropped").ok().out()).contains("has no offsets in dropped");
            assertThat(mlog(delete + "typo").err()).contains("typo does not exist");
        }
        assertThat(mlog("group delete-offsets nobody --topic kept").err())
                .contains("does not exist");
        assertThat(admin.describeGroup("sharers").group().groupType()).isEqualTo("share");
        try (ShareConsumer worker = worker("sharers", "kept")) {
            Await.eventually(() -> !worker.poll(Duration.ofMillis(200), 1).isEmpty());
            assertThat(mlog("group delete-offsets sharers --topic kept").err())
                    .contains("has active members");
        }
    }

    @Test
    void theConsoleLinksToTheOriginalReplaysASelectionAndResetsTheGroup() throws Exception {
        String markup = "<img/src=x/onerror=window.ran=1>";
        mlog("queue create web --group " + markup).ok();
        produce(
                "web",
                NewRecord.of("first"),
                NewRecord.of("<b>key</b>", markup),
                NewRecord.of("third"));
        reject(markup, "web", 3);
        admin.commitOffset("<i>billing</i>", new TopicPartition("web", 0), 3);
        try (Browser browser = new Browser()) {
            browser.visit(
                            "http://"
                                    + broker.address()
                                    + "/topics/dlq.web/record?partition=0&offset=2")
                    .press("Replay…")
                    .press("Replay 1 dead letter")
                    .see("Replayed 1 dead letter.")
                    .press("Close")
                    .follow("Original record")
                    .miss("__dlq.errors.topic")
                    .see("third")
                    .miss("Original record")
                    .open("/groups")
                    .follow(markup)
                    .press("Replay dead letters…")
                    .see("2 dead letters can be sent back to web.")
                    .see("will also receive the records again: <i>billing</i>.")
                    .see("<b>key</b>")
                    .play("noMarkupRan")
                    .accessible()
                    .play("tick", "Select offset 1 of partition 0")
                    .press("Replay 1 dead letter")
                    .see("Replayed 1 dead letter.")
                    .press("Close")
                    .press("Reset offsets…")
                    .play("choose", "Reset to", "end")
                    .press("Preview")
                    .press("Reset offsets")
                    .see("The offsets were reset.");
        }
        mlog("queue replay --yes " + markup).ok();

        assertThat(values("web"))
                .containsExactly("first", markup, "third", "third", markup, "first");
        assertThat(reject(markup, "web", 1)).containsExactly("first");
    }

    @Test
    void progressBeyondTheEndOfTheDeadLetterTopicIsAnError() throws Exception {
        queueWithLetters("truncated", 1);
        admin.commitOffset("truncated.dlq-replay", new TopicPartition("dlq.truncated", 0), 5);

        assertThat(mlog("queue replay truncated --yes").err()).contains("was replayed up to 5");
    }

    private static List<String> queueWithLetters(String name, int count) throws Exception {
        mlog("queue create " + name).ok();
        List<String> jobs =
                IntStream.range(0, count)
                        .mapToObj(i -> (i % 2 == 0 ? "even " : "odd ") + i)
                        .toList();
        produce(
                "dlq." + name,
                jobs.stream()
                        .map(job ->
                                letter(name, name, job, header("__dlq.errors.header.count", "0")))
                        .toArray(NewRecord[]::new));
        return jobs;
    }

    private static NewRecord letter(
            String group, String topic, String value, RecordHeader... more) {
        List<RecordHeader> headers = new ArrayList<>();
        Map.of("group", group, "topic", topic, "partition", "0", "offset", "0")
                .forEach((name, text) -> headers.add(header("__dlq.errors." + name, text)));
        headers.addAll(List.of(more));
        return new NewRecord(null, Bytes.utf8(value), headers);
    }

    private static RecordHeader header(String name, String value) {
        return new RecordHeader(name, Bytes.utf8(value));
    }

    /** Rejects the next records, waits for their dead letters, and returns their values. */
    private static List<String> reject(String group, String topic, int count) {
        int before = records("dlq." + topic).size();
        List<SharedRecord> jobs = new ArrayList<>();
        try (ShareConsumer worker = worker(group, topic)) {
            Await.until(
                    LIMIT,
                    "the jobs",
                    () -> {
                        jobs.addAll(worker.poll(Duration.ofMillis(200), count));
                        return jobs.size() >= count;
                    });
            worker.acknowledge(jobs, ShareAcknowledge.Action.REJECT);
        }
        Await.eventually(() -> records("dlq." + topic).size() == before + count);
        return values("dlq." + topic).subList(before, before + count);
    }

    private static ShareConsumer worker(String group, String topic) {
        return ShareConsumer.connect(
                ConnectionConfig.builder().addresses(broker.address()).build(), group, topic);
    }

    private static void produce(String topic, NewRecord... records) {
        admin.records().describeOrCreate(topic).join();
        admin.records().produce(new TopicPartition(topic, 0), List.of(records), Acks.ALL).join();
    }

    private static List<NewRecord> records(String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        long start =
                admin.listOffset(partition, new ListOffsets.At.Earliest()).offset().orElseThrow();
        return admin
                .records()
                .fetch(partition, start, 10_000, 1 << 20, Duration.ZERO)
                .join()
                .entries()
                .stream()
                .map(each -> new NewRecord(each.key(), each.value(), each.headers()))
                .toList();
    }

    private static List<String> values(String topic) {
        return records(topic).stream()
                .map(each -> each.value() == null ? "" : each.value().utf8())
                .toList();
    }

    private static Ran mlog(String line) throws Exception {
        return Commands.run(
                LIMIT, Launch.bin("mlog", line.split(" ")).with("--addrs", broker.address()));
    }
}
