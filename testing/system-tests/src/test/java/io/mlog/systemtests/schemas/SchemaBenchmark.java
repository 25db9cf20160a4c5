package io.mlog.systemtests.schemas;

import static io.mlog.systemtests.schemas.RegistryClient.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.KafkaClients;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the schema registry, and prints a row for each result. It is not part of any test suite:
 * {@code testing/benchmarks/schemas.sh} runs it.
 */
@Timeout(1200)
class SchemaBenchmark {
    private static final int RECORDS = 2_000_000;
    private static final int ROUNDS = 5;
    private static final List<String> MODES = List.of("off", "id", "full");
    private static final String ORDER =
            "{'type':'record','name':'Order','fields':[{'name':'id','type':'long'},{'name':'customer','type':'string'},{'name':'items','type':{'type':'array','items':"
                    + "{'type':'record','name':'Item','fields':[{'name':'name','type':'string'},{'name':'price','type':'double'}]}}},{'name':'note','type':['null','string']}]}";
    private static final String DOCUMENT =
            "{'id':123456789,'customer':'Annabelle Dupont','items':[{'name':'green apples','price':2.5},{'name':'pears from Lyon','price':3.25}],'note':'ring the bell twice'}";

    @TempDir private Path folder;

    @Test
    void validation() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder);
                RegistryClient registry = new RegistryClient();
                AdminClient admin = AdminClient.connect(broker.address())) {
            broker.environment("MLOG_AOT", "on").start();
            for (String mode : MODES) {
                admin.createTopic(
                        mode,
                        1,
                        1,
                        Map.of(
                                "schema.validation",
                                mode,
                                "retention.bytes",
                                "100000000",
                                "segment.bytes",
                                "100000000"));
                id(registry.register(broker, mode + "-value", "AVRO", ORDER));
            }
            byte[] value = encode(admin, "full", DOCUMENT).toByteArray();
            Map<String, List<Double>> micros = new HashMap<>();
            for (int round = 0; round <= ROUNDS; round++) {
                for (String mode : MODES) {
                    micros.computeIfAbsent(mode, _ -> new ArrayList<>())
                            .add(microsPerRecord(broker, mode, value));
                }
            }
            // The first round is for the compiler.
            MODES.forEach(mode ->
                    System.out.printf(
                            "| Broker CPU for an Avro record of %d bytes with schema.validation=%s | %.2f us |%n",
                            value.length,
                            mode,
                            Objects.requireNonNull(micros.get(mode)).stream()
                                    .skip(1)
                                    .sorted()
                                    .toList()
                                    .get(ROUNDS / 2)));
        }
    }

    private static Bytes encode(AdminClient admin, String topic, String document) {
        return admin.schemas()
                .encode(
                        topic,
                        OptionalInt.empty(),
                        Optional.empty(),
                        List.of(Bytes.utf8(document.replace('\'', '"'))))
                .values()
                .getFirst()
                .bytes()
                .orElseThrow();
    }

    private static double microsPerRecord(BrokerProcess broker, String topic, byte[] value)
            throws Exception {
        double before = broker.stat().cpuSeconds();
        try (KafkaProducer<byte[], byte[]> producer =
                KafkaClients.producer(
                        broker.address(), Map.of("batch.size", 256 << 10, "linger.ms", 100))) {
            for (int i = 1; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>(topic, value));
            }
            assertThat(
                            (producer.send(new ProducerRecord<>(topic, value)).get().offset() + 1)
                                    % RECORDS)
                    .isZero();
        }
        return (broker.stat().cpuSeconds() - before) * 1e6 / RECORDS;
    }

    @Test
    void memoryAndTraps() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder);
                RegistryClient registry = new RegistryClient();
                AdminClient admin = AdminClient.connect(broker.address())) {
            broker.environment("MLOG_AOT", "on").start();
            Map<String, String> schemas =
                    Map.of(
                            "AVRO",
                            "{'type':'record','name':'O','fields':[{'name':'id','type':'long'}]}",
                            "PROTOBUF",
                            "syntax = 'proto3'; message O { int64 id = 1; }",
                            "JSON",
                            "{'properties':{'id':{'type':'integer'}}}");
            for (String type : schemas.keySet()) {
                admin.createTopic(type, 1, 1, Map.of("schema.validation", "full"));
            }
            admin.produce(
                    new TopicPartition("plain", 0),
                    NewRecord.of("the memory of an ordinary produce request"));
            long before = broker.stat().rssBytes();
            for (Map.Entry<String, String> schema : schemas.entrySet()) {
                TopicPartition partition = new TopicPartition(schema.getKey(), 0);
                id(
                        registry.register(
                                broker,
                                schema.getKey() + "-value",
                                schema.getKey(),
                                schema.getValue()));
                admin.produce(
                        partition, NewRecord.of(encode(admin, partition.topic(), "{'id':1}")));
                admin.schemas()
                        .decode(
                                partition.topic(),
                                List.of(admin.fetch(partition, 0).orElseThrow()));
            }
            System.out.printf(
                    "| Resident memory that the registry adds with all three formats | %.0f MB |%n",
                    (broker.stat().rssBytes() - before) / 1e6);

            for (Traps.Trap trap : Traps.all()) {
                long began = System.nanoTime();
                assertThat(SchemaRegistryTest.rejection(registry, broker, admin, trap))
                        .isNotBlank();
                System.out.printf(
                        "| Time to reject %s | %.0f ms |%n",
                        trap.name(), (System.nanoTime() - began) / 1e6);
            }
        }
    }
}
