package io.mlog.formats.avro;

import static io.mlog.formats.avro.Examples.field;
import static io.mlog.formats.avro.Examples.fromJson;
import static io.mlog.formats.avro.Examples.hex;
import static io.mlog.formats.avro.Examples.joined;
import static io.mlog.formats.avro.Examples.json;
import static io.mlog.formats.avro.Examples.parse;
import static io.mlog.formats.avro.Examples.record;
import static io.mlog.formats.avro.Examples.toJson;
import static io.mlog.formats.avro.Examples.validate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.formats.Import;
import io.mlog.formats.Incompatibility;
import io.mlog.formats.InvalidSchemaException;
import io.mlog.formats.InvalidValueException;
import io.mlog.formats.Limits;
import java.util.Collections;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Without its guard, each of these inputs exhausts the stack, the heap or the CPU. */
@Timeout(60)
@Tag("long")
class AvroLimitsTest {
    private static void assertRejected(String schema, String cause) {
        assertThatThrownBy(() -> parse(schema))
                .isInstanceOf(InvalidSchemaException.class)
                .hasMessageContaining(cause);
    }

    private static String arrays(int depth) {
        return "{'type':'array','items':".repeat(depth) + "'int'" + "}".repeat(depth);
    }

    /** A union of records, each of which holds the previous one twice. */
    private static String doubling(int levels, String leaf, String more) {
        return "["
                + record("R0", field("x", leaf))
                + ","
                + joined(
                        levels,
                        i ->
                                record(
                                        "R" + (i + 1),
                                        field("a", "'R" + i + "'" + more),
                                        field("b", "'R" + i + "'" + more)))
                + "]";
    }

    @Test
    void doublingRecordsAreRejected() {
        assertRejected(doubling(40, "'null'", ""), "more than 100000 types");
        assertRejected(doubling(40, "['null','R0']", ""), "more than 100000 types");
    }

    @Test
    void doublingWithinACycleIsAnswered() {
        AvroSchema schema =
                parse(
                        record(
                                "Top",
                                field(
                                        "f",
                                        doubling(
                                                40,
                                                "['null','Top'],'default':null",
                                                ",'default':{}"))));
        AvroSchema twin = parse(record("Top", field("f", doubling(40, "['int','Top']", ""))));
        assertThat(twin.problemsReading(schema, true)).hasSize(Limits.PROBLEMS);
        assertThatThrownBy(() -> validate(schema, hex("50 00 00")))
                .hasMessageEndingWith("the data ends too early");
        assertThatThrownBy(() -> fromJson(schema, "{'f':{'R40':{}}}"))
                .isInstanceOf(InvalidValueException.class)
                .hasMessageContaining("too many defaults");
    }

    @Test
    void recordsThatAllReferToEachOtherAreAccepted() {
        String any = "[" + joined(40, i -> "'R" + i + "'") + ",'int']";
        String tree =
                "["
                        + joined(40, i -> record("R" + i, field("left", any), field("right", any)))
                        + "]";
        assertThat(parse(tree).problemsReading(parse(tree), true)).isEmpty();
    }

    @Test
    void theNestingOfASchemaIsLimited() {
        parse(arrays(Limits.DEPTH));
        assertRejected(arrays(Limits.DEPTH + 1), "nested more than 100 levels");
        assertRejected(arrays(30_000), "nesting depth");
        assertRejected(
                record(
                        "R",
                        field("f", "'int','default':" + "[".repeat(100_000) + "]".repeat(100_000))),
                "nesting depth");
        assertRejected(
                "["
                        + record("R0")
                        + ","
                        + joined(5000, i -> record("R" + (i + 1), field("f", "'R" + i + "'")))
                        + "]",
                "nested more than 100 levels");
        assertRejected(
                "["
                        + joined(5000, i -> record("R" + i, field("f", "'R" + (i + 1) + "'")))
                        + ","
                        + record("R5000")
                        + "]",
                "nested more than 100 levels");
    }

    @Test
    void aSchemaWhoseCanonicalTextCouldNotBeParsedIsRejected() {
        assertRejected(
                "["
                        + joined(90, i -> record("R" + i, field("f", "['R" + (i + 1) + "']")))
                        + ","
                        + record("R90")
                        + "]",
                "in its canonical form");
    }

