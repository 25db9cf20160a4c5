package io.mlog.formats.protobuf;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.mlog.formats.Import;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Schemas and conversions that the tests share. */
final class Examples {
    static final String PROTO3 = "syntax = \"proto3\";\n";
    static final int MAX_BYTES = 8 << 20;

    private Examples() {}

    static String resource(String name) {
        try (InputStream in = Examples.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static ProtobufSchema parse(String text, Import... imports) {
        return ProtobufSchema.parse(text, List.of(imports));
    }

    static ProtobufSchema proto3(String declarations, Import... imports) {
        return parse(PROTO3 + declarations, imports);
    }

    static FileDescriptorProto descriptor(String base64) {
        try {
            return FileDescriptorProto.parseFrom(Base64.getMimeDecoder().decode(base64));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }

    /** A record is the message indexes and the payload. */
    static void validate(ProtobufSchema schema, byte[] record) {
        ByteBuffer bytes = ByteBuffer.wrap(record).asReadOnlyBuffer();
        schema.validate(bytes, bytes);
    }

    static String toJson(ProtobufSchema schema, byte[] record) {
        ByteBuffer bytes = ByteBuffer.wrap(record).asReadOnlyBuffer();
        return new String(schema.toJson(bytes, bytes, MAX_BYTES), UTF_8);
    }

    static byte[] fromJson(ProtobufSchema schema, String json) {
        return schema.fromJson(json.getBytes(UTF_8), Optional.empty(), MAX_BYTES);
    }
}
