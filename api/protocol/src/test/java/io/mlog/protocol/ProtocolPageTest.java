package io.mlog.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mlog.codegen.Declarations;
import io.mlog.codegen.MessageReference;
import io.mlog.model.ErrorCode;
import io.mlog.scale.ManualPage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Generates the messages and error codes of the manual, and checks the examples. */
@Tag("long")
class ProtocolPageTest {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final ManualPage PAGE = ManualPage.at("reference/json-rpc.md");
    private static final Path API = Path.of(System.getProperty("mlog.root"), "api");
    private static final Path SOURCES = API.resolve("protocol/src");
    private static final Path EXAMPLES = SOURCES.resolve("test/resources/examples.jsonl");
    private static final Declarations DECLARATIONS =
            new Declarations(
                    List.of(
                            SOURCES.resolve("main/java"),
                            SOURCES.resolve("test/java"),
                            API.resolve("model/src/main/java")));

    /** These messages come first, and the page also describes the fields of their responses. */
    private static final List<String> CLIENT_MESSAGES =
            List.of(
                    "Authenticate",
                    "FindTopicLeader",
                    "InitProducer",
                    "Produce",
                    "ProduceBatch",
                    "Fetch",
                    "FetchBatch",
                    "AwaitRecords",
                    "LookUpKey",
                    "ListOffsets",
                    "CommitOffset",
                    "FetchOffset",
                    "GroupHeartbeat",
                    "ShareGroupHeartbeat",
                    "ShareFetch",
                    "ShareAcknowledge");

    @ParameterizedTest
    @MethodSource("examples")
    void exampleIsReadAndWrittenAgainAsTheSameJson(String example) throws IOException {
        JsonNode expected = withTextsAsBase64(MAPPER.readTree(example));
        byte[] payload = example.getBytes(UTF_8);
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        if (isResponse(example)) {
            ResponseCodec.Decoded decoded = ResponseCodec.decode(payload);
            ResponseCodec.encode(decoded.id(), decoded.response(), written);
        } else {
            assertThat(RequestCodec.decode(payload)).isInstanceOf(RequestCodec.Accepted.class);
            RequestCodec.Accepted decoded = (RequestCodec.Accepted) RequestCodec.decode(payload);
            RequestCodec.encode(decoded.id(), decoded.request(), written);
        }
        assertThat(MAPPER.readTree(written.toByteArray())).isEqualTo(expected);
    }

    @ParameterizedTest
    @MethodSource("examples")
    void exampleMeansTheSameWithItsFieldsInAnotherOrderAndStrangersAmongThem(String example)
            throws IOException {
        ObjectNode turned = MAPPER.createObjectNode();
        turned.putObject("stranger").putArray("id").add(99);
        ObjectNode original = (ObjectNode) MAPPER.readTree(example);
        for (String name : original.propertyStream().map(e -> e.getKey()).toList().reversed()) {
            turned.set(name, original.get(name));
        }
        byte[] payload = MAPPER.writeValueAsBytes(turned);
        if (isResponse(example)) {
            assertThat(ResponseCodec.decode(payload))
                    .isEqualTo(ResponseCodec.decode(example.getBytes(UTF_8)));
        } else {
            assertThat(RequestCodec.decode(payload))
                    .isEqualTo(RequestCodec.decode(example.getBytes(UTF_8)));
        }
    }

    @Test
    void everyMessageTypeHasAnExample() throws IOException {
        TreeSet<String> shown = new TreeSet<>();
        for (String example : examples().toList()) {
            shown.add(MAPPER.readTree(example).get("type").asText());
        }
        List<String> wanted = new ArrayList<>(List.of("Error"));
        for (RequestType type : RequestType.all()) {
            wanted.add(type.name());
            wanted.add(type.name() + "Response");
        }
        assertThat(shown).containsExactlyInAnyOrderElementsOf(wanted);
    }

    @Test
    void theMessagesOnThePageAreTheRecords() throws IOException {
        MessageReference reference = new MessageReference(DECLARATIONS, JsonForms.BY_RECORD);
        List<String> others =
                RequestType.all().stream()
                        .filter(type -> type.sender() != Sender.BROKER)
                        .map(RequestType::name)
                        .filter(name -> !CLIENT_MESSAGES.contains(name))
                        .toList();
        PAGE.assertSection("client messages", messages(reference, CLIENT_MESSAGES));
        PAGE.assertSection("administrative messages", messages(reference, others));
        PAGE.assertSection("shared objects", reference.sharedObjects());
    }

