package io.mlog.groups.coordinator;

import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.services.topics.RegistryAccess;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetDeleteRequest;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;

/**
 * What a request about one group needs before the coordinator sees it. Requests about several
 * groups, and the topics of offsets, are checked one by one where they are answered.
 */
final class GroupAccess {
    private GroupAccess() {}

    /** The error for the whole request; NONE when it may go on. */
    static Errors refusal(AbstractRequest request, CallerContext caller) {
        return switch (request) {
            case OffsetCommitRequest r -> member(caller, r.data().groupId());
            case HeartbeatRequest r -> member(caller, r.data().groupId());
            case JoinGroupRequest r ->
                    RegistryAccess.allowsJoin(
                                    caller.access(), r.data().groupId(), r.data().protocolType())
                            ? member(caller, r.data().groupId())
                            : Errors.GROUP_AUTHORIZATION_FAILED;
            case SyncGroupRequest r -> member(caller, r.data().groupId());
            case LeaveGroupRequest r -> member(caller, r.data().groupId());
            case ConsumerGroupHeartbeatRequest r ->
                    subscriber(
                            caller,
                            r.data().groupId(),
                            Stream.ofNullable(r.data().subscribedTopicNames())
                                    .flatMap(List::stream));
            case ShareGroupHeartbeatRequest r ->
                    subscriber(
                            caller,
                            r.data().groupId(),
                            Stream.ofNullable(r.data().subscribedTopicNames())
                                    .flatMap(List::stream));
            case AlterShareGroupOffsetsRequest r -> member(caller, r.data().groupId());
            case DeleteShareGroupOffsetsRequest r -> deleter(caller, r.data().groupId());
            case StreamsGroupHeartbeatRequest r ->
                    subscriber(
                            caller,
                            r.data().groupId(),
                            Stream.ofNullable(r.data().topology())
                                    .flatMap(topology -> topology.subtopologies().stream())
                                    .flatMap(StreamsHeartbeats::topics));
            case TxnOffsetCommitRequest r ->
                    caller.access()
                                    .check(
                                            Operation.WRITE,
                                            ResourceType.TRANSACTIONAL_ID,
                                            r.data().transactionalId())
                            ? member(caller, r.data().groupId())
                            : Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
            case OffsetDeleteRequest r -> deleter(caller, r.data().groupId());
            default -> Errors.NONE;
        };
    }

    private static Errors member(CallerContext caller, String group) {
        return caller.allowsOnGroup(Operation.READ, group)
                ? Errors.NONE
                : Errors.GROUP_AUTHORIZATION_FAILED;
    }

    private static Errors deleter(CallerContext caller, String group) {
        return caller.allowsOnGroup(Operation.DELETE, group)
                ? Errors.NONE
                : Errors.GROUP_AUTHORIZATION_FAILED;
    }

    private static Errors subscriber(CallerContext caller, String group, Stream<String> topics) {
        Errors asMember = member(caller, group);
        return asMember != Errors.NONE
                        || topics.allMatch(topic -> caller.allowsOnTopic(Operation.DESCRIBE, topic))
                ? asMember
                : Errors.TOPIC_AUTHORIZATION_FAILED;
    }
}
