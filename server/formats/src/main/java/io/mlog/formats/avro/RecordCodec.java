package io.mlog.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.mlog.formats.InvalidValueException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.avro.Schema;
import org.apache.avro.util.internal.Accessor;
import org.jspecify.annotations.Nullable;

/**
 * A record, which is an object in JSON.
 *
 * <p>{@link #skip} takes time in proportion to the bytes, whatever the schema is: it leaves out the
 * fields without bytes, and jumps over records that only wrap another record.
 */
final class RecordCodec implements Codec {
    private final Schema type;
    private final List<Schema.Field> fields;
    private Codec[] codecs = {};

    /** The indexes of the fields that have bytes. */
    private int[] sized = {};

    private boolean empty;

    /** The record at the end of a chain of wrappers that starts here, and the chain's length. */
    private @Nullable RecordCodec core;

    private int wrappers;

    RecordCodec(Schema type) {
        this.type = type;
        this.fields = type.getFields();
    }

    /** Completes the codec. It is a second step because a field may refer to this record. */
    void define(Codec[] fieldCodecs) {
        codecs = fieldCodecs;
        sized = IntStream.range(0, codecs.length).filter(i -> !codecs[i].isEmpty()).toArray();
        empty = sized.length == 0;
        if (sized.length == 1 && codecs[sized[0]] instanceof RecordCodec wrapped) {
            core = wrapped.core != null ? wrapped.core : wrapped;
            wrappers = wrapped.wrappers + 1;
        }
    }

    @Override
    public void skip(ByteBuffer in, int depth) {
        if (core != null) {
            try {
                core.skip(in, Binary.deeper(depth + wrappers - 1));
            } catch (InvalidValueException e) {
                throw withinWrappers(e, wrappers);
            }
            return;
        }
        int inner = inner(depth);
        for (int index : sized) {
            try {
                codecs[index].skip(in, inner);
            } catch (InvalidValueException e) {
                throw e.within(fields.get(index).name());
            }
        }
    }

    private InvalidValueException withinWrappers(InvalidValueException failure, int count) {
        var wrapped = (RecordCodec) codecs[sized[0]];
        return (count == 1 ? failure : wrapped.withinWrappers(failure, count - 1))
                .within(fields.get(sized[0]).name());
    }

    /** Skipping never enters a record without bytes, so its depth does not count anywhere. */
    private int inner(int depth) {
        return empty ? depth : Binary.deeper(depth);
    }

    @Override
    public void print(ByteBuffer in, Decoding out, int depth) throws IOException {
        int inner = inner(depth);
        out.writeStartObject();
        for (int i = 0; i < codecs.length; i++) {
            String name = fields.get(i).name();
            out.writeFieldName(name);
            try {
                codecs[i].print(in, out, inner);
            } catch (InvalidValueException e) {
                throw e.within(name);
            }
        }
        out.writeEndObject();
    }

    @Override
    public boolean takes(JsonNode value) {
        return value.isObject();
    }

    @Override
    public String expected() {
        return "an object";
    }

    /** The first key that is no field's name. Avro ignores such keys in a default. */
    @Nullable String unknownKey(JsonNode object, Encoding out) {
        for (Iterator<String> keys = object.fieldNames(); keys.hasNext() && !out.inDefault(); ) {
            out.spend(1);
            String key = keys.next();
            if (type.getField(key) == null) {
                return key;
            }
        }
        return null;
    }

    int size() {
        return fields.size();
    }

    String fieldName(int index) {
        return fields.get(index).name();
    }

    /** Whether this record has a field for each field name of the other one. */
    boolean hasFieldsOf(RecordCodec other, Budget budget) {
        for (Schema.Field field : other.fields) {
            budget.spend(1);
            if (type.getField(field.name()) == null) {
                return false;
            }
        }
        return true;
    }

    long knownKeys(JsonNode object, Encoding out) {
        out.spend(object.size());
        return object.properties().stream()
                .filter(member -> type.getField(member.getKey()) != null)
                .count();
    }

    @Override
    public void encode(JsonNode value, Encoding out, int depth) {
        int inner = inner(depth);
        String unknown = unknownKey(value, out);
        if (unknown != null) {
            throw new InvalidValueException(
                    JsonValues.printable(unknown, 100),
                    "the record " + type.getName() + " has no such field");
        }
        Iterator<String> keys = value.fieldNames();
        for (int i = 0; i < codecs.length; i++) {
            Schema.Field field = fields.get(i);
            JsonNode member = value.get(field.name());
            try {
                if (member == null) {
                    encodeDefault(field, out, inner);
                } else {
                    out.converted(!keys.next().equals(field.name()));
                    out.write(codecs[i], member, inner);
                }
            } catch (InvalidValueException e) {
                throw out.within(e, field.name());
            }
        }
    }

    private void encodeDefault(Schema.Field field, Encoding out, int depth) {
        if (!field.hasDefaultValue()) {
            throw Binary.invalid("is missing and has no default");
        }
        try {
            out.writeDefault(codecs[field.pos()], Accessor.defaultValue(field), depth);
        } catch (InvalidValueException e) {
            throw out.inDefault()
                    ? e
                    : Binary.invalid(
                            "is missing, and its default in the schema is invalid: "
                                    + e.getMessage());
        }
    }

    @Override
    public boolean isEmpty() {
        return empty;
    }
}
