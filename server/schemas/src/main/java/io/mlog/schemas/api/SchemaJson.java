package io.mlog.schemas.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mlog.formats.ParsedSchema;
import io.mlog.schemas.state.RegistryException;
import io.mlog.schemas.state.RegistryException.Code;
import io.mlog.schemas.state.SchemaText;
import io.mlog.schemas.state.StoredSchema;
import io.mlog.schemas.state.Version;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Stream;

/** Writes schemas and lists into responses, in the format that the request asks for. */
record SchemaJson(Scope scope) {
    /** Larger lists must be read in pages. */
    private static final int MAX_LIST_CHARS = 4 << 20;

    String text(StoredSchema schema) {
        return text(schema, scope.parsed().text(schema).text());
    }

    private String text(StoredSchema schema, String stored) {
        return switch (scope.request().parameter("format").orElse("").toLowerCase(Locale.ROOT)) {
            case "serialized" ->
                    schema.type().equals(SchemaText.PROTOBUF)
                            ? scope.parsed().of(schema).serialized().orElse(stored)
                            : stored;
            case "pretty" -> printed(schema, ParsedSchema::pretty, stored);
            case "resolved" ->
                    schema.hasReferences()
                            ? printed(schema, each -> each.resolved(false).orElse(stored), stored)
                            : stored;
            default -> stored;
        };
    }

    /** An operator must be able to look at a mirrored schema that mlog cannot parse. */
    private String printed(
            StoredSchema schema, Function<ParsedSchema, String> printer, String stored) {
        try {
            return printer.apply(scope.parsed().of(schema));
        } catch (RegistryException invalid) {
            return stored;
        }
    }

    ObjectNode of(StoredSchema schema) {
        return fill(JsonNodeFactory.instance.objectNode(), schema);
    }

    ObjectNode of(Version version) {
        ObjectNode json = fill(nameOf(version).put("id", version.schema().id()), version.schema());
        return version.deleted() ? json.put("deleted", true) : json;
    }

    static ObjectNode nameOf(Version version) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("subject", version.subject().toString())
                .put("version", version.number());
    }

    private ObjectNode fill(ObjectNode json, StoredSchema schema) {
        SchemaText content = scope.parsed().text(schema);
        return content.writeProperties(json.put("guid", schema.guids().primary().toString()))
                .put("schema", text(schema, content.text()));
    }

    /** The requested page of a list. */
    <T> Outcome list(Stream<T> all, Function<T, JsonNode> element) {
        StringJoiner json = new StringJoiner(",", "[", "]");
        scope.request()
                .page(all)
                .forEach(each -> {
                    if (json.length() > MAX_LIST_CHARS) {
                        throw new RegistryException(
                                Code.TOO_LARGE,
                                "the list exceeds %d characters: read it in pages, with the parameters offset and limit"
                                        .formatted(MAX_LIST_CHARS));
                    }
                    scope.requireTimeLeft();
                    json.add(element.apply(each).toString());
                });
        return new Outcome(json.toString(), List.of(), "", "", false);
    }

    Outcome names(Stream<?> all) {
        return list(all, each -> JsonNodeFactory.instance.textNode(each.toString()));
    }

    Outcome numbers(Stream<Integer> all) {
        return list(all, JsonNodeFactory.instance::numberNode);
    }
}
