package io.mlog.formats.avro;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.mlog.formats.InvalidValueException;
import io.mlog.formats.Limits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * An array or a map. Both are blocks of elements, up to an empty block. A block starts with its
 * count; a negative count is followed by the block's size in bytes.
 */
record CollectionCodec(Codec element, boolean isMap) implements Codec {
    /** Only the count limits elements without bytes, and consumers allocate each one. */
    private static final int MAX_EMPTY_ELEMENTS = Limits.EXPANDED_NODES;

    @Override
    public void skip(ByteBuffer in, int depth) {
        try {
            read(in, null, depth);
        } catch (IOException e) {
            throw new AssertionError("nothing was written", e);
        }
    }

    @Override
    public void print(ByteBuffer in, Decoding out, int depth) throws IOException {
        if (isMap) {
            out.writeStartObject();
            read(in, out, depth);
            out.writeEndObject();
        } else {
            out.writeStartArray();
            read(in, out, depth);
            out.writeEndArray();
        }
    }

    private void read(ByteBuffer in, @Nullable Decoding out, int depth) throws IOException {
        int inner = Binary.deeper(depth);
        int total = 0;
        for (long header = Binary.readLong(in); header != 0; header = Binary.readLong(in)) {
            long size = header < 0 ? Binary.readLong(in) : 0;
            int start = in.position();
            int count = checkedCount(Math.abs(header), total, in.remaining());
            if (out != null || !hasEmptyElements()) {
                for (int i = 0; i < count; i++) {
                    readElement(in, out, total + i, inner);
                }
            }
            total += count;
            if (header < 0 && in.position() - start != size) {
                throw Binary.invalid(
                        "a block declares " + size + " bytes, but has " + (in.position() - start));
            }
        }
    }

    private boolean hasEmptyElements() {
        return !isMap && element.isEmpty();
    }

    /** The count is negative only if it was the lowest long. */
    private int checkedCount(long count, int earlier, int bytesLeft) {
        if (hasEmptyElements()) {
            if (count < 0 || count > MAX_EMPTY_ELEMENTS - earlier) {
                throw Binary.invalid(
                        "the array has more than "
                                + MAX_EMPTY_ELEMENTS
                                + " elements without content");
            }
        } else if (count < 0 || count > bytesLeft) {
            throw Binary.invalid(
                    "a block declares "
                            + Long.toUnsignedString(count)
                            + " elements, but the data has "
                            + bytesLeft
                            + " more bytes");
        }
        return (int) count;
    }

    private void readElement(ByteBuffer in, @Nullable Decoding out, int index, int depth)
            throws IOException {
        int keyLength = isMap ? Binary.skipString(in) : 0;
        int keyStart = in.position() - keyLength;
        try {
            if (out == null) {
                element.skip(in, depth);
                return;
            }
            if (isMap) {
                out.writeFieldName(key(in, keyStart, keyLength));
            }
            element.print(in, out, depth);
        } catch (InvalidValueException e) {
            throw e.within(step(key(in, keyStart, keyLength), index));
        }
    }

    private static String key(ByteBuffer in, int start, int length) {
        var bytes = new byte[length];
        in.get(start, bytes);
        return new String(bytes, UTF_8);
    }

    private String step(String key, int index) {
        return "[" + (isMap ? JsonValues.quoted(key) : Integer.toString(index)) + "]";
    }

    @Override
    public boolean takes(JsonNode value) {
        return isMap ? value.isObject() : value.isArray();
    }

    @Override
    public String expected() {
        return isMap ? "an object" : "an array";
    }

    @Override
    public void encode(JsonNode value, Encoding out, int depth) {
        int inner = Binary.deeper(depth);
        if (!value.isEmpty()) {
            out.writeLong(checkedCount(value.size(), 0, Integer.MAX_VALUE));
        }
        Iterator<String> keys = value.fieldNames();
        int index = 0;
        for (JsonNode member : value) {
            String key = isMap ? keys.next() : "";
            try {
                if (isMap) {
                    out.writeString(key);
                }
                out.write(element, member, inner);
            } catch (InvalidValueException e) {
                throw out.within(e, step(key, index));
            }
            index++;
        }
        out.writeLong(0);
    }
}
