package io.mlog.formats.json;

import static io.mlog.formats.json.Examples.DRAFT_2020;
import static io.mlog.formats.json.Examples.imported;
import static io.mlog.formats.json.Examples.in;
import static io.mlog.formats.json.Examples.repeated;
import static io.mlog.formats.json.Examples.schema;
import static io.mlog.formats.json.Examples.verdict;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.formats.InvalidSchemaException;
import io.mlog.formats.JsonTrees;
import io.mlog.formats.Limits;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Without its guard, each of these inputs would run for minutes, or exhaust the heap or stack. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class JsonSchemaLimitsTest {
    private static String chain(int length, String link, String last) {
        return "{'$ref':'#/d/0','d':["
                + repeated(length, link.replace("NEXT", "{'$ref':'#/d/%2$s'}"))
                + ","
                + last
                + "]}";
    }

    private static void assertRejected(String text, String message) {
        assertThatThrownBy(() -> schema(text))
                .isInstanceOf(InvalidSchemaException.class)
                .hasMessageContaining(message);
    }

    @Test
    void doublingReferencesAreRejected() {
        assertRejected(chain(40, "{'allOf':[NEXT,NEXT]}", "{}"), "expand to more than 100000");
    }

    @Test
    void doublingThroughPropertiesIsHarmless() {
        String link = "{'properties':{'a':NEXT,'b':NEXT}}";
        JsonSchema wide = schema(chain(40, link, "{'type':'number'}"));
        JsonSchema narrow = schema(chain(40, link, "{'type':'integer'}"));

        assertThat(wide.problemsReading(narrow, true)).isEmpty();
        assertThat(narrow.problemsReading(wide, true)).hasSize(Limits.PROBLEMS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'$ref':'#'}",
                "{'allOf':[{'$ref':'#'}]}",
                "{'anyOf':[true,{'not':{'$ref':'#'}}]}",
                "{'if':true,'then':{'$ref':'#'}}",
                "{'dependentSchemas':{'a':{'$ref':'#'}}}",
                "{'$dynamicAnchor':'a','$dynamicRef':'#a'}"
            })
    void aCycleThatConsumesNoInputIsRejected(String text) {
        assertRejected(in(DRAFT_2020, text), "refers to itself");
    }

    @Test
    void aCycleThatAppearsOnlyDuringValidationEnds() {
        JsonSchema schema =
                schema(
                        in(DRAFT_2020, "{'$ref':'outer'}"),
                        imported(
                                "inner",
                                "{'$dynamicRef':'#a','$defs':{'a':{'$dynamicAnchor':'a'}}}"),
                        imported("outer", "{'$dynamicAnchor':'a','$ref':'inner'}"));

        assertThat(verdict(schema, "1")).contains("validation would take more than");
    }

    @Test
    void deepOrLargeSchemasAreRejected() {
        assertRejected("{'not':".repeat(101) + "{}" + "}".repeat(101), "more than 100 levels");
        assertRejected("{'not':".repeat(100_000), "nesting depth");
        assertRejected(chain(5_000, "NEXT", "{}"), "more than 100 levels");
        assertRejected("{'anyOf':[" + repeated(20_000, "{}") + "]}", "20000 subschemas");
        assertRejected("{'title':'" + "é".repeat(600_000) + "'}", "larger than");
        assertRejected(
                "{'$id':'urn:"
                        + "a".repeat(400)
                        + "','anyOf':["
                        + repeated(10_000, "{'$ref':'a'}")
                        + "],'definitions':{'a':{'$id':'a'}}}",
                "too long in total");
        assertRejected("{'multipleOf':1e-999999999}", "exponent");
    }

    @Test
    void theDeepestRecordAndComparisonFitASmallStack() throws Exception {
        String tree =
                "{'anyOf':[{'type':'null'},{'type':'array','items':{'allOf':[{'$ref':'#'}]}}]}";
        String link = "{'properties':{'a':NEXT}}";
        FutureTask<List<String>> task =
                new FutureTask<>(() ->
                        List.of(
                                verdict(schema(tree), "[".repeat(100) + "]".repeat(100)),
                                verdict(schema(tree), "[".repeat(101) + "]".repeat(101)),
                                verdict(schema(tree), "[".repeat(100_000)),
                                schema(chain(500, link, "true"))
                                        .problemsReading(schema(chain(500, link, "false")), true)
                                        .toString()));
        new Thread(null, task, "small-stack", 512 << 10).start();

        assertThat(task.get().get(0)).isEqualTo("valid");
        assertThat(task.get().get(1)).contains("more than 100 levels");
        assertThat(task.get().get(2)).contains("nesting depth");
        assertThat(task.get().get(3)).contains("too complex");
    }

    @Test
    void theBudgetGrowsWithTheRecordUpToACap() {
        JsonSchema schema = schema(chain(10, "{'allOf':[NEXT,NEXT]}", "{}"));
        JsonSchema doubling =
                schema("{'items':{'anyOf':[{'allOf':[{'$ref':'#'},false]},{'$ref':'#'}]}}");

        assertThat(verdict(schema, "1")).contains("more than 5178 steps");
        assertThat(verdict(schema, "'" + "x".repeat(1_000) + "'")).isEqualTo("valid");
        assertThat(verdict(doubling, "[".repeat(50) + " ".repeat(500_000) + "]".repeat(50)))
                .contains("more than 3000000 steps");
    }

    @Test
    void aWideUnionOfConstantsAllowsSmallAndLargeRecords() {
        JsonSchema schema =
                schema(
                        "{'items':{'oneOf':["
                                + repeated(250, "{'const':%1$s,'title':'t'}")
                                + ",{'const':7.0},{'type':'null'}]}}");

        assertThat(verdict(schema, "[1,2,3,4,5]")).isEqualTo("valid");
        assertThat(verdict(schema, "[null," + repeated(50_000, "249") + "]")).isEqualTo("valid");
        assertThat(verdict(schema, "[1,250]"))
                .isEqualTo("field '[1]': 250 matches no alternative of oneOf");
        assertThat(verdict(schema, "[7]")).contains("more than one alternative");
    }

    @Test
    void theBudgetGrowsWithTheSchema() {
        String ranges = repeated(250, "{'minimum':%1$s,'exclusiveMaximum':%2$s}");

        assertThat(verdict(schema("{'items':{'oneOf':[" + ranges + "]}}"), "[1,2,3,4,5]"))
                .isEqualTo("valid");
    }

    @ParameterizedTest
    @ValueSource(strings = {",'kind':{'const':%1$s}}", "},'required':['p%1$s']"})
    void aRecursiveUnionDoesNotDescendIntoEachAlternative(String distinction) {
        JsonSchema schema =
                schema(
                        "{'oneOf':["
                                + repeated(3, "{'$ref':'#/d/%1$s'}")
                                + "],'d':["
                                + repeated(
                                        3, "{'properties':{'next':{'$ref':'#'}" + distinction + "}")
                                + "]}");
        String record = "{'kind':2,'p2':0,'next':".repeat(40) + "LAST" + "}".repeat(40);

        assertThat(verdict(schema, record.replace("LAST", "{'kind':0,'p0':0}"))).isEqualTo("valid");
        assertThat(verdict(schema, record.replace("LAST", "{'kind':3}")))
                .startsWith("field 'next.next");
    }

    @Test
    void aLargeOrdinaryRecordIsValid() {
        JsonSchema schema =
                schema(
                        "{'items':{'properties':{'id':{'type':'integer','minimum':0},'sku':{'oneOf':[{'type':'null'},{'type':'string','pattern':'^[A-Z]-[0-9]+$'}]}},'required':['id'],'additionalProperties':false}}");

        assertThat(verdict(schema, "[" + repeated(30_000, "{'id':%1$s,'sku':'A-%1$s'}") + "]"))
                .isEqualTo("valid");
        assertThat(verdict(schema, "[" + repeated(JsonTrees.MAX_TOKENS, "0") + "]"))
                .contains("more than 200000 tokens");
    }

    @Test
    void uniqueItemsAndEnumsSurviveCollidingHashCodes() {
        String colliding =
                IntStream.range(1 << 14, 1 << 15)
                        .mapToObj(i ->
                                "['"
                                        + Integer.toBinaryString(i)
                                                .replace("0", "Aa")
                                                .replace("1", "BB")
                                        + "']")
                        .collect(Collectors.joining(",", "[", "]"));
        JsonSchema schema = schema("{'uniqueItems':true,'items':{'enum':" + colliding + "}}");

        assertThat(verdict(schema, colliding)).isEqualTo("valid");
        assertThat(verdict(schema, "[1]")).hasSizeLessThan(200).contains("expected one of");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'multipleOf':7}",
                "{'enum':[1e999999999]}",
                "{'type':'integer'}",
                "{'maximum':1}"
            })
    void hugeExponentsAreRejected(String text) {
        for (String number : List.of("1e999999999", "1e-999999999", "1e99999999999")) {
            assertThat(verdict(schema(text), number)).containsAnyOf("exponent", "cannot be read");
        }
    }

    @Test
    void errorsDoNotAccumulate() {
        JsonSchema schema =
                schema(
                        "{'items':{'anyOf':[{'required':["
                                + repeated(10_000, "'p%1$s'")
                                + "]},true]}}");

        assertThat(verdict(schema, "[" + repeated(50_000, "{}") + "]")).contains("steps");
    }

    @Test
    void unevaluatedPropertiesCountAgainstTheBudget() {
        JsonSchema schema =
                schema(
                        in(
                                DRAFT_2020,
                                "{'anyOf':["
                                        + repeated(5_000, "{'additionalProperties':true}")
                                        + "],'unevaluatedProperties':false}"));

        assertThat(verdict(schema, "{" + repeated(20_000, "'p%1$s':0") + "}")).contains("steps");
    }

    @Test
    void patternsDoNotBacktrackAndCountAgainstTheBudget() {
        JsonSchema schema = schema("{'pattern':'^(.*a){20}$'}");

        assertThat(verdict(schema, "'" + "a".repeat(40) + "b'")).contains("the pattern");
        assertThat(verdict(schema, "'" + "a".repeat(1_000_000) + "b'")).contains("steps");
    }

    @Test
    void patternsThatAreTooLargeAloneOrTogetherAreAnObstacle() {
        assertThat(
                        schema("{'pattern':'((a{1000}){1000}){1000}'}")
                                .validationObstacle()
                                .orElseThrow())
                .contains("too large");
        assertThat(
                        schema("{'anyOf':[" + repeated(10_000, "{'pattern':'%1$s.{1,999}'}") + "]}")
                                .validationObstacle()
                                .orElseThrow())
                .contains("too large in total");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "hostname",
                "email",
                "ipv6",
                "uri",
                "json-pointer",
                "uri-template",
                "regex",
                "style"
            })
    void longStringsDoNotOverwhelmFormats(String format) {
        String verdict =
                verdict(schema("{'format':'" + format + "'}"), "'" + "a.".repeat(200_000) + "{'");

        assertThat(verdict)
                .matches(Formats.isKnown(format) ? "expected a string with the format.*" : "valid");
    }

    @Test
    void comparingManyUnionsEnds() {
        String unions = repeated(40, "{'anyOf':[{'required':['a%1$s']},{'required':['b%1$s']}]}");

        assertThat(
                        schema("{'type':'object'}")
                                .problemsReading(schema("{'allOf':[" + unions + "]}"), true))
                .singleElement()
                .asString()
                .contains("too complex");
    }

    @Test
    void wideSchemasCanBeCompared() {
        String event =
                "{'type':'object','properties':{'kind':{'const':%1$s},'id':{'$ref':'#/id'}},'required':['kind']}";
        JsonSchema events =
                schema("{'oneOf':[" + repeated(500, event) + "],'id':{'type':'integer'}}");
        JsonSchema moreEvents =
                schema("{'oneOf':[" + repeated(501, event) + "],'id':{'type':'number'}}");
        String columns = "{'properties':{" + repeated(10_000, "'p%1$s':{'type':'integer'}") + "}}";

        assertThat(moreEvents.problemsReading(events, true)).isEmpty();
        assertThat(
                        schema(columns.replace("integer", "number"))
                                .problemsReading(schema(columns), true))
                .isEmpty();
    }

    static Stream<String> largeSchemas() {
        return Stream.of(
                "{'anyOf':["
                        + repeated(
                                5_000, "{'minimum':1,'minLength':1,'required':['a'],'minItems':1}")
                        + "]}",
                "{'properties':{" + repeated(5_000, "'p%1$s':{'items':{}}") + "}}",
                "{'enum':[" + repeated(30_000, "{'%1$s':{}}") + "]}",
                "{'dependencies':{" + repeated(20_000, "'%1$s':['a']") + "}}",
                "{'anyOf':[" + repeated(2_000, "{'pattern':'a%1$s'}") + "]}",
                "{'anyOf':[" + repeated(300, "{'pattern':'%1$s\\\\pL[\\\\pL\\\\pN]'}") + "]}");
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("largeSchemas")
    void heapBytesCoversWhatASchemaKeeps(String text) {
        verdict(schema("{'pattern':'a','minimum':0}"), "'a'");
        long before = usedHeap();
        JsonSchema schema = schema(text);
        String padding = " ".repeat(100_000);
        verdict(schema, "''" + padding);
        verdict(schema, "{" + repeated(5_000, "'p%1$s':[0]") + "}");

        // The call of heapBytes() keeps the schema reachable during the measurement.
        assertThat(usedHeap() - before - padding.length()).isLessThan(schema.heapBytes());
    }

    private static long usedHeap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
