package io.mlog.groups.coordinator;

import static io.mlog.groups.coordinator.GroupsBroker.await;
import static io.mlog.groups.coordinator.GroupsBroker.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.groups.GroupsConfig;
import io.mlog.groups.OffsetsTopic;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicId;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Share groups count against the memory budget. */
final class ShareMemoryTest {
    /** The state of so many partitions takes 0.9 MB, and a new group may take 2.1 MB. */
    private static final int WIDE = 600;

    private final MemoryBudget budget = new MemoryBudget(15_000_000L * OffsetsTopic.PARTITIONS);
    private final GroupsBroker broker =
            new GroupsBroker(new MemoryLogs(), GroupsConfig.DEFAULTS, budget);
    private final TopicId wide = broker.topic("wide", WIDE);
    private final ShareAdmin admin = new ShareAdmin(broker);
    private final ShareMember member = new ShareMember(broker, "work", "a", "wide");

    @BeforeEach
    void lead() {
        broker.topic("huge", 2_000);
        broker.lead(1);
    }

    @AfterEach
    void close() {
        broker.close();
    }

    private static AlterShareGroupOffsetsRequestData resetOfAll(String topic, int partitions) {
        AlterShareGroupOffsetsRequestData request =
                new AlterShareGroupOffsetsRequestData().setGroupId("work");
        request.topics()
                .add(
                        ShareAdmin.altered(topic, 0, 0)
                                .setPartitions(
                                        IntStream.range(0, partitions)
                                                .mapToObj(index ->
                                                        ShareAdmin.altered(topic, index, 0)
                                                                .partitions()
                                                                .getFirst())
                                                .toList()));
        return request;
    }

    @Test
    void partitionsAreCountedUntilTheirOffsetsAreDeleted() {
        member.awaitPartitions(WIDE).leave();
        long withState = budget.usedBytes(MemoryKind.GROUPS);

        admin.deleteOffsets("work", "wide");
        assertThat(withState - budget.usedBytes(MemoryKind.GROUPS))
                .isBetween(WIDE * 1_512L, WIDE * 1_512L + 1_000);

        await(broker.groups.delete("work"));
        assertThat(budget.usedBytes(MemoryKind.GROUPS)).isZero();
    }

