package io.mlog.formats.protobuf;

import static com.google.protobuf.Descriptors.FieldDescriptor.Type.GROUP;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.STRING;
import static com.google.protobuf.WireFormat.WIRETYPE_END_GROUP;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static io.mlog.formats.protobuf.WireInput.malformed;

import io.mlog.formats.InvalidValueException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks a payload against a message type in one pass, without building the message. */
final class PayloadValidator {
    private static final int NO_GROUP = 0;
    private static final List<String> WIRE_TYPES =
            List.of(
                    "a varint",
                    "a 64-bit value",
                    "a length-delimited value",
                    "a group",
                    "the end of a group",
                    "a 32-bit value",
                    "the invalid wire type 6",
                    "the invalid wire type 7");

    private final WireInput in;
    private final boolean strict;

    private PayloadValidator(ByteBuffer payload, boolean strict) {
        this.in = new WireInput(payload);
        this.strict = strict;
    }

    /** Checks the framing, wire types, strings and depth. The outermost message has depth 1. */
    static void requireReadable(MessageType type, ByteBuffer payload, int depth) {
        new PayloadValidator(payload, false).message(type, depth, NO_GROUP);
    }

    /**
     * Also checks required fields and closed enums, and rejects undeclared fields outside extension
     * ranges. Libraries keep such fields, but then most messages would be valid for most schemas.
     */
    static void requireValid(MessageType type, ByteBuffer payload) {
        new PayloadValidator(payload, true).message(type, 1, NO_GROUP);
    }

    private void message(MessageType type, int depth, int group) {
        WireInput.requireDepth(depth);
        BitSet present = strict && !type.required().isEmpty() ? new BitSet() : null;
        int start = in.position;
        int limit = in.limit;
        while (group != NO_GROUP || in.hasMore()) {
            int position = in.position;
            int tag = in.tag();
            if (tag == (group << 3 | WIRETYPE_END_GROUP)) {
                break;
            }
            Field field = type.field(tag >>> 3);
            if (field == null) {
                unknown(type, tag, depth);
                continue;
            }
            try {
                value(field, tag & 7, depth);
            } catch (InvalidValueException e) {
                in.limit = limit;
                throw e.within(step(field, start, position));
            }
            if (present != null && field.required) {
                present.set(field.requiredIndex);
            }
        }
        requirePresent(type, present);
    }

    private static void requirePresent(MessageType type, @Nullable BitSet present) {
        if (present != null && present.nextClearBit(0) < type.required().size()) {
            throw missing(type.required().get(present.nextClearBit(0)));
        }
    }

    static InvalidValueException missing(Field field) {
        return new InvalidValueException(field.name, "the required field is missing");
    }

    private void unknown(MessageType type, int tag, int depth) {
        if (strict && !type.descriptor.isExtensionNumber(tag >>> 3)) {
            throw malformed(type.fullName() + " has no field with the number " + (tag >>> 3));
        }
        in.skip(tag, depth);
    }

    private void value(Field field, int wireType, int depth) {
        if (wireType != field.wireType) {
            packed(field, wireType);
        } else if (field.isNumeric()) {
            number(field);
        } else if (field.type == STRING) {
            in.skipString();
        } else if (field.type == GROUP) {
            message(field.message(), depth + 1, field.number);
        } else {
            int outerLimit = in.enter();
            if (field.isMessage()) {
                message(field.message(), depth + 1, NO_GROUP);
            }
            in.position = in.limit;
            in.limit = outerLimit;
        }
    }

    private void packed(Field field, int wireType) {
        if (wireType != WIRETYPE_LENGTH_DELIMITED || !field.repeated || !field.isNumeric()) {
            throw malformed(
                    "expected " + field.typeName() + ", but found " + WIRE_TYPES.get(wireType));
        }
        int outerLimit = in.enter();
        while (in.hasMore()) {
            number(field);
        }
        in.limit = outerLimit;
    }

    private void number(Field field) {
        int value = (int) in.bits(field.wireType);
        if (field.closedEnum
                && strict
                && field.descriptor.getEnumType().findValueByNumber(value) == null) {
            throw malformed(field.typeName() + " has no value with the number " + value);
        }
    }

    /** The index of an element is counted only after a failure, by reading the message again. */
    private String step(Field field, int messageStart, int fieldStart) {
        if (!field.repeated || field.isNumeric()) {
            return field.name;
        }
        int index = 0;
        for (in.position = messageStart; in.position < fieldStart; ) {
            int tag = in.tag();
            in.skip(tag, 0);
            index += tag >>> 3 == field.number ? 1 : 0;
        }
        return field.name + "[" + index + "]";
    }
}
