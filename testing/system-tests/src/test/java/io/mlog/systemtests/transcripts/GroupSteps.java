package io.mlog.systemtests.transcripts;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.ShareMemberDescription;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** The steps that administer a group with Kafka's admin client. */
record GroupSteps(Context context) {
    /** Sets configs, or deletes those with an empty value, and waits until the broker has them. */
    void configure(String group, Map<String, String> configs) throws Exception {
        List<AlterConfigOp> changes = new ArrayList<>();
        configs.forEach((name, value) ->
                changes.add(
                        new AlterConfigOp(
                                new ConfigEntry(name, value),
                                value.isEmpty()
                                        ? AlterConfigOp.OpType.DELETE
                                        : AlterConfigOp.OpType.SET)));
        context.admin().incrementalAlterConfigs(Map.of(resource(group), changes)).all().get();
        context.repeat(
                () -> configsOf(group),
                now ->
                        configs.entrySet().stream()
                                .allMatch(each ->
                                        ownValue(now.get(each.getKey()))
                                                .equalsIgnoreCase(each.getValue())));
    }

    private static String ownValue(@Nullable ConfigEntry entry) {
        return entry != null && entry.source() == ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG
                ? entry.value()
                : "";
    }

    String configs(Arguments arguments) throws Exception {
        Config all = configsOf(context.group(arguments));
        return arguments.words().stream()
                .map(name ->
                        name + "=" + (all.get(name) == null ? "(unknown)" : all.get(name).value()))
                .collect(Collectors.joining("\n"));
    }

    private Config configsOf(String group) throws Exception {
        var described = context.admin().describeConfigs(List.of(resource(group)));
        return Objects.requireNonNull(described.all().get().get(resource(group)));
    }

    private static ConfigResource resource(String group) {
        return new ConfigResource(ConfigResource.Type.GROUP, group);
    }

    /** The start offsets and lags of the given partitions, or of all that the group has. */
    String offsets(Arguments arguments) throws Exception {
        return ShareResponses.sentence(
                listOffsets(arguments).entrySet().stream()
                        .map(each ->
                                Delivered.prefix(each.getKey().partition())
                                        + describe(each.getValue()))
                        .sorted()
                        .toList());
    }

    /** The total lag. Unlike the stored start offset, it does not depend on the order of writes. */
    String lag(Arguments arguments) throws Exception {
        long total = 0;
        for (SharePartitionOffsetInfo offset : listOffsets(arguments).values()) {
            if (offset == null || offset.lag().isEmpty()) {
                return "unknown";
            }
            total += offset.lag().get();
        }
        return Long.toString(total);
    }

    private Map<TopicPartition, SharePartitionOffsetInfo> listOffsets(Arguments arguments)
            throws Exception {
        String group = context.group(arguments);
        ListShareGroupOffsetsSpec spec = new ListShareGroupOffsetsSpec();
        if (arguments.options().containsKey("partitions")) {
            spec.topicPartitions(
                    Arguments.numbers(arguments.text("partitions", "")).stream()
                            .map(index -> new TopicPartition(context.topic(arguments), index))
                            .toList());
        }
        return context.admin()
                .listShareGroupOffsets(Map.of(group, spec))
                .partitionsToOffsetInfo(group)
                .get();
    }

    private static String describe(@Nullable SharePartitionOffsetInfo offset) {
        return offset == null
                ? "unset"
                : "start="
                        + offset.startOffset()
                        + ",lag="
                        + offset.lag().map(String::valueOf).orElse("unknown");
    }

    void alterOffset(Arguments arguments) throws Exception {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        offsets.put(partition(arguments), (long) arguments.number("to", 0));
        context.admin().alterShareGroupOffsets(context.group(arguments), offsets).all().get();
    }

    void deleteOffsets(Arguments arguments) throws Exception {
        context.admin()
                .deleteShareGroupOffsets(context.group(arguments), Set.of(context.topic(arguments)))
                .all()
                .get();
    }

    void delete(Arguments arguments) throws Exception {
        context.admin().deleteShareGroups(List.of(context.group(arguments))).all().get();
    }

    /** Commits an offset as a consumer group. */
    void commitOffset(Arguments arguments) throws Exception {
        var offsets =
                Map.of(partition(arguments), new OffsetAndMetadata(arguments.number("to", 0)));
        context.admin().alterConsumerGroupOffsets(context.group(arguments), offsets).all().get();
    }

    String describeAsConsumerGroup(Arguments arguments) throws Exception {
        var described = context.admin().describeConsumerGroups(List.of(context.group(arguments)));
        return described.all().get().values().iterator().next().groupState().toString();
    }

    String describe(Arguments arguments) throws Exception {
        var described = context.admin().describeShareGroups(List.of(context.group(arguments)));
        ShareGroupDescription group = described.all().get().values().iterator().next();
        return group.groupState()
                + " "
                + group.members().stream().map(GroupSteps::describe).sorted().toList();
    }

    private static String describe(ShareMemberDescription member) {
        return "client=%s rack=%s partitions=%s"
                .formatted(
                        member.clientId(),
                        member.rackId().orElse("none"),
                        member.assignment().topicPartitions().stream()
                                .map(TopicPartition::partition)
                                .sorted()
                                .toList());
    }

    String list(Arguments arguments) throws Exception {
        return ShareResponses.sentence(
                context.admin().listGroups().all().get().stream()
                        .filter(group -> group.groupId().equals(context.group(arguments)))
                        .map(group ->
                                "type=%s protocol=%s state=%s"
                                        .formatted(
                                                group.type().orElseThrow(),
                                                group.protocol(),
                                                group.groupState().orElseThrow()))
                        .toList());
    }

    private TopicPartition partition(Arguments arguments) {
        return new TopicPartition(context.topic(arguments), arguments.number("partition", 0));
    }
}
