package io.mlog.systemtests;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.NewRecord;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * {@code mlog schema}, and the commands that encode and decode records. The tests share a broker.
 */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SchemaCommandsTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String TERMINAL = "-Dmlog.terminal=012";

    private static final String AVRO =
            """
            {"type": "record", "name": "Order", "fields": [
              {"name": "order", "type": "int"},
              {"name": "ship", "type": {"type": "record", "name": "Address", "fields": [
                {"name": "city", "type": "string"}]}}%s]}
            """;
    private static final String PROTOBUF =
            """
            syntax = "proto3";
            message Order { int32 order = 1; Address ship = 2; }
            message Address { string city = 1; }
            """;
    private static final String JSON_SCHEMA =
            """
            {"type": "object", "required": ["order"], "properties": {
              "order": {"type": "integer"},
              "ship": {"type": "object", "properties": {"city": {"type": "string"}}}}}
            """;
    private static final String NOTE = ", {\"name\": \"note\", \"type\": \"string\"%s}";

    private Path folder;
    private TestBroker broker;
    private AdminClient admin;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        broker = TestBroker.in(folder.resolve("data"));
        broker.start();
        admin = AdminClient.connect(broker.address());
    }

    @AfterAll
    void stop() {
        admin.close();
        broker.close();
    }

    static Stream<Arguments> formats() {
        return Stream.of(
                Arguments.of("avsc", AVRO.formatted("")),
                Arguments.of("proto", PROTOBUF),
                Arguments.of("json", JSON_SCHEMA));
    }

    @Tag("scaled")
    @ParameterizedTest
    @MethodSource("formats")
    void aSearchFindsADecodedField(String extension, String text) throws Exception {
        int count = Scale.of(2500, 100_000);
        String topic = extension + "-" + count;
        register(topic + "-value", file("order." + extension, text));
        Path orders =
                Files.write(
                        folder.resolve("orders.jsonl"),
                        IntStream.rangeClosed(1, count)
                                .mapToObj(
                                        number -> order(number, number == 1711 ? "Lyon" : "Lyons"))
                                .toList());
        run(mlog("produce", topic, "--schema", "latest").from(orders)).ok();

        Ran found = run(mlog("search", topic, "--decode", "--field", "ship.city=Lyon")).ok();

        assertThat(found.out().lines())
                .singleElement()
                .asString()
                .endsWith("\t0@1710\t-\t" + order(1711, "Lyon"));
        assertThat(found.err()).isEqualTo("1 found; searched " + count + " offsets\n");
    }

    @Test
    void aSubjectIsRegisteredCheckedComparedAndDeleted() throws Exception {
        String subject = "shop/sales 100%-value";
        String first = file("first.avsc", AVRO.formatted(""));
        String breaking = file("breaking.avsc", AVRO.formatted(NOTE.formatted("")));
        String second = file("second.avsc", AVRO.formatted(NOTE.formatted(", \"default\": \"\"")));

        assertThat(schema("check", subject, first).ok().out()).contains("has no versions");
        assertThat(schema("register", subject, first).ok().out())
                .startsWith("registered " + subject + " version 1, ID ");
        assertThat(failure("check", subject, breaking).out())
                .startsWith("not compatible with " + subject + " (BACKWARD)\n")
                .contains("note", "version 1", "default");
        assertThat(failure("register", subject, breaking).err())
                .contains("note", "version 1", "default");
        assertThat(schema("check", subject, second, "-o", "json").ok().out())
                .contains("\"compatible\":true");
        assertThat(schema("register", subject, second, "-o", "json").ok().out())
                .contains("\"version\":2,", "\"created\":true");

        assertThat(schema("list", "--prefix", "shop/").ok().out().lines())
                .hasSize(2)
                .last()
                .asString()
                .matches(subject + " +2 +\\d+ +AVRO");
        assertThat(schema("diff", subject).ok().out())
                .containsPattern("(?m)^\\+.*\"note\"")
                .doesNotContainPattern("(?m)^[-+].*\"order\"");
        assertThat(schema("diff", subject, "2", "1").ok().out())
                .containsPattern("(?m)^-.*\"note\"");
        Ran shown = schema("show", subject, "--version", "1").ok();
        assertThat(shown.err()).contains("version 1 (versions: 1, 2)");
        Path saved =
                Files.write(
                        folder.resolve("SAVED.AVSC"),
                        ("\uFEFF" + shown.out().replace("\n", "\r\n")).getBytes(UTF_16LE));
        assertThat(schema("register", subject, saved.toString()).ok().out())
                .startsWith("already registered as " + subject + " version 1");
        assertThat(failure("show", "shop/sails 100%").err())
                .contains("did you mean '" + subject + "'?");

        assertThat(schema("delete", subject, "--version", "latest", "--permanent").ok().out())
                .contains("version 2");
        assertThat(schema("delete", subject).ok().out())
                .isEqualTo("soft-deleted " + subject + " version 1\n");
        assertThat(schema("delete", subject, "--permanent").ok().out())
                .startsWith("permanently deleted");
        assertThat(failure("delete", subject).err()).contains("does not exist");
        assertThat(schema("delete", subject, "--if-exists", "-o", "json").ok().out())
                .contains("\"deleted\":false");
    }

    @Test
    void aLevelIsSetAndResetForOneSubjectOnly() throws Exception {
        schema("register", "level", file("text.avsc", "\"string\"")).ok();
        String number = file("number.avsc", "\"int\"");

        assertThat(schema("compatibility", "level", "--set", "none").ok().out())
                .isEqualTo("NONE (set for level)\n");
        schema("check", "level", number).ok();
        assertThat(failure("compatibility", "", "--set", "none").err()).contains("name is empty");
        assertThat(schema("compatibility", "level", "--reset").ok().out())
                .isEqualTo("BACKWARD (the global level)\n");
        failure("check", "level", number);
    }

    @Test
    void theLevelOfAContextIsNotCalledGlobal() throws Exception {
        schema("compatibility", ":.staging:", "--set", "full").ok();

        assertThat(schema("compatibility", ":.staging:orders").ok().out())
                .isEqualTo("FULL (set for the context)\n");
    }

    @Test
    void aListHasEverySubjectEvenIfTheirSchemasExceedOneResponse() throws Exception {
        String large =
                file(
                        "large.avsc",
                        AVRO.formatted(
                                NOTE.formatted(", \"doc\": \"" + "x".repeat(500_000) + "\"")));
        List<String> subjects =
                IntStream.range(10, 22).mapToObj(number -> "page-" + number).toList();
        for (String subject : subjects) {
            register(subject, large);
        }

        assertThat(schema("list", "--prefix", "page-").ok().out().lines().skip(1))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .isEqualTo(subjects);
    }

    @Test
    void typedLinesAreEncodedAtOnceWithAReferenceAndAChosenMessage() throws Exception {
        schema(
                        "register",
                        "city",
                        file(
                                "city.proto",
                                "syntax = \"proto3\"; message City { string name = 1; }"))
                .ok();
        String trip =
                "syntax = \"proto3\"; import \"city.proto\"; message Other {} message Trip { City to = 1; }";
        int id =
                register(
                        "trips-value",
                        file("trip.proto", trip),
                        "--reference",
                        "city.proto=city:1");
        assertThat(schema("show", "--id", "" + id).ok().err())
                .contains("trips-value version 1", "reference city.proto=city:1");

        Launch typing =
                mlog(
                        "producer",
                        "connect",
                        "trips",
                        "--schema",
                        "" + id,
                        "--message",
                        "Trip",
                        "--acks",
                        "all");
        try (Child producer = Child.start(typing.env("MLOG_JVM_OPTS", TERMINAL))) {
            type(producer, "{\"to\":{\"name\":\"Lyon\"}}\n");
            producer.err().awaitLine(LIMIT, "the offset", line -> line.endsWith("offset 0"));
            type(producer, "\n{\"to\":{\"name\":7}}\n");

            assertThat(producer.awaitExit(LIMIT)).isEqualTo(1);
            assertThat(producer.err().text()).contains("line 3: field 'to.name'");
        }
        // The message indexes [1], then the nested fields.
        assertThat(stored("trips", 0).value())
                .isEqualTo(framed(id, 2, 2, 10, 6, 10, 4, 'L', 'y', 'o', 'n'));
    }

    @Test
    void onlyATerminalOrTheFlagDecodesAndCopiesStayExact() throws Exception {
        int id = register("mixed-value", file("order.avsc", AVRO.formatted("")));
        Bytes encoded = framed(id, 14, 8, 'L', 'y', 'o', 'n');
        List<Bytes> values =
                List.of(
                        encoded,
                        Bytes.utf8("text"),
                        framed(0x01010101, 'a'),
                        framed(0x01010102, 'b'));
        values.forEach(value -> admin.produce(new TopicPartition("mixed", 0), NewRecord.of(value)));
        Launch consume = mlog("consume", "mixed", "--until-end");

        Ran terminal = run(consume.env("MLOG_JVM_OPTS", TERMINAL)).ok();
        assertThat(terminal.out().lines())
                .containsExactly(
                        order(7, "Lyon"), "text", values.get(2).utf8(), values.get(3).utf8());
        assertThat(terminal.err().lines())
                .singleElement()
                .asString()
                .contains("offset 2 of mixed-0 is not decoded", "16843009");
        for (Launch raw :
                List.of(
                        consume,
                        consume.with("--raw").env("MLOG_JVM_OPTS", TERMINAL),
                        mlog("consumer", "connect", "mixed", "--from-beginning", "-e")
                                .env("MLOG_JVM_OPTS", TERMINAL))) {
            assertThat(run(raw).ok().out()).contains(encoded.utf8()).doesNotContain("city");
        }
        assertThat(run(mlog("search", "mixed", "--field", "ship.city=Lyon")).ok().out()).isEmpty();

        Path lines = folder.resolve("mixed.jsonl");
        run(consume.with("--decode", "--output", "json").to(lines)).ok();
        assertThat(lines)
                .content(UTF_8)
                .containsOnlyOnce(",\"decoded\":" + order(7, "Lyon") + "}")
                .contains("\"decodeError\":\"");
        run(mlog("produce", "copy", "--input", "json").from(lines)).ok();
        assertThat(IntStream.range(0, 4).mapToObj(offset -> stored("copy", offset).value()))
                .isEqualTo(values);
    }

    @Test
    void withTheRegistryOffOnlyCommandsThatAskForItFail(@TempDir Path data) throws Exception {
        try (TestBroker off = TestBroker.in(data).flag("--schema-registry", "off")) {
            off.start();
            Bytes value = framed(1, 'a');
            try (AdminClient client = AdminClient.connect(off.address())) {
                client.produce(new TopicPartition("t", 0), NewRecord.of(value));
            }
            Launch mlog = Launch.bin("mlog", "-b", off.address()).env("MLOG_JVM_OPTS", TERMINAL);

            Ran automatic = run(mlog.with("consume", "t", "-e")).ok();
            assertThat(automatic.out() + automatic.err()).isEqualTo(value.utf8() + "\n");
            for (Launch asking :
                    List.of(
                            mlog.with("consume", "t", "-e", "--decode"),
                            mlog.with("search", "t", "--decode"))) {
                Ran ran = run(asking);
                assertThat(ran.exit()).isEqualTo(1);
                assertThat(ran.err()).contains("the schema registry is off");
            }
        }
    }

    private static String order(int number, String city) {
        return "{\"order\":" + number + ",\"ship\":{\"city\":\"" + city + "\"}}";
    }

    private static Bytes framed(int schemaId, int... payload) {
        ByteBuffer bytes = ByteBuffer.allocate(5 + payload.length).put((byte) 0).putInt(schemaId);
        IntStream.of(payload).forEach(each -> bytes.put((byte) each));
        return Bytes.of(bytes.array());
    }

    private FetchedRecord stored(String topic, long offset) {
        return admin.fetch(new TopicPartition(topic, 0), offset).orElseThrow();
    }

    private static void type(Child process, String text) throws Exception {
        process.stdin().write(text.getBytes(UTF_8));
        process.stdin().flush();
    }

    private String file(String name, String text) throws Exception {
        return Files.writeString(folder.resolve(name), text).toString();
    }

    private int register(String... arguments) throws Exception {
        String out = schema("register", arguments).ok().out().strip();
        return Integer.parseInt(out.substring(out.lastIndexOf(' ') + 1));
    }

    private Ran failure(String command, String... arguments) throws Exception {
        Ran ran = schema(command, arguments);
        assertThat(ran.exit()).as("%s", ran).isEqualTo(1);
        return ran;
    }

    private Ran schema(String command, String... arguments) throws Exception {
        return run(mlog("schema", command).with(arguments));
    }

    private Launch mlog(String... words) {
        return Launch.bin("mlog", words).with("-b", broker.address());
    }

    private static Ran run(Launch launch) throws Exception {
        return Commands.run(LIMIT, launch);
    }
}
