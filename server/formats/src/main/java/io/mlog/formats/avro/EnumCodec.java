package io.mlog.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.avro.Schema;

/** An enum, which is its symbol in JSON. */
final class EnumCodec implements Codec {
    private static final int SHOWN_SYMBOLS = 8;

    private final Schema type;
    private final List<String> symbols;

    EnumCodec(Schema type) {
        this.type = type;
        this.symbols = type.getEnumSymbols();
    }

    @Override
    public void skip(ByteBuffer in, int depth) {
        Binary.readIndex(in, symbols.size(), "enum");
    }

    @Override
    public void print(ByteBuffer in, Decoding out, int depth) throws IOException {
        out.writeString(symbols.get(Binary.readIndex(in, symbols.size(), "enum")));
    }

    @Override
    public boolean takes(JsonNode value) {
        return value.isTextual() && type.hasEnumSymbol(value.asText());
    }

    @Override
    public String expected() {
        return symbols.stream()
                .limit(SHOWN_SYMBOLS)
                .map(symbol -> JsonValues.printable(symbol, 30))
                .collect(
                        Collectors.joining(
                                ", ", "one of [", symbols.size() > SHOWN_SYMBOLS ? ", …]" : "]"));
    }

    @Override
    public void encode(JsonNode value, Encoding out, int depth) {
        out.writeLong(type.getEnumOrdinal(value.asText()));
    }
}
