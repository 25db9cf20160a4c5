package io.mlog.groups.coordinator;

import io.mlog.groups.OffsetsTopic;
import io.mlog.groups.memory.GroupMemory;
import io.mlog.groups.memory.PartitionLedger;
import io.mlog.groups.memory.SharePartitions;
import io.mlog.services.shares.ShareService;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Heartbeats of share groups (KIP-932). The coordinator assigns a partition only after it has
 * initialized the partition's state, which it begins after responding to a heartbeat. Members get a
 * short heartbeat interval meanwhile, so that they receive the assignment soon. Any thread.
 */
final class ShareHeartbeats {
    static final int SHORT_INTERVAL_MS = 100;

    /** An initialization that takes longer is failing, and members must not add to the load. */
    static final long SHORT_INTERVALS_FOR_MS = 5_000;

    /** If more groups wait, the time of the first ones begins again. */
    private static final int MAX_WAITING_GROUPS = 1_000;

    private final JournaledRequests requests;
    private final GroupMemory memory;
    private final NewShareTopics newTopics;
    private final Consumer<Set<Uuid>> forgetTopics;
    private final LongSupplier nowMs;
    private final Map<String, Long> waitingSinceMs = new LinkedHashMap<>(); // guarded by this

    ShareHeartbeats(
            JournaledRequests requests,
            GroupMemory memory,
            NewShareTopics newTopics,
            Consumer<Set<Uuid>> forgetTopics,
            LongSupplier nowMs) {
        this.forgetTopics = forgetTopics;
        this.requests = requests;
        this.memory = memory;
        this.newTopics = newTopics;
        this.nowMs = nowMs;
    }

    CompletableFuture<ShareGroupHeartbeatResponseData> answer(
            ShareGroupHeartbeatRequestData request, CallerContext caller, TopicDirectory topics) {
        int length = request.memberId().length();
        if (length == 0 || length > ShareService.MAX_MEMBER_ID_LENGTH) {
            return CompletableFuture.completedFuture(
                    new ShareGroupHeartbeatResponseData()
                            .setErrorCode(Errors.INVALID_REQUEST.code())
                            .setErrorMessage(
                                    "the member ID has %d characters; it must have 1 to %d"
                                            .formatted(length, ShareService.MAX_MEMBER_ID_LENGTH)));
        }
        Optional<String> denial =
                request.subscribedTopicNames() == null || request.memberEpoch() < 0
                        ? Optional.empty()
                        : newTopics.denial(
                                caller, request.groupId(), request.subscribedTopicNames());
        if (denial.isPresent()) {
            return CompletableFuture.completedFuture(
                    new ShareGroupHeartbeatResponseData()
                            .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                            .setErrorMessage(denial.get()));
        }
        SharePartitions before = partitions(request.groupId());
        forgetDeleted(before, topics);
        boolean subscribes = needsState(request, before, topics);
        return requests.heartbeat(request, caller)
                .thenApply(response -> {
                    if (response.errorCode() == Errors.NONE.code()
                            && request.memberEpoch() >= 0
                            && isWaiting(request, before, subscribes)) {
                        response.setHeartbeatIntervalMs(
                                Math.min(SHORT_INTERVAL_MS, response.heartbeatIntervalMs()));
                    }
                    return response;
                });
    }

    /**
     * While a group lists a deleted topic with the name of a subscribed one, the coordinator
     * computes a new assignment with every heartbeat.
     */
    private void forgetDeleted(SharePartitions listed, TopicDirectory topics) {
        Set<Uuid> deleted =
                listed.topicIds().stream()
                        .filter(id -> !topics.existsOrIsKept(id))
                        .collect(Collectors.toSet());
        if (!deleted.isEmpty()) {
            forgetTopics.accept(deleted);
        }
    }

    private static boolean needsState(
            ShareGroupHeartbeatRequestData request, SharePartitions known, TopicDirectory topics) {
        return Stream.ofNullable(request.subscribedTopicNames())
                .flatMap(List::stream)
                .distinct()
                .anyMatch(name ->
                        known.initialized(topics.id(name)).count() < topics.partitions(name));
    }

    /**
     * An initialization that ended during the heartbeat may have come too late for its response.
     */
    private boolean isWaiting(
            ShareGroupHeartbeatRequestData request, SharePartitions before, boolean subscribes) {
        String group = request.groupId();
        SharePartitions after = partitions(group);
        boolean waits = subscribes || after.isInitializing() || !after.equals(before);
        synchronized (this) {
            if (!waits || (subscribes && request.memberEpoch() == 0)) {
                waitingSinceMs.remove(group);
            }
            if (!waits) {
                return false;
            }
            long now = nowMs.getAsLong();
            long sinceMs = waitingSinceMs.computeIfAbsent(group, _ -> now);
            if (waitingSinceMs.size() > MAX_WAITING_GROUPS) {
                waitingSinceMs.remove(waitingSinceMs.keySet().iterator().next());
            }
            return now - sinceMs < SHORT_INTERVALS_FOR_MS;
        }
    }

    private SharePartitions partitions(String group) {
        PartitionLedger ledger = memory.find(OffsetsTopic.partitionFor(group));
        return ledger == null ? SharePartitions.NONE : ledger.sharePartitions(group);
    }
}
