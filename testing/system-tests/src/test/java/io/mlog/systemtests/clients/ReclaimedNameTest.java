package io.mlog.systemtests.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A deleted topic whose name a producer has taken comes back, and gets its name again. */
@Timeout(300)
final class ReclaimedNameTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir private static Path directory;
    @AutoClose private static TestBroker broker;
    @AutoClose private static AdminClient admin;
    @AutoClose private static Admin kafka;

    @BeforeAll
    static void start() throws Exception {
        broker = TestBroker.in(directory.resolve("data"));
        broker.start();
        admin = AdminClient.connect(broker.address());
        kafka = KafkaClients.admin(broker.address());
    }

    @Test
    void aValidatedTopicAcceptsItsOwnRecordsUnderBothNames() throws Exception {
        withInput("\"string\"", "schema", "register", "orders-value", "--type", "avro").ok();
        admin.createTopic("orders", 1, 1, Map.of("schema.validation", "full"));
        withInput("\"first\"", "produce", "orders", "--schema", "latest").ok();
        admin.deleteTopic("orders");
        withInput("stray", "produce", "orders").ok();
        mlog("topic", "undelete", "orders", "--as", "rescued");

        withInput("\"second\"", "produce", "rescued", "--schema", "1").ok();
        withInput("\"third\"", "produce", "rescued", "--schema", "latest").ok();
        assertThat(withInput("invalid", "produce", "rescued").err()).contains("no schema ID");

        mlog("topic", "undelete", "orders", "--reclaim-name", "--yes");
        assertThat(mlog("topic", "undelete", "orders", "--reclaim-name")).contains("already");
        broker.stop();
        broker.start();
        withInput("\"fourth\"", "produce", "orders", "--schema", "latest").ok();
        assertThat(mlog("consume", "orders", "--until-end", "--decode").lines())
                .containsExactly("\"first\"", "\"second\"", "\"third\"", "\"fourth\"");
        assertThat(mlog("consume", "orders-displaced", "--until-end").lines())
                .containsExactly("stray");
    }

    @Test
    void groupsFollowTheirTopicsAndARunningProducerFollowsTheName() throws Exception {
        admin.createTopic("sales", 1, 1, Map.of());
        try (var producer = KafkaClients.producer(broker.address(), Map.of())) {
            for (String value : new String[] {"first", "second"}) {
                producer.send(record(value)).get();
            }
            commit(2);
            admin.deleteTopic("sales");
            producer.send(record("stray")).get();
            commit(1);

            assertThat(mlog("topic", "undelete", "sales", "--reclaim-name", "--yes"))
                    .contains("undeleted sales");
            producer.send(record("third")).get();
        }

        assertThat(mlog("consume", "sales", "--until-end").lines())
                .containsExactly("first", "second", "third");
        assertThat(mlog("consume", "sales-displaced", "--until-end").lines())
                .containsExactly("stray");
        assertThat(kafka.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata().get())
                .isEqualTo(
                        Map.of(
                                new TopicPartition("sales", 0), new OffsetAndMetadata(2),
                                new TopicPartition("sales-displaced", 0),
                                        new OffsetAndMetadata(1)));
    }

    private static ProducerRecord<byte[], byte[]> record(String value) {
        return new ProducerRecord<>("sales", value.getBytes(UTF_8));
    }

    private static void commit(long offset) throws Exception {
        kafka.alterConsumerGroupOffsets(
                        "billing",
                        Map.of(new TopicPartition("sales", 0), new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    private static String mlog(String... arguments) throws Exception {
        return Commands.run(LIMIT, launch(arguments)).ok().out();
    }

    private static Ran withInput(String line, String... arguments) throws Exception {
        Path input = Files.writeString(directory.resolve("input"), line + "\n");
        return Commands.run(LIMIT, launch(arguments).from(input));
    }

    private static Launch launch(String... arguments) {
        return Launch.bin("mlog", arguments).with("-b", broker.address());
    }
}