    @Test
    void sizesAreLimited() {
        assertRejected(
                "{'type':'int','p':'" + "é".repeat(600_000) + "'}", "larger than 1048576 bytes");
        assertRejected(
                "{'type':'int','p':[" + joined(250_000, i -> "0") + "]}",
                "more than 200000 tokens");
        assertRejected(record("n".repeat(501) + ".R"), "longer than 500 characters");
        assertRejected(
                record(
                        "R",
                        field("f", "'int','aliases':[" + joined(101, i -> "'a" + i + "'") + "]")),
                "more than 100 aliases");
        assertRejected(
                record(
                        "R",
                        joined(
                                101,
                                f ->
                                        field(
                                                "f" + f,
                                                "'int','aliases':["
                                                        + joined(100, i -> "'a" + i + "'")
                                                        + "]"))),
                "more than 10000 aliases");
        assertRejected(
                "[" + joined(100_000, i -> "'u" + i + "'") + "]",
                "more than 10000 types are used before");
    }

    @Test
    void referencesCountTowardsTheLimits() {
        var large = new Import("A", json("{'type':'int','p':'" + "x".repeat(800_000) + "'}"));
        var dense = new Import("A", json("{'type':'int','p':[" + joined(110_000, i -> "0") + "]}"));
        assertThatThrownBy(() -> parse("'int'", large, large, large))
                .hasMessageContaining("larger than 2097152 bytes");
        assertThatThrownBy(() -> parse("'int'", dense, dense))
                .hasMessageContaining("more than 200000 JSON tokens");
        assertThatThrownBy(() -> AvroSchema.parse("\"int\"", Collections.nCopies(101, large)))
                .hasMessageContaining("more than 100 references");
    }

    @Test
    void manyTypesThatReachEachOtherAreParsed() {
        AvroSchema schema =
                parse(
                        record(
                                "Top",
                                joined(
                                        7000,
                                        i ->
                                                field(
                                                        "f" + i,
                                                        record(
                                                                "R" + i,
                                                                field("top", "['Top']"))))));
        assertThat(schema.problemsReading(schema, true)).isEmpty();
    }

    @Test
    void hugeEnumsAreCompared() {
        Function<String, AvroSchema> symbols =
                prefix ->
                        parse(
                                "{'type':'enum','name':'E','symbols':["
                                        + joined(80_000, i -> "'" + prefix + i + "'")
                                        + "]}");
        assertThat(
                        symbols.apply("a")
                                .problemsReading(symbols.apply("b"), true)
                                .getFirst()
                                .problem())
                .isEqualTo(
                        "the schema no longer has the symbols b0, b1, b2, b3, b4 and 79995 more");
    }

    @Test
    void hugeUnionsAreCompared() {
        Function<String, AvroSchema> events =
                type -> parse("[" + joined(5000, i -> record("R" + i, field("f", type))) + "]");
        AvroSchema narrow = events.apply("'int'");
        AvroSchema wide = events.apply("'long'");
        assertThat(wide.problemsReading(narrow, true)).isEmpty();
        assertThat(narrow.problemsReading(wide, true)).hasSize(Limits.PROBLEMS);
    }

    @Test
    void aComparisonOfEveryBranchWithEveryOtherIsAbandoned() {
        Function<String, AvroSchema> events =
                type ->
                        parse(
                                "["
                                        + joined(
                                                2000, i -> record("n" + i + ".R", field("f", type)))
                                        + "]");
        assertThat(events.apply("'int'").problemsReading(events.apply("'long'"), true))
                .extracting(Incompatibility::problem)
                .containsExactly("the schemas are too complex to compare");
    }

