package io.mlog.groups.coordinator;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/** A member of a share group, which behaves as Kafka's share consumer does. */
final class ShareMember {
    private final String group;
    private final String memberId;
    private ShareAdmin client;
    private List<String> topics;
    private boolean subscribed;
    private int epoch;
    private List<Integer> assigned = List.of();

    ShareMember(GroupsBroker broker, String group, String memberId, String... topics) {
        this.client = new ShareAdmin(broker);
        this.group = group;
        this.memberId = memberId;
        this.topics = List.of(topics);
    }

    /** Continues at another broker, or with other permissions. */
    ShareMember through(ShareAdmin other) {
        client = other;
        return this;
    }

    ShareMember subscribe(String... others) {
        topics = List.of(others);
        subscribed = false;
        return this;
    }

    /** The partitions of all topics, sorted. */
    List<Integer> assigned() {
        return assigned;
    }

    ShareGroupHeartbeatResponseData heartbeat() {
        ShareGroupHeartbeatResponseData response = send(epoch);
        subscribed = response.errorCode() == Errors.NONE.code();
        if (subscribed) {
            epoch = response.memberEpoch();
        }
        if (response.assignment() != null) {
            assigned =
                    response.assignment().topicPartitions().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .sorted()
                            .toList();
        }
        return response;
    }

    /** Sends heartbeats, while the clock stands still, until it has so many partitions. */
    ShareMember awaitPartitions(int count) {
        until(() -> {
            Errors.forCode(heartbeat().errorCode()).maybeThrow();
            return assigned.size() == count;
        });
        return this;
    }

    Errors leave() {
        return Errors.forCode(send(-1).errorCode());
    }

    private ShareGroupHeartbeatResponseData send(int memberEpoch) {
        return client.send(
                new ShareGroupHeartbeatRequestData()
                        .setGroupId(group)
                        .setMemberId(memberId)
                        .setMemberEpoch(memberEpoch)
                        .setSubscribedTopicNames(subscribed ? null : topics),
                new ShareGroupHeartbeatResponseData());
    }

    /** Waits for work that the coordinator does in the background. */
    static void until(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("the condition was not met within 10 s");
            }
            LockSupport.parkNanos(1_000_000);
        }
    }
}
