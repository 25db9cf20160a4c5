package io.mlog.groups.coordinator;

import static io.mlog.groups.coordinator.GroupsBroker.await;
import static io.mlog.groups.coordinator.GroupsBroker.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;
import io.mlog.services.groups.GroupEvent;
import java.util.Map;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The start offsets of share groups are described, reset and deleted. */
final class ShareOffsetsTest {
    private final GroupsBroker broker = GroupsBroker.leading();
    private final ShareAdmin admin = new ShareAdmin(broker);
    private final ShareMember member = new ShareMember(broker, "work", "a", "orders");

    @AfterEach
    void close() {
        broker.close();
    }

    static Errors error(AlterShareGroupOffsetsResponseData response) {
        return Errors.forCode(
                response.errorCode() != 0
                        ? response.errorCode()
                        : response.responses()
                                .iterator()
                                .next()
                                .partitions()
                                .getFirst()
                                .errorCode());
    }

    @Test
    void offsetsAreDescribedWithTheirLag() {
        member.awaitPartitions(4);
        assertThat(await(broker.groups.shareOffsets("work")))
                .hasSize(4)
                .containsEntry(new TopicPartition("orders", 2), -1L);
        broker.shares.consumeTo(60);

        assertThat(admin.offsets("work").topics().getFirst().partitions())
                .hasSize(4)
                .allMatch(each ->
                        each.startOffset() == 60 && each.lag() == MemoryShares.END_OFFSET - 60);
        assertThat(admin.offsets("work", "orders", "missing").topics())
                .extracting(
                        topic -> topic.topicName(),
                        topic -> topic.partitions().getFirst().startOffset())
                .containsExactly(tuple("orders", 60L), tuple("missing", -1L));
        assertThat(await(broker.groups.shareOffsets("work")).values()).containsOnly(60L);
    }

    /** Kafka's coordinator would report that the group has no offsets. */
    @Test
    void unreadableStateIsARetriableError() {
        member.awaitPartitions(4);
        broker.shares.error = Errors.REQUEST_TIMED_OUT;

        assertThat(admin.offsets("work").errorCode())
                .isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE.code());
        assertThat(refusal(broker.groups.shareOffsets("work")))
                .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }

    /** Kafka's coordinator would never respond. */
    @Test
    void failureToFindTheEndOffsetsIsReported() {
        member.awaitPartitions(4);
        broker.shares.consumeTo(60);
        broker.shares.starting =
                () -> {
                    throw Errors.COORDINATOR_NOT_AVAILABLE.exception();
                };
        assertThat(admin.offsets("work").errorCode())
                .isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE.code());
    }

    @Test
    void onlyTheCoordinatorDescribesOffsets() {
        member.awaitPartitions(4);
        broker.resign(2);
        assertThat(admin.offsets("work", "orders").errorCode())
                .isEqualTo(Errors.NOT_COORDINATOR.code());
        assertThat(refusal(broker.groups.shareOffsets("work")))
                .isEqualTo(ErrorCode.NOT_COORDINATOR);
    }

    @Test
    void offsetsOfAnEmptyGroupAreReset() {
        member.awaitPartitions(4);
        broker.shares.consumeTo(60);
        assertThat(error(admin.alter("work", "orders", 1, 0))).isEqualTo(Errors.NON_EMPTY_GROUP);

        member.leave();
        assertThat(error(admin.alter("work", "orders", 1, 0))).isEqualTo(Errors.NONE);
        assertThat(broker.shares.startOffsets("work"))
                .isEqualTo(Map.of(0, 60L, 1, 0L, 2, 60L, 3, 60L));
    }

    @Test
    void resetCreatesTheGroupAndTheLastOffsetOfAPartitionCounts() {
        AlterShareGroupOffsetsRequestData request = ShareAdmin.alterRequest("work", "orders", 0, 5);
        request.topics().add(ShareAdmin.altered("orders", 1, 6));
        request.topics().add(ShareAdmin.altered("orders", 0, 7));

        assertThat(admin.send(request, new AlterShareGroupOffsetsResponseData()).responses())
                .hasSize(1);
        assertThat(broker.shares.startOffsets("work")).isEqualTo(Map.of(0, 7L, 1, 6L));
        assertThat(admin.describe("work").groupState()).isEqualTo("Empty");
    }

    @Test
    void journalTellsOfSuccessfulChanges() {
        member.awaitPartitions(4);
        admin.alter("work", "orders", 1, 4);
        member.leave();
        admin.alter("work", "orders", 9, 4);
        admin.alter("work", "orders", 1, 5);
        admin.deleteOffsets("work", "orders", "missing");

        assertThat(broker.groups.journal("work"))
                .filteredOn(event -> event.kind() == GroupEvent.Kind.OFFSETS_RESET)
                .extracting(GroupEvent::what)
                .containsExactly(
                        "offsets set by client app at 10.0.0.7: orders-1 to 5",
                        "offsets deleted by client app at 10.0.0.7: orders");
    }

    @Test
    void invalidResetLeavesNothingBehind() {
        assertThat(error(admin.alter("work", "missing", 0, 0)))
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(error(admin.alter("work", "orders", 4, 0)))
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(error(admin.alter("work", "orders", -1, 0)))
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(error(admin.alter("work", "orders", 0, -2))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(error(admin.alter("", "orders", 0, 0))).isEqualTo(Errors.INVALID_GROUP_ID);

        assertThat(await(broker.groups.list())).isEmpty();
        assertThat(broker.shares.starts).hasValue(0);
    }

    @Test
    void offsetsOfAnEmptyGroupAreDeletedAndInitializedAgain() {
        assertThat(admin.deleteOffsets("work", "orders").errorCode())
                .isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
        member.awaitPartitions(4);
        broker.shares.consumeTo(60);
        assertThat(admin.deleteOffsets("work", "orders").errorCode())
                .isEqualTo(Errors.NON_EMPTY_GROUP.code());

        member.leave();
        assertThat(admin.deleteOffsets("work", "orders", "missing", "orders").responses())
                .extracting(topic -> topic.topicName(), topic -> Errors.forCode(topic.errorCode()))
                .containsExactly(
                        tuple("orders", Errors.NONE),
                        tuple("missing", Errors.UNKNOWN_TOPIC_OR_PARTITION));
        assertThat(broker.shares.states).isEmpty();

        new ShareMember(broker, "work", "b", "orders").awaitPartitions(4);
        assertThat(broker.shares.startOffsets("work").values()).containsOnly(-1L);
    }
}
