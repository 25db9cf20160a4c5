package io.mlog.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.access.AccessImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.replication.DiskTrust.Verdict;
import io.mlog.core.replication.PartitionView;
import io.mlog.features.FencingRecordService;
import io.mlog.features.FencingRecordService.Cause;
import io.mlog.fixtures.ManualTimer;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.LocalRecords;
import io.mlog.partitions.UnopenedReplica;
import io.mlog.services.cluster.Health;
import io.mlog.services.cluster.Health.Kind;
import io.mlog.services.cluster.Health.Problem;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.metrics.Metrics;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.memory.MemoryFileStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Broker 1 says what is wrong with it. */
class SelfCheckTest {
    private static final TopicId ORDERS_ID = new TopicId(1, 2);

    private final MemoryFileStore store = new MemoryFileStore(() -> 0);
    private final ManualTimer time = new ManualTimer();
    private final HostedPartitions hosted = new HostedPartitions();
    private final FencingRecordService records =
            new FencingRecordService(
                    new LocalRecords(
                            hosted, time, Runnable::run, time, MemoryBudget.ofWholeHeap()));
    private Verdict disk = Verdict.SOUND;
    private MetadataImage image = MetadataImage.EMPTY;
    private DataDirectory directory;
    private SelfCheck check;

    @BeforeEach
    void open() throws IOException {
        directory =
                DataDirectory.open(
                        store, Path.of("/srv/mlog"), 0, Clock.systemUTC(), new Random(1));
        check =
                new SelfCheck(
                        1,
                        directory,
                        () -> disk,
                        hosted,
                        records,
                        () -> image,
                        Optional::empty,
                        new MemoryReport(MemoryBudget.ofWholeHeap(), () -> 0));
    }

    @AfterEach
    void close() {
        directory.close();
    }

    private String only(Kind kind) {
        List<Problem> problems = check.health().problems();
        assertThat(problems).extracting(Problem::kind).containsExactly(kind);
        return problems.getFirst().sentence();
    }

    @Test
    void nothingIsWrongWithANewBroker() {
        assertThat(check.health()).isEqualTo(Health.WELL);
    }

    @Test
    void aFullDiskIsToldUntilItHasSpace() throws IOException {
        store.faults().capacityBytes(store.usedBytes());
        directory.diskSpace().measure();
        assertThat(only(Kind.DISK_FULL)).contains("the disk of /srv/mlog is full", "add space");
        assertThat(check.health().serves()).isTrue();

        store.faults().capacityBytes(Long.MAX_VALUE);
        directory.diskSpace().measure();
        assertThat(check.health()).isEqualTo(Health.WELL);
    }

    @Test
    void aDiskThatStandsStillIsTold() {
        disk = Verdict.STALLED;

        assertThat(only(Kind.DISK_STALLED)).contains("/srv/mlog");
    }

    @Test
    void thatItIsCutOffIsTold() {
        records.fence(Cause.METADATA, _ -> true, "ask the others");

        assertThat(only(Kind.CUT_OFF)).contains("writes are rejected");
    }

    @Test
    void aBrokerThatCanUseNoneOfItsReplicasDoesNotServe() {
        hosted.add(
                new UnopenedReplica(
                        new TopicPartition("orders", 0),
                        ORDERS_ID,
                        new PartitionView(1, 0, 0, List.of(1), List.of(1), 1, Map.of()),
                        "its file is damaged"));

        assertThat(only(Kind.OFFLINE_REPLICAS))
                .isEqualTo(
                        "1 of 1 replica on this broker is offline: orders-0; cause for the first: its file is damaged");
        assertThat(check.health().serves()).isFalse();
    }

    @Test
    void partitionsOfThisBrokerThatNobodyLeadsOrCanWriteAreNamed() {
        image =
                image(
                        partition(0, 1, 1, 2, 3),
                        partition(1, PartitionImage.NO_LEADER, 1),
                        partition(2, 1, 1));

        assertThat(check.health().problems())
                .extracting(Problem::sentence)
                .containsExactly(
                        "no leader for orders-1: reads and writes fail",
                        "acks=all is rejected because there are too few in-sync replicas for orders-2");
        assertThat(metrics())
                .contains(
                        "mlog_problem{kind=\"leaderless_partitions\"} 1.0",
                        "mlog_problem{kind=\"too_few_in_sync\"} 1.0",
                        "mlog_problem{kind=\"disk_full\"} 0.0");
    }

    private String metrics() {
        Metrics metrics = new Metrics();
        metrics.add(check);
        return new String(metrics.scrape(), UTF_8);
    }

    private static PartitionImage partition(int index, int leader, Integer... isr) {
        return new PartitionImage(index, List.of(1, 2, 3), List.of(isr), leader, 1, 1);
    }

    private static MetadataImage image(PartitionImage... partitions) {
        TopicImage topic = new TopicImage("orders", ORDERS_ID, List.of(partitions), Map.of());
        return new MetadataImage(
                1,
                1,
                1,
                "c1",
                Map.of("orders", topic),
                Map.of(topic.id(), "orders"),
                Map.of(),
                2,
                0,
                Map.of(),
                AccessImage.EMPTY);
    }
}
