package io.mlog.groups.coordinator;

import static io.mlog.groups.coordinator.GroupsBroker.await;
import static io.mlog.groups.coordinator.ShareMember.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.groups.GroupsConfig;
import io.mlog.model.TopicId;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The state of a share group's partitions is initialized in the background, and that can fail. */
final class ShareInitializationTest {
    private static final int USUAL_INTERVAL_MS =
            GroupsConfig.DEFAULTS.consumerHeartbeatIntervalMs();
    private static final int RETRY_MS = GroupsConfig.DEFAULTS.writeTimeoutMs();

    private final GroupsBroker broker = new GroupsBroker(new MemoryLogs(), GroupsConfig.DEFAULTS);
    private final MemoryShares shares = broker.shares;
    private final TopicId jobs = broker.topic("jobs", 1);
    private final ShareMember member = new ShareMember(broker, "work", "a", "jobs");

    @BeforeEach
    void lead() {
        broker.lead(1);
    }

    @AfterEach
    void close() {
        broker.close();
    }

    private void awaitInitializationBegun() {
        until(() -> member.heartbeat().errorCode() == 0 && shares.initializations.get() == 1);
    }

    @Test
    void heartbeatsAreFrequentUntilThePartitionsAreAssigned() {
        shares.storing = new CompletableFuture<>();
        assertThat(member.heartbeat().heartbeatIntervalMs()).isEqualTo(100);
        awaitInitializationBegun();
        assertThat(member.heartbeat().heartbeatIntervalMs()).isEqualTo(100);

        shares.storing.complete(null);
        member.awaitPartitions(1);
        assertThat(member.heartbeat().heartbeatIntervalMs()).isEqualTo(USUAL_INTERVAL_MS);

        broker.time.advance(30_000);
        broker.topic("orders", 4);
        assertThat(member.subscribe("jobs", "orders").heartbeat().heartbeatIntervalMs())
                .isEqualTo(100);
    }

    @Test
    void heartbeatsAreNotFrequentForLongOrForAMissingTopic() {
        shares.storing = new CompletableFuture<>();
        awaitInitializationBegun();
        broker.time.advance(ShareHeartbeats.SHORT_INTERVALS_FOR_MS);

        assertThat(member.subscribe("jobs").heartbeat().heartbeatIntervalMs())
                .isEqualTo(USUAL_INTERVAL_MS);
        assertThat(
                        new ShareMember(broker, "idle", "b", "missing")
                                .heartbeat()
                                .heartbeatIntervalMs())
                .isEqualTo(USUAL_INTERVAL_MS);
    }

    @Test
    void failedInitializationIsRepeatedWithTheNextHeartbeat() {
        shares.error = Errors.COORDINATOR_NOT_AVAILABLE;
        until(() -> member.heartbeat().errorCode() == 0 && shares.errors.get() > 1);
        assertThat(member.assigned()).isEmpty();

        shares.error = Errors.NONE;
        member.awaitPartitions(1);
        assertThat(shares.startOffsets("work")).isEqualTo(Map.of(0, -1L));
    }

    @Test
    void failedStartOfTheStorageIsRepeated() {
        shares.starting =
                () -> {
                    shares.starting = () -> {};
                    throw new IllegalStateException("not yet");
                };
        member.awaitPartitions(1);
        assertThat(shares.starts).hasValue(2);
    }

    @Test
    void slowStartOfTheStorageDelaysNoOtherRequest() {
        CountDownLatch started = new CountDownLatch(1);
        shares.starting = () -> CoordinatorTrapsTest.uninterruptibly(started);
        try {
            until(() -> member.heartbeat().errorCode() == 0 && shares.starts.get() == 1);
            await(broker.commit("billing", "jobs", 0, 1));
        } finally {
            started.countDown();
        }
        member.awaitPartitions(1);
    }

    /** Kafka's coordinator would start the group at offset 0. */
    @Test
    void nextCoordinatorRepeatsTheInitializationAndKeepsTheResetPolicy() {
        shares.storing = new CompletableFuture<>();
        awaitInitializationBegun();
        shares.storing = CompletableFuture.completedFuture(null);

        try (GroupsBroker next = successor(jobs)) {
            next.time.advance(RETRY_MS);
            member.awaitPartitions(1);
        }
        assertThat(shares.startOffsets("work")).isEqualTo(Map.of(0, -1L));
    }

