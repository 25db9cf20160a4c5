package io.mlog.formats;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.formats.avro.AvroSchema;
import io.mlog.formats.json.JsonSchema;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;

/** Each case reads 18 MB of field names, none of which occurs twice. */
@Tag("long")
final class RetainedNamesTest {
    @Test
    void requestBodiesLeaveNoNames() throws Throwable {
        assertNothingStays(45_000, JsonTrees.MAPPER::readTree);
        assertNothingStays(20_000, JsonTrees.MAPPER::readTree);
    }

    @Test
    void recordsLeaveNoNames() throws Throwable {
        ParsedSchema json =
                JsonSchema.parse("{\"additionalProperties\":{\"minimum\":0}}", List.of());
        ParsedSchema avro = AvroSchema.parse("{\"type\":\"map\",\"values\":\"int\"}", List.of());
        assertNothingStays(
                45_000,
                text -> {
                    json.fromJson(text.getBytes(UTF_8), Optional.empty(), 1 << 20);
                    avro.fromJson(text.getBytes(UTF_8), Optional.empty(), 1 << 20);
                });
    }

    @Test
    void schemasLeaveNoNamesInTheLibraries() throws Throwable {
        assertNothingStays(
                45_000,
                text -> {
                    AvroSchema.parse("{\"type\":\"int\",\"note\":" + text + "}", List.of());
                    JsonSchema.parse(
                                    "{\"properties\":" + text.replace(":1", ":true") + "}",
                                    List.of())
                            .validate(ByteBuffer.allocate(0), UTF_8.encode(text));
                });
    }

    private static void assertNothingStays(int nameChars, ThrowingConsumer<String> reader)
            throws Throwable {
        reader.accept("{\"first\":1}");
        long before = liveBytes();
        for (int i = 0; i < 18_000_000 / nameChars; i++) {
            reader.accept("{\"" + i + "n".repeat(nameChars) + "\":1}");
        }
        assertThat(liveBytes() - before).isLessThan(8 << 20);
    }

    /** The serial collector leaves some garbage in place, except in every fourth collection. */
    private static long liveBytes() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            least =
                    Math.min(
                            least,
                            Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory());
        }
        return least;
    }
}
