package io.mlog.systemtests.tiering;

import io.mlog.fixtures.Await;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;

/** A topic with one partition, as Kafka's admin client sees it. */
public record TieredTopic(Admin admin, String name, String id) {
    static final Duration LIMIT = Duration.ofMinutes(2);

    /** Creates a topic whose segments leave the local disk as soon as they are uploaded. */
    static TieredTopic create(
            Admin admin, String name, List<Integer> replicas, Map<String, String> more)
            throws Exception {
        Map<String, String> configs =
                new HashMap<>(
                        Map.of(
                                "remote.storage.enable",
                                "true",
                                "local.retention.ms",
                                "1",
                                "local.retention.bytes",
                                "1",
                                "segment.bytes",
                                "1048576"));
        configs.putAll(more);
        return with(admin, name, replicas, configs);
    }

    /** Creates a topic with only these configs. */
    public static TieredTopic with(
            Admin admin, String name, List<Integer> replicas, Map<String, String> configs)
            throws Exception {
        NewTopic topic = new NewTopic(name, Map.of(0, replicas)).configs(configs);
        return new TieredTopic(
                admin, name, admin.createTopics(List.of(topic)).topicId(name).get().toString());
    }

    public TopicPartition partition() {
        return new TopicPartition(name, 0);
    }

    public void set(Map<String, String> configs) throws Exception {
        set(admin, new ConfigResource(ConfigResource.Type.TOPIC, name), configs);
    }

    static void set(Admin admin, ConfigResource resource, Map<String, String> configs)
            throws Exception {
        List<AlterConfigOp> changes =
                configs.entrySet().stream()
                        .map(each ->
                                new AlterConfigOp(
                                        new ConfigEntry(each.getKey(), each.getValue()),
                                        AlterConfigOp.OpType.SET))
                        .toList();
        admin.incrementalAlterConfigs(Map.of(resource, changes)).all().get();
    }

    public TopicPartitionInfo describe() throws Exception {
        return admin.describeTopics(List.of(name))
                .topicNameValues()
                .values()
                .iterator()
                .next()
                .get()
                .partitions()
                .getFirst();
    }

    long offset(OffsetSpec spec) throws ExecutionException, InterruptedException {
        return admin.listOffsets(Map.of(partition(), spec))
                .partitionResult(partition())
                .get()
                .offset();
    }

    public long start() throws Exception {
        return offset(OffsetSpec.earliest());
    }

    public long localStart() throws Exception {
        return offset(OffsetSpec.earliestLocal());
    }

    public long remoteEnd() throws Exception {
        return offset(OffsetSpec.latestTiered()) + 1;
    }

    long end() throws Exception {
        return offset(OffsetSpec.latest());
    }

    long stableEnd() throws Exception {
        return admin.listOffsets(
                        Map.of(partition(), OffsetSpec.latest()),
                        new ListOffsetsOptions(IsolationLevel.READ_COMMITTED))
                .partitionResult(partition())
                .get()
                .offset();
    }

    /** Waits until everything below the last stable offset is uploaded. */
    public void awaitUploaded() {
        await("its records are uploaded", () -> remoteEnd() >= stableEnd());
    }

    /** Waits until the leader's disk has no record below the offset. */
    public void awaitOnlyRemote(long offset) {
        await("the offsets below " + offset + " are only remote", () -> localStart() >= offset);
    }

    void awaitInSync(int replicas) {
        await(replicas + " replicas are in sync", () -> describe().isr().size() == replicas);
    }

    /** Looks less often than {@link Await} does, because each look is a request. */
    public void await(String what, Await.Look look) {
        Await.until(
                LIMIT,
                name + ": " + what,
                () -> {
                    boolean there = look.isThere();
                    if (!there) {
                        Thread.sleep(30);
                    }
                    return there;
                });
    }
}