    @Test
    void repeatedInitializationDoesNotOverwriteProgress() {
        shares.responding = new CompletableFuture<>();
        awaitInitializationBegun();
        broker.time.advance(RETRY_MS);
        member.heartbeat();
        shares.consumeTo(42);

        shares.responding.complete(null);
        member.awaitPartitions(1);

        assertThat(shares.initializations).hasValue(1);
        assertThat(shares.startOffsets("work")).isEqualTo(Map.of(0, 42L));
    }

    @Test
    void repeatedInitializationDuringAResetIsNotTakenForAReset() {
        shares.responding = new CompletableFuture<>();
        CompletableFuture<?> reset =
                broker.groups.handle(
                        GroupsBroker.request(
                                ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
                                0,
                                ShareAdmin.alterRequest("work", "jobs", 0, 0)));
        until(() -> shares.initializations.get() == 1);
        broker.time.advance(RETRY_MS);
        member.heartbeat();
        shares.consumeTo(42);

        shares.responding.complete(null);
        await(reset);
        member.awaitPartitions(1);

        assertThat(shares.initializations).hasValue(1);
        assertThat(shares.startOffsets("work")).isEqualTo(Map.of(0, 42L));
    }

    /** The coordinator records a reset as done only after its response. */
    @Test
    void resetSurvivesAMoveOfTheCoordinatorBeforeItIsRecorded() {
        shares.responding = new CompletableFuture<>();
        CompletableFuture<?> reset =
                broker.groups.handle(
                        GroupsBroker.request(
                                ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
                                0,
                                ShareAdmin.alterRequest("work", "jobs", 0, 42)));
        until(() -> shares.initializations.get() == 1);
        shares.responding = CompletableFuture.completedFuture(null);

        try (GroupsBroker next = successor(jobs)) {
            next.time.advance(RETRY_MS);
            member.awaitPartitions(1);
        }
        assertThat(shares.startOffsets("work")).containsEntry(0, 42L);
        assertThat(reset).isNotDone();
    }

    @Test
    void deletionWaitsForARunningInitialization() {
        shares.storing = new CompletableFuture<>();
        awaitInitializationBegun();
        member.leave();
        CompletableFuture<Void> deletion = broker.groups.delete("work");
        // Each write ends after the steps of the deletion that were queued before it.
        for (int write = 0; write < 3; write++) {
            new ShareAdmin(broker).deleteOffsets("work");
        }
        assertThat(deletion).isNotDone();

        shares.storing.complete(null);
        await(deletion);
        assertThat(shares.states).isEmpty();
    }

    @Test
    void addedPartitionsStartAtTheirBeginning() {
        member.awaitPartitions(1);
        broker.topic("jobs", jobs, 2);
        member.awaitPartitions(2);
        assertThat(shares.startOffsets("work")).isEqualTo(Map.of(0, -1L, 1, 0L));
    }

    @Test
    void topicRecreatedDuringAMoveDoesNotCauseEndlessRebalances() {
        member.awaitPartitions(1);
        try (GroupsBroker next = successor(TopicId.of(UUID.randomUUID()))) {
            await(next.commit("billing", "jobs", 0, 7));
            until(() -> member.heartbeat().errorCode() == 0 && shares.states.size() == 2);

            until(() -> {
                int epoch = member.heartbeat().memberEpoch();
                return member.heartbeat().memberEpoch() == epoch;
            });
            assertThat(next.committed("billing", "jobs", 0)).isEqualTo(7);
        }
    }

    @Test
    void groupIsDeletedAtOnceAfterItsTopicWasDeletedDuringAMove() {
        member.awaitPartitions(1).leave();
        shares.deletedTopics.add(new Uuid(jobs.mostSignificantBits(), jobs.leastSignificantBits()));
        try (GroupsBroker next = successor(TopicId.of(UUID.randomUUID()))) {
            await(next.groups.delete("work"));
            assertThat(await(next.groups.list())).isEmpty();
        }
    }

    /** Another broker takes over, and knows the topic {@code jobs} by that ID. */
    private GroupsBroker successor(TopicId id) {
        broker.resign(2);
        GroupsBroker next = new GroupsBroker(broker.logs, GroupsConfig.DEFAULTS);
        next.topic("jobs", id, 1);
        next.lead(2);
        member.through(new ShareAdmin(next));
        return next;
    }
}
