package io.mlog.systemtests.clients;

import io.mlog.fixtures.Await;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** A share group, as Kafka's admin client sees it. */
record ShareGroup(Admin admin, String name) {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    static ShareGroup of(Stage stage) {
        return new ShareGroup(stage.admin(), stage.group());
    }

    /** Sets these configs. The group starts at the earliest offset, and its locks do not expire. */
    ShareGroup configure(Map<String, String> more) throws Exception {
        Map<String, String> configs = new HashMap<>(more);
        configs.put("share.auto.offset.reset", "earliest");
        configs.put("share.record.lock.duration.ms", "3600000");
        List<AlterConfigOp> changes =
                configs.entrySet().stream()
                        .map(each ->
                                new AlterConfigOp(
                                        new ConfigEntry(each.getKey(), each.getValue()),
                                        AlterConfigOp.OpType.SET))
                        .toList();
        admin.incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.GROUP, name), changes))
                .all()
                .get();
        return this;
    }

    Map<TopicPartition, SharePartitionOffsetInfo> offsets() throws Exception {
        return admin.listShareGroupOffsets(Map.of(name, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(name)
                .get();
    }

    /** Waits until so many records are neither accepted, rejected nor over the delivery limit. */
    void awaitLag(long records) {
        Await.until(
                LIMIT, "a lag of " + records + " in share group " + name, () -> lag() == records);
    }

    long lag() throws Exception {
        return offsets().values().stream()
                .mapToLong(
                        each -> Objects.requireNonNull(each, "no start offset").lag().orElseThrow())
                .reduce(Long::sum)
                .orElseThrow();
    }
}
