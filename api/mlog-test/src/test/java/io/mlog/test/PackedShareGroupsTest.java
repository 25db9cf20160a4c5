package io.mlog.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Share groups in the packed broker. The value of each record says how it is acknowledged. */
@Timeout(180)
class PackedShareGroupsTest {
    @Test
    void aBrokerKeepsAcknowledgementsWhenItIsKilledAndLeavesNoThread() throws Exception {
        // Starts the threads that all brokers of the JVM share.
        try (MlogBroker kafka = MlogBroker.start()) {
            new Clients(kafka).send("orders", "two apples");
            new Clients(kafka).read("billing", "orders", 1);
        }
        Left before = Left.now();

        try (MlogBroker kafka = MlogBroker.with().topic("jobs").start()) {
            workAcross(
                    kafka.clientSettings(),
                    1,
                    () -> {
                        kafka.kill();
                        kafka.restart();
                    });
        }

        assertThat(before.newThreadsThatStay()).isEmpty();
    }

    @Test
    void aClusterKeepsAcknowledgementsWhenTheLeaderIsKilled() throws Exception {
        try (MlogCluster kafka = MlogBroker.with().topic("jobs").startCluster(3)) {
            workAcross(
                    kafka.clientSettings(),
                    3,
                    () -> {
                        kafka.awaitInSync();
                        kafka.leaderOf("jobs", 0).kill();
                    });
        }
    }

    private static void workAcross(Map<String, Object> settings, int replicas, Runnable failure)
            throws Exception {
        configure(settings, replicas);
        Clients clients = new Clients(settings);
        clients.send("jobs", "ACCEPT", "REJECT", "RELEASE");
        assertThat(work(settings)).containsExactly("ACCEPT #1", "REJECT #1", "RELEASE #1");

        failure.run();

        assertThat(work(settings)).containsExactly("RELEASE #2");
        assertThat(clients.read("support", "dlq.jobs", 1)).startsWith("REJECT");
    }

    private static void configure(Map<String, Object> settings, int replicas) throws Exception {
        NewTopic deadLetters =
                new NewTopic("dlq.jobs", 1, (short) replicas)
                        .configs(Map.of("errors.deadletterqueue.group.enable", "true"));
        List<AlterConfigOp> configs =
                List.of(
                        set("share.auto.offset.reset", "earliest"),
                        set("errors.deadletterqueue.topic.name", "dlq.jobs"),
                        set("errors.deadletterqueue.copy.record.enable", "true"));
        try (Admin admin = Admin.create(settings)) {
            admin.createTopics(List.of(deadLetters)).all().get();
            ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "workers");
            admin.incrementalAlterConfigs(Map.of(group, configs)).all().get();
        }
    }

    private static AlterConfigOp set(String name, String value) {
        return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    }

    /** Acknowledges the records of one poll. */
    private static List<String> work(Map<String, Object> settings) {
        Map<String, Object> own = new HashMap<>(settings);
        own.put("group.id", "workers");
        own.put("share.acknowledgement.mode", "explicit");
        List<String> deliveries = new ArrayList<>();
        try (var worker =
                new KafkaShareConsumer<>(own, new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of("jobs"));
            for (ConsumerRecord<String, String> job : worker.poll(Duration.ofMinutes(1))) {
                deliveries.add(job.value() + " #" + job.deliveryCount().orElseThrow());
                worker.acknowledge(job, AcknowledgeType.valueOf(job.value()));
            }
            assertThat(worker.commitSync().values()).containsExactly(Optional.empty());
        }
        return deliveries;
    }

    @Test
    void aDeclaredQueueHasItsTopicsAndConfigsAndAnInvalidOneIsRejected() throws Exception {
        try (MlogCluster kafka =
                        MlogBroker.with()
                                .topic("jobs", 3)
                                .queue("jobs", "workers", Map.of("share.retry.backoff.ms", "10s"))
                                .startCluster(3);
                Admin admin = Admin.create(kafka.clientSettings())) {
            ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "workers");
            var configs = admin.describeConfigs(List.of(group)).all().get().get(group);

            assertThat(configs.get("share.retry.backoff.ms").value()).isEqualTo("10000");
            assertThat(configs.get("share.auto.offset.reset").value()).isEqualTo("earliest");
            assertThat(configs.get("errors.deadletterqueue.topic.name").value())
                    .isEqualTo("dlq.jobs");
            assertThat(admin.listTopics().names().get()).contains("jobs", "dlq.jobs");
        }
        assertThatThrownBy(() ->
                        MlogBroker.with()
                                .queue(
                                        "jobs",
                                        "workers",
                                        Map.of("share.delivery.count.limit", "99"))
                                .start())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("queue 'jobs' cannot be created");
    }
}
