package io.mlog.services.text;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import io.mlog.model.HostPort;
import io.mlog.model.TopicId;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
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
    private static final JsonFactory FACTORY =
            JsonFactory.builder().disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE).build();

    private JsonText() {}

    /** The value on one line. */
    public static String of(Object value) {
        return of(value, _ -> {});
    }

    /** The same, which reports the length of each part of the text before it appends that part. */
    public static String of(Object value, LongConsumer beforeText) {
        StringWriter text =
                new StringWriter() {
                    @Override
                    public void write(char[] chars, int offset, int length) {
                        beforeText.accept(length);
                        super.write(chars, offset, length);
                    }
                };
        try {
            JsonGenerator out = FACTORY.createGenerator(text);
            write(out, value);
            out.close();
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalStateException("cannot write " + value.getClass() + " as JSON", e);
        }
        return text.toString();
    }

    private static void write(JsonGenerator out, @Nullable Object value)
            throws IOException, ReflectiveOperationException {
        switch (value) {
            case null -> out.writeNull();
            case Number _, Boolean _ -> out.writeObject(value);
            case Optional<?> optional -> write(out, optional.orElse(null));
            case OptionalInt optional ->
                    write(out, optional.isPresent() ? optional.getAsInt() : null);
            case OptionalLong optional ->
                    write(out, optional.isPresent() ? optional.getAsLong() : null);
            case List<?> array -> {
                out.writeStartArray();
                for (Object element : array) {
                    write(out, element);
                }
                out.writeEndArray();
            }
            case Map<?, ?> object -> {
                out.writeStartObject();
                for (Map.Entry<?, ?> entry : object.entrySet()) {
                    out.writeFieldName(String.valueOf(entry.getKey()));
                    write(out, entry.getValue());
                }
                out.writeEndObject();
            }
            case HostPort _, TopicId _ -> out.writeString(value.toString());
            case Record record -> {
                out.writeStartObject();
                for (RecordComponent component : record.getClass().getRecordComponents()) {
                    Method accessor = component.getAccessor();
                    accessor.setAccessible(true);
                    out.writeFieldName(component.getName());
                    write(out, accessor.invoke(record));
                }
                out.writeEndObject();
            }
            default -> out.writeString(value.toString());
        }
    }

    /** Appends a text in quotes, with special characters escaped as JSON requires. */
    public static void appendText(StringBuilder out, String text) {
        JsonStringEncoder.getInstance().quoteAsString(text, out.append('"'));
        out.append('"');
    }
}
