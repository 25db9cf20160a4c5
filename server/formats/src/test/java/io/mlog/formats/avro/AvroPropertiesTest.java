package io.mlog.formats.avro;

import static io.mlog.formats.avro.Examples.fromJson;
import static io.mlog.formats.avro.Examples.hex;
import static io.mlog.formats.avro.Examples.parse;
import static io.mlog.formats.avro.Examples.toJson;
import static io.mlog.formats.avro.Examples.validate;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mlog.formats.InvalidValueException;
import io.mlog.scale.Scale;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.SchemaCompatibility.SchemaCompatibilityType;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Compares with the Avro library on random schemas and values. */
@Tag("scaled")
@Timeout(600)
class AvroPropertiesTest {
    private static final int SEEDS = Scale.of(150, 1000);

    /** The library ignores these errors. */
    private static final Pattern STRICTER =
            Pattern.compile(
                    "UTF-8|too large for|a boolean must|declares \\d+ bytes|without content");

    /** The library might allocate what these claim. */
    private static final Pattern HUGE = Pattern.compile("(length is|declares) \\d{6}");

    private record Case(RandomAvro random, String text, Schema library, AvroSchema ours) {
        static Case of(long seed, double noise) {
            var random = new RandomAvro(seed, noise);
            return of(random, random.schema());
        }

        static Case of(RandomAvro random, String text) {
            return new Case(
                    random,
                    text,
                    new Schema.Parser().setValidateDefaults(false).parse(text),
                    parse(text));
        }

        byte[] write(@Nullable Object value, boolean sizedBlocks) throws IOException {
            var bytes = new ByteArrayOutputStream();
            BinaryEncoder out =
                    sizedBlocks
                            ? EncoderFactory.get().blockingBinaryEncoder(bytes, null)
                            : EncoderFactory.get().binaryEncoder(bytes, null);
            new GenericDatumWriter<@Nullable Object>(library).write(value, out);
            out.flush();
            return bytes.toByteArray();
        }

        @Nullable Object read(byte[] bytes) throws IOException {
            BinaryDecoder in = DecoderFactory.get().binaryDecoder(bytes, null);
            Object value =
                    new GenericDatumReader<>(
                                    library, library, new GenericData().setFastReaderEnabled(false))
                            .read(null, in);
            if (!in.isEnd()) {
                throw new IOException("bytes are left");
            }
            return value;
        }
    }

