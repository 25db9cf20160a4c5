package io.mlog.groups.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicPartition;
import io.mlog.services.groups.CommittedOffset;
import io.mlog.services.groups.GroupCommit;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Members that joined on the source of a link, and now reach this cluster. */
class MovedMembersTest {
    @Test
    void membersOfEveryProtocolAreToldToRejoinOnlyWhileTheClusterHasALink() {
        try (GroupsBroker broker = GroupsBroker.leading()) {
            GroupsBroker.await(
                    broker.groups.commit(
                            new GroupCommit(
                                    "copied",
                                    Optional.empty(),
                                    Map.of(new TopicPartition("orders", 0), 5L),
                                    GroupsBroker.CALLER)));
            assertThat(heartbeats(broker, "copied")).containsOnly(Errors.GROUP_ID_NOT_FOUND);

            broker.link();

            assertThat(heartbeats(broker, "copied")).containsOnly(Errors.UNKNOWN_MEMBER_ID);
            assertThat(heartbeats(broker, "without-offsets"))
                    .containsOnly(Errors.UNKNOWN_MEMBER_ID);
            assertThat(new ShareMember(broker, "copied", "m", "orders").heartbeat().errorCode())
                    .isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
            assertThat(new StreamsMember(broker, "copied", "m").heartbeat().errorCode()).isZero();
            assertThat(GroupsBroker.await(broker.groups.committed("copied")).values())
                    .extracting(CommittedOffset::offset)
                    .containsExactly(5L);
        }
    }

    private static Stream<Errors> heartbeats(GroupsBroker broker, String group) {
        var consumer =
                broker.ask(
                        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                        1,
                        new ConsumerGroupHeartbeatRequestData()
                                .setGroupId(group)
                                .setMemberId("m")
                                .setMemberEpoch(7),
                        new ConsumerGroupHeartbeatResponseData());
        var streams =
                broker.ask(
                        ApiKeys.STREAMS_GROUP_HEARTBEAT,
                        1,
                        new StreamsGroupHeartbeatRequestData()
                                .setGroupId(group)
                                .setMemberId("m")
                                .setMemberEpoch(7),
                        new StreamsGroupHeartbeatResponseData());
        var share =
                broker.ask(
                        ApiKeys.SHARE_GROUP_HEARTBEAT,
                        1,
                        new ShareGroupHeartbeatRequestData()
                                .setGroupId(group)
                                .setMemberId("m")
                                .setMemberEpoch(7),
                        new ShareGroupHeartbeatResponseData());
        return Stream.of(
                        GroupsBroker.await(consumer).errorCode(),
                        GroupsBroker.await(streams).errorCode(),
                        GroupsBroker.await(share).errorCode())
                .map(Errors::forCode);
    }
}
