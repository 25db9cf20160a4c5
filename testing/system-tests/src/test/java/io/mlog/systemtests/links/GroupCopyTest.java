package io.mlog.systemtests.links;

import static io.mlog.systemtests.links.Site.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.clients.KafkaPrograms;
import io.mlog.systemtests.harness.ApacheKafka;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.KafkaRelease;
import io.mlog.systemtests.harness.Ran;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Group offsets and {@code mlog link verify}. The target has two brokers, so that the controller
 * reaches coordinators and leaders both directly and over the network.
 */
class GroupCopyTest {
    private static ClusterProcesses cluster;
    private static Site target;
    private static Site source;

    /** Of the test's link, topic and group. */
    private final String name = Site.unique("sync");

    private final TopicPartition first = new TopicPartition(name, 0);

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        source = Site.at(ApacheKafka.shared().address());
        cluster = ClusterProcesses.in(directory, 2).inJvm();
        cluster.start();
        target = Site.at(cluster.addresses());
    }

    /** The rounds of a link would keep both sides busy during all later tests. */
    @AfterEach
    void pauseTheLink() throws Exception {
        target.mlog("link", "pause", name);
    }

    @AfterAll
    static void stop() {
        cluster.close();
        target.close();
        source.close();
    }

    @ParameterizedTest
    @EnumSource(KafkaRelease.class)
    void offsetsKeepTheirEpochAndMetadataUnlessTheyAreCapped(KafkaRelease release)
            throws Exception {
        try (Site kafka = Site.at(ApacheKafka.shared(release).address())) {
            link(kafka);
            TopicPartition second = new TopicPartition(name, 1);
            OffsetAndMetadata exact = new OffsetAndMetadata(4, Optional.of(0), "note");
            // More than verify compares in one step.
            List<String> groups = IntStream.range(0, 130).mapToObj(i -> name + "-" + i).toList();
            for (String group : groups) {
                kafka.admin()
                        .alterConsumerGroupOffsets(
                                group,
                                Map.of(
                                        first,
                                        exact,
                                        second,
                                        new OffsetAndMetadata(99, Optional.of(0), "ahead")))
                        .all()
                        .get();
            }

            for (String group : groups) {
                Await.until(
                        LIMIT,
                        "the offsets of " + group,
                        () ->
                                target.admin()
                                        .listConsumerGroupOffsets(group)
                                        .partitionsToOffsetAndMetadata()
                                        .get()
                                        .equals(
                                                Map.of(
                                                        first,
                                                        exact,
                                                        second,
                                                        new OffsetAndMetadata(10, "ahead"))));
            }
            assertThat(verify().ok().out()).contains("20 records in 2 partitions", "130 groups");
        }
    }

    @Test
    void aGroupFollowsAfterTheCutoverUntilItCommitsLocallyAlsoAcrossARestart() throws Exception {
        cluster.asProcesses();
        link(source);
        String staying = name + "-staying";
        source.commit(name, name, 0, 5);
        source.commit(staying, name, 0, 5);
        target.mlog("link", "cutover", name, "--yes").ok();
        assertThat(target.committed(name)).containsEntry(first, 5L);

        target.commit(name, name, 0, 2);
        target.produce(name, 20, 40);
        assertThat(verify().ok().out()).contains("20 records", "keeps its local offsets");
        cluster.kill9();
        source.commit(name, name, 0, 8);
        source.commit(staying, name, 0, 15);
        cluster.inJvm().startAgain();

        Await.until(
                LIMIT,
                "the cutover offset",
                () -> target.committed(staying).equals(Map.of(first, 10L)));
        verify().ok();
        assertThat(target.committed(name)).containsEntry(first, 2L);
    }

    @Test
    void anOffsetInAnOpenTransactionIsNotCopiedAndHoldsUpTheCutover() throws Exception {
        link(source);
        source.commit(name, name, 0, 3);
        try (var producer =
                        KafkaClients.producer(
                                source.address(),
                                Map.of(
                                        "transactional.id",
                                        name,
                                        "transaction.timeout.ms",
                                        900_000));
                var consumer = KafkaClients.consumer(source.address(), Map.of("group.id", name))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(
                    Map.of(first, new OffsetAndMetadata(9)), consumer.groupMetadata());
            verify().ok();
            assertThat(target.committed(name)).containsEntry(first, 3L);
            target.awaitOutput(
                    "has offsets in an open transaction",
                    "link",
                    "cutover",
                    name,
                    "--yes",
                    "--timeout",
                    "3s");
            producer.commitTransaction();
        }

        target.mlog("link", "cutover", name, "--yes").ok();
        assertThat(target.committed(name)).containsEntry(first, 9L);
    }

    @Test
    void aShareGroupContinuesAtItsStartOffsetAndReturnsWithARollback() throws Exception {
        link(source);
        for (long start : List.of(3L, 7L)) {
            Await.until(
                    LIMIT,
                    "the source's share coordinator",
                    () -> {
                        source.admin()
                                .alterShareGroupOffsets(
                                        name,
                                        Map.of(first, start, new TopicPartition(name, 1), -1L))
                                .all()
                                .get();
                        return startOffset(source) == start;
                    });
            verify().ok();
            assertThat(startOffset(target)).isEqualTo(start);
        }
        assertThat(target.mlog("link", "cutover", name, "--yes").ok().out())
                .contains("has no start offset in " + name + "-1");

        List<Long> received = new ArrayList<>();
        try (var consumer =
                KafkaClients.shareConsumer(target.address(), Map.of("group.id", name))) {
            consumer.subscribe(List.of(name));
            Await.until(
                    LIMIT,
                    "the last record",
                    () -> {
                        consumer.poll(Duration.ofMillis(100))
                                .records(first)
                                .forEach(record -> received.add(record.offset()));
                        return received.contains(9L);
                    });
            consumer.commitSync();
        }
        assertThat(received).containsExactly(7L, 8L, 9L);
        target.mlog("link", "rollback", name, "--yes").ok();
        assertThat(startOffset(source)).isEqualTo(10);
    }

    @Test
    void describeNamesARolledBackTopicThatPreventsTheCutoverOfTheOthers() throws Exception {
        source.createTopic(name + "-other", 1);
        link(source);
        target.mlog("link", "cutover", name, "--topics", name, "--yes").ok();
        target.mlog("link", "rollback", name, "--yes").ok();

        assertThat(target.mlog("link", "describe", name).ok().out())
                .contains("A cutover is not possible yet", name + " was rolled back");
    }

    @Test
    void aCutoverCopiesTheConfigsOfConsumerGroupsAndOfGroupsThatHaveNotStarted() throws Exception {
        link(source);
        String consumers = name + "-consumers";
        source.commit(consumers, name, 0, 1);
        configure(consumers, "consumer.session.timeout.ms", "50000");
        configure(name, "share.auto.offset.reset", "earliest");

        target.mlog("link", "cutover", name, "--yes").ok();

        assertThat(target.groupConfigs(consumers))
                .isEqualTo(Map.of("consumer.session.timeout.ms", "50000"));
        assertThat(target.groupConfigs(name))
                .isEqualTo(Map.of("share.auto.offset.reset", "earliest"));
    }

    private void configure(String group, String config, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(config, value), AlterConfigOp.OpType.SET);
        source.admin()
                .incrementalAlterConfigs(
                        Map.of(
                                new ConfigResource(ConfigResource.Type.GROUP, group),
                                List.of(change)))
                .all()
                .get();
        Await.until(LIMIT, "the config", () -> source.groupConfigs(group).containsKey(config));
    }

    @Test
    void aStreamsGroupContinuesAtItsOffsetsAndReturnsWithARollback(@TempDir Path state)
            throws Exception {
        source.createTopic(name + "-counts", 1);
        link(source);
        countWords(source, 20, state);
        verify().ok();
        target.mlog("link", "cutover", name, "--yes").ok();
        assertThat(target.committed(name)).containsEntry(first, 10L);

        target.produce(name, 20, 40);
        countWords(target, 40, state);
        target.mlog("link", "rollback", name, "--yes").ok();
        assertThat(source.committed(name)).containsEntry(first, 20L);
    }

    /** Runs an application with {@code group.protocol=streams}, which must count each word once. */
    private void countWords(Site site, int words, Path state) throws Exception {
        String output = name + "-counts";
        try (Child application =
                Child.start(
                        KafkaPrograms.java(
                                "io.mlog.systemtests.programs.WordCount",
                                site.address(),
                                name,
                                name,
                                output,
                                state.toString(),
                                "1",
                                "streams",
                                "exactly_once_v2"))) {
            Await.until(
                    LIMIT,
                    "the counts",
                    () -> site.read(output, IsolationLevel.READ_COMMITTED).size() >= words);
            application.stdin().close();
            assertThat(application.awaitExit(LIMIT)).as(application.output()).isZero();
        }
        assertThat(site.read(output, IsolationLevel.READ_COMMITTED))
                .hasSize(words)
                .extracting(Site.Row::value)
                .containsOnly("1");
    }

    @Test
    void verifyPassesWhileTheSourceIsWrittenAndItsGroupCommits() throws Exception {
        link(source);
        AtomicBoolean done = new AtomicBoolean();
        FutureTask<Integer> load =
                new FutureTask<>(() -> {
                    int next = 20;
                    try (var producer = KafkaClients.producer(source.address(), Map.of())) {
                        for (; !done.get(); next += 2) {
                            Site.produce(producer, name, next, next + 2);
                            source.commit(name, name, 0, next / 2 + 1);
                        }
                    }
                    return next;
                });
        Thread.ofPlatform().daemon().start(load);
        try {
            Await.until(LIMIT, "the first commit", () -> !source.committed(name).isEmpty());
            for (int i = 0; i < 5; i++) {
                verify().ok();
            }
        } finally {
            done.set(true);
        }
        int written = load.get();
        assertThat(verify("--output", "json").ok().out()).contains("\"records\":" + written + ",");
    }

    @Test
    void verifyFailsForMissingRecordsTopicsAndOffsets() throws Exception {
        link(source);
        target.mlog("link", "pause", name).ok();
        source.createTopic(name + "-new", 1);
        source.commit(name, name, 0, 4);
        source.produce(name, 20, 21);

        Ran paused = verify();
        assertThat(paused.exit()).isEqualTo(1);
        assertThat(paused.out())
                .contains(
                        name + "-0: the source ends at offset 11",
                        name + "-new exists on the source",
                        "and none here",
                        "3 differences");
        assertThat(verify("--topics", name + ",typo").err())
                .contains("has no topic that matches typo");
        assertThat(verify("--topics", "sync*").err()).contains("write 'sync.*'");
        target.mlog("link", "resume", name).ok();
        verify().ok();

        target.commit(name, name, 0, 9);
        Ran tried = verify();
        assertThat(tried.exit()).isEqualTo(1);
        assertThat(tried.out()).contains("and 9 here", "mlog group delete " + name);
        assertThat(target.mlog("link", "cutover", name, "--dry-run").ok().out())
                .contains("and 9 here");
        target.mlog("group", "delete", name).ok();
        verify().ok();
        assertThat(target.committed(name)).containsEntry(first, 4L);
    }

    private void link(Site kafka) throws Exception {
        kafka.createTopic(name, 2);
        kafka.produce(name, 0, 20);
        target.link(name, kafka, name + ".*");
        target.awaitCopy(kafka, name);
    }

    private Ran verify(String... options) throws Exception {
        return target.mlog(
                Stream.concat(Stream.of("link", "verify", name), Stream.of(options))
                        .toArray(String[]::new));
    }

    private long startOffset(Site site) throws Exception {
        var offsets =
                site.admin()
                        .listShareGroupOffsets(Map.of(name, new ListShareGroupOffsetsSpec()))
                        .partitionsToOffsetInfo(name)
                        .get();
        return Objects.requireNonNull(offsets.get(first)).startOffset();
    }
}
