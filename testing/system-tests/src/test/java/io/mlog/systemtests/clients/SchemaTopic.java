package io.mlog.systemtests.clients;

import static io.mlog.systemtests.clients.SerializerProcess.JSON;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.mlog.client.AdminClient;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.EncodeValues;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.RecordHeader;
import io.mlog.systemtests.clients.SerializerCalls.Serialized;
import io.mlog.systemtests.harness.KafkaClients;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** A row's topic with {@code schema.validation=full}, and the broker's view of its records. */
final class SchemaTopic implements AutoCloseable {
    private final Stage stage;
    private final String name;
    private final AdminClient admin;
    private final KafkaProducer<byte[], byte[]> producer;

    /** Opens a topic that exists. */
    SchemaTopic(Stage stage) {
        this.stage = stage;
        name = stage.topic();
        admin = AdminClient.connect(stage.addresses().split(",", -1));
        producer = KafkaClients.producer(stage.addresses(), Map.of("linger.ms", 0));
    }

    static SchemaTopic create(Stage stage) throws Exception {
        stage.createTopic(
                new NewTopic(stage.topic(), 1, stage.replicas())
                        .configs(Map.of("schema.validation", "full")));
        return new SchemaTopic(stage);
    }

    /** In a cluster, neighbors in the order of {@link Serializer} use different brokers. */
    @SuppressWarnings("EnumOrdinal") // Any order spreads the clients over the brokers.
    SerializerCalls client(Serializer serializer) {
        String[] brokers = stage.addresses().split(",", -1);
        String url = "http://" + brokers[serializer.ordinal() % brokers.length];
        return new SerializerCalls(
                stage.scene().serializer(serializer), Map.of("schema.registry.url", url), name);
    }

    /** Produces the records, and returns them as the broker has stored them. */
    List<FetchedRecord> produce(List<Serialized> records) throws Exception {
        List<FetchedRecord> stored = new ArrayList<>();
        for (Serialized each : records) {
            var record = new ProducerRecord<byte[], byte[]>(name, each.valueBytes());
            if (each.header() != null) {
                byte[] header = Base64.getDecoder().decode(each.header());
                record.headers().add(DecodedRecord.VALUE_HEADER, header);
            }
            stored.add(fetch(producer.send(record).get().offset()));
        }
        return stored;
    }

    FetchedRecord fetch(long offset) {
        return admin.fetch(new TopicPartition(name, 0), offset).orElseThrow();
    }

    static List<Serialized> serialized(List<FetchedRecord> records) {
        return records.stream()
                .map(record ->
                        Serialized.of(
                                Objects.requireNonNull(record.value()).toByteArray(),
                                record.headers().stream()
                                        .findFirst()
                                        .map(RecordHeader::value)
                                        .map(Bytes::toByteArray)
                                        .orElse(null)))
                .toList();
    }

    /** A JSON array of the values, decoded by the broker. */
    JsonNode decode(List<FetchedRecord> records) throws Exception {
        ArrayNode values = JSON.createArrayNode();
        for (DecodedRecord each : admin.schemas().decode(name, records)) {
            DecodedRecord.Part value = each.value().orElseThrow();
            assertThat(value.problem()).isEmpty();
            values.add(JSON.readTree(value.json().orElseThrow()));
        }
        return values;
    }

    /** The example's values, encoded by the broker with the topic's latest schema. */
    List<Serialized> encode(SchemaExample example) throws Exception {
        List<Bytes> documents = new ArrayList<>();
        JSON.readTree(example.values()).forEach(each -> documents.add(Bytes.utf8(each.toString())));
        Optional<String> message = Optional.of(example.message()).filter(each -> !each.isEmpty());
        List<Serialized> records = new ArrayList<>();
        for (EncodeValues.Encoded each :
                admin.schemas().encode(name, OptionalInt.empty(), message, documents).values()) {
            assertThat(each.problem()).isEmpty();
            records.add(Serialized.of(each.bytes().orElseThrow().toByteArray(), null));
        }
        return records;
    }

    @Override
    public void close() {
        producer.close();
        admin.close();
    }
}