    @Test
    void everySchemaHasASample() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Case each = Case.of(seed, 0);
            assertThat(each.ours.sample(Optional.empty()))
                    .as("seed %d: %s", seed, each.text)
                    .isPresent();
        }
    }

    @Test
    void textsEqualTheLibrarysAndParseAgain() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Case c = Case.of(seed, 0);
            assertThat(c.ours.canonical()).as("seed %d", seed).isEqualTo(c.library.toString());
            assertThat(parse(c.ours.pretty()).canonical())
                    .as("seed %d", seed)
                    .isEqualTo(c.ours.canonical());
            assertThat(parse(c.ours.normalized()).canonical())
                    .as("seed %d", seed)
                    .isEqualTo(c.ours.normalized());
        }
    }

    @Test
    void whatTheLibraryWritesSurvivesJson() throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            Case c = Case.of(seed, 0);
            for (int i = 0; i < 5; i++) {
                Object value = c.random.value(c.library, 0);
                byte[] written = c.write(value, i % 2 == 1);
                validate(c.ours, written);
                String json = toJson(c.ours, written);
                byte[] encoded = fromJson(c.ours, json);
                assertThat(toJson(c.ours, encoded)).as("seed %d: %s", seed, c.text).isEqualTo(json);
                assertThat(encoded)
                        .as("seed %d: %s in %s", seed, json, c.text)
                        .isEqualTo(c.write(value, false));
            }
        }
    }

    @Test
    void aValueKeepsItsBranchInAnAmbiguousUnion() throws IOException {
        for (int seed = 0; seed < 5 * SEEDS; seed++) {
            var random = new RandomAvro(seed, 0);
            Case c = Case.of(random, random.ambiguousSchema());
            for (int i = 0; i < 20; i++) {
                byte[] written = c.write(random.value(c.library, 0), false);
                String json = toJson(c.ours, written);
                assertThat(fromJson(c.ours, json))
                        .as("seed %d: %s in %s", seed, json, c.text)
                        .isEqualTo(written);
            }
        }
    }

    @Test
    void mutatedBytesGetTheLibrarysVerdict() throws IOException {
        int accepted = 0;
        int rejected = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Case c = Case.of(seed, 0);
            for (int i = 0; i < 10; i++) {
                byte[] bytes = c.random.mutated(c.write(c.random.value(c.library, 0), i % 2 == 1));
                String place =
                        "seed " + seed + ", " + HexFormat.of().formatHex(bytes) + ": " + c.text;
                Throwable failure = catchThrowable(() -> validate(c.ours, bytes));
                Throwable printing = catchThrowable(() -> toJson(c.ours, bytes));
                if (failure == null) {
                    accepted++;
                    assertThat(printing).as(place).isNull();
                    assertThat(catchThrowable(() -> c.read(bytes))).as(place).isNull();
                    continue;
                }
                String message = String.valueOf(failure.getMessage());
                assertThat(failure).as(place).isInstanceOf(InvalidValueException.class);
                assertThat(printing)
                        .as(place)
                        .isInstanceOf(InvalidValueException.class)
                        .hasMessage(message);
                if (!STRICTER.matcher(message).find() && !HUGE.matcher(message).find()) {
                    rejected++;
                    assertThat(catchThrowable(() -> c.read(bytes)))
                            .as("%s: %s", message, place)
                            .isNotNull();
                }
            }
        }
        assertThat(List.of(accepted, rejected)).allMatch(count -> count > SEEDS);
    }

    @Test
    void mutatedJsonIsRejectedOrGivesAValidRecord() throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            Case c = Case.of(seed, 0);
            Case other = Case.of(seed, 0.3);
            byte[] json =
                    toJson(other.ours, other.write(other.random.value(other.library, 0), false))
                            .getBytes(UTF_8);
            for (byte[] input : List.of(json, c.random.mutated(json), c.random.mutated(json))) {
                byte[] encoded;
                try {
                    encoded = c.ours.fromJson(input, Optional.empty(), Examples.MAX_BYTES);
                } catch (InvalidValueException e) {
                    continue;
                }
                assertThat(catchThrowable(() -> c.read(encoded))).as("seed %d", seed).isNull();
            }
        }
    }

    @Test
    void utf8IsCheckedAsTheJdkDoes() {
        AvroSchema schema = parse("'string'");
        byte[] edges = hex("00 7f 80 8f 90 9f a0 bf c0 c1 c2 df e0 e1 ed ef f0 f1 f4 f5 ff");
        var random = new Random(1);
        for (int i = 0; i < 50_000; i++) {
            var text = new byte[1 + random.nextInt(4)];
            for (int at = 0; at < text.length; at++) {
                text[at] = edges[random.nextInt(at == 0 ? edges.length : 9)];
            }
            boolean valid = Arrays.equals(new String(text, UTF_8).getBytes(UTF_8), text);
            int padding = random.nextInt(10);
            var payload = new byte[1 + padding + text.length];
            payload[0] = (byte) (2 * (padding + text.length));
            System.arraycopy(text, 0, payload, 1 + padding, text.length);
            assertThat(catchThrowable(() -> validate(schema, payload)) == null)
                    .as(() -> HexFormat.of().formatHex(text))
                    .isEqualTo(valid);
        }
    }

    @Test
    void compatibilityHasTheLibrarysVerdict() {
        int compatible = 0;
        for (int seed = 0; seed < 2 * SEEDS; seed++) {
            Case one = Case.of(seed, 0);
            Case other = Case.of(seed, 0.15);
            for (List<Case> pair : List.of(List.of(one, other), List.of(other, one))) {
                Case reader = pair.getFirst();
                Case writer = pair.getLast();
                boolean expected =
                        SchemaCompatibility.checkReaderWriterCompatibility(
                                                withoutInvalidDefaults(reader.text), writer.library)
                                        .getType()
                                == SchemaCompatibilityType.COMPATIBLE;
                assertThat(reader.ours.problemsReading(writer.ours, seed % 2 == 0).isEmpty())
                        .as("seed %d: %s reads %s", seed, reader.text, writer.text)
                        .isEqualTo(expected);
                compatible += expected ? 1 : 0;
            }
        }
        assertThat(compatible).isBetween(SEEDS / 2, 7 * SEEDS / 2);
    }

    /** The library's comparison trusts any default. Generated fields have only the default null. */
    private static Schema withoutInvalidDefaults(String text) {
        JsonNode tree = SchemaTexts.tree(text);
        removeInvalidDefaults(tree);
        return new Schema.Parser().parse(tree.toString());
    }

    private static void removeInvalidDefaults(JsonNode node) {
        node.forEach(AvroPropertiesTest::removeInvalidDefaults);
        if (node instanceof ObjectNode field && field.path("default").isNull()) {
            JsonNode type = field.path("type");
            Stream<JsonNode> branches = type.isArray() ? type.valueStream() : Stream.of(type);
            if (branches.noneMatch(each -> each.asText().equals("null"))) {
                field.remove("default");
            }
        }
    }
}