    /** Fails if a hand-written reader gains a field that {@link JsonForms} lacks. */
    @ParameterizedTest
    @CsvSource({
        "Produce, Produce",
        "Produce, Target",
        "ProduceBatch, ProduceBatch",
        "ProduceBatch, Target",
        "ProduceBatch, NewRecord",
        "CommitOffset, CommitOffset",
        "ReassignPartitions, ReassignPartitions",
        "DescribeGroup, DescribeGroup",
        "AlterAcls, AccessFields"
    })
    void everyFieldOfAHandWrittenReaderIsDescribed(String message, String reader)
            throws IOException {
        MessageReference reference = new MessageReference(DECLARATIONS, JsonForms.BY_RECORD);
        String source =
                Files.readString(SOURCES.resolve("main/java/io/mlog/protocol/" + reader + ".java"));
        List<String> fields =
                Pattern.compile("case \"(\\w+)\"")
                        .matcher(source)
                        .results()
                        .map(field -> "`" + field.group(1) + "` (")
                        .toList();
        assertThat(reference.message(message, false) + reference.sharedObjects()).contains(fields);
    }

    @Test
    void theTableOfCodesIsTheCode() {
        List<List<String>> rows = new ArrayList<>();
        for (Element each : DECLARATIONS.type(ErrorCode.class.getName()).getEnclosedElements()) {
            if (each.getKind() == ElementKind.ENUM_CONSTANT) {
                ErrorCode code = ErrorCode.valueOf(each.getSimpleName().toString());
                rows.add(
                        List.of(
                                code.name(),
                                Short.toString(code.kafkaCode()),
                                code.retriable() ? "yes" : "no",
                                DECLARATIONS.summary(each)));
            }
        }
        rows.sort(Comparator.comparing(List::getFirst));
        List<String> header = List.of("Name", "Number", "Retriable", "Meaning");
        ManualPage.at("reference/errors.md")
                .assertSection("errors", ManualPage.table(header, rows));
    }

    @Test
    void theLimitsOnThePageAreThoseOfTheCode() {
        assertThat(PAGE.text())
                .contains(Json.MAX_DEPTH + " levels of nesting")
                .contains((Json.MAX_STRING_CHARS >> 20) + " Mi characters in one string")
                .contains((Frame.DEFAULT_MAX_BYTES >> 20) + " MiB");
    }

    /** The examples in the hand-written part of the page, and those for its generated part. */
    static Stream<String> examples() throws IOException {
        return Stream.concat(
                PAGE.text()
                        .lines()
                        .takeWhile(line -> !line.startsWith("<!-- generated"))
                        .filter(line -> line.startsWith("{")),
                Files.readAllLines(EXAMPLES).stream());
    }

    private static String messages(MessageReference reference, List<String> names)
            throws IOException {
        List<String> examples = Files.readAllLines(EXAMPLES);
        StringBuilder text = new StringBuilder();
        for (String name : names) {
            text.append(reference.message(name, CLIENT_MESSAGES.contains(name)));
            text.append(
                    examples.stream()
                            .filter(
                                    Pattern.compile("\"type\":\"" + name + "(Response)?\"")
                                            .asPredicate())
                            .collect(Collectors.joining("\n", "```json\n", "\n```\n\n")));
        }
        return text.toString();
    }

    private static boolean isResponse(String example) throws IOException {
        String type = MAPPER.readTree(example).get("type").asText();
        return type.equals("Error") || type.endsWith("Response");
    }

    /** Where a request may have text it is written as base64. */
    static JsonNode withTextsAsBase64(JsonNode message) {
        if (message instanceof ObjectNode object) {
            ObjectNode result = MAPPER.createObjectNode();
            object.propertyStream()
                    .forEach(field -> {
                        switch (field.getKey()) {
                            case "text" -> result.put("value", base64(field.getValue().asText()));
                            case "texts" -> result.set("values", base64s(field.getValue()));
                            default ->
                                    result.set(field.getKey(), withTextsAsBase64(field.getValue()));
                        }
                    });
            return result;
        }
        if (message instanceof ArrayNode array) {
            return MAPPER.createArrayNode()
                    .addAll(
                            array.valueStream()
                                    .map(ProtocolPageTest::withTextsAsBase64)
                                    .collect(Collectors.toList()));
        }
        return message;
    }

    private static ArrayNode base64s(JsonNode texts) {
        ArrayNode array = MAPPER.createArrayNode();
        texts.forEach(text -> array.add(base64(text.asText())));
        return array;
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    @Test
    void anErrorWithoutIdIsReadAsOne() {
        String error = "{\"id\":null,\"type\":\"Error\",\"code\":\"NEW_CODE\",\"message\":\"m\"}";
        assertThat(ResponseCodec.decode(error.getBytes(UTF_8)))
                .isEqualTo(
                        new ResponseCodec.Decoded(
                                OptionalLong.empty(),
                                ErrorResponse.of(ErrorCode.UNKNOWN_SERVER_ERROR, "NEW_CODE: m")));
    }
}
