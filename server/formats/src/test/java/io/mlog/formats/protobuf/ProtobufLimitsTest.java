package io.mlog.formats.protobuf;

import static io.mlog.formats.protobuf.Examples.PROTO3;
import static io.mlog.formats.protobuf.Examples.base64;
import static io.mlog.formats.protobuf.Examples.fromJson;
import static io.mlog.formats.protobuf.Examples.hex;
import static io.mlog.formats.protobuf.Examples.parse;
import static io.mlog.formats.protobuf.Examples.proto3;
import static io.mlog.formats.protobuf.Examples.toJson;
import static io.mlog.formats.protobuf.Examples.validate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Named.named;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.mlog.formats.InvalidSchemaException;
import io.mlog.formats.InvalidValueException;
import io.mlog.formats.Limits;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("long")
class ProtobufLimitsTest {
    private static final String DEEP = "nested more than 100 levels";
    private static final ProtobufSchema TREE =
            proto3("message M { M m = 1; repeated M list = 2; map<int32, M> map = 3; }");

    static Stream<Arguments> excessiveSchemas() {
        return Stream.of(
                text("messages", "message M {".repeat(5_000) + "}".repeat(5_000), DEEP),
                text("option values", "option (a) = " + "{a:".repeat(50_000), DEEP),
                text("option lists", "option (a) = " + "[".repeat(50_000), DEEP),
                text(
                        "option names",
                        "message M { bool a = 1 [(default)" + ".a ".repeat(50_000) + "= 1]; }",
                        DEEP),
                text("map types", "message M { " + "map<".repeat(50_000), DEEP),
                text("closers first", "}".repeat(5_000) + "message M {".repeat(5_000), DEEP),
                text(
                        "options",
                        "message M { bool a = 1 [" + "default=1,".repeat(50_000),
                        "1000 options"),
                text("top level", each(50_000, "message M#{}"), "3000 top-level"),
                text(
                        "fields",
                        "message M {" + each(40_000, "bool f#=#;") + "}",
                        "25000 declarations"),
                text(
                        "equal names",
                        "message M {" + "optional bool a=1;".repeat(50_000) + "}",
                        "declared twice"),
                text("enum values", "enum E {" + each(60_000, "V#=#;") + "}", "25000 declarations"),
                text(
                        "ranges",
                        "message M { reserved " + "1,".repeat(400_000),
                        "300000 names and values"),
                text("one name", "message " + "M".repeat(500_000) + " {}", "longer than 512"),
                text(
                        "full names",
                        "package " + "p".repeat(400) + "; enum E {" + each(20_000, "V#=#;") + "}",
                        "full names"),
                text(
                        "lookups",
                        "message T {}"
                                + "message M {".repeat(99)
                                + each(10_000, "T f#=#;")
                                + "}".repeat(99),
                        "nested references"),
                text(
                        "indentation",
                        "message M {".repeat(99) + each(6_000, "bool f#=#;") + "}".repeat(99),
                        "as formatted text"),
                text("size", " ".repeat(Limits.SCHEMA_BYTES), "too large"),
                arguments(named("deep descriptor", base64(nestedDescriptor(5_000))), DEEP),
                arguments(named("descriptor just too deep", base64(nestedDescriptor(101))), DEEP),
                arguments(
                        named("wide descriptor", base64(hex("2200".repeat(350_000)))), "too large"),
                arguments(named("groups in a descriptor", base64(hex("7b".repeat(50_000)))), DEEP));
    }

    private static Arguments text(String name, String declarations, String cause) {
        return arguments(named(name, PROTO3 + declarations), cause);
    }