    @Test
    void aComparisonOfCyclesOfDifferentLengthsIsAbandoned() {
        IntFunction<AvroSchema> cycle =
                length ->
                        parse(
                                "["
                                        + joined(
                                                length,
                                                i ->
                                                        record(
                                                                "n" + i + ".R",
                                                                field(
                                                                        "f",
                                                                        "'n"
                                                                                + (i + 1) % length
                                                                                + ".R'")))
                                        + "]");
        assertThat(cycle.apply(89).problemsReading(cycle.apply(83), true))
                .extracting(Incompatibility::problem)
                .containsExactly("the schemas are too complex to compare");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aRecordThatAlwaysHoldsItselfHasNoValue(int fields) {
        AvroSchema schema =
                parse(record("R", joined(fields, i -> field("f" + i, "'R','default':{}"))));
        assertThatThrownBy(() -> validate(schema, hex("")))
                .hasMessageEndingWith("nested more than 100 levels deep");
        assertThatThrownBy(() -> toJson(schema, hex("")))
                .hasMessageEndingWith("nested more than 100 levels deep");
        assertThatThrownBy(() -> fromJson(schema, "{}"))
                .hasMessageEndingWith("nested more than 100 levels deep");
    }

    @Test
    void theNestingOfAValueIsLimited() {
        AvroSchema list =
                parse(record("R", field("w", record("W", field("next", "['null','R']")))));
        byte[] deepest = hex("02".repeat(49) + "00");
        validate(list, deepest);
        assertThat(fromJson(list, toJson(list, deepest))).isEqualTo(deepest);
        for (int links : new int[] {50, 100_000}) {
            byte[] deeper = hex("02".repeat(links) + "00");
            assertThatThrownBy(() -> validate(list, deeper))
                    .hasMessageEndingWith("nested more than 100 levels deep");
            assertThatThrownBy(() -> toJson(list, deeper))
                    .hasMessageEndingWith("nested more than 100 levels deep");
        }
        assertThatThrownBy(() -> fromJson(list, "[".repeat(100_000)))
                .hasMessageContaining("nesting depth");
    }

    @Test
    void elementsWithoutBytesAreCountedAndNotVisited() {
        AvroSchema schema =
                parse(
                        "{'type':'array','items':{'type':'array','items':"
                                + record("E", field("n", "'null'"))
                                + "}}");
        byte[] tenBillion = hex("c09a0c" + "c09a0c00".repeat(100_000) + "00");
        validate(schema, tenBillion);
        assertThatThrownBy(() -> toJson(schema, tenBillion))
                .hasMessageStartingWith("the JSON is larger than");
        assertThatThrownBy(() -> validate(schema, hex("02 c09a0c 02 00 00")))
                .hasMessage("field '[0]': the array has more than 100000 elements without content");
        assertThatThrownBy(() -> validate(schema, hex("02 feffffffffffffffff01")))
                .hasMessageContaining("more than 100000 elements");
    }

    @Test
    void fieldsWithoutBytesAreNotVisited() {
        AvroSchema schema =
                parse(
                        "{'type':'array','items':"
                                + record(
                                        "R",
                                        field("n", "'int'"),
                                        joined(20_000, i -> field("f" + i, "'null'")))
                                + "}");
        validate(schema, hex("80897a" + "00".repeat(1_000_000) + "00"));
    }

    @Test
    void aHugeDecimalIsNotConverted() {
        AvroSchema schema =
                parse("{'type':'bytes','logicalType':'decimal','precision':2000000000}");
        assertThatThrownBy(() -> toJson(schema, hex("01".repeat(500_000))))
                .hasMessage("the decimal is longer than 200 bytes");
        assertThatThrownBy(() -> fromJson(schema, "1e999999999"))
                .hasMessageStartingWith("expected a decimal");
    }

    @Test
    void nestedUnionsDoNotMultiplyAttempts() {
        String next = field("next", "['null','A','B']");
        AvroSchema schema =
                parse(
                        "["
                                + record("A", next, field("v", "'int'"))
                                + ","
                                + record("B", next, field("v", "'string'"))
                                + "]");
        String text = "{'next':".repeat(90) + "null" + ",'v':''}".repeat(90);
        assertThat(toJson(schema, fromJson(schema, text))).isEqualTo(json(text));
        assertThatThrownBy(() -> fromJson(schema, text.replace("null", "7")))
                .hasMessageEndingWith("but found 7");
    }

    @Test
    void nestedNamesDoNotMultiplyAttempts() {
        String next = field("next", "['null','A','B']");
        AvroSchema schema = parse("[" + record("A", next) + "," + record("B", next) + "]");
        byte[] record = hex("02" + "0402".repeat(45) + "00");

        assertThat(fromJson(schema, toJson(schema, record))).isEqualTo(record);
    }

    @Test
    void branchesAreNamedOnceARecordHasTooManyToCheck() {
        AvroSchema schema = parse("{'type':'array','items':['int','long']}");

        assertThat(
                        toJson(
                                schema,
                                hex(
                                        "c0cf24"
                                                + "0000".repeat(200_000)
                                                + "0202".repeat(100_000)
                                                + "00"),
                                8 << 20))
                .startsWith("[0,0,")
                .contains(json("{'int':0},{'long':1}"));
    }

    @Test
    void extremeExponentsInAUnionAreNotExpanded() {
        AvroSchema schema = parse("['long','float','double']");
        assertThat(toJson(schema, fromJson(schema, "1e-999999999"))).isEqualTo("0.0");
    }

    @Test
    void attemptsAtManyBranchesForManyValuesAreAbandoned() {
        AvroSchema schema =
                parse(
                        "{'type':'array','items':["
                                + joined(
                                        3000,
                                        i ->
                                                record(
                                                        "R" + i,
                                                        field(
                                                                "v",
                                                                i < 2999 ? "'int'" : "'string'")))
                                + "]}");
        assertThatThrownBy(() -> fromJson(schema, "[" + joined(30_000, i -> "{'v':''}") + "]"))
                .hasMessageContaining("attempts at union branches");
    }
}
