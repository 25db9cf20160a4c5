package io.mlog.kafka.api;

import io.mlog.model.Plural;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of one request in their order, in the encoding of its version, into plain lists.
 * Used for requests for which Kafka's message classes would fill hash tables with names chosen by
 * the client (see {@link HashedByIdentity}). One thread, one request.
 */
public final class FieldReader {
    /** The first request header of the versions with compact strings and tagged fields. */
    private static final int FLEXIBLE_HEADER = 2;

    private final Readable in;
    private final boolean flexible;

    public FieldReader(Readable in, ApiKeys api, short version) {
        this.in = in;
        this.flexible = api.requestHeaderVersion(version) >= FLEXIBLE_HEADER;
    }

    public boolean bool() {
        return in.readByte() != 0;
    }

    public byte int8() {
        return in.readByte();
    }

    public short int16() {
        return in.readShort();
    }

    public int int32() {
        return in.readInt();
    }

    public long int64() {
        return in.readLong();
    }

    public String string() {
        String value = nullableString();
        if (value == null) {
            throw new IllegalArgumentException("a non-nullable string is null");
        }
        return value;
    }

    public @Nullable String nullableString() {
        int length = flexible ? in.readUnsignedVarint() - 1 : in.readShort();
        if (length > Short.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "a string of " + length + " bytes exceeds the limit of " + Short.MAX_VALUE);
        }
        return length < 0 ? null : in.readString(length);
    }

    /** Reads a list that may not be null; {@code element} reads one element. */
    public <T> List<T> list(Supplier<T> element) {
        List<T> elements = nullableList(element);
        if (elements == null) {
            throw new IllegalArgumentException("a non-nullable list is null");
        }
        return elements;
    }

    /** Reads a list; {@code element} reads one element. */
    public <T> @Nullable List<T> nullableList(Supplier<T> element) {
        int length = flexible ? in.readUnsignedVarint() - 1 : in.readInt();
        int remaining = in.remaining();
        if (length < 0) {
            return null;
        }
        if (length > remaining) {
            throw new IllegalArgumentException(
                    "a list of "
                            + Plural.of(length, "element")
                            + " cannot fit in "
                            + Plural.of(remaining, "byte"));
        }
        List<T> elements = new ArrayList<>(length);
        for (int i = 0; i < length; i++) {
            elements.add(element.get());
        }
        return elements;
    }

    /** The end of a structure: its tagged fields are skipped. */
    public void end() {
        endWithFirstTaggedField();
    }

    /** As {@link #end}, and returns the first tagged field if there is one. */
    public List<RawTaggedField> endWithFirstTaggedField() {
        List<RawTaggedField> first = new ArrayList<>(0);
        if (!flexible) {
            return first;
        }
        int count = in.readUnsignedVarint();
        int remaining = in.remaining();
        if (count < 0 || count > remaining) {
            throw new IllegalArgumentException(
                    Plural.of(count, "tagged field")
                            + " cannot fit in "
                            + Plural.of(remaining, "byte"));
        }
        for (int i = 0; i < count; i++) {
            int tag = in.readUnsignedVarint();
            in.readUnknownTaggedField(
                    i == 0 ? first : new ArrayList<>(1), tag, in.readUnsignedVarint());
        }
        return first;
    }
}
