package io.mlog.groups.coordinator;

import static io.mlog.groups.coordinator.GroupsBroker.await;
import static io.mlog.groups.coordinator.GroupsBroker.refusal;
import static io.mlog.groups.coordinator.ShareMember.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.groups.GroupsConfig;
import io.mlog.groups.OffsetsTopic;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.services.groups.GroupCommit;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.transactions.MarkerCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The offsets and share partitions of a deleted topic come back when it is undeleted. */
final class KeptOffsetsTest {
    private static final String GROUP = "shop";
    private static final int PARTITIONS = 40;

    private GroupsBroker broker = GroupsBroker.leading();
    private MemoryLog log = broker.logs.of(GROUP);
    private TopicId sales = broker.topic("sales", PARTITIONS);
    private int epoch = 1;

    @BeforeEach
    void commitInTwoBlocks() {
        await(broker.commit(GROUP, "sales", 0, 5));
        await(broker.commit(GROUP, "sales", 39, 7));
    }

    @AfterEach
    void close() {
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"sales", "sales-2"})
    void offsetsAreGoneAtOnceAndReturnUnderThePresentName(String name) {
        broker.keepTopic(sales);
        assertThat(offsets()).isEmpty();
        assertThat(fetch("sales").topics().getFirst().partitions().getFirst().committedOffset())
                .isEqualTo(-1);
        awaitKeptRecords(2);
        failOver();
        assertThat(offsets()).isEmpty();

        broker.topic(name, sales, PARTITIONS);

        assertThat(offsets()).isEqualTo(Map.of(name + "-0", 5L, name + "-39", 7L));
        awaitKeptRecords(0);
        failOver();
        assertThat(offsets()).isEqualTo(Map.of(name + "-0", 5L, name + "-39", 7L));
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 60_000})
    void leaderEpochAndMetadataReturnAlsoForAnOffsetWithItsOwnRetention(long retentionMs) {
        var partition =
                new OffsetCommitRequestPartition()
                        .setCommittedOffset(6)
                        .setCommittedLeaderEpoch(retentionMs < 0 ? 3 : -1)
                        .setCommittedMetadata("größe");
        var topic =
                new OffsetCommitRequestTopic().setName("sales").setPartitions(List.of(partition));
        await(
                broker.ask(
                        ApiKeys.OFFSET_COMMIT,
                        retentionMs < 0 ? 8 : 4,
                        new OffsetCommitRequestData()
                                .setGroupId(GROUP)
                                .setRetentionTimeMs(retentionMs)
                                .setTopics(List.of(topic)),
                        new OffsetCommitResponseData()));
        broker.keepTopic(sales);
        awaitKeptRecords(2);

        broker.topic("back", sales, PARTITIONS);
        offsets();

        var found = fetch("back").topics().getFirst().partitions().getFirst();
        assertThat(found.committedOffset()).isEqualTo(6);
        assertThat(found.committedLeaderEpoch()).isEqualTo(partition.committedLeaderEpoch());
        assertThat(found.metadata()).isEqualTo("größe");
    }

    @Test
    void aNewTopicWithTheNameHasItsOwnOffsetsAndBothCanBeUndeleted() {
        broker.keepTopic(sales);
        TopicId second = broker.topic("sales", 1);
        assertThat(offsets()).isEmpty();
        commit("sales", 100);
        failOver();
        assertThat(offsets()).isEqualTo(Map.of("sales-0", 100L));

        broker.keepTopic(second);
        broker.topic("sales", sales, PARTITIONS);
        broker.topic("second", second, 1);

        assertThat(offsets()).isEqualTo(Map.of("sales-0", 5L, "sales-39", 7L, "second-0", 100L));
    }

    @Test
    void aCoordinatorThatWasOfflineForSeveralUndeletionsFindsTheOffsets() {
        broker.resign(++epoch);
        broker.keepTopic(sales);
        broker.topic("sales", 1);
        broker.topic("second", sales, PARTITIONS);
        broker.keepTopic(sales);
        broker.topic("third", sales, PARTITIONS);

        broker.lead(++epoch);

        assertThat(offsets()).isEqualTo(Map.of("third-0", 5L, "third-39", 7L));
    }

    @Test
    void aCoordinatorThatSkipsTheDeletionRenamesTheOffsets() {
        broker.topic("back", sales, PARTITIONS);

        assertThat(offsets()).isEqualTo(Map.of("back-0", 5L, "back-39", 7L));
    }

    @Test
    void aMemberLosesThePartitionsAndGetsThemBack() {
        TopicId jobs = finishJobsUpTo(42);
        ShareMember member = new ShareMember(broker, GROUP, "second", "jobs").awaitPartitions(2);

        broker.keepTopic(jobs);
        member.awaitPartitions(0);
        broker.topic("jobs", jobs, 2);
        member.awaitPartitions(2);

        assertThat(startOffsets()).isEqualTo(Map.of("jobs-0", 42L, "jobs-1", 42L));
    }

    @Test
    void repeatedUndeletionsReturnTheLatestCommit() {
        for (long round = 0; round < 20; round++) {
            broker.keepTopic(sales);
            String name = "sales" + round % 3;
            broker.topic(name, sales, PARTITIONS);
            assertThat(offsets()).isEqualTo(Map.of(name + "-0", 5 + round, name + "-39", 7L));
            commit(name, 6 + round);
        }
    }

    @Test
    void anInterruptedRestoreDoesNotOverwriteANewerCommit() {
        broker.keepTopic(sales);
        awaitKeptRecords(2);
        broker.topic("sales", sales, PARTITIONS);
        commit("sales", 9);
        broker.resign(++epoch);
        for (RecordBatch batch : batches()) {
            Record first = batch.iterator().next();
            if (isKept(first) && !first.hasValue()) {
                log.empty(base -> base == batch.baseOffset());
            }
        }
        assertThat(keptRecords()).isEqualTo(2);

        broker.lead(++epoch);

        assertThat(offsets()).isEqualTo(Map.of("sales-0", 9L, "sales-39", 7L));
    }

    @Test
    void aGroupThatHasExpiredComesBack() {
        broker.keepTopic(sales);
        awaitKeptRecords(2);
        until(() -> {
            broker.time.advance(600_000);
            return await(broker.groups.list()).isEmpty();
        });
        failOver();

        broker.topic("sales", sales, PARTITIONS);

        assertThat(offsets()).hasSize(2);
    }

    @Test
    void aGroupThatWasDeletedDoesNotComeBack() {
        broker.keepTopic(sales);
        awaitKeptRecords(2);

        await(broker.groups.delete(GROUP));

        assertThat(keptRecords()).isZero();
        failOver();
        broker.topic("sales", sales, PARTITIONS);
        assertThat(offsets()).isEmpty();
        assertThat(await(broker.groups.list())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTransactionThatIsOpenAtTheDeletionCountsOnlyIfItCommits(boolean commit) {
        sendInTransaction(50);
        broker.keepTopic(sales);
        assertThat(offsets()).isEmpty();
        broker.topic("back", sales, PARTITIONS);
        assertThat(fetch("back").errorCode()).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());

        endTransaction(commit);

        assertThat(offsets()).isEqualTo(Map.of("back-0", commit ? 50L : 5L, "back-39", 7L));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewTopicWithTheNameDoesNotTakeOffsetsOutOfAnOpenTransaction(boolean commit) {
        sendInTransaction(50);
        broker.keepTopic(sales);
        broker.topic("sales", 1);
        assertThat(fetch("sales").errorCode())
                .isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
        endTransaction(commit);
        commit("sales", 100);

        broker.topic("back", sales, PARTITIONS);

        assertThat(offsets())
                .isEqualTo(Map.of("sales-0", 100L, "back-0", commit ? 50L : 5L, "back-39", 7L));
    }

    @Test
    void aDiscardRemovesTheKeptOffsetsAlsoIfNoCoordinatorRuns() {
        broker.keepTopic(sales);
        awaitKeptRecords(2);
        broker.resign(++epoch);
        broker.discardTopic(sales);

        broker.lead(++epoch);

        awaitKeptRecords(0);
    }

    @Test
    void offsetsThatWereNotMovedBeforeTheDiscardAreDeleted() {
        log.refuse(ErrorCode.NOT_ENOUGH_REPLICAS);
        broker.keepTopic(sales);
        broker.discardTopic(sales);
        long end = log.endOffset();
        log.refuse(null);

        eventually(() -> log.endOffset() > end);

        failOver();
        assertThat(offsets()).isEmpty();
        assertThat(keptRecords()).isZero();
    }

    @Test
    void aMoveThatCannotBeWrittenIsRetriedAndOtherGroupsAreServed() {
        String neighbor = GroupsBroker.groupOf(OffsetsTopic.partitionFor(GROUP));
        await(broker.commit(neighbor, "orders", 0, 1));
        log.refuse(ErrorCode.NOT_ENOUGH_REPLICAS);

        broker.keepTopic(sales);
        assertThat(offsets()).isEmpty();
        assertThat(fetch("sales").topics().getFirst().partitions().getFirst().committedOffset())
                .isEqualTo(-1);
        broker.topic("sales", 1);
        assertThat(refusal(broker.commit(GROUP, "sales", 0, 100)))
                .isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(broker.committed(neighbor, "orders", 0)).isEqualTo(1);

        log.refuse(null);
        commit("sales", 100);
        broker.topic("back", sales, PARTITIONS);
        assertThat(offsets()).isEqualTo(Map.of("sales-0", 100L, "back-0", 5L, "back-39", 7L));
    }

    @Test
    void topicsWithoutGroupsWriteNothing() {
        long end = log.endOffset();
        for (int i = 0; i < 100; i++) {
            TopicId id = broker.topic("short-lived", 1);
            broker.keepTopic(id);
        }
        commit("sales", 6);
        assertThat(log.endOffset()).isEqualTo(end + 1);
    }

    @Test
    void keptOffsetsRejectNoCommitAndTheOldestAreDropped() {
        broker.close();
        broker =
                new GroupsBroker(
                        new MemoryLogs(),
                        GroupsConfig.DEFAULTS,
                        new MemoryBudget(MemoryBudget.forHeap(64 << 20)));
        log = broker.logs.of(GROUP);
        broker.topic("orders", 1);
        broker.lead(epoch);
        commit("orders", 1);
        long before = broker.groups.usage().fullestBytes();
        String metadata = "x".repeat(4_000);
        Map<TopicPartition, Long> all = new HashMap<>();
        for (int partition = 0; partition < 4; partition++) {
            all.put(new TopicPartition("sales", partition), 5L);
        }
        List<TopicId> deleted = new ArrayList<>();
        while (deleted.size() * 16_000L < 2 * broker.groups.usage().limitBytes()) {
            sales = broker.topic("sales", 4);
            deleted.add(sales);
            retried(() ->
                    broker.groups.commit(
                            new GroupCommit(
                                    GROUP, Optional.empty(), all, broker.caller, metadata)));
            broker.keepTopic(sales);
        }
        eventually(() -> broker.groups.usage().fullestBytes() == before);

        broker.topic("oldest", deleted.getFirst(), 4);
        broker.topic("newest", sales, 4);

        assertThat(offsets())
                .containsOnlyKeys("orders-0", "newest-0", "newest-1", "newest-2", "newest-3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"jobs", "jobs-2"})
    void aShareGroupWithoutMembersContinuesAtItsStartOffsets(String name) {
        TopicId jobs = finishJobsUpTo(42);
        broker.keepTopic(jobs);
        assertThat(new ShareAdmin(broker).offsets(GROUP).topics()).isEmpty();
        assertThat(startOffsets()).isEmpty();
        awaitKeptRecords(1);
        failOver();

        broker.topic(name, jobs, 2);

        Map<String, Long> expected = Map.of(name + "-0", 42L, name + "-1", 42L);
        assertThat(startOffsets()).isEqualTo(expected);
        new ShareMember(broker, GROUP, "second", name).awaitPartitions(2);
        assertThat(startOffsets()).isEqualTo(expected);
    }

    @Test
    void aShareGroupWhoseCoordinatorWasOfflineUsesBothTopics() {
        TopicId jobs = finishJobsUpTo(42);
        broker.resign(++epoch);
        broker.keepTopic(jobs);
        broker.topic("jobs", 1);
        broker.topic("back", jobs, 2);
        broker.lead(++epoch);

        assertThat(startOffsets()).isEqualTo(Map.of("back-0", 42L, "back-1", 42L));
        ShareMember member = new ShareMember(broker, GROUP, "second", "jobs").awaitPartitions(1);

        assertThat(member.heartbeat().memberEpoch()).isEqualTo(member.heartbeat().memberEpoch());
        assertThat(startOffsets()).isEqualTo(Map.of("back-0", 42L, "back-1", 42L, "jobs-0", -1L));
    }

    @Test
    void deletingAShareGroupDeletesItsKeptState() {
        TopicId jobs = finishJobsUpTo(42);
        broker.keepTopic(jobs);
        awaitKeptRecords(1);
        broker.shares.error = Errors.COORDINATOR_NOT_AVAILABLE;
        assertThat(refusal(broker.groups.delete(GROUP)))
                .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);

        broker.shares.error = Errors.NONE;
        assertThat(refusal(broker.groups.delete(GROUP))).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);

        assertThat(broker.shares.states).isEmpty();
        assertThat(keptRecords()).isZero();
    }

    @Test
    void shareStateThatWasDroppedIsInitializedAgain() {
        TopicId jobs = finishJobsUpTo(42);
        broker.keepTopic(jobs);
        awaitKeptRecords(1);
        broker.shares.states.clear();

        broker.topic("jobs", jobs, 2);

        assertThat(startOffsets()).hasSize(2);
        assertThat(broker.shares.startOffsets(GROUP)).isEqualTo(Map.of(0, -1L, 1, -1L));
    }

    /** Replaces the consumer group with a share group. */
    private TopicId finishJobsUpTo(long offset) {
        await(broker.groups.delete(GROUP));
        TopicId jobs = broker.topic("jobs", 2);
        new ShareMember(broker, GROUP, "first", "jobs").awaitPartitions(2).leave();
        broker.shares.consumeTo(offset);
        return jobs;
    }

    private void failOver() {
        broker.resign(++epoch);
        broker.lead(++epoch);
    }

    /** The first response that is not an error, as a consumer would use it. */
    private Map<String, Long> offsets() {
        Map<String, Long> offsets = new TreeMap<>();
        retried(() -> broker.groups.committed(GROUP))
                .forEach((at, committed) -> offsets.put(at.toString(), committed.offset()));
        return offsets;
    }

    private Map<String, Long> startOffsets() {
        Map<String, Long> offsets = new TreeMap<>();
        retried(() -> broker.groups.shareOffsets(GROUP))
                .forEach((at, offset) -> offsets.put(at.toString(), offset));
        return offsets;
    }

    private void commit(String topic, long offset) {
        retried(() -> broker.commit(GROUP, topic, 0, offset));
    }

    private <T> T retried(Supplier<CompletableFuture<T>> request) {
        List<CompletableFuture<T>> attempts = new ArrayList<>();
        eventually(() -> {
            attempts.add(request.get());
            return refusal(attempts.getLast()) != ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
        });
        return await(attempts.getLast());
    }

    /** Moves the clock slowly, so that retries run and no write times out. */
    private void eventually(BooleanSupplier condition) {
        until(() -> {
            broker.time.advance(2);
            return condition.getAsBoolean();
        });
    }

    private OffsetFetchResponseGroup fetch(String topic) {
        var wanted = new OffsetFetchRequestTopics().setName(topic).setPartitionIndexes(List.of(0));
        var group = new OffsetFetchRequestGroup().setGroupId(GROUP).setTopics(List.of(wanted));
        return await(
                        broker.ask(
                                ApiKeys.OFFSET_FETCH,
                                9,
                                new OffsetFetchRequestData().setGroups(List.of(group)),
                                new OffsetFetchResponseData()))
                .groups()
                .getFirst();
    }

    private void sendInTransaction(long offset) {
        var partition = new TxnOffsetCommitRequestPartition().setCommittedOffset(offset);
        var topic =
                new TxnOffsetCommitRequestTopic()
                        .setName("sales")
                        .setPartitions(List.of(partition));
        await(
                broker.ask(
                        ApiKeys.TXN_OFFSET_COMMIT,
                        4,
                        new TxnOffsetCommitRequestData()
                                .setTransactionalId("till")
                                .setProducerId(1)
                                .setGroupId(GROUP)
                                .setTopics(List.of(topic)),
                        new TxnOffsetCommitResponseData()));
    }

    private void endTransaction(boolean commit) {
        var partition = new TopicPartition(OffsetsTopic.NAME, OffsetsTopic.partitionFor(GROUP));
        await(
                broker.groups.complete(
                        new MarkerCommand(
                                partition,
                                1,
                                (short) 0,
                                commit,
                                0,
                                false,
                                MarkerCommand.NO_SERIAL)));
    }

    private void awaitKeptRecords(int count) {
        eventually(() -> keptRecords() == count);
    }

    /** The number of kept records that compaction would leave. */
    private int keptRecords() {
        Set<ByteBuffer> keys = new HashSet<>();
        for (RecordBatch batch : batches()) {
            for (Record record : batch) {
                if (isKept(record) && record.hasValue()) {
                    keys.add(record.key());
                } else {
                    keys.remove(record.key());
                }
            }
        }
        return keys.size();
    }

    private static boolean isKept(Record record) {
        return record.key().getShort(0) >= 30_000;
    }

    private Iterable<? extends RecordBatch> batches() {
        return MemoryRecords.readableRecords(log.read(0, 1 << 20)).batches();
    }
}
