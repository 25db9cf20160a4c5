package io.mlog.admin;

import io.mlog.client.ClusterCaller;
import io.mlog.client.Deadline;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.ReplayGroups;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.CommitOffset;
import io.mlog.protocol.DescribeGroup;
import io.mlog.protocol.FetchOffset;
import io.mlog.protocol.GroupHeartbeat;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The consumer group that stores the progress of a share group's replays. Being its only member is
 * the lock that makes concurrent replays take turns. One thread; the methods block.
 */
final class ReplayGroup implements AutoCloseable {
    private static final String MEMBER_PREFIX = "mlog-replay-";

    /** A step takes about two seconds, so a member that stays this long was probably killed. */
    private static final long ABANDONED_MS = 10_000;

    private static final long LOCK_WAIT_MS = 25_000;
    private static final long MAX_PAUSE_MS = 200;
    private static final long LEAVE_TIMEOUT_MS = 2000;

    private final ClusterCaller caller;
    private final String name;
    private Optional<CommitOffset.Membership> member = Optional.empty();

    ReplayGroup(ClusterCaller caller, String shareGroup) {
        this.caller = caller;
        this.name = ReplayGroups.of(shareGroup);
    }

    /** Waits for other replays. Removing an abandoned member also makes its commits fail. */
    void lock() {
        Deadline deadline = Deadline.in(LOCK_WAIT_MS, caller.clock());
        Map<String, Deadline> seen = new HashMap<>();
        while (deadline.remainingMs() > 0) {
            List<String> others = members();
            if (others.isEmpty() && joinAlone()) {
                return;
            }
            for (String other : others) {
                Deadline abandoned =
                        seen.computeIfAbsent(
                                other, id -> Deadline.in(ABANDONED_MS, caller.clock()));
                if (other.startsWith(MEMBER_PREFIX) && abandoned.remainingMs() <= 0) {
                    leave(other);
                }
            }
            caller.await(
                    new CompletableFuture<Boolean>()
                            .completeOnTimeout(
                                    true,
                                    ThreadLocalRandom.current().nextLong(MAX_PAUSE_MS),
                                    TimeUnit.MILLISECONDS));
        }
        throw new MlogException(
                ErrorCode.NON_EMPTY_GROUP,
                "another replay or a consumer is using the group '%s': try again when it has ended"
                        .formatted(name));
    }

    private boolean joinAlone() {
        String id = MEMBER_PREFIX + UUID.randomUUID();
        int epoch = call(heartbeat(id, GroupHeartbeat.JOIN)).memberEpoch();
        member = Optional.of(new CommitOffset.Membership(id, epoch));
        if (!members().equals(List.of(id))) {
            close();
        }
        return member.isPresent();
    }

    private List<String> members() {
        try {
            return call(new DescribeGroup.Request(name)).members().stream()
                    .map(DescribeGroup.Member::memberId)
                    .toList();
        } catch (MlogException e) {
            if (e.code() != ErrorCode.GROUP_ID_NOT_FOUND) {
                throw e;
            }
            return List.of();
        }
    }

    ReplayedOffsets read(TopicPartition partition) {
        FetchOffset.Response stored =
                call(new FetchOffset.Request(partition.topic(), partition.partition(), name, true));
        if (stored.metadata().isEmpty()) {
            throw new MlogException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "a broker of release 0.2.0 or earlier cannot store the progress of a replay: upgrade all brokers first");
        }
        return new ReplayedOffsets(stored.offset().orElse(0), stored.metadata().get());
    }

    void write(TopicPartition partition, ReplayedOffsets offsets) {
        call(
                new CommitOffset.Request(
                        partition.topic(),
                        partition.partition(),
                        name,
                        offsets.nextPending(0),
                        member,
                        Optional.of(offsets.metadata())));
    }

    /** Releases the lock, if it is held. */
    @Override
    public void close() {
        member.ifPresent(own -> leave(own.memberId()));
        member = Optional.empty();
    }

    /** A failure only delays the next replay. */
    private void leave(String id) {
        caller.await(
                caller.call(
                                heartbeat(id, GroupHeartbeat.LEAVE),
                                Deadline.in(LEAVE_TIMEOUT_MS, caller.clock()))
                        .handle((response, failure) -> failure == null));
    }

    private GroupHeartbeat.Request heartbeat(String id, int epoch) {
        return new GroupHeartbeat.Request(
                name,
                id,
                epoch,
                GroupHeartbeat.DEFAULT_REBALANCE_TIMEOUT_MS,
                Optional.of(List.of()),
                Optional.empty());
    }

    private <R extends RpcResponse> R call(RpcRequest<R> request) {
        return caller.await(caller.call(request));
    }
}
