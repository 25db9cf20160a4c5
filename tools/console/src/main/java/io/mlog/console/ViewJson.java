package io.mlog.console;

import io.mlog.model.HostPort;
import java.lang.reflect.RecordComponent;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes a view as JSON: a record is an object of its components, an empty optional is null. */
final class ViewJson {
    private final StringBuilder out = new StringBuilder();

    private ViewJson() {}

    static String of(Object view) {
        ViewJson json = new ViewJson();
        json.value(view);
        return json.out.toString();
    }

    private void value(@Nullable Object value) {
        switch (value) {
            case null -> out.append("null");
            case String _, HostPort _ -> text(value.toString());
            case Number _, Boolean _ -> out.append(value);
            case Optional<?> optional -> value(optional.orElse(null));
            case OptionalLong optional -> value(optional.isPresent() ? optional.getAsLong() : null);
            case List<?> list -> each('[', list, this::value, ']');
            case Record record ->
                    each(
                            '{',
                            List.of(record.getClass().getRecordComponents()),
                            part -> field(record, part),
                            '}');
            default ->
                    throw new IllegalArgumentException("a view cannot have a " + value.getClass());
        }
    }

    private <T> void each(char open, List<T> parts, Consumer<T> write, char close) {
        out.append(open);
        String between = "";
        for (T part : parts) {
            out.append(between);
            write.accept(part);
            between = ",";
        }
        out.append(close);
    }

    private void field(Object record, RecordComponent part) {
        text(part.getName());
        out.append(':');
        try {
            value(part.getAccessor().invoke(record));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private void text(String text) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next < ' ') {
                out.append("\\u").append(HexFormat.of().toHexDigits(next));
            } else if (next == '"' || next == '\\') {
                out.append('\\').append(next);
            } else {
                out.append(next);
            }
        }
        out.append('"');
    }
}
