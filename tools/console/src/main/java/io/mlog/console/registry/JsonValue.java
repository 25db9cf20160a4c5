package io.mlog.console.registry;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** A part of a parsed response. Its methods throw if the part does not have the expected type. */
record JsonValue(Object value) {
    Optional<JsonValue> optional(String name) {
        Map<?, ?> fields = as(Map.class);
        return Optional.ofNullable(fields.get(name)).map(JsonValue::new);
    }

    JsonValue field(String name) {
        return optional(name).orElseThrow(() -> unexpected("field '" + name + "' is missing"));
    }

    <T> List<T> list(Function<JsonValue, T> element) {
        List<?> elements = as(List.class);
        return elements.stream().map(JsonValue::new).map(element).toList();
    }

    /** The elements of a field; none if the field is missing. */
    <T> List<T> list(String name, Function<JsonValue, T> element) {
        return optional(name).map(array -> array.list(element)).orElse(List.of());
    }

    String text() {
        return as(String.class);
    }

    int number() {
        return as(Integer.class);
    }

    boolean isTrue() {
        return as(Boolean.class);
    }

    private <T> T as(Class<T> type) {
        if (!type.isInstance(value)) {
            throw unexpected("a value is not of the type " + type.getSimpleName());
        }
        return type.cast(value);
    }

    private static MlogException unexpected(String reason) {
        return new MlogException(
                ErrorCode.UNKNOWN_SERVER_ERROR,
                "unexpected response from the schema registry: " + reason);
    }
}
