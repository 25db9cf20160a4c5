package io.mlog.client;

import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeConfigs;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.GroupHeartbeat;
import io.mlog.protocol.Refusal;
import io.mlog.protocol.RpcResponse;
import io.mlog.protocol.ShareFetch;
import io.mlog.protocol.ShareGroupHeartbeat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A membership in a share group, for programs that acquire records on behalf of other workers.
 * Applications use {@link ShareConsumer}. A member has no connection or thread: each call uses the
 * connections of the given client. It reads all partitions of its topics, whatever its assignment.
 *
 * <p>Thread-safe, but only one heartbeat may be in progress at a time.
 *
 * @hidden For mlog's own modules.
 */
public final class ShareMember {
    private static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";
    private static final long LEAVE_TIMEOUT_MS = 2000;
    private static final Duration NO_TOPICS_INTERVAL = Duration.ofSeconds(1);
    private static final long LEADERS_MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The longest wait at one of several leaders, by which it delays the records of the others. */
    private static final int SHORT_WAIT_MS = 50;

    /** Times the client's patience; a first fetch after a leader change takes about two seconds. */
    private static final int PATIENCE_FACTOR = 4;

    /** The longest time for which a broker ignores a connection that has exceeded its quota. */
    private static final long MAX_THROTTLE_MS = 20_000;

    private final String group;
    private final Subscription subscription;
    private final String memberId = UUID.randomUUID().toString();

    /** The leaders that have served this member since it joined. */
    private final Set<HostPort> opened = ConcurrentHashMap.newKeySet();

    /** Until when each leader may throttle this member for the records that it has returned. */
    private final Map<HostPort, Deadline> throttles = new ConcurrentHashMap<>();

    private final AtomicInteger turn = new AtomicInteger(memberId.hashCode());
    private volatile int epoch = GroupHeartbeat.JOIN;
    private volatile boolean left;

    /** Reading needs no permission for the group's configs, and each denial is audited. */
    private volatile boolean configsDenied;

    /** The topics to read, which the last heartbeat has subscribed to. */
    private volatile List<String> topics = List.of();

    private volatile @Nullable Leaders leaders;

    /** The size of the largest record in the last response. */
    private volatile long recordBytes = 1;

    /** The leader of each partition. */
    private record Leaders(
            List<Map.Entry<TopicPartition, Optional<HostPort>>> addresses, long atNanos) {}

    /** Creates a member that joins with its first heartbeat. */
    public ShareMember(String group, String topic) {
        this(group, Subscription.of(List.of(topic)));
        topics = List.of(topic);
    }

    ShareMember(String group, Subscription subscription) {
        this.group = group;
        this.subscription = subscription;
    }

    String memberId() {
        return memberId;
    }

