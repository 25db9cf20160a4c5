package io.mlog.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mlog.model.MlogException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Pins the bytes and the errors of the JSON RPC to {@code wire-format.txt}.
 *
 * <p>The file contains sample messages. The indented lines after a sample record how it is encoded
 * again, and what happens when one field is missing, null, of another type or out of range. A value
 * that is accepted and encoded unchanged has no line.
 *
 * <p>To pin another message, add a sample and run this test with {@code -Dmlog.wire.write=true}.
 */
class WireFormatTest {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final Path FILE =
            Path.of(
                    System.getProperty("mlog.root"),
                    "api/protocol/src/test/resources/wire-format.txt");
    private static final String MISSING = "missing";

    @TestFactory
    Stream<DynamicTest> everySampleKeepsItsBytesAndItsErrors() throws IOException {
        if (Boolean.getBoolean("mlog.wire.write")) {
            List<String> lines = new ArrayList<>();
            for (List<String> block : blocks()) {
                lines.addAll(describe(block.getFirst()));
            }
            Files.write(FILE, lines);
        }
        assertThat(blocks()).isNotEmpty();
        return DynamicTest.stream(
                blocks().stream(),
                List::getFirst,
                block -> assertThat(describe(block.getFirst())).containsExactlyElementsOf(block));
    }

    private static List<List<String>> blocks() throws IOException {
        return Stream.of(Files.readString(FILE).split("\n(?! )"))
                .map(block -> block.lines().toList())
                .toList();
    }

    private static List<String> describe(String sample) throws IOException {
        List<String> lines = new ArrayList<>(List.of(sample));
        JsonNode message = MAPPER.readTree(sample);
        String encoded = encodeAgain(sample);
        if (!encoded.equals(sample)) {
            lines.add("  encoded: " + encoded);
        }
        for (Map.Entry<String, JsonNode> field : message.properties()) {
            if (!List.of("id", "type").contains(field.getKey())) {
                vary(message, "/" + field.getKey(), lines);
            }
        }
        return lines;
    }

    /** Describes the variations of the value at {@code path}, and of the values inside it. */
    private static void vary(JsonNode message, String path, List<String> lines) throws IOException {
        JsonNode value = message.at(path);
        for (String replacement : replacements(value)) {
            JsonNode changed = replace(message, path, replacement);
            String outcome = encodeAgain(changed.toString());
            if (outcome.startsWith("{")) {
                JsonNode read = MAPPER.readTree(outcome).at(path);
                if (read.equals(changed.at(path))) {
                    continue;
                }
                outcome = read.isMissingNode() ? "omitted" : "encoded as " + read;
            }
            lines.add("  " + path + " " + replacement + ": " + outcome);
        }
        if (value.isArray() && !value.isEmpty()) {
            vary(message, path + "/0", lines);
        }
        for (Map.Entry<String, JsonNode> field : value.properties()) {
            vary(message, path + "/" + field.getKey(), lines);
        }
    }

    private static List<String> replacements(JsonNode value) {
        return switch (value.getNodeType()) {
            case NUMBER -> List.of(MISSING, "null", "\"1\"", "-2", "0", "32768", "2147483648");
            case STRING -> List.of(MISSING, "null", "1", "\"?\"");
            case BOOLEAN -> List.of(MISSING, "null", "1", "false");
            case ARRAY -> List.of(MISSING, "null", "{}", "[]");
            default -> List.of(MISSING, "null", "[]", "{}");
        };
    }

    private static JsonNode replace(JsonNode message, String path, String replacement)
            throws IOException {
        JsonNode copy = message.deepCopy();
        int slash = path.lastIndexOf('/');
        JsonNode parent = copy.at(path.substring(0, slash));
        String name = path.substring(slash + 1);
        if (parent instanceof ArrayNode array) {
            array.remove(0);
            if (!replacement.equals(MISSING)) {
                array.insert(0, MAPPER.readTree(replacement));
            }
        } else if (replacement.equals(MISSING)) {
            ((ObjectNode) parent).remove(name);
        } else {
            ((ObjectNode) parent).set(name, MAPPER.readTree(replacement));
        }
        return copy;
    }

    /** Decodes and encodes a message. Returns its JSON, or the error code and message. */
    static String encodeAgain(String json) throws IOException {
        String type = MAPPER.readTree(json).get("type").asText();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            if (type.equals("Error") || type.endsWith("Response")) {
                ResponseCodec.Decoded decoded = ResponseCodec.decode(json.getBytes(UTF_8));
                ResponseCodec.encode(decoded.id(), decoded.response(), out);
                return out.toString(UTF_8);
            }
            switch (RequestCodec.decode(json.getBytes(UTF_8))) {
                case RequestCodec.Accepted accepted ->
                        RequestCodec.encode(accepted.id(), accepted.request(), out);
                case RequestCodec.Refused refused -> {
                    return refused.error().code() + " " + refused.error().message();
                }
            }
            return out.toString(UTF_8);
        } catch (MlogException e) {
            return e.code() + " " + e.reason();
        }
    }
}
