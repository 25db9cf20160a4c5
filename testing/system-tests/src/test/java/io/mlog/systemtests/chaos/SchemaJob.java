package io.mlog.systemtests.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.SecureFiles;
import io.mlog.systemtests.history.Violation;
import io.mlog.systemtests.schemas.RegistryClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;

/**
 * Registers new schema versions during the faults, and sends invalid records to the validated
 * topics. The other jobs use each version as soon as it is acknowledged. Any thread may encode.
 */
final class SchemaJob implements Job {
    static final String TOPIC = "_schemas";

    private static final List<String> TOPICS =
            List.of(CopyJob.OUTPUT, CompactedOutput.TOPIC, QueueJob.TOPIC);
    private static final Duration EVERY = Duration.ofSeconds(5);

    /** The magic byte, the schema ID, and the length of an Avro string of less than 64 bytes. */
    private static final int PREFIX_BYTES = 6;

    private final Clusters clusters;
    private final RegistryClient registry;
    private final KafkaProducer<byte[], byte[]> producer;
    private final Map<Integer, Version> versionsById = new ConcurrentHashMap<>();
    private final Map<String, Integer> latestIdByTopic = new ConcurrentHashMap<>();
    private final Set<String> acceptedInvalid = ConcurrentHashMap.newKeySet();
    private final AtomicInteger rejectedInvalid = new AtomicInteger();
    private final Repeater repeater;

    private int attempts;

    private record Version(String topic, String schema) {}

    /** Returns when each topic has a schema. The topics must exist. */
    SchemaJob(Clusters clusters, Duration limit) throws Exception {
        this.clusters = clusters;
        this.registry = registry(clusters.main());
        Await.until(
                limit,
                "the first schemas",
                () -> {
                    register();
                    return latestIdByTopic.size() == TOPICS.size();
                });
        this.producer =
                KafkaClients.producer(
                        clusters.main().addresses(),
                        Map.of("enable.idempotence", false, "max.block.ms", 5_000));
        this.repeater =
                new Repeater(
                        "schema-job",
                        EVERY,
                        () -> {
                            register();
                            sendInvalid();
                        });
    }

    private static RegistryClient registry(FaultyCluster cluster) throws Exception {
        Optional<SecureFiles> files = cluster.secureFiles();
        return files.isPresent() ? new RegistryClient(files.get()) : new RegistryClient();
    }

    /** The text as a value of the topic's latest schema. */
    byte[] encode(String topic, byte[] text) {
        return ByteBuffer.allocate(PREFIX_BYTES + text.length)
                .put((byte) 0)
                .putInt(latestIdByTopic.get(topic))
                .put((byte) (2 * text.length))
                .put(text)
                .array();
    }

    /** The text of a value. Fails for a value that the broker should have rejected. */
    static byte[] decode(byte[] value) {
        if (value[PREFIX_BYTES - 1] != 2 * (value.length - PREFIX_BYTES)) {
            throw new AssertionError("an invalid value was stored: " + Arrays.toString(value));
        }
        return Arrays.copyOfRange(value, PREFIX_BYTES, value.length);
    }

    private void register() throws InterruptedException {
        String topic = TOPICS.get(++attempts % TOPICS.size());
        int node = 1 + attempts / TOPICS.size() % clusters.main().nodes().size();
        String schema =
                "{'type':'record','name':'Value','fields':[{'name':'text','type':'string','default':'%d'}]}"
                        .formatted(attempts)
                        .replace('\'', '"');
        try {
            var response =
                    registry.register(clusters.main().node(node), topic + "-value", "AVRO", schema);
            if (response.statusCode() < 500) {
                int id = RegistryClient.id(response);
                assertThat(versionsById.put(id, new Version(topic, schema)))
                        .as("an earlier schema with the new ID %d", id)
                        .isNull();
                latestIdByTopic.put(topic, id);
            }
        } catch (IOException _) {
            // The broker is down, and the schema may be registered or not.
        }
    }

    private void sendInvalid() {

        String topic = TOPICS.get(attempts % TOPICS.size());
        byte[] key = ("invalid-" + attempts).getBytes(UTF_8);
        byte[] truncated = Arrays.copyOf(encode(topic, key), PREFIX_BYTES + 1);
        var _ =
                producer.send(
                        new ProducerRecord<>(topic, key, truncated),
                        (metadata, e) -> {
                            if (e == null) {
                                acceptedInvalid.add(metadata.toString());
                            } else if (e instanceof InvalidRecordException) {
                                rejectedInvalid.incrementAndGet();
                            }
                        });
    }

    @Override
    public void check(Duration limit) {
        int before = versionsById.size();
        Await.until(
                limit,
                "a new schema version",
                () -> {
                    requireNoFailure();
                    return versionsById.size() > before;
                });
    }

    private void requireNoFailure() {
        repeater.requireNoFailure();
        assertThat(acceptedInvalid).as("invalid records that were acknowledged").isEmpty();
    }

    @Override
    public List<Violation> judge(Duration limit) throws Exception {
        Await.until(
                limit,
                "a further schema version, and the rejection of an invalid record",
                () -> {
                    requireNoFailure();
                    return versionsById.size() > TOPICS.size() && rejectedInvalid.get() > 0;
                });
        repeater.close();
        producer.flush();
        requireNoFailure();
        for (FaultyCluster cluster : clusters.all()) {
            try (RegistryClient client = registry(cluster)) {
                for (int node : cluster.nodes()) {
                    requireAllVersions(client, cluster.node(node), limit);
                }
            }
        }
        return List.of();
    }

    private void requireAllVersions(RegistryClient client, BrokerProcess broker, Duration limit)
            throws Exception {
        String last = "/schemas/ids/" + Collections.max(versionsById.keySet());
        Await.until(
                limit,
                last + " at " + broker.address(),
                () -> client.call(broker, "GET", last, "").statusCode() == 200);
        for (var each : versionsById.entrySet()) {
            String uri =
                    "/schemas/ids/%d?subject=%s-value"
                            .formatted(each.getKey(), each.getValue().topic());
            assertThat(
                            RegistryClient.ok(client.call(broker, "GET", uri, ""))
                                    .path("schema")
                                    .asText())
                    .as("%s at %s", uri, broker.address())
                    .isEqualTo(each.getValue().schema());
        }
    }

    @Override
    public String toString() {
        return "%d schema versions registered, %s invalid records rejected"
                .formatted(versionsById.size(), rejectedInvalid);
    }

    @Override
    public void close() {
        repeater.close();
        registry.close();
        producer.close(Duration.ZERO);
    }
}
