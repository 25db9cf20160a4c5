package io.mlog.formats.protobuf;

import static io.mlog.formats.protobuf.Examples.PROTO3;
import static io.mlog.formats.protobuf.Examples.parse;
import static io.mlog.formats.protobuf.Examples.proto3;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.formats.Import;
import io.mlog.formats.Incompatibility;
import io.mlog.formats.Limits;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtobufCompatibilityTest {
    private static final String TYPES =
            "message A { int32 x = 1; } message B { int32 x = 1; } message KV { string k = 1; int32 v = 2; } enum E { E0 = 0; } enum F { F0 = 0; F1 = 1; }";

    /**
     * The columns: old fields, new fields, and the fix for each direction, or "-" if none is
     * needed.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    int32 a = 1;            | int32 a = 1; bool b = 2; | - | -
                    int32 a = 1; bool b = 2;| int32 a = 1;             | - | -
                    int32 a = 1;            | optional uint64 b = 1;   | - | -
                    bool a = 1;             | E a = 1;                 | - | -
                    E a = 1;                | F a = 1;                 | - | -
                    sint32 a = 1;           | sint64 a = 1;            | - | -
                    fixed32 a = 1;          | sfixed32 a = 1;          | - | -
                    fixed64 a = 1;          | sfixed64 a = 1;          | - | -
                    string a = 1;           | repeated bytes a = 1;    | - | -
                    A a = 1;                | repeated A a = 1;        | - | -
                    int32 a = 1;            | sint32 a = 1;            | as `int32` | as `int32`
                    fixed32 a = 1;          | float a = 1;             | as `fixed32` | as `fixed32`
                    float a = 1;            | double a = 1;            | as `float` | as `float`
                    E a = 1;                | string a = 1;            | as `E` | as `E`
                    bytes a = 1;            | A a = 1;                 | as `bytes` | as `bytes`
                    A a = 1;                | B a = 1;                 | as `A` | as `A`
                    int32 a = 1;            | repeated int32 a = 1;    | as `int32` | as `int32`
                    repeated E a = 1;       | E a = 1;                 | as `repeated E` | as `repeated E`
                    map<string, int32> a = 1; | map<string, int64> b = 1; | - | -
                    map<string, int32> a = 1; | repeated KV a = 1;     | - | -
                    map<string, int32> a = 1; | KV a = 1;              | as `map<string, int32>` | as `map<string, int32>`
                    map<string, A> a = 1;   | map<string, B> a = 1;    | as `map<string, A>` | as `map<string, A>`
                    map<string, A> a = 1;   | map<int32, A> a = 1;     | as `map<string, A>` | as `map<string, A>`
                    map<string, A> a = 1;   | reserved 1;              | - | -
                    message N { message O {} } | reserved 1;           | Keep the message `M.N` | -
                    reserved 1;             | message N {}             | - | Declare `M.N` in a file of its own
                    enum G { G0 = 0; G1 = 1; } G a = 1; | enum G { G0 = 0; } G a = 1; | - | -
                    int32 a = 1;            | oneof o { int32 a = 1; bool b = 2; } | - | -
                    oneof o { bool a = 1; bool b = 2; } | oneof p { bool a = 1; bool b = 2; } | - | -
                    oneof o { bool a = 1; bool b = 2; } | reserved 1, 2; | - | -
                    oneof o { bool a = 1; bool b = 2; } | oneof o { bool a = 1; } | Keep `M.b` in the oneof | -
                    oneof o { bool a = 1; bool b = 2; } | oneof p { bool a = 1; } | Keep `M.b` in the oneof | -
                    oneof o { bool a = 1; } | oneof o { bool a = 1; bool b = 2; } | - | Declare `M.b` outside the oneof
                    bool a = 1; bool b = 2; | oneof o { bool a = 1; bool b = 2; } | Keep `M.b` out of the oneof | -
                    bool a = 1; oneof o { bool b = 2; } | oneof o { bool a = 1; bool b = 2; } | Keep `M.a` out of the oneof | -
                    oneof o { bool a = 1; } oneof p { bool b = 2; } | oneof q { bool a = 1; bool b = 2; } | Keep `M.b` out of the oneof | -
                    oneof o { bool a = 1; bool b = 2; } | oneof o { bool a = 1; } oneof p { bool b = 2; } | - | in one oneof
                    oneof o { bool a = 1; bool b = 2; } | bool a = 1; bool b = 2; | - | in one oneof
                    """)
    void aChangeIsJudgedInBothDirections(
            String before, String after, String backward, String forward) {
        assertFixes(
                proto3("message M {" + before + "}" + TYPES),
                proto3("message M {" + after + "}" + TYPES),
                backward,
                forward);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    reserved 1;          | required bool a = 1; | Make `M.a` optional | Make `M.a` optional
                    required bool a = 1; | reserved 1;          | Keep the field `M.a` | Keep the field `M.a`
                    optional bool a = 1; | required bool a = 1; | Keep `M.a` optional | -
                    required bool a = 1; | optional bool a = 1; | - | Keep `M.a` required
                    optional group G = 1 {} | message G {} optional G g = 1; | as `group M.G` | as `group M.G`
                    """)
    void aChangeInProto2IsJudgedInBothDirections(
            String before, String after, String backward, String forward) {
        assertFixes(
                parse("message M {" + before + "}"),
                parse("message M {" + after + "}"),
                backward,
                forward);
    }

    @Test
    void thePackageMustStay() {
        assertFixes(
                proto3("package a; message M {}"),
                proto3("package b; message M {}"),
                "Keep the package `a`",
                "Keep the package `a`");
    }

    @Test
    void importedMessagesAreComparedWhereTheyAreUsed() {
        ProtobufSchema old =
                importing(
                        "a.proto", "message S { string city = 1; S next = 2; } message Unused {}");

        assertFixes(old, importing("b.proto", "message S { string town = 1; }"), "-", "-");
        assertFixes(
                old,
                importing("a.proto", "message S { int32 city = 1; S next = 2; }"),
                "as `string`",
                "as `string`");
    }

    private static ProtobufSchema importing(String name, String text) {
        return proto3(
                "import '" + name + "'; message M { map<int32, S> s = 1; }",
                new Import(name, PROTO3 + text));
    }

    @Test
    void aProblemNamesTheFieldAndTheChange() {
        ProtobufSchema old = proto3("package p; message M { message N { int32 a = 3; } }");
        ProtobufSchema proposed = proto3("package p; message M { message N { string a = 3; } }");
        Incompatibility expected =
                new Incompatibility(
                        "M.N.a",
                        "The field `M.N.a` (number 3) changed from `int32` to `string`.",
                        "Keep it as `int32`, and add a field with a new number for the new type.");

        assertThat(proposed.problemsReading(old, true)).containsExactly(expected);
        assertThat(old.problemsReading(proposed, false)).containsExactly(expected);
    }

    @Test
    void theNumberOfProblemsIsLimited() {
        String many =
                IntStream.range(0, 50)
                        .mapToObj(i -> "message M" + i + " {}")
                        .collect(Collectors.joining());

        assertThat(proto3("message N {}").problemsReading(proto3(many), true))
                .hasSize(Limits.PROBLEMS);
    }

    private static void assertFixes(
            ProtobufSchema old, ProtobufSchema proposed, String backward, String forward) {
        assertFix(proposed.problemsReading(old, true), backward);
        assertFix(old.problemsReading(proposed, false), forward);
    }

    private static void assertFix(List<Incompatibility> problems, String fix) {
        if (fix.equals("-")) {
            assertThat(problems).isEmpty();
        } else {
            assertThat(problems).hasSize(1);
            assertThat(problems.getFirst().fix()).contains(fix);
        }
    }
}
