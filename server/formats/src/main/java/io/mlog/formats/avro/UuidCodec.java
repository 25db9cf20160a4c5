package io.mlog.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;

/** The logical type uuid, on a string or on a fixed of 16 bytes. Both are text in JSON. */
record UuidCodec(Codec underlying) implements Codec {
    static final int BYTES = 16;

    private static final Pattern FORM =
            Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    @Override
    public void skip(ByteBuffer in, int depth) {
        underlying.skip(in, depth);
    }

    @Override
    public void print(ByteBuffer in, Decoding out, int depth) throws IOException {
        if (underlying instanceof BytesCodec fixed) {
            ByteBuffer halves = ByteBuffer.wrap(fixed.read(in));
            out.writeString(new UUID(halves.getLong(), halves.getLong()).toString());
        } else {
            underlying.print(in, out, depth);
        }
    }

    @Override
    public boolean takes(JsonNode value) {
        return value.isTextual();
    }

    @Override
    public String expected() {
        return "a UUID";
    }

    @Override
    public void encode(JsonNode value, Encoding out, int depth) {
        String text = value.asText();
        if (!out.inDefault() && !FORM.matcher(text).matches()) {
            throw JsonValues.expected(expected(), value);
        }
        if (!out.inDefault() && underlying instanceof BytesCodec fixed) {
            out.converted(!text.equals(text.toLowerCase(Locale.ROOT)));
            fixed.write(HexFormat.of().parseHex(text.replace("-", "")), out);
        } else {
            underlying.encode(value, out, depth);
        }
    }
}