    /**
     * Joins the group or stays in it. Joins again if the coordinator has removed the member.
     *
     * @return the time until the next heartbeat is due
     */
    public CompletableFuture<Duration> heartbeat(AdminClient client) {
        ClusterCaller caller = client.caller();
        return beat(caller, epoch)
                .exceptionallyCompose(failure ->
                        !left && isRemoved(failure)
                                ? beat(caller, GroupHeartbeat.JOIN)
                                : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Duration> beat(ClusterCaller caller, int sentEpoch) {
        return subscription
                .resolve(caller)
                .thenCompose(found -> withoutDeadLetters(caller, found))
                .thenCompose(found -> beat(caller, sentEpoch, found));
    }

    /** A pattern that matches the group's dead-letter topic would deliver a failed job forever. */
    private CompletableFuture<List<String>> withoutDeadLetters(
            ClusterCaller caller, List<String> found) {
        if (!subscription.isPattern() || configsDenied) {
            return CompletableFuture.completedFuture(found);
        }
        return caller.call(new DescribeConfigs.Request(Optional.of(group)))
                .thenApply(response -> {
                    List<String> rest = new ArrayList<>(found);
                    response.configs().stream()
                            .filter(config -> config.name().equals(DEAD_LETTER_TOPIC))
                            .forEach(config -> rest.remove(config.value().orElse("").strip()));
                    return rest;
                })
                .exceptionallyCompose(failure -> {
                    configsDenied =
                            MlogException.causeOf(failure) instanceof MlogException error
                                    && error.code() == ErrorCode.GROUP_AUTHORIZATION_FAILED;
                    return configsDenied
                            ? CompletableFuture.completedFuture(found)
                            : CompletableFuture.failedFuture(failure);
                });
    }

    private CompletableFuture<Duration> beat(
            ClusterCaller caller, int sentEpoch, List<String> found) {
        boolean joining = sentEpoch == GroupHeartbeat.JOIN;
        if (joining && found.isEmpty()) {
            // The coordinator rejects a member that joins without topics.
            return CompletableFuture.completedFuture(NO_TOPICS_INTERVAL);
        }
        ShareGroupHeartbeat.Request request =
                new ShareGroupHeartbeat.Request(
                        group,
                        memberId,
                        sentEpoch,
                        joining || !found.equals(topics) ? Optional.of(found) : Optional.empty());
        return caller.call(request)
                .thenApply(response -> {
                    epoch = response.memberEpoch();
                    topics = found;
                    if (joining) {
                        opened.clear();
                    }
                    return Duration.ofMillis(response.heartbeatIntervalMs());
                });
    }

    private static boolean isRemoved(Throwable failure) {
        return MlogException.causeOf(failure) instanceof MlogException error
                && (error.code() == ErrorCode.UNKNOWN_MEMBER_ID
                        || error.code() == ErrorCode.FENCED_MEMBER_EPOCH
                        || error.code() == ErrorCode.GROUP_ID_NOT_FOUND);
    }

    /**
     * Leaves the group, and blocks for at most two seconds. If the coordinator cannot be reached,
     * it removes the member after the session timeout. Locks are not released.
     */
    public void leave(AdminClient client) {
        left = true;
        ClusterCaller caller = client.caller();
        ShareGroupHeartbeat.Request request =
                new ShareGroupHeartbeat.Request(
                        group, memberId, GroupHeartbeat.LEAVE, Optional.empty());
        caller.await(
                caller.call(request, Deadline.in(LEAVE_TIMEOUT_MS, caller.clock()))
                        .handle((response, failure) -> failure == null));
    }

    /**
     * Locks at most {@code maxRecords} records, and blocks meanwhile. It asks one leader after the
     * other until one returns records, so that no lock expires while it waits for a further leader.
     * Each call begins at another partition.
     *
     * @param holderId names the holder of the locks; {@link Records#acknowledge} needs it
     * @param maxResponseBytes see {@link ShareFetch.Request}
     * @param maxWait the longest wait for a record; the call may return earlier without one
     * @return the records, and an error for each partition that could not be read
     * @throws MlogException if the topic cannot be described; nothing was locked
     */
    public ShareFetch.Response acquire(
            AdminClient client,
            String holderId,
            int maxRecords,
            OptionalInt maxResponseBytes,
            Duration maxWait) {
        Limits.atLeast("maxRecords", maxRecords, 1);
        Round round = new Round(client.caller(), holderId, maxRecords, maxResponseBytes);
        List<Map.Entry<Optional<HostPort>, List<TopicPartition>>> order =
                List.copyOf(byLeader(client).entrySet());
        int waitMs = (int) Math.min(maxWait.toMillis(), Limits.LONGEST.toMillis());
        if (order.isEmpty()) {
            round.caller.await(
                    new CompletableFuture<Boolean>()
                            .completeOnTimeout(true, waitMs, TimeUnit.MILLISECONDS));
        }
        for (int i = 0; i < order.size() && round.wantsMore(); i++) {
            round.fetch(
                    order.get(i).getKey(), order.get(i).getValue(), order.size() == 1 ? waitMs : 0);
        }
        if (order.size() > 1 && waitMs > 0 && round.results.isEmpty()) {
            round.fetch(
                    order.get(0).getKey(),
                    order.get(0).getValue(),
                    Math.min(waitMs, SHORT_WAIT_MS));
        }
        return round.end();
    }

    private Map<Optional<HostPort>, List<TopicPartition>> byLeader(AdminClient client) {
        Leaders known = leaders;
        if (known == null || System.nanoTime() - known.atNanos > LEADERS_MAX_AGE_NANOS) {
            known = findLeaders(client.caller());
            leaders = known;
        }
        int count = known.addresses.size();
        int first = Math.floorMod(turn.getAndIncrement(), Math.max(1, count));
        Map<Optional<HostPort>, List<TopicPartition>> byLeader = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            var partition = known.addresses.get((first + i) % count);
            byLeader.computeIfAbsent(partition.getValue(), leader -> new ArrayList<>())
                    .add(partition.getKey());
        }
        return byLeader;
    }

    private Leaders findLeaders(ClusterCaller caller) {
        List<Map.Entry<TopicPartition, Optional<HostPort>>> addresses = new ArrayList<>();
        for (DescribeTopic.Response topic : caller.await(subscription.describe(caller, topics))) {
            for (DescribeTopic.Partition each : topic.partitions()) {
                addresses.add(
                        Map.entry(
                                new TopicPartition(topic.topic(), each.partition()),
                                each.leaderAddr()));
            }
        }
        return new Leaders(addresses, System.nanoTime());
    }

    /**
     * The fetches of one {@link #acquire}. A failure does not throw, as it would lose the locks.
     */
    private final class Round {
        private final ClusterCaller caller;
        private final String holderId;
        private final OptionalInt maxResponseBytes;
        private final int maxBytes;
        private final List<ShareFetch.Partition> results = new ArrayList<>();
        private final int maxRecords;
        private long largestBytes;
        private int lockDurationMs;

        Round(ClusterCaller caller, String holderId, int maxRecords, OptionalInt maxResponseBytes) {
            this.caller = caller;
            this.holderId = holderId;
            this.maxResponseBytes = maxResponseBytes;
            int limitBytes = maxResponseBytes.orElse(FetchBatch.MAX_BYTES);
            maxBytes = Math.max(1, Math.min(FetchBatch.DEFAULT_MAX_BYTES, limitBytes / 4));
            // The broker releases what does not fit, which would use up the records' deliveries.
            this.maxRecords = (int) Math.max(1, Math.min(maxRecords, limitBytes / recordBytes));
        }

        boolean wantsMore() {
            return results.stream().allMatch(each -> each.records().isEmpty());
        }

        void fetch(Optional<HostPort> leader, List<TopicPartition> partitions, int waitMs) {
            if (leader.isEmpty()) {
                fail(partitions, ErrorCode.LEADER_NOT_AVAILABLE, "the partition has no leader");
                return;
            }
            HostPort address = leader.get();
            RpcResponse response =
                    send(
                            address,
                            new ShareFetch.Request(
                                    group,
                                    holderId,
                                    partitions,
                                    maxRecords,
                                    true,
                                    maxBytes,
                                    maxResponseBytes,
                                    waitMs,
                                    !opened.contains(address)));
            if (response instanceof ShareFetch.Response fetched) {
                take(fetched);
                if (!wantsMore()) {
                    throttles.put(address, Deadline.in(MAX_THROTTLE_MS, caller.clock()));
                }
                if (fetched.partitions().stream().allMatch(each -> each.error().isEmpty())) {
                    opened.add(address);
                }
            } else if (response instanceof ErrorResponse error) {
                fail(partitions, error.code(), error.message());
            } else {
                fail(
                        partitions,
                        ErrorCode.UNKNOWN_SERVER_ERROR,
                        address + " sent the wrong type of response");
            }
        }

        /**
         * Short, unless the leader may be throttling: it would lock records for a fetch that was
         * given up, which counts as a delivery.
         */
        private long timeoutMs(HostPort address) {
            Deadline throttle = throttles.get(address);
            return Math.min(
                    caller.requestDeadline().allowedMs(),
                    PATIENCE_FACTOR * caller.patienceMs(0)
                            + (throttle == null ? 0 : throttle.remainingMs()));
        }

        private RpcResponse send(HostPort address, ShareFetch.Request request) {
            long timeoutMs = timeoutMs(address) + request.maxWaitMs();
            return caller.onLoop(() -> caller.once(address, request, timeoutMs))
                    .exceptionally(failure -> errorOf(MlogException.causeOf(failure)))
                    .join();
        }

        private static ErrorResponse errorOf(Throwable cause) {
            if (cause instanceof MlogException error) {
                return ErrorResponse.of(error);
            }
            // Retries would use up the delivery attempts of records that this client cannot read.
            boolean permanent =
                    cause instanceof AttemptFailedException attempt && attempt.isOutOfMemory();
            return ErrorResponse.of(
                    permanent ? ErrorCode.MESSAGE_TOO_LARGE : ErrorCode.REQUEST_TIMED_OUT,
                    String.valueOf(cause.getMessage()));
        }

        private void take(ShareFetch.Response fetched) {
            lockDurationMs = fetched.lockDurationMs();
            for (ShareFetch.Partition partition : fetched.partitions()) {
                results.add(partition);
                for (ShareFetch.Acquired record : partition.records()) {
                    long size =
                            record.omitted() ? maxResponseBytes.orElse(0) : record.encodedBytes();
                    largestBytes = Math.max(largestBytes, size);
                }
            }
        }

        private void fail(List<TopicPartition> partitions, ErrorCode code, String message) {
            Optional<Refusal> error = Optional.of(new Refusal(code, message));
            partitions.forEach(each ->
                    results.add(
                            new ShareFetch.Partition(
                                    each.topic(),
                                    each.partition(),
                                    TopicId.ZERO,
                                    List.of(),
                                    error)));
        }

        ShareFetch.Response end() {
            if (largestBytes > 0) {
                recordBytes = largestBytes;
            }
            if (results.stream().anyMatch(each -> each.error().isPresent())) {
                leaders = null;
            }
            return new ShareFetch.Response(results, lockDurationMs);
        }
    }
}
