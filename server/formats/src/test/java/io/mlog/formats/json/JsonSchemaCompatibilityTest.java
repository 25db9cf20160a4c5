package io.mlog.formats.json;

import static io.mlog.formats.json.Examples.DRAFT_2020;
import static io.mlog.formats.json.Examples.DRAFT_4;
import static io.mlog.formats.json.Examples.DRAFT_7;
import static io.mlog.formats.json.Examples.imported;
import static io.mlog.formats.json.Examples.in;
import static io.mlog.formats.json.Examples.schema;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.formats.Incompatibility;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonSchemaCompatibilityTest {
    /** A narrow schema, a wider one, and the field in which they differ. */
    private static final String IN_BOTH_DRAFTS =
            """
            {'type':'integer'} | {'type':'number'} |
            {'type':'string'} | {'type':['string','null']} |
            {'type':'string'} | {} |
            {'enum':[1,2]} | {'enum':[2.0,1,3]} |
            {'const':'a'} | {'enum':['a','b']} |
            {'enum':['a']} | {'type':'string','maxLength':1} |
            {'const':true} | {'type':'boolean'} |
            {'minimum':2} | {'minimum':1} |
            {'maximum':1} | {'maximum':2} |
            {'maximum':1} | {} |
            {'exclusiveMinimum':1} | {'minimum':1} |
            {'exclusiveMinimum':2} | {'exclusiveMinimum':1} |
            {'exclusiveMaximum':1} | {'exclusiveMaximum':2} |
            {'type':'integer','exclusiveMaximum':2} | {'maximum':1} |
            {'multipleOf':0.2} | {'multipleOf':0.1} |
            {'type':'integer'} | {'multipleOf':0.5} |
            {'minLength':2} | {'minLength':1} |
            {'maxLength':1} | {'maxLength':2} |
            {'pattern':'a'} | {} |
            {'pattern':'(?!a)','maxLength':1} | {'pattern':'(?!a)'} |
            {'minItems':2} | {'minItems':1} |
            {'maxItems':1} | {'maxItems':2} |
            {'uniqueItems':true} | {'uniqueItems':false} |
            {'items':{'type':'integer'}} | {'items':{'type':'number'}} | []
            {'contains':{'type':'integer'}} | {'contains':{'type':'number'}} |
            {'minProperties':2} | {'minProperties':1} |
            {'maxProperties':1} | {'maxProperties':2} |
            {'required':['a','b']} | {'required':['b']} | a
            {'properties':{'a':{'properties':{'b':{'maximum':1}}}}} | {'properties':{'a':{'properties':{'b':{}}}}} | a.b
            {'properties':{'a':{'type':'string'}}} | {} | a
            {'additionalProperties':false} | {'properties':{'a':{'type':'string'}},'additionalProperties':false} | a
            {'additionalProperties':false} | {} |
            {'additionalProperties':{'type':'integer'}} | {'additionalProperties':{'type':'number'}} | *
            {'additionalProperties':{'type':'integer'}} | {'properties':{'a':{'type':'number'}},'additionalProperties':{'type':'integer'}} | a
            {'patternProperties':{'^a':{'maximum':1}}} | {'patternProperties':{'^a':{'maximum':2}}} | /^a/
            {'patternProperties':{'^a':{'maximum':1}}} | {} |
            {'additionalProperties':false} | {'patternProperties':{'^a':{}},'additionalProperties':false} |
            {'properties':{'ab':{'maximum':1}},'additionalProperties':false} | {'patternProperties':{'^a':{'maximum':1}},'additionalProperties':false} |
            {'propertyNames':{'maxLength':1}} | {'propertyNames':{'maxLength':2}} |
            {'allOf':[{'minimum':1},{'maximum':2}]} | {'allOf':[{'maximum':2}]} |
            {'anyOf':[{'type':'null'},{'type':'integer'}]} | {'anyOf':[{'type':'number'},{'type':'null'}]} |
            {'type':['null','string']} | {'oneOf':[{'type':'null'},{'type':'string'},{'type':'array'}]} |
            {'oneOf':[{'type':'null'},{'type':'string'}]} | {'type':['null','string','array']} |
            {'oneOf':[{'required':['a'],'type':'object'}]} | {'oneOf':[{'required':['b'],'type':'object'},{'required':['a'],'type':'object'}]} |
            {'oneOf':[{'type':'integer'},{'type':'number'}]} | {'anyOf':[{'type':'integer'},{'type':'number'}]} |
            {'oneOf':[{'type':'null'},{'type':'object','properties':{'a':{'maximum':1}}}]} | {'oneOf':[{'type':'null'},{'type':'object','properties':{'a':{'maximum':2}}}]} | a
            {'not':{'type':'number'}} | {'not':{'type':'integer'}} |
            {'if':{'type':'string'},'then':{'maxLength':1}} | {'if':{'type':'string'},'then':{'maxLength':2}} |
            {'if':{'type':'string'},'else':{'maximum':1}} | {'if':{'type':'string'},'else':{'maximum':2}} |
            {'if':{'type':'string'},'then':{'maxLength':1}} | {} |
            {'$ref':'#/$defs/a','$defs':{'a':{'type':'integer'}}} | {'type':'number'} |
            {'properties':{'next':{'$ref':'#'},'n':{'maximum':1}}} | {'properties':{'next':{'$ref':'#'},'n':{'maximum':2}}} | n
            """;

    private static final String IN_DRAFT_7 =
            """
            {'format':'date'} | {} |
            {'items':[{'type':'integer'}]} | {'items':[{'type':'number'}]} | [0]
            {'items':[{},{'type':'string'}]} | {'items':[{}]} | [1]
            {'items':[{}],'additionalItems':false} | {'items':[{},{'type':'null'}],'additionalItems':false} | [1]
            {'items':[{}],'additionalItems':false} | {'items':[{}]} | []
            {'dependencies':{'a':['b','c']}} | {'dependencies':{'a':['b']}} |
            {'dependencies':{'a':{'required':['b']}}} | {'dependencies':{'a':{}}} | b
            """;

    private static final String IN_DRAFT_2020 =
            """
            {'prefixItems':[{'type':'integer'}]} | {'prefixItems':[{'type':'number'}]} | [0]
            {'prefixItems':[{}],'items':false} | {'prefixItems':[{},{'type':'null'}],'items':false} | [1]
            {'contains':{'const':1},'minContains':2} | {'contains':{'const':1}} |
            {'contains':{'const':1},'maxContains':1} | {'contains':{'const':1},'maxContains':2} |
            {'dependentRequired':{'a':['b']}} | {} |
            {'dependentSchemas':{'a':{'required':['b']}}} | {} |
            {'allOf':[{'properties':{'a':{}}}],'unevaluatedProperties':false} | {'allOf':[{'properties':{'a':{},'b':{}}}],'unevaluatedProperties':false} | b
            {'anyOf':[{'properties':{'a':{}}}],'unevaluatedProperties':false} | {'anyOf':[{'properties':{'a':{}}}]} |
            {'allOf':[{'prefixItems':[{}]}],'unevaluatedItems':false} | {'allOf':[{'prefixItems':[{},{}]}],'unevaluatedItems':false} | [1]
            {'$dynamicAnchor':'t','items':{'$dynamicRef':'#t'},'maxItems':1} | {'$dynamicAnchor':'t','items':{'$dynamicRef':'#t'},'maxItems':2} |
            """;

    static Stream<Arguments> changes() {
        return Stream.concat(
                rows(DRAFT_7, IN_BOTH_DRAFTS + IN_DRAFT_7),
                rows(DRAFT_2020, IN_BOTH_DRAFTS + IN_DRAFT_2020));
    }

    private static Stream<Arguments> rows(String draft, String table) {
        return table.lines()
                .map(line -> line.split("\\|", -1))
                .map(row -> Arguments.of(row[0].strip(), row[1].strip(), row[2].strip(), draft));
    }

    @ParameterizedTest
    @MethodSource("changes")
    void wideningIsCompatibleAndNarrowingIsNot(
            String narrowText, String wideText, String field, String draft) {
        JsonSchema narrow = schema(in(draft, narrowText));
        JsonSchema wide = schema(in(draft, wideText));

        assertThat(wide.problemsReading(narrow, true)).isEmpty();
        List<Incompatibility> backward = narrow.problemsReading(wide, true);
        List<Incompatibility> forward = narrow.problemsReading(wide, false);
        assertThat(backward).extracting(Incompatibility::field).contains(field);
        assertThat(forward).hasSameSizeAs(backward);
        assertThat(forward.getFirst().fix()).isNotEqualTo(backward.getFirst().fix());
        JsonSchema annotated =
                schema(
                        in(
                                draft,
                                "{'title':'t','default':1,'x-owner':'a',"
                                        + narrowText.substring(1)));
        assertThat(annotated.problemsReading(narrow, true)).isEmpty();
        assertThat(narrow.problemsReading(annotated, true)).isEmpty();
    }

    @Test
    void theProblemAndTheFixFollowTheDirection() {
        JsonSchema five = schema("{'properties':{'tags':{'items':{'maxLength':5}}}}");
        JsonSchema nine = schema("{'properties':{'tags':{'items':{'maxLength':9}}}}");

        assertThat(five.problemsReading(nine, true))
                .containsExactly(
                        new Incompatibility(
                                "tags[]",
                                "Field 'tags[]' has \"maxLength\": 5 in the new schema, but \"maxLength\": 9 in the old schema.",
                                "Keep \"maxLength\": 9 in the new schema."));
        assertThat(five.problemsReading(nine, false))
                .containsExactly(
                        new Incompatibility(
                                "tags[]",
                                "Field 'tags[]' has \"maxLength\": 5 in the old schema, but \"maxLength\": 9 in the new schema.",
                                "Keep \"maxLength\": 5 in the new schema."));
    }

    @Test
    void anOpenObjectGainsAnOptionalPropertyOnlyLeniently() {
        JsonSchema without = schema("{'properties':{'id':{'type':'integer'}}}");
        JsonSchema with =
                schema("{'properties':{'id':{'type':'integer'},'email':{'type':'string'}}}");

        for (boolean readerIsNew : List.of(true, false)) {
            assertThat(with.problemsReading(without, readerIsNew))
                    .singleElement()
                    .satisfies(problem ->
                            assertThat(problem.fix()).contains("\"additionalProperties\": false"));
            assertThat(with.problemsReadingLeniently(without, readerIsNew)).isEmpty();
            assertThat(without.problemsReadingLeniently(with, readerIsNew)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'properties':{'id':{'type':'string'}}}",
                "{'properties':{'email':{'type':'string'}},'required':['email']}",
                "{'additionalProperties':false}"
            })
    void theLenientPolicyStillRejectsOtherChanges(String text) {
        assertThat(
                        schema(text)
                                .problemsReadingLeniently(
                                        schema("{'properties':{'id':{'type':'integer'}}}"), true))
                .isNotEmpty();
    }

    @Test
    void aNewRequiredPropertyNeedsADefault() {
        JsonSchema old = schema("{'additionalProperties':false}");
        String text = "{'properties':{'a':{'type':'integer'DEFAULT}},'required':['a']}";

        assertThat(schema(text.replace("DEFAULT", ",'default':0")).problemsReading(old, true))
                .isEmpty();
        assertThat(schema(text.replace("DEFAULT", "")).problemsReading(old, true))
                .singleElement()
                .asString()
                .contains("Give it a default");
    }

    @Test
    void aChangeInAnImportIsFound() {
        String text = "{'properties':{'ship':{'$ref':'address'}}}";
        JsonSchema old = schema(text, imported("address", "{}"));

        assertThat(
                        schema(text, imported("address", "{'required':['city']}"))
                                .problemsReading(old, true))
                .extracting(Incompatibility::field)
                .containsExactly("ship.city");
    }

    @Test
    void draftsCanBeComparedWithEachOther() {
        JsonSchema old =
                schema(
                        in(
                                DRAFT_4,
                                "{'items':[{'minimum':0,'exclusiveMinimum':true}],'additionalItems':false}"));
        JsonSchema current =
                schema(in(DRAFT_2020, "{'prefixItems':[{'exclusiveMinimum':0}],'items':false}"));

        assertThat(current.problemsReading(old, true)).isEmpty();
        assertThat(old.problemsReading(current, false)).isEmpty();
    }

    @Test
    void aResultThatRestedOnAWrongAssumptionIsNotReused() {
        String types =
                "'a':{'type':'object','properties':{'b':{'$ref':'#/b'},'n':{'maximum':LIMIT}}},'b':{'properties':{'a':{'$ref':'#/a'}}}}";
        JsonSchema reader =
                schema(
                        "{'properties':{'x':{'anyOf':[{'$ref':'#/a'},{}]},'y':{'$ref':'#/b'}},"
                                + types.replace("LIMIT", "1"));
        JsonSchema writer =
                schema(
                        "{'properties':{'x':{'$ref':'#/a'},'y':{'$ref':'#/b'}},"
                                + types.replace("LIMIT", "2"));

        assertThat(reader.problemsReading(writer, true))
                .extracting(Incompatibility::field)
                .contains("y.a.n");
    }
}
