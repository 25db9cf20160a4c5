package io.mlog.systemtests.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.CallSchemaRegistry;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.EncodeValues;
import io.mlog.protocol.FetchedRecord;
import io.mlog.test.MlogBroker;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The libraries of the schema formats load classes and resources by name. These tests take the
 * paths that do so, and fail if the jar of mlog-test lacks one.
 */
@Timeout(180)
class PackedFormatsTest {
    private static MlogBroker kafka;
    private static AdminClient admin;

    /** Single quotes stand for double quotes. */
    record Format(String type, String schema, String invalidSchema, String order) {}

    @BeforeAll
    static void start() {
        kafka = MlogBroker.start();
        admin = AdminClient.connect(kafka.bootstrapServers());
    }

    @AfterAll
    static void stop() {
        admin.close();
        kafka.close();
    }

    static Stream<Format> formats() {
        return Stream.of(
                new Format(
                        "AVRO",
                        """
                        {'type': 'record', 'name': 'Order', 'fields': [
                          {'name': 'item', 'type': ['null', 'string'], 'default': null},
                          {'name': 'day', 'type': {'type': 'int', 'logicalType': 'date'}}]}\
                        """,
                        "{'type': 'record', 'name': 'Order', 'fields': [{'name': 'a', 'type': 'b'}]}",
                        "{'item':'apple','day':'2024-05-06'}"),
                new Format(
                        "PROTOBUF",
                        """
                        syntax = 'proto3';
                        import 'google/protobuf/timestamp.proto';
                        import 'google/type/money.proto';
                        import 'confluent/meta.proto';
                        option java_package = 'shop';
                        message Order {
                          string item = 1 [(confluent.field_meta) = { doc: 'What was ordered' }];
                          google.protobuf.Timestamp at = 2 [deprecated = true];
                          google.type.Money price = 3;
                          map<string, int32> extras = 4;
                        }\
                        """,
                        "syntax = 'proto3'; message Order { string a = 1; string b = 1; }",
                        "{'item':'apple','at':'2024-05-06T07:08:09Z','extras':{'bags':1}}"),
                new Format(
                        "JSON",
                        """
                        {'type': 'object', 'properties': {
                          'item': {'type': 'string', 'pattern': '^[a-z]+$'},
                          'at': {'type': 'string', 'format': 'date-time'},
                          'shop': {'type': 'string', 'format': 'idn-hostname'},
                          'mail': {'type': 'string', 'format': 'email'}}}\
                        """,
                        "{'type': 'thing'}",
                        "{'item':'apple','at':'2024-05-06T07:08:09Z','shop':'bücher.example',"
                                + "'mail':'ann@example.com'}"));
    }

    @ParameterizedTest
    @MethodSource("formats")
    void everyFormatIsParsedEncodedAndDecoded(Format format) {
        String topic = format.type();
        String order = format.order().replace('\'', '"');
        admin.createTopic(topic);

        expect(422, register(topic, format.type(), format.invalidSchema()));
        expect(200, register(topic, format.type(), format.schema()));
        String latest = "/subjects/" + topic + "-value/versions/latest?format=serialized";
        expect(200, admin.schemas().call("GET", latest, ""));

        assertThat(encode(topic, "{\"item\":[7]}").problem().orElseThrow()).contains("item");
        EncodeValues.Encoded encoded = encode(topic, order);
        assertThat(encoded.problem()).isEmpty();
        var record = new FetchedRecord(0, 0, null, encoded.bytes().orElseThrow(), List.of());
        DecodedRecord decoded = admin.schemas().decode(topic, List.of(record)).get(0);
        assertThat(decoded.value().orElseThrow().json()).contains(order);
    }

    @ParameterizedTest
    @ValueSource(strings = {"draft-04", "draft-06", "draft-07", "draft/2019-09", "draft/2020-12"})
    void everyMetaSchemaCanBeReferenced(String draft) {
        String uri = "http://json-schema.org/" + draft + "/schema";
        String schema = "{'$schema': '%s', 'properties': {'schema': {'$ref': '%s'}}}";

        expect(200, register(draft.replace('/', '-'), "JSON", schema.formatted(uri, uri)));
    }

    private static EncodeValues.Encoded encode(String topic, String json) {
        return admin.schemas()
                .encode(topic, OptionalInt.empty(), Optional.empty(), List.of(Bytes.utf8(json)))
                .values()
                .get(0);
    }

    private static void expect(int status, CallSchemaRegistry.Response response) {
        assertThat(response.status()).as("%s; %s", response, kafka.log()).isEqualTo(status);
    }

    private static CallSchemaRegistry.Response register(String topic, String type, String schema) {
        String text = schema.replace("'", "\\\"").replace("\n", "\\n");
        return admin.schemas()
                .call(
                        "POST",
                        "/subjects/" + topic + "-value/versions?normalize=true",
                        "{\"schemaType\":\"%s\",\"schema\":\"%s\"}".formatted(type, text));
    }
}
