package io.mlog.systemtests.links;

import static io.mlog.systemtests.links.Site.LIMIT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Ran;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.NotEnoughReplicasException;

/** What the tests of a cutover do to hold it at a step, and to observe the source's fence. */
final class CutoverSteps {
    private CutoverSteps() {}

    /** A producer with one record in an open transaction, which holds a cutover at its fence. */
    static KafkaProducer<byte[], byte[]> openTransaction(
            String address, Map<String, Object> login, String topic) throws Exception {
        Map<String, Object> settings = new HashMap<>(login);
        settings.put("transactional.id", Site.unique("open"));
        settings.put("transaction.timeout.ms", 900_000);
        KafkaProducer<byte[], byte[]> producer = KafkaClients.producer(address, settings);
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, 0, null, new byte[100])).get();
        return producer;
    }

    /** Runs {@code mlog link cutover} on another thread. */
    static FutureTask<Ran> startCutover(Site target, String link) {
        FutureTask<Ran> command =
                new FutureTask<>(
                        () -> target.mlog("link", "cutover", link, "--yes", "--timeout", "10m"));
        Thread.ofPlatform().daemon().start(command);
        return command;
    }

    /**
     * Writes one record to partition 0 with {@code acks=1} and no retry, and returns its offset.
     */
    static long write(String address, Map<String, Object> login, String topic, int bytes)
            throws Exception {
        Map<String, Object> settings = new HashMap<>(login);
        settings.putAll(Map.of("acks", "1", "retries", 0, "enable.idempotence", false));
        try (KafkaProducer<byte[], byte[]> producer = KafkaClients.producer(address, settings)) {
            return producer.send(new ProducerRecord<>(topic, 0, null, new byte[bytes]))
                    .get()
                    .offset();
        }
    }

    static long write(Site site, String topic) throws Exception {
        return write(site.address(), Map.of(), topic, 100);
    }

    static ConfigEntry sizeLimit(Site site, String topic) throws Exception {
        return configs(site, topic).get("max.message.bytes");
    }

    /** The configs that are set on the topic itself, as {@code name=value}. */
    static List<String> ownConfigs(Site site, String topic) throws Exception {
        return configs(site, topic).entries().stream()
                .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .map(entry -> entry.name() + "=" + entry.value())
                .toList();
    }

    private static Config configs(Site site, String topic) throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return requireNonNull(
                site.admin().describeConfigs(List.of(resource)).all().get().get(resource));
    }

    static void awaitSizeFence(Site source, String topic) {
        Await.until(
                LIMIT,
                "the fence of " + topic,
                () -> sizeLimit(source, topic).value().equals("78"));
    }

    static void assertReadOnly(Site site, String topic) {
        assertThatThrownBy(() -> write(site, topic))
                .hasCauseInstanceOf(NotEnoughReplicasException.class);
    }
}
