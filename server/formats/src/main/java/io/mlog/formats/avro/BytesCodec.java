package io.mlog.formats.avro;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;

/**
 * The types bytes and fixed, which are Base64 in JSON.
 *
 * @param size the size of a fixed, {@link #WITH_LENGTH} or {@link #WHOLE_PAYLOAD}
 */
record BytesCodec(int size) implements Codec {
    static final int WITH_LENGTH = -1;
    static final int WHOLE_PAYLOAD = -2;

    private int length(ByteBuffer in) {
        if (size == WITH_LENGTH) {
            return Binary.readLength(in);
        }
        Binary.require(in, size);
        return size == WHOLE_PAYLOAD ? in.remaining() : size;
    }

    byte[] read(ByteBuffer in) {
        var bytes = new byte[length(in)];
        in.get(bytes);
        return bytes;
    }

    void write(byte[] bytes, Encoding out) {
        if (size == WITH_LENGTH) {
            out.writeLong(bytes.length);
        } else if (size >= 0 && bytes.length != size) {
            throw Binary.invalid("expected " + size + " bytes, but found " + bytes.length);
        }
        out.bytes().write(bytes, 0, bytes.length);
    }

    @Override
    public void skip(ByteBuffer in, int depth) {
        int length = length(in);
        in.position(in.position() + length);
    }

    @Override
    public void print(ByteBuffer in, Decoding out, int depth) throws IOException {
        out.writeBinary(read(in));
    }

    @Override
    public boolean takes(JsonNode value) {
        return value.isTextual();
    }

    @Override
    public String expected() {
        return "bytes in Base64";
    }

    @Override
    public void encode(JsonNode value, Encoding out, int depth) {
        String text = value.asText();
        byte[] bytes;
        try {
            bytes = out.inDefault() ? text.getBytes(ISO_8859_1) : Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            out.spend(Encoding.FAILURE_STEPS);
            throw JsonValues.expected(expected(), value);
        }
        out.converted(
                out.countsConversions() && !Base64.getEncoder().encodeToString(bytes).equals(text));
        write(bytes, out);
    }

    @Override
    public boolean isEmpty() {
        return size == 0;
    }
}
