package io.mlog.formats.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import io.mlog.formats.InvalidValueException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Decoding and encoding a record of a JSON Schema changes only its white space and escapes. */
final class JsonRoundTripTest {
    private static final List<String> LITERALS =
            List.of("null", "true", "-0", "-0.0", "1.10", "1E+400", "9007199254740993", "0.1e-7");
    private static final List<String> CHARACTERS =
            List.of("a", " ", "é", "😀", "\\\"", "\\\\", "\\n", "\\u0000", "\\ud83d", "\\ude00");

    private final Random random = new Random(7);

    @Test
    void aRandomDocumentKeepsEveryToken() throws IOException {
        JsonSchema schema = JsonSchema.parse("{}", List.of());
        for (int i = 0; i < 2000; i++) {
            String document = value(3);
            ByteBuffer stored = ByteBuffer.wrap(document.getBytes(UTF_8));
            byte[] json;
            try {
                json = schema.toJson(stored, stored, 1 << 20);
            } catch (InvalidValueException e) {
                assertThat(e).hasMessageContaining("unpaired surrogate");
                assertThat(document).containsAnyOf("\\ud83d", "\\ude00");
                continue;
            }
            byte[] encoded = schema.fromJson(json, Optional.empty(), 1 << 20);

            assertThat(tokens(new String(encoded, UTF_8))).as(document).isEqualTo(tokens(document));
        }
    }

    private String value(int depth) {
        return switch (random.nextInt(depth == 0 ? 2 : 4)) {
            case 0 -> LITERALS.get(random.nextInt(LITERALS.size()));
            case 1 -> string();
            case 2 -> "[" + some(() -> value(depth - 1), ", ") + "]";
            default -> "{" + some(() -> string() + ": " + value(depth - 1), ",\n") + "}";
        };
    }

    private String string() {
        return '"' + some(() -> CHARACTERS.get(random.nextInt(CHARACTERS.size())), "") + '"';
    }

    private String some(Supplier<String> part, String separator) {
        return Stream.generate(part)
                .limit(random.nextInt(4))
                .collect(Collectors.joining(separator));
    }

    private static List<String> tokens(String document) throws IOException {
        List<String> tokens = new ArrayList<>();
        try (JsonParser in = new JsonFactory().createParser(document)) {
            while (in.nextToken() != null) {
                tokens.add(in.currentToken() + " " + in.getText());
            }
        }
        return tokens;
    }
}
