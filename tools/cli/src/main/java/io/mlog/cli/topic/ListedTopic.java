package io.mlog.cli.topic;

import io.mlog.cli.terminal.Table;
import io.mlog.model.ByteSize;
import io.mlog.model.InternalTopics;
import io.mlog.protocol.DescribeLoad;
import io.mlog.protocol.ListTopics;
import io.mlog.protocol.TopicHealth;
import io.mlog.services.text.JsonText;
import io.mlog.services.text.Unit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * A row of {@code mlog topic list}.
 *
 * @param load empty if no broker has reported the topic's size
 */
record ListedTopic(ListTopics.Topic topic, Optional<DescribeLoad.Topic> load) {
    private static final String NONE = "-";

    /** New columns go last and cells have no spaces, because scripts split the lines into words. */
    static String table(List<ListedTopic> topics) {
        if (topics.isEmpty()) {
            return "no topics\n";
        }
        boolean remote =
                topics.stream()
                        .flatMap(each -> each.load.stream())
                        .anyMatch(load -> load.remoteBytes() > 0);
        Table table =
                new Table(
                        "TOPIC",
                        "PARTITIONS",
                        "REPLICATION FACTOR",
                        "LEADER OF PARTITION 0",
                        "SIZE",
                        "RETENTION",
                        "HEALTH",
                        remote ? "REMOTE SIZE" : "");
        topics.stream()
                .sorted(Comparator.comparing(ListedTopic::isInternal))
                .forEach(each ->
                        table.row(
                                each.topic.name(),
                                each.topic.partitions(),
                                each.topic.replicas(),
                                each.topic.leaderNodeId().orElse(NONE),
                                each.size(DescribeLoad.Topic::bytes),
                                each.retention().map(ListedTopic::text).orElse(NONE),
                                each.health().word(),
                                remote ? each.size(DescribeLoad.Topic::remoteBytes) : ""));
        return table.text();
    }

    /** A size is null unless it includes every partition. */
    String json() {
        Optional<DescribeLoad.Topic> complete = load.filter(ListedTopic::isComplete);
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("name", topic.name());
        object.put("topicId", topic.topicId());
        object.put("partitions", topic.partitions());
        object.put("replicas", topic.replicas());
        object.put("leaderNodeId", topic.leaderNodeId());
        object.put("internal", isInternal());
        object.put("sizeBytes", complete.map(DescribeLoad.Topic::bytes));
        object.put("remoteBytes", complete.map(DescribeLoad.Topic::remoteBytes));
        object.put("cleanupPolicy", retention().map(DescribeLoad.Retention::cleanupPolicy));
        object.put("retentionMs", retention().map(DescribeLoad.Retention::ms));
        object.put("retentionBytes", retention().map(DescribeLoad.Retention::bytes));
        object.put("health", health().word());
        return JsonText.of(object);
    }

    private boolean isInternal() {
        return InternalTopics.storesClusterState(topic.name());
    }

    private TopicHealth health() {
        return load.map(TopicHealth::of).orElse(TopicHealth.UNKNOWN);
    }

    private Optional<DescribeLoad.Retention> retention() {
        return load.flatMap(DescribeLoad.Topic::retention);
    }

    private String size(ToLongFunction<DescribeLoad.Topic> bytes) {
        return load.filter(known -> known.led() > 0)
                .map(known ->
                        (isComplete(known) ? "" : ">=")
                                + ByteSize.of(bytes.applyAsLong(known)).replace(" ", ""))
                .orElse(NONE);
    }

    private static boolean isComplete(DescribeLoad.Topic load) {
        return load.led() >= load.partitions();
    }

    private static String text(DescribeLoad.Retention retention) {
        List<String> limits = new ArrayList<>();
        if (retention.compacts()) {
            limits.add("compact");
        }
        if (retention.deletes() && retention.ms() >= 0) {
            limits.add(Unit.exact("retention.ms", Long.toString(retention.ms())));
        }
        if (retention.deletes() && retention.bytes() >= 0) {
            limits.add(Unit.exact("retention.bytes", Long.toString(retention.bytes())));
        }
        return limits.isEmpty() ? "unlimited" : String.join(",", limits);
    }
}
