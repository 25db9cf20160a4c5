package io.mlog.client;

import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.AlterConfigs;
import io.mlog.protocol.DescribeConfigs;
import io.mlog.protocol.DescribeShareOffsets;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.ListOffsets;
import io.mlog.protocol.PartitionOffset;
import io.mlog.protocol.SetOffsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Where a share group starts to read a topic. The group config {@code share.auto.offset.reset}
 * decides that at the group's first fetch. A group that this client creates gets {@code earliest},
 * and one that a Kafka client creates has {@code latest}. The methods block, and throw {@link
 * MlogException}.
 */
public final class ShareStart {
    private static final String CONFIG = "share.auto.offset.reset";
    private static final String EARLIEST = "earliest";
    private static final long RETRY_MS = 20;

    private ShareStart() {}

    /**
     * Whether the group will skip the records of a subscribed topic that it has not read yet.
     *
     * @hidden For mlog's own modules.
     */
    public static boolean isAtEnd(AdminClient client, String group, Subscription subscription) {
        return (subscription.isPattern()
                        || !startedTopics(client, group).containsAll(subscription.topics(client)))
                && config(client.describeGroupConfigs(group))
                        .flatMap(DescribeConfigs.Config::value)
                        .equals(Optional.of("latest"));
    }

    /**
     * Makes a group that a Kafka client has created, or will create, start at the earliest offset,
     * by setting its config. Call it before the first poll. It never rewinds a group: it does
     * nothing if the group has already read the topic.
     *
     * @throws MlogException INVALID_CONFIG if the group would start elsewhere and is not new,
     *     because it reads other topics or has its own value for the config
     */
    public static void atBeginning(AdminClient client, String group, String topic) {
        atBeginning(client, group, Subscription.of(List.of(topic)));
    }

    /** Like {@link #atBeginning(AdminClient, String, String)}, for all subscribed topics. */
    public static void atBeginning(AdminClient client, String group, Subscription subscription) {
        List<String> topics = subscription.topics(client);
        Set<String> started = startedTopics(client, group);
        if (!subscription.isPattern() && started.containsAll(topics)) {
            return;
        }
        DescribeConfigs.Response configs = client.describeGroupConfigs(group);
        if (!isEarliest(configs)) {
            if (!started.isEmpty() || isSet(configs)) {
                throw new MlogException(
                        ErrorCode.INVALID_CONFIG,
                        ("share group %s is not new, and does not start new topics at their beginning:"
                                        + " to change that, set its config %s=%s with 'mlog config --group'")
                                .formatted(group, CONFIG, EARLIEST));
            }
            set(client, group, EARLIEST);
        }
        Set<HostPort> checked = new HashSet<>();
        ClusterCaller caller = client.caller();
        for (DescribeTopic.Response topic : caller.await(subscription.describe(caller, topics))) {
            for (DescribeTopic.Partition each : topic.partitions()) {
                if (each.leaderAddr().filter(checked::add).isPresent()) {
                    awaitConfig(caller, group, new TopicPartition(topic.topic(), each.partition()));
                }
            }
        }
    }

    /**
     * Like {@link #atBeginning}, and also stores the start offsets unless the group has members.
     * The group then exists and has a backlog before its first worker starts.
     *
     * @hidden For mlog's own modules.
     */
    public static void create(AdminClient client, String group, String topic) {
        atBeginning(client, group, topic);
        List<PartitionOffset> starts = new ArrayList<>();
        for (DescribeTopic.Partition each : client.describeTopic(topic).partitions()) {
            TopicPartition partition = new TopicPartition(topic, each.partition());
            long start =
                    client.listOffset(partition, new ListOffsets.At.Earliest()).offset().orElse(0);
            starts.add(new PartitionOffset(topic, each.partition(), start));
        }
        if (offsets(client, group).stream().anyMatch(each -> each.topic().equals(topic))) {
            return;
        }
        ClusterCaller caller = client.caller();
        try {
            for (List<PartitionOffset> some : Chunks.of(starts, SetOffsets.MAX_OFFSETS)) {
                caller.await(caller.call(new SetOffsets.Request(group, some, false, true)));
            }
        } catch (MlogException e) {
            if (e.code() != ErrorCode.NON_EMPTY_GROUP) {
                throw e;
            }
        }
    }

    /**
     * Makes a group that does not exist yet start at the latest offset, unless it has its own value
     * for the config. Call it before a member joins.
     *
     * @hidden For mlog's own modules.
     */
    public static void atEnd(AdminClient client, String group) {
        try {
            client.describeGroup(group);
        } catch (MlogException e) {
            if (e.code() != ErrorCode.GROUP_ID_NOT_FOUND) {
                throw e;
            }
            if (!isSet(client.describeGroupConfigs(group))) {
                set(client, group, "latest");
            }
        }
    }

    private static void set(AdminClient client, String group, String value) {
        client.alterConfigs(
                new AlterConfigs.Request(
                        Optional.empty(), Optional.of(group), Map.of(CONFIG, Optional.of(value))));
    }

    private static boolean isSet(DescribeConfigs.Response configs) {
        return config(configs).filter(config -> config.source().equals("group")).isPresent();
    }

    /** A leader that has not seen the config yet would start the group at the end. */
    private static void awaitConfig(ClusterCaller caller, String group, TopicPartition partition) {
        Deadline deadline = caller.requestDeadline();
        while (!isEarliest(
                caller.await(
                        caller.leader(
                                partition,
                                new DescribeConfigs.Request(Optional.of(group)),
                                deadline)))) {
            caller.await(
                    new CompletableFuture<Boolean>()
                            .completeOnTimeout(true, RETRY_MS, TimeUnit.MILLISECONDS));
        }
    }

    private static Set<String> startedTopics(AdminClient client, String group) {
        Set<String> topics = new HashSet<>();
        offsets(client, group).stream()
                .filter(each -> each.startOffset() >= 0)
                .forEach(each -> topics.add(each.topic()));
        return topics;
    }

    /**
     * The partitions that the group has subscribed to; none if the group does not exist.
     *
     * @hidden For mlog's own modules.
     */
    public static List<DescribeShareOffsets.StartOffset> offsets(AdminClient client, String group) {
        ClusterCaller caller = client.caller();
        try {
            return caller.await(caller.call(new DescribeShareOffsets.Request(group))).partitions();
        } catch (MlogException e) {
            if (e.code() != ErrorCode.GROUP_ID_NOT_FOUND) {
                throw e;
            }
            return List.of();
        }
    }

    private static boolean isEarliest(DescribeConfigs.Response configs) {
        return config(configs)
                .flatMap(DescribeConfigs.Config::value)
                .filter(EARLIEST::equalsIgnoreCase)
                .isPresent();
    }

    private static Optional<DescribeConfigs.Config> config(DescribeConfigs.Response configs) {
        return configs.configs().stream()
                .filter(config -> config.name().equals(CONFIG))
                .findFirst();
    }
}
