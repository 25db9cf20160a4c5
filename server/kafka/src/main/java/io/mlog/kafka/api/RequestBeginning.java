package io.mlog.kafka.api;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.NullableSchema;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * The beginning of a request that is too large to be read, as a small request of its own: the first
 * elements of its arrays, and nothing of what follows them. Kafka's classes make the error response
 * of it, so that the client is told, whatever it asked for. One thread, one request.
 *
 * <p>Bytes, records and tagged fields are left out. Naming every element is not possible: what
 * makes a request too large is what its answer would repeat.
 */
public final class RequestBeginning {
    private static final int MAX_BYTES = 256 << 10;

    /** No element is begun behind this; the rest of the room is for the last one. */
    private static final int ENOUGH_BYTES = 32 << 10;

    /** Kafka's classes may fill hash tables with them. */
    private static final int MAX_ELEMENTS = 100;

    private static final byte NULL = -1;
    private static final byte PRESENT = 1;

    private final ByteBuffer in;
    private final ByteBuffer out = ByteBuffer.allocate(MAX_BYTES);
    private int elements;
    private boolean cut;
    private boolean whole = true;
    private boolean endsInRecords;

    private RequestBeginning(ByteBuffer in) {
        this.in = in.duplicate();
    }

    /**
     * The beginning of a request.
     *
     * @param body without its header, and maybe without its end
     * @return empty when it cannot be read at all
     */
    public static Optional<RequestBeginning> of(ApiKeys api, short version, ByteBuffer body) {
        if (!api.isVersionSupported(version)) {
            return Optional.empty();
        }
        try {
            RequestBeginning beginning = new RequestBeginning(body);
            beginning.copy(api.messageType.requestSchemas()[version]);
            beginning.out.flip();
            return Optional.of(beginning);
        } catch (RuntimeException malformed) {
            return Optional.empty();
        }
    }

    /** Whether it names every element of the request. */
    public boolean isWhole() {
        return whole;
    }

    /** Whether the bytes ended within the records of a partition. */
    public boolean endsInRecords() {
        return endsInRecords;
    }

    /** The small request. */
    public ByteBuffer body() {
        return out.duplicate();
    }

    /**
     * The response that refuses the request: as a whole where it has a place for that, else each of
     * the elements that are named here.
     *
     * @param why with a message for people
     * @return empty when there is no such response
     */
    public Optional<ApiMessage> refusal(ApiKeys api, short version, ApiException why) {
        try {
            ByteBufferAccessor small = new ByteBufferAccessor(body());
            AbstractRequest request = AbstractRequest.parseRequest(api, version, small).request;
            return Optional.ofNullable(request.getErrorResponse(why))
                    .filter(told -> told.errorCounts().containsKey(Errors.forException(why)))
                    .map(AbstractResponse::data);
        } catch (RuntimeException malformed) {
            return Optional.empty();
        }
    }

    private void copy(Type type) {
        if (cut) {
            writeNothing(type);
        } else if (type instanceof TaggedFields) {
            skipTags();
            writeNothing(type);
        } else if (type instanceof NullableSchema && in.get() < 0) {
            out.put(NULL);
        } else if (type instanceof Schema struct) {
            if (type.isNullable()) {
                out.put(PRESENT);
            }
            for (BoundField field : struct.fields()) {
                copy(field.def.type);
            }
        } else if (type.isArray()) {
            copyArray(type);
        } else if (isBytes(type)) {
            skip(readLength(type));
            writeNothing(type);
        } else {
            type.write(out, type.read(in));
        }
    }

    private void copyArray(Type array) {
        int length = readLength(array);
        if (length < 0) {
            writeLength(array, length);
            return;
        }
        int lengthAt = out.position();
        writeLength(array, 0);
        int copied = 0;
        while (copied < length && !cut) {
            copy(array.arrayElementType().orElseThrow());
            copied++;
            elements++;
            cut |= elements == MAX_ELEMENTS || out.position() > ENOUGH_BYTES;
        }
        whole &= copied == length;
        int end = out.position();
        out.position(lengthAt);
        writeLength(array, copied);
        out.position(end);
    }

    /** Zeros, empty strings and arrays, and null for a structure that may be null. */
    private void writeNothing(Type type) {
        if (type instanceof TaggedFields) {
            out.put((byte) 0);
        } else if (type instanceof NullableSchema) {
            out.put(NULL);
        } else if (type instanceof Schema struct) {
            for (BoundField field : struct.fields()) {
                writeNothing(field.def.type);
            }
        } else if (type.isArray() || isBytes(type)) {
            writeLength(type, 0);
        } else if (type.toString().endsWith("STRING")) {
            type.write(out, "");
        } else {
            out.put(new byte[type.sizeOf(0)]);
        }
    }

    private static boolean isBytes(Type type) {
        String name = type.toString();
        return name.endsWith("BYTES") || name.endsWith("RECORDS");
    }

    private static boolean isCompact(Type type) {
        return type.toString().startsWith("COMPACT");
    }

    private int readLength(Type type) {
        return isCompact(type) ? readVarint() - 1 : in.getInt();
    }

    /** Always of the same size, so that it can be written again. */
    private void writeLength(Type type, int length) {
        if (isCompact(type)) {
            int value = length + 1;
            out.put((byte) (value | 0x80)).put((byte) (value >>> 7));
        } else {
            out.putInt(length);
        }
    }

    private void skipTags() {
        for (int left = readVarint(); left > 0; left--) {
            readVarint();
            skip(readVarint());
        }
    }

    /** Records may go on behind what there is of the request. */
    private void skip(int bytes) {
        endsInRecords |= bytes > in.remaining();
        cut |= endsInRecords;
        in.position(in.position() + Math.clamp(bytes, 0, in.remaining()));
    }

    private int readVarint() {
        int value = 0;
        for (int shift = 0; shift < Integer.SIZE; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("a varint is too long");
    }
}