    @Test
    void subscriptionBeyondTheLimitIsRejectedAndTheGroupContinues() {
        member.awaitPartitions(WIDE);
        ShareGroupHeartbeatResponseData rejected =
                new ShareMember(broker, "work", "b", "huge").heartbeat();

        assertThat(rejected.errorCode()).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED.code());
        assertThat(rejected.errorMessage())
                .contains("a new partition of share group 'work'", "memory limit", "MLOG_HEAP");
        assertThat(member.subscribe("wide").heartbeat().errorCode()).isZero();
        assertThat(broker.shares.states).hasSize(WIDE);
    }

    @Test
    void resetBeyondTheLimitIsRejected() {
        AlterShareGroupOffsetsResponseData rejected =
                admin.send(resetOfAll("huge", 2_000), new AlterShareGroupOffsetsResponseData());

        assertThat(rejected.errorCode()).isEqualTo(Errors.POLICY_VIOLATION.code());
        assertThat(rejected.errorMessage()).contains("the new group 'work'", "memory limit");
        assertThat(budget.usedBytes(MemoryKind.GROUPS)).isZero();
    }

    @Test
    void membersBeyondTheLimitAreRejected() {
        String[] topics =
                IntStream.range(0, 400)
                        .mapToObj(number -> "missing-" + number)
                        .toArray(String[]::new);
        List<Short> errors =
                IntStream.range(0, 20)
                        .mapToObj(number ->
                                new ShareMember(broker, "work", "m" + number, topics)
                                        .heartbeat()
                                        .errorCode())
                        .toList();
        assertThat(errors).startsWith((short) 0).endsWith(Errors.GROUP_MAX_SIZE_REACHED.code());
    }

    @Test
    void membersThatStartTogetherNeedTheStateOnce() {
        CountDownLatch append = new CountDownLatch(1);
        broker.logs.of("work").beforeNextAppend(() -> CoordinatorTrapsTest.uninterruptibly(append));
        List<CompletableFuture<ShareGroupHeartbeatResponseData>> joins =
                IntStream.range(0, 20)
                        .mapToObj(number ->
                                broker.ask(
                                        ApiKeys.SHARE_GROUP_HEARTBEAT,
                                        1,
                                        new ShareGroupHeartbeatRequestData()
                                                .setGroupId("work")
                                                .setMemberId("m" + number)
                                                .setSubscribedTopicNames(List.of("wide")),
                                        new ShareGroupHeartbeatResponseData()))
                        .toList();
        append.countDown();
        assertThat(await(Futures.all(joins))).allMatch(response -> response.errorCode() == 0);
    }

    @Test
    void unloadedGroupKeepsItsStateAndIsNotTakenForANewOne() {
        member.awaitPartitions(WIDE);
        broker.shares.consumeTo(60);
        try (GroupsBroker small = smallSuccessor()) {
            ShareAdmin there = new ShareAdmin(small);
            short loading = Errors.COORDINATOR_LOAD_IN_PROGRESS.code();
            assertThat(new ShareMember(small, "work", "b", "wide").heartbeat().errorCode())
                    .isEqualTo(loading);
            assertThat(there.offsets("work").errorCode()).isEqualTo(loading);
            assertThat(there.alter("work", "wide", 0, 0).errorCode()).isEqualTo(loading);
            assertThat(there.deleteOffsets("work", "wide").errorCode()).isEqualTo(loading);
            assertThat(there.describe("work").errorCode())
                    .isEqualTo(Errors.POLICY_VIOLATION.code());
        }
        broker.lead(3);
        assertThat(member.heartbeat().errorCode()).isZero();
        assertThat(await(broker.groups.shareOffsets("work")).values())
                .hasSize(WIDE)
                .containsOnly(60L);
    }

    @Test
    void unloadedGroupIsDeletedWithItsState() {
        member.awaitPartitions(WIDE);
        deleteWhileUnloaded();
    }

    @Test
    void unloadedGroupThatNeverHadAMemberIsDeletedWithItsState() {
        admin.send(resetOfAll("wide", WIDE), new AlterShareGroupOffsetsResponseData());
        deleteWhileUnloaded();
    }

    private void deleteWhileUnloaded() {
        try (GroupsBroker small = smallSuccessor()) {
            await(small.groups.delete("work"));
            assertThat(small.groups.usage().groups()).isZero();
        }
        assertThat(broker.shares.states).isEmpty();
        broker.lead(3);
        assertThat(await(broker.groups.describe("work"))).isEmpty();
    }

    @Test
    void interruptedDeletionOfAnUnloadedGroupIsFinishedByTheNextOne() {
        member.awaitPartitions(WIDE).leave();
        broker.shares.error = Errors.COORDINATOR_NOT_AVAILABLE;
        try (GroupsBroker small = smallSuccessor()) {
            assertThat(refusal(small.groups.delete("work")))
                    .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        }
        broker.shares.error = Errors.NONE;
        broker.lead(3);
        assertThat(await(broker.groups.shareOffsets("work"))).isEmpty();

        await(broker.groups.delete("work"));
        assertThat(broker.shares.states).isEmpty();
    }

    /** A broker takes over whose memory is too small for the group. */
    private GroupsBroker smallSuccessor() {
        broker.resign(2);
        GroupsBroker small =
                new GroupsBroker(broker.logs, GroupsConfig.DEFAULTS, new MemoryBudget(512 << 10));
        small.topic("wide", wide, WIDE);
        small.lead(2);
        assertThat(small.groups.usage().unloadedGroups()).isOne();
        return small;
    }
}
