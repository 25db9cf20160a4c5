package io.mlog.services.text;

import io.mlog.model.HostPort;
import io.mlog.model.TopicId;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the JSON that commands print and that the console's pages load. Maps and records become
 * objects, lists become arrays, and empty optionals become null. Any other value becomes its text.
 * The JSON RPC has its own codec.
 */
public final class JsonText {
    private JsonText() {}

    /** The value on one line. */
    public static String of(Object value) {
        return of(value, _ -> {});
    }

    /** The same, which reports the length of each name and text before it appends it. */
    public static String of(Object value, LongConsumer beforeText) {
        StringBuilder out = new StringBuilder();
        append(out, value, beforeText);
        return out.toString();
    }

    private static void append(StringBuilder out, @Nullable Object value, LongConsumer beforeText) {
        switch (value) {
            case null -> out.append("null");
            case Map<?, ?> object -> appendObject(out, object, beforeText);
            case List<?> array -> appendArray(out, array, beforeText);
            case Optional<?> optional when optional.isPresent() ->
                    append(out, optional.get(), beforeText);
            case Optional<?> _ -> out.append("null");
            case OptionalInt optional when optional.isPresent() -> out.append(optional.getAsInt());
            case OptionalInt _ -> out.append("null");
            case OptionalLong optional when optional.isPresent() ->
                    out.append(optional.getAsLong());
            case OptionalLong _ -> out.append("null");
            case Number _, Boolean _ -> out.append(value);
            case HostPort _, TopicId _ -> appendText(out, value.toString());
            case Record record -> appendObject(out, components(record), beforeText);
            default -> {
                String text = value.toString();
                beforeText.accept(maxQuotedLength(text));
                appendText(out, text);
            }
        }
    }

    private static Map<String, @Nullable Object> components(Record record) {
        Map<String, @Nullable Object> components = new LinkedHashMap<>();
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            try {
                Method accessor = component.getAccessor();
                accessor.setAccessible(true);
                components.put(component.getName(), accessor.invoke(record));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot read " + component, e);
            }
        }
        return components;
    }

    private static void appendObject(StringBuilder out, Map<?, ?> object, LongConsumer beforeText) {
        out.append('{');
        String between = "";
        for (Map.Entry<?, ?> entry : object.entrySet()) {
            out.append(between);
            append(out, String.valueOf(entry.getKey()), beforeText);
            out.append(':');
            append(out, entry.getValue(), beforeText);
            between = ",";
        }
        out.append('}');
    }

    private static void appendArray(StringBuilder out, List<?> array, LongConsumer beforeText) {
        out.append('[');
        String between = "";
        for (Object element : array) {
            out.append(between);
            append(out, element, beforeText);
            between = ",";
        }
        out.append(']');
    }

    private static long maxQuotedLength(String text) {
        long length = 2;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            length += c < 0x20 ? 6 : c == '"' || c == '\\' ? 2 : 1;
        }
        return length;
    }

    /** Appends a text in quotes, with special characters escaped as JSON requires. */
    public static void appendText(StringBuilder out, String text) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"' -> out.append("\\\"");
                case '\\' -> out.append("\\\\");
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append("\\t");
                default -> {
                    if (c < 0x20) {
                        out.append("\\u%04x".formatted((int) c));
                    } else {
                        out.append(c);
                    }
                }
            }
        }
        out.append('"');
    }
}
