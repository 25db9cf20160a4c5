package io.mlog.formats.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Sets of JSON types, as bits. A number is either an integer or a fraction. */
final class Types {
    static final int NULL = 1;
    static final int BOOLEAN = 2;
    static final int INTEGER = 4;
    static final int FRACTION = 8;
    static final int STRING = 16;
    static final int ARRAY = 32;
    static final int OBJECT = 64;
    static final int NUMBER = INTEGER | FRACTION;
    static final int ALL = 127;

    private static final List<String> NAMES =
            List.of("null", "boolean", "integer", "number", "string", "array", "object");

    private Types() {}

    /** The types that a name in {@code type} stands for; none if the name is unknown. */
    static int named(String name) {
        int index = NAMES.indexOf(name);
        return index < 0 ? 0 : name.equals("number") ? NUMBER : 1 << index;
    }

    static int of(JsonNode value) {
        return switch (value.getNodeType()) {
            case OBJECT -> OBJECT;
            case ARRAY -> ARRAY;
            case STRING -> STRING;
            case BOOLEAN -> BOOLEAN;
            case NUMBER ->
                    value.isIntegralNumber() || Values.isInteger(value.decimalValue())
                            ? INTEGER
                            : FRACTION;
            default -> NULL;
        };
    }

    /** Such as {@code null or string}. */
    static String describe(int types) {
        int shown = (types & FRACTION) == 0 ? types : types & ~INTEGER;
        return IntStream.range(0, NAMES.size())
                .filter(index -> (shown & 1 << index) != 0)
                .mapToObj(NAMES::get)
                .collect(Collectors.joining(" or "));
    }
}
