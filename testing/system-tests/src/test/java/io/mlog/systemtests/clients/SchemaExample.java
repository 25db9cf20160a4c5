package io.mlog.systemtests.clients;

import io.mlog.systemtests.harness.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;

/**
 * A schema with values that every client and the broker write as the same JSON.
 *
 * @param selfContained the schema with its imports inlined, for Flink, which has no references
 * @param message the full name of the Protobuf message; empty for the other formats
 * @param values a JSON array
 */
record SchemaExample(
        Format format,
        String schema,
        List<Import> imports,
        String selfContained,
        String message,
        String values) {

    /** Named as in the registry's API. */
    enum Format {
        AVRO("Avro"),
        PROTOBUF("Protobuf"),
        JSON("JSON Schema");

        final String title;

        Format(String title) {
            this.title = title;
        }
    }

    /** A referenced schema. It is version 1 of the subject with its name. */
    record Import(String name, String schema) {}

    /** The field that {@link #withField} adds. */
    static final String NEW_FIELD = "priority";

    private static final String AVRO_ADDRESS =
            """
            {"type": "record", "name": "Address", "namespace": "shop", "fields": [
              {"name": "city", "type": "string"}, {"name": "zip", "type": "int"}]}\
            """;
    private static final String AVRO_ORDER =
            """
            {"type": "record", "name": "Order", "namespace": "shop", "doc": "Größe", "fields": [
              {"name": "id", "type": "long"},
              {"name": "state", "type": {"type": "enum", "name": "State", "symbols": ["NEW", "PAID"]}},
              {"name": "ship", "type": %s},
              {"name": "prices", "type": {"type": "array", "items": "double"}},
              {"name": "note", "type": ["null", "string"], "default": null}]}\
            """;

    /** The kafkajs client finds a referenced schema by its $id, not by the reference's name. */
    private static final String JSON_ADDRESS =
            """
            {"$id": "address.json", "type": "object", "required": ["city"],
             "properties": {"city": {"type": "string"}, "zip": {"type": "integer"}}}\
            """;

    private static final String JSON_ORDER =
            """
            {"$schema": "http://json-schema.org/draft-07/schema#", "title": "Order",
             "type": "object", "additionalProperties": false, "required": ["id"], "properties": {
              "id": {"type": "integer"},
              "state": {"enum": ["NEW", "PAID"]},
              "ship": %s,
              "prices": {"type": "array", "items": {"type": "number"}},
              "note": {"type": ["null", "string"]}}}\
            """;
    private static final String ORDERS =
            """
            [{"id": 5000000000, "state": "PAID", "ship": {"city": "Lyon", "zip": 69001},
              "prices": [1.5, -0.25], "note": "größe 日本語 🚀"},
             {"id": -1, "state": "NEW", "ship": {"city": "", "zip": 0}, "prices": [], "note": null}]\
            """;
    private static final String PROTOBUF_ORDERS =
            """
            [{"id": "5000000000", "state": "PAID", "ship": {"city": "Lyon", "zip": 69001},
              "lines": [{"item": "größe 日本語 🚀", "price": 1.5}], "extras": {"bags": 2},
              "placed_at": "2024-05-06T07:08:09.123Z", "note": "", "voucher": "AAEC"},
             {"id": "-1", "state": "PAID", "lines": [{"item": "a", "price": -0.25}],
              "extras": {"": -1}, "card": "1234"}]\
            """;

    /** Orders. The Protobuf schema always has imports; the others have none. */
    static SchemaExample orders(Format format) {
        return switch (format) {
            case AVRO -> plain(format, AVRO_ORDER.formatted(AVRO_ADDRESS));
            case JSON -> plain(format, JSON_ORDER.formatted(JSON_ADDRESS));
            case PROTOBUF -> protobuf("shop.Order", PROTOBUF_ORDERS);
        };
    }

    /** The same orders, with the address in a referenced schema. */
    static SchemaExample withReference(Format format) {
        return switch (format) {
            case AVRO ->
                    referencing(
                            format,
                            AVRO_ORDER.formatted("\"shop.Address\""),
                            new Import("shop.Address", AVRO_ADDRESS));
            case JSON ->
                    referencing(
                            format,
                            JSON_ORDER.formatted("{\"$ref\": \"address.json\"}"),
                            new Import("address.json", JSON_ADDRESS));
            case PROTOBUF -> orders(format);
        };
    }

    /** A Protobuf message inside another, which has two message indexes. */
    static SchemaExample nestedMessage() {
        return protobuf("shop.Order.Line", "[{\"item\": \"apple\", \"price\": 1.5}]");
    }

    /** The first Protobuf message of a file, whose indexes are abbreviated. */
    static SchemaExample firstMessage() {
        return protobuf("shop.Cancellation", "[{\"order\": \"7\"}]");
    }

    /** The next version, with the integer field {@link #NEW_FIELD}, whose Avro default is 3. */
    SchemaExample withField() {
        return switch (format) {
            case AVRO ->
                    changed(
                                    "null}]}",
                                    "null}, {\"name\": \"priority\", \"type\": \"int\", \"default\": 3}]}")
                            .with(values.replace("{\"id\"", "{\"priority\": 3, \"id\""));
            case JSON -> changed("\"id\": {", "\"priority\": {\"type\": \"integer\"}, \"id\": {");
            case PROTOBUF -> changed("int64 id = 1;", "int64 id = 1; int32 priority = 10;");
        };
    }

    /** A version after {@link #withField}, in which that field is a string. */
    SchemaExample withChangedField() {
        SchemaExample next = withField();
        return switch (format) {
            case AVRO ->
                    next.changed("\"int\", \"default\": 3", "\"string\"")
                            .with(next.values.replace(": 3,", ": \"high\","));
            case JSON ->
                    next.changed(
                            "priority\": {\"type\": \"integer", "priority\": {\"type\": \"string");
            case PROTOBUF -> next.changed("int32 priority", "string priority");
        };
    }

    static String file(String name) {
        try {
            return Files.readString(
                    Checkout.root()
                            .resolve("testing/system-tests/src/test/resources/schemas")
                            .resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private SchemaExample changed(String from, String to) {
        return new SchemaExample(
                format,
                schema.replace(from, to),
                imports,
                selfContained.replace(from, to),
                message,
                values);
    }

    private SchemaExample with(String otherValues) {
        return new SchemaExample(format, schema, imports, selfContained, message, otherValues);
    }

    private static SchemaExample plain(Format format, String schema) {
        return new SchemaExample(format, schema, List.of(), schema, "", ORDERS);
    }

    private static SchemaExample referencing(Format format, String schema, Import address) {
        return new SchemaExample(
                format, schema, List.of(address), orders(format).schema, "", ORDERS);
    }

    private static SchemaExample protobuf(String message, String values) {
        Import address = new Import("shop/address.proto", file("shop/address.proto"));
        return new SchemaExample(
                Format.PROTOBUF, file("shop/order.proto"), List.of(address), "", message, values);
    }
}
