package io.mlog.groups.coordinator;

import static io.mlog.groups.coordinator.GroupsBroker.await;
import static io.mlog.groups.coordinator.GroupsBroker.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.TopicPartition;
import io.mlog.services.groups.GroupDescription;
import io.mlog.services.groups.GroupEvent;
import io.mlog.services.groups.GroupHeartbeat;
import io.mlog.services.groups.GroupListing;
import io.mlog.services.groups.GroupMembership;
import io.mlog.services.shares.ShareService;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Membership in share groups. */
final class ShareGroupTest {
    private final GroupsBroker broker = GroupsBroker.leading();
    private final ShareAdmin admin = new ShareAdmin(broker);

    @AfterEach
    void close() {
        broker.close();
    }

    private ShareMember member(String id) {
        return new ShareMember(broker, "work", id, "orders");
    }

    private CompletableFuture<GroupMembership> json(String group, int epoch) {
        return broker.groups.shareHeartbeat(
                new GroupHeartbeat(
                        group,
                        "j",
                        epoch,
                        -1,
                        Optional.of(List.of("orders")),
                        Optional.empty(),
                        GroupsBroker.CALLER));
    }

    @Test
    void membersShareAPartition() {
        broker.topic("jobs", 1);
        ShareMember first = member("a").subscribe("jobs").awaitPartitions(1);
        ShareMember second = member("b").subscribe("jobs");

        assertThat(second.heartbeat().heartbeatIntervalMs()).isEqualTo(1_000);
        first.heartbeat();

        assertThat(second.assigned()).containsExactly(0);
        assertThat(first.assigned()).containsExactly(0);
        assertThat(broker.shares.startOffsets("work")).isEqualTo(Map.of(0, -1L));
        assertThat(admin.describe("work").members()).hasSize(2);
    }

    @Test
    void jsonMemberIsAssignedListedAndDescribed() {
        int joined = await(json("work", 0)).memberEpoch();
        ShareMember.until(() -> await(broker.groups.shareOffsets("work")).size() == 4);

        assertThat(await(json("work", joined)).assignment().orElseThrow())
                .hasSize(4)
                .contains(new TopicPartition("orders", 3));
        GroupListing listing = new GroupListing("work", "share", "share", "Stable");
        assertThat(await(broker.groups.list())).containsExactly(listing);
        GroupDescription described = await(broker.groups.describe("work")).orElseThrow();
        assertThat(described.listing()).isEqualTo(listing);
        assertThat(described.members().getFirst().host()).isEqualTo("10.0.0.7");
        assertThat(described.members().getFirst().assigned()).hasSize(4);
        assertThat(refusal(json("work", 99))).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);
        assertThat(await(json("work", -1)).memberEpoch()).isEqualTo(-1);
    }

    @Test
    void nameOfAConsumerGroupCannotBeUsed() {
        await(broker.commit("billing", "orders", 0, 1));
        assertThatThrownBy(() -> await(json("billing", 0)))
                .hasMessage(
                        "group 'billing' has another type: Group billing is not a share group.");
    }

    @Test
    void memberIdsAreLimited() {
        String longest = "m".repeat(ShareService.MAX_MEMBER_ID_LENGTH);
        assertThat(member(longest).heartbeat().errorCode()).isZero();
        assertThat(member("").heartbeat().errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
        assertThat(member(longest + "m").heartbeat().errorMessage())
                .isEqualTo("the member ID has 256 characters; it must have 1 to 255");
    }

    @Test
    void internalAndMissingTopicsMayBeSubscribed() {
        broker.topic(InternalTopics.CONSUMER_OFFSETS, 2);
        ShareMember member =
                member("a").subscribe(InternalTopics.CONSUMER_OFFSETS, "later").awaitPartitions(2);
        broker.topic("later", 3);
        member.awaitPartitions(5);
    }

    @Test
    void onlyAnEmptyGroupIsDeletedAndItsStateWithIt() {
        ShareMember member = member("a").awaitPartitions(4);
        assertThat(refusal(broker.groups.delete("work"))).isEqualTo(ErrorCode.NON_EMPTY_GROUP);
        assertThat(broker.shares.states).hasSize(4);

        member.leave();
        broker.shares.error = Errors.COORDINATOR_NOT_AVAILABLE;
        assertThat(refusal(broker.groups.delete("work")))
                .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        broker.shares.error = Errors.NONE;
        await(broker.groups.delete("work"));

        assertThat(broker.shares.states).isEmpty();
        assertThat(await(broker.groups.describe("work"))).isEmpty();
        assertThat(broker.groups.usage().groups()).isZero();
    }

    @Test
    void otherGroupsNeverStartTheShareStorage() {
        broker.topic("gone", 1);
        await(broker.commit("billing", "orders", 0, 1));
        await(broker.commit("billing", "gone", 0, 1));
        broker.dropTopic("gone");
        ShareMember.until(() -> broker.committed("billing", "gone", 0) == -1);

        assertThat(
                        admin.offsets("billing", "orders")
                                .topics()
                                .getFirst()
                                .partitions()
                                .getFirst()
                                .startOffset())
                .isEqualTo(-1);
        assertThat(admin.offsets("billing").topics()).isEmpty();
        assertThat(await(broker.groups.shareOffsets("billing"))).isEmpty();
        await(broker.groups.delete("billing"));
        broker.close();

        assertThat(broker.shares.starts).hasValue(0);
    }

    @Test
    void journalTellsWhoJoinedLeftAndExpired() {
        broker.groups.configure("work", Map.of("share.session.timeout.ms", "10000"));
        ShareMember leaving = member("a").awaitPartitions(4);
        member("b").heartbeat();
        leaving.leave();
        broker.time.advance(10_001);
        ShareMember.until(() -> admin.describe("work").members().isEmpty());
        await(broker.groups.delete("work"));

        assertThat(broker.groups.journal("work"))
                .extracting(event ->
                        event.kind() + ": " + event.what().replace(" (client app at 10.0.0.7)", ""))
                .contains(
                        "JOINED: member a joined, subscribed to orders",
                        "REBALANCED: new assignment in epoch 4 for 2 members; because member b joined",
                        "LEFT: member a left")
                .anyMatch(event ->
                        event.startsWith("EXPIRED: member b did not send a heartbeat for 1000"));
        assertThat(broker.groups.journal("work").getLast().kind())
                .isEqualTo(GroupEvent.Kind.DELETED);
    }
}