    private static String each(int count, String template) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(i -> template.replace("#", "" + i))
                .collect(Collectors.joining());
    }

    private static byte[] nestedDescriptor(int depth) {
        ByteString message = ByteString.EMPTY;
        for (int i = 1; i <= depth; i++) {
            message =
                    field(
                            i == depth ? 0x22 : 0x1a,
                            ByteString.copyFrom(hex("0a014d")).concat(message));
        }
        return message.toByteArray();
    }

    private static ByteString field(int tag, ByteString value) {
        ByteString encoded =
                value.isEmpty()
                        ? ByteString.copyFrom(new byte[2])
                        : BytesValue.of(value).toByteString();
        return ByteString.copyFrom(new byte[] {(byte) tag}).concat(encoded.substring(1));
    }

    @ParameterizedTest
    @MethodSource("excessiveSchemas")
    void anExcessiveSchemaIsRejectedWithItsLimit(String text, String cause) {
        assertThatThrownBy(() -> parse(text))
                .isInstanceOf(InvalidSchemaException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void theDeepestSchemaIsAcceptedInBothForms() {
        String text = "message M {".repeat(Limits.DEPTH) + "}".repeat(Limits.DEPTH);

        assertThat(parse(base64(nestedDescriptor(Limits.DEPTH))).identity())
                .isEqualTo(parse(text).identity());
    }

    @Test
    void bracesInCommentsAndStringsDoNotCount() {
        String braces = "{".repeat(500);
        String text =
                "// {\n".repeat(150_000)
                        + "/*"
                        + braces
                        + "*/ option go_package = '\\'"
                        + braces
                        + "';";

        assertThat(proto3(text).canonical()).contains(braces);
    }

    static Stream<Named<String>> largeSchemas() {
        String chain =
                IntStream.range(0, 2_500)
                        .mapToObj(i -> "message M%d { M%d a = 1; M%<d b = 2; }".formatted(i, i + 1))
                        .collect(Collectors.joining());
        return Stream.of(
                named("doubling chain", chain + "message M2500 {}"),
                named("empty messages", "message M {" + each(5_000, "message N# {}") + "}"),
                named("maps", "message M {" + each(2_000, "map<bool, M> f# = #;") + "}"),
                named(
                        "options",
                        "message M {"
                                + each(3_000, "optional bool f# = # [deprecated = true, (a) = 1];")
                                + "}"),
                named(
                        "custom options",
                        "import 'confluent/meta.proto'; enum E { Z = 0;"
                                + each(3_000, "V# = # [(confluent.enum_value_meta).doc = 'a'];")
                                + "}"));
    }

    @ParameterizedTest
    @MethodSource("largeSchemas")
    void aLargeSchemaIsComparedAndKeepsLessHeapThanItsEstimate(String declarations) {
        List<ProtobufSchema> kept = new ArrayList<>(List.of(proto3(declarations)));
        long before = usedHeap();
        kept.add(proto3(declarations));
        long used = usedHeap() - before;

        assertThat(kept.get(1).problemsReading(kept.get(0), true)).isEmpty();
        assertThat(kept.get(1).heapBytes()).isGreaterThan(used);
    }

    private static long usedHeap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    @Test
    void recordsAndJsonHaveTheSameDepthLimit() {
        String deepest = "{\"m\":".repeat(Limits.DEPTH - 1) + "{}" + "}".repeat(Limits.DEPTH - 1);
        byte[] record = fromJson(TREE, deepest);
        ByteString deeper = field(0x0a, ByteString.copyFrom(record).substring(1));
        byte[] tooDeep = ByteString.copyFrom(new byte[1]).concat(deeper).toByteArray();

        validate(TREE, record);
        assertThat(toJson(TREE, record)).isEqualTo(deepest);
        assertThatThrownBy(() -> validate(TREE, tooDeep)).hasMessageContaining(DEEP);
        assertThatThrownBy(() -> toJson(TREE, tooDeep)).hasMessageContaining(DEEP);
        assertThatThrownBy(() -> toJson(TREE, hex("00" + "7b".repeat(100_000))))
                .hasMessageContaining(DEEP);
        assertThatThrownBy(() -> fromJson(TREE, "{\"m\":".repeat(100_000)))
                .hasMessageContaining(DEEP);
    }

    @Test
    void millionsOfTinyElementsAreValidButNotDecoded() {
        byte[] record = new byte[(8 << 20) + 1];
        for (int i = 1; i < record.length; i += 2) {
            record[i] = 0x12;
        }

        validate(TREE, record);
        assertThatThrownBy(() -> toJson(TREE, record))
                .isInstanceOf(InvalidValueException.class)
                .hasMessageContaining("too many elements");
    }

    @Test
    void aHugeMapIsNotDecoded() {
        byte[] record = fromJson(TREE, "{\"map\":{" + each(110_000, "\"#\":{},") + "\"0\":{}}}");

        assertThatThrownBy(() -> toJson(TREE, record)).hasMessageContaining("too many elements");
    }
}
