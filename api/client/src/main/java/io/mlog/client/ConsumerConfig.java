package io.mlog.client;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.FetchBatch;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The settings of a consumer. Create them with {@link #builder}.
 *
 * @param connection the connection settings
 * @param subscription the topics to read
 * @param id the consumer ID under which offsets are committed; if empty, the consumer cannot commit
 * @param group whether the consumer joins the group named by {@code id} and shares the partitions
 *     with its members; otherwise it reads the partitions on its own
 * @param maxPollInterval the maximum time between polls, 1 s to one hour; a member that exceeds it
 *     leaves the group until its next poll
 * @param partitions the partitions to read; empty for all, including those added later
 * @param start the start position
 * @param maxPollRecords the maximum number of records that one poll returns
 * @param fetchMaxRecords the maximum number of records per fetch, 1 to {@link FetchBatch#MAX_COUNT}
 * @param fetchMaxBytes the maximum number of bytes per fetch, 1 to {@link FetchBatch#MAX_BYTES}
 * @param maxWait how long the broker holds a fetch when no records are available, 1 ms to one day
 * @param bufferBytes fetching pauses while this many bytes are buffered; the limit can be exceeded
 *     by one response per partition
 * @param allowFollower whether to read from the first bootstrap broker that hosts a replica,
 *     instead of from the leader
 * @param partitionRefresh the interval between checks for new partitions and matching topics
 * @param uncommitted whether to include records of open and aborted transactions ({@code
 *     read_uncommitted})
 */
public record ConsumerConfig(
        ConnectionConfig connection,
        Subscription subscription,
        Optional<String> id,
        boolean group,
        Duration maxPollInterval,
        Set<Integer> partitions,
        StartAt start,
        int maxPollRecords,
        int fetchMaxRecords,
        int fetchMaxBytes,
        Duration maxWait,
        long bufferBytes,
        boolean allowFollower,
        Duration partitionRefresh,
        boolean uncommitted) {
    public ConsumerConfig {
        if (subscription.isPattern() && !partitions.isEmpty()) {
            throw new IllegalArgumentException(
                    "partitions cannot be chosen together with a pattern");
        }
        partitions = Set.copyOf(partitions);
        if (start instanceof StartAt.Committed && id.isEmpty()) {
            throw new IllegalArgumentException(
                    "a consumer without an ID has no committed offsets: set an ID or choose another start position");
        }
        if (group && (!partitions.isEmpty() || !(start instanceof StartAt.Committed))) {
            throw new IllegalArgumentException(
                    "partitions and a start position cannot be set for a group member");
        }
        Limits.atLeast("maxPollInterval", maxPollInterval, Duration.ofSeconds(1));
        Limits.atMost("maxPollInterval", maxPollInterval, Duration.ofHours(1));
        Limits.atLeast("maxPollRecords", maxPollRecords, 1);
        Limits.within("fetchMaxRecords", fetchMaxRecords, 1, FetchBatch.MAX_COUNT);
        Limits.within("fetchMaxBytes", fetchMaxBytes, 1, FetchBatch.MAX_BYTES);
        Limits.wait("maxWait", maxWait);
        Limits.atLeast("bufferBytes", bufferBytes, 1);
        Limits.atLeast("partitionRefresh", partitionRefresh, Duration.ofMillis(1));
    }

    /** The partitions to read of topics with these partition counts. */
    Set<TopicPartition> partitionsOf(Map<String, Integer> partitionCounts) {
        Set<TopicPartition> wanted = new TreeSet<>();
        partitionCounts.forEach((topic, count) -> {
            for (int partition :
                    partitions.isEmpty()
                            ? IntStream.range(0, count).boxed().toList()
                            : new TreeSet<>(partitions)) {
                if (partition >= count) {
                    throw new MlogException(
                            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                            "topic %s has no partition %s: the highest partition number is %s"
                                    .formatted(topic, partition, count - 1));
                }
                wanted.add(new TopicPartition(topic, partition));
            }
        });
        return wanted;
    }

    /**
     * Returns a builder with the defaults: all partitions, from the beginning, without a consumer
     * ID.
     */
    public static Builder builder() {
        return new Builder();
    }

    /** Sets values that differ from the defaults; the topic has no default. */
    public static final class Builder {
        private ConnectionConfig connection = ConnectionConfig.builder().build();
        private String topic = "";
        private Optional<Subscription> subscription = Optional.empty();
        private Optional<String> id = Optional.empty();
        private boolean group;
        private Duration maxPollInterval = Duration.ofMinutes(5);
        private Set<Integer> partitions = Set.of();
        private Optional<StartAt> start = Optional.empty();
        private int maxPollRecords = 10_000;
        private int fetchMaxRecords = 20_000;
        private int fetchMaxBytes = 1 << 20;
        private Duration maxWait = Duration.ofMillis(500);
        private long bufferBytes = 32 << 20;
        private boolean allowFollower;
        private boolean uncommitted;
        private Duration partitionRefresh = Duration.ofMinutes(1);

        private Builder() {}

        /**
         * Sets the bootstrap brokers, each as {@code HOST[:PORT]}. All other connection settings
         * get their defaults.
         */
        public Builder addresses(String... addresses) {
            return connection(ConnectionConfig.builder().addresses(addresses).build());
        }

        /** The settings of the connections; default 127.0.0.1:9094. */
        public Builder connection(ConnectionConfig connection) {
            this.connection = connection;
            return this;
        }

        /** The topic to read. */
        public Builder topic(String topic) {
            this.topic = topic;
            this.subscription = Optional.empty();
            return this;
        }

        /**
         * The topics to read. Use this instead of {@link #topic} for several topics or a pattern.
         */
        public Builder subscription(Subscription subscription) {
            this.subscription = Optional.of(subscription);
            return this;
        }

        /**
         * The consumer ID under which offsets are committed. A consumer with an ID starts at its
         * committed offsets.
         */
        public Builder id(String id) {
            this.id = Optional.of(id);
            return this;
        }

        /**
         * The consumer group to join. Members share the partitions and resume at the group's
         * committed offsets. Use this instead of {@link #id}.
         */
        public Builder group(String group) {
            this.group = true;
            return id(group);
        }

        /** The maximum time between polls of a group member; default 5 min. */
        public Builder maxPollInterval(Duration maxPollInterval) {
            this.maxPollInterval = maxPollInterval;
            return this;
        }

        /** The partitions to read; default all. */
        public Builder partitions(Integer... partitions) {
            this.partitions = Arrays.stream(partitions).collect(Collectors.toUnmodifiableSet());
            return this;
        }

        /**
         * The start position. The default is the committed offsets if the consumer has an ID, and
         * otherwise the beginning.
         */
        public Builder start(StartAt start) {
            this.start = Optional.of(start);
            return this;
        }

        /** The maximum number of records that one poll returns; default 10,000. */
        public Builder maxPollRecords(int maxPollRecords) {
            this.maxPollRecords = maxPollRecords;
            return this;
        }

        /** The maximum number of records per fetch; default 20,000. */
        public Builder fetchMaxRecords(int fetchMaxRecords) {
            this.fetchMaxRecords = fetchMaxRecords;
            return this;
        }

        /** The maximum number of bytes per fetch; default 1 MiB. */
        public Builder fetchMaxBytes(int fetchMaxBytes) {
            this.fetchMaxBytes = fetchMaxBytes;
            return this;
        }

        /** How long the broker holds a fetch when no records are available; default 500 ms. */
        public Builder maxWait(Duration maxWait) {
            this.maxWait = maxWait;
            return this;
        }

        /** The maximum number of prefetched bytes; default 32 MiB. */
        public Builder bufferBytes(long bufferBytes) {
            this.bufferBytes = bufferBytes;
            return this;
        }

        /** Whether the consumer may fetch from followers; default false. */
        public Builder allowFollower(boolean allowFollower) {
            this.allowFollower = allowFollower;
            return this;
        }

        /** Whether to include records of open and aborted transactions; default false. */
        public Builder uncommitted(boolean uncommitted) {
            this.uncommitted = uncommitted;
            return this;
        }

        /** Time between two checks for new partitions and matching topics; default 1 min. */
        public Builder partitionRefresh(Duration partitionRefresh) {
            this.partitionRefresh = partitionRefresh;
            return this;
        }

        /**
         * Builds the configuration.
         *
         * @throws IllegalArgumentException if a value is out of range; the message names the value
         * @throws io.mlog.model.MlogException INVALID_TOPIC if the topic name is invalid
         */
        public ConsumerConfig build() {
            return new ConsumerConfig(
                    connection,
                    subscription.orElseGet(() -> Subscription.of(List.of(topic))),
                    id,
                    group,
                    maxPollInterval,
                    partitions,
                    start.orElseGet(() ->
                            id.isPresent() ? new StartAt.Committed() : new StartAt.Beginning()),
                    maxPollRecords,
                    fetchMaxRecords,
                    fetchMaxBytes,
                    maxWait,
                    bufferBytes,
                    allowFollower,
                    partitionRefresh,
                    uncommitted);
        }
    }
}
