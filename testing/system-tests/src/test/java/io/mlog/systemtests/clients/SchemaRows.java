package io.mlog.systemtests.clients;

import static io.mlog.systemtests.clients.SerializerProcess.JSON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.mlog.protocol.FetchedRecord;
import io.mlog.systemtests.clients.SchemaExample.Format;
import io.mlog.systemtests.clients.SerializerCalls.Serialized;
import io.mlog.systemtests.clients.SerializerProcess.ClientException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.InvalidRecordException;
import org.opentest4j.TestAbortedException;

/** What the clients of the schema registry do. Each is given nothing but the URL of one broker. */
final class SchemaRows {
    private final Serializer client;
    private final List<Row> rows = new ArrayList<>();

    private interface TopicCheck {
        void run(SchemaTopic topic) throws Exception;
    }

    private SchemaRows(Serializer client) {
        this.client = client;
        client.formats().forEach(this::addRowsOf);
    }

    static List<Row> rows() {
        return Stream.of(Serializer.values())
                .flatMap(client -> new SchemaRows(client).rows.stream())
                .toList();
    }

    private void addRowsOf(Format format) {
        SchemaExample orders = SchemaExample.orders(format);
        if (format == Format.PROTOBUF) {
            add(
                    format,
                    "exchange, with an import, Timestamp and nested messages",
                    this::exchangesProtobuf);
            add(format, "text and base64 get one ID", this::registersTextAndDescriptor);
        } else {
            add(format, "exchange", topic -> exchanges(topic, orders));
            if (client.registersReferences()) {
                add(format, "references", topic -> usesReferences(topic, format));
            }
        }
        add(
                format,
                "evolution, and an incompatible version",
                format == Format.AVRO ? this::evolvesAvro : topic -> evolves(topic, orders));
        if (client.hasIdsInHeaders()) {
            String what = format.title + ": GUID in a header, produced and consumed";
            addRow(what, stage -> usesHeaders(stage, orders));
        }
    }

    private void add(Format format, String what, TopicCheck check) {
        addRow(
                format.title + ": " + what,
                stage -> {
                    try (SchemaTopic topic = SchemaTopic.create(stage)) {
                        check.run(topic);
                    }
                });
    }

    /** A client with one URL cannot work while that broker restarts. */
    private void addRow(String what, Check check) {
        rows.add(Row.works(client.client(), what, check).onWholeCluster());
    }

    /** The broker validates and decodes the client's records, and encodes records for it. */
    private void exchanges(SchemaTopic topic, SchemaExample example) throws Exception {
        SerializerCalls calls = topic.client(client);
        List<Serialized> written = calls.serialize(example, false);
        everyoneReads(topic, example, topic.produce(written));

        List<Serialized> encoded = SchemaTopic.serialized(topic.produce(topic.encode(example)));
        assertThat(calls.deserialize(example, encoded)).isEqualTo(values(example));

        byte[] whole = written.getFirst().valueBytes();
        Serialized truncated = Serialized.of(Arrays.copyOf(whole, whole.length - 1), null);
        assertThatThrownBy(() -> topic.produce(List.of(truncated)))
                .hasCauseInstanceOf(InvalidRecordException.class);
    }

    private void exchangesProtobuf(SchemaTopic topic) throws Exception {
        exchanges(topic, SchemaExample.orders(Format.PROTOBUF));
        exchanges(topic, SchemaExample.nestedMessage());
        exchanges(topic, SchemaExample.firstMessage());
    }

    private void usesReferences(SchemaTopic topic, Format format) throws Exception {
        SchemaExample example = SchemaExample.withReference(format);
        topic.client(client).registerImports(example);
        exchanges(topic, example);
    }

    /** The serializers send descriptors in base64, and so they do for the import. */
    private void registersTextAndDescriptor(SchemaTopic topic) throws Exception {
        SchemaExample orders = SchemaExample.orders(Format.PROTOBUF);
        SerializerCalls calls = topic.client(client);
        int id = schemaId(calls.serialize(orders, false));

        calls.registerImports(orders);
        assertThat(calls.register(orders)).isEqualTo(id);
    }

    private void evolvesAvro(SchemaTopic topic) throws Exception {
        SchemaExample first = SchemaExample.orders(Format.AVRO);
        SchemaExample second = first.withField();
        SerializerCalls calls = topic.client(client);
        List<Serialized> old = calls.serialize(first, false);
        everyoneReads(topic, second, topic.produce(calls.serialize(second, false)));

        assertThat(calls.deserializeAs(second, old)).isEqualTo(values(second));
        assertThatThrownBy(() -> calls.serialize(first.withChangedField(), false))
                .isInstanceOf(ClientException.class)
                .hasMessageContainingAll("409", SchemaExample.NEW_FIELD);
        assertThat(calls.serialize(first, false)).isEqualTo(old);
    }

    /** The next version is registered as text, which a Protobuf client must get as a descriptor. */
    private void evolves(SchemaTopic topic, SchemaExample first) throws Exception {
        SerializerCalls calls = topic.client(client);
        int firstId = schemaId(calls.serialize(first, false));
        int secondId = calls.register(first.withField());
        List<Serialized> encoded = topic.encode(first);

        assertThat(schemaId(encoded)).isEqualTo(secondId).isNotEqualTo(firstId);
        assertThat(calls.deserialize(first, encoded)).isEqualTo(values(first));
        assertThatThrownBy(() -> calls.register(first.withChangedField()))
                .isInstanceOf(ClientException.class)
                .hasMessageContainingAll("409", SchemaExample.NEW_FIELD);
        assertThat(schemaId(calls.serialize(first, false))).isEqualTo(firstId);
    }

    private void usesHeaders(Stage stage, SchemaExample example) throws Exception {
        try (SchemaTopic topic = SchemaTopic.create(stage)) {
            assertThat(topic.client(client).roundTrip(example, true, stage.addresses()))
                    .isEqualTo(values(example));
            List<FetchedRecord> stored = List.of(topic.fetch(0), topic.fetch(1));
            assertThat(stored).allMatch(record -> record.headers().size() == 1);
            everyoneReads(topic, example, stored);
        }
    }

    private static void everyoneReads(
            SchemaTopic topic, SchemaExample example, List<FetchedRecord> records)
            throws Exception {
        assertThat(topic.decode(records)).as("decoded by the broker").isEqualTo(values(example));
        boolean inHeader = !records.getFirst().headers().isEmpty();
        for (Serializer reader : Serializer.values()) {
            if (reader.formats().contains(example.format())
                    && (reader.hasIdsInHeaders() || !inHeader)
                    && isInstalled(reader)) {
                assertThat(
                                topic.client(reader)
                                        .deserialize(example, SchemaTopic.serialized(records)))
                        .as("read by %s", reader)
                        .isEqualTo(values(example));
            }
        }
    }

    /** The rows of a missing client are skipped, but it does not keep the others from running. */
    private static boolean isInstalled(Serializer serializer) throws Exception {
        try {
            serializer.client().requireOrSkip();
            return true;
        } catch (TestAbortedException missing) {
            return false;
        }
    }

    private static int schemaId(List<Serialized> records) {
        return ByteBuffer.wrap(records.getFirst().valueBytes()).getInt(1);
    }

    private static JsonNode values(SchemaExample example) throws Exception {
        return JSON.readTree(example.values());
    }
}
