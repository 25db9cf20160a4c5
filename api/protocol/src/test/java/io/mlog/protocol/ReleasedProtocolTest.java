package io.mlog.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.mlog.protocol.MessageFields.Field;
import io.mlog.scale.ManualPage;
import io.mlog.scale.ReleasedInterface;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * A client that follows the released JSON RPC reference keeps working. The fields and error codes
 * are compared with the current pages, which {@link ProtocolPageTest} compares with the code.
 */
final class ReleasedProtocolTest {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final ReleasedInterface MESSAGES = new ReleasedInterface("json-rpc.md");
    private static final ReleasedInterface ERRORS = new ReleasedInterface("errors.md");

    private final Map<String, Field> released = MessageFields.of(MESSAGES.text());
    private final Map<String, Field> current =
            MessageFields.of(ManualPage.at("reference/json-rpc.md").text());

    @Test
    void everyFieldKeepsItsTypeItsRangeAndItsDefault() {
        assertThat(released).containsKey("Fetch.Response.entry.headers.key");
        List<String> breaks = new ArrayList<>();
        released.forEach((path, before) -> {
            Field now = current.get(path);
            if (now == null || !isCompatible(path, before, now)) {
                breaks.add(
                        "%s was %s, and is %s".formatted(path, before, now == null ? "gone" : now));
            }
        });
        MESSAGES.assertNoBreaks(breaks);
    }

    /** A request may accept more than before, and a response may guarantee more. */
    private static boolean isCompatible(String path, Field before, Field now) {
        return now.type().equals(before.type())
                && now.min() <= before.min()
                && now.max() >= before.max()
                && (now.presence().equals(before.presence())
                        || (isInRequest(path) ? before : now).isRequired());
    }

    @Test
    void newRequestFieldsAreOptional() {
        List<String> breaks = new ArrayList<>();
        current.forEach((path, field) -> {
            if (isInRequest(path)
                    && field.isRequired()
                    && !released.containsKey(path)
                    && isReleasedObject(path.substring(0, path.lastIndexOf('.')))) {
                breaks.add(path + " is new, and is required");
            }
        });
        MESSAGES.assertNoBreaks(breaks);
    }

    private boolean isReleasedObject(String path) {
        return released.containsKey(path)
                || MESSAGES.text().contains("### " + path.replace(".Request", "\n"));
    }

    private static boolean isInRequest(String path) {
        return path.contains(".Request.");
    }

    @Test
    void everyExampleKeepsItsValuesWhenItIsDecodedAndEncoded() throws IOException {
        List<String> examples =
                MESSAGES.text().lines().filter(line -> line.startsWith("{")).toList();
        assertThat(examples).isNotEmpty();
        List<String> breaks = new ArrayList<>();
        for (String example : examples) {
            String encoded = WireFormatTest.encodeAgain(example);
            JsonNode expected = ProtocolPageTest.withTextsAsBase64(MAPPER.readTree(example));
            if (!encoded.startsWith("{") || !contains(MAPPER.readTree(encoded), expected)) {
                breaks.add(example + " becomes " + encoded);
            }
        }
        MESSAGES.assertNoBreaks(breaks);
    }

    /** Whether the values are equal, except for further fields in {@code actual}. */
    private static boolean contains(JsonNode actual, JsonNode expected) {
        if (actual.isObject() && expected.isObject()) {
            return expected.propertyStream()
                    .allMatch(field -> contains(actual.path(field.getKey()), field.getValue()));
        }
        if (actual.isArray() && expected.isArray() && actual.size() == expected.size()) {
            return IntStream.range(0, actual.size())
                    .allMatch(i -> contains(actual.get(i), expected.get(i)));
        }
        return actual.equals(expected);
    }

    @Test
    void everyErrorCodeKeepsItsNumberAndWhetherItIsRetriable() {
        String page = ManualPage.at("reference/errors.md").text();
        List<String> rows = ERRORS.text().lines().filter(line -> line.startsWith("| ")).toList();
        assertThat(rows).isNotEmpty();
        ERRORS.assertNoBreaks(rows.stream().filter(row -> !page.contains(row)).toList());
    }
}
