package io.mlog.formats.json;

import static io.mlog.formats.json.Examples.DRAFT_2019;
import static io.mlog.formats.json.Examples.DRAFT_2020;
import static io.mlog.formats.json.Examples.DRAFT_4;
import static io.mlog.formats.json.Examples.in;

import io.mlog.formats.RecordFuzzing;
import java.util.List;

final class JsonFuzzTest extends RecordFuzzing {
    JsonFuzzTest() {
        super(text -> JsonSchema.parse(text, List.of()));
        sample(
                "{'properties':{'a':{'$ref':'#'},'b':{'type':['integer','null']}},'required':['b'],'additionalProperties':false}",
                "{'a':{'b':null},'b':1.0}");
        sample(
                "{'items':{'minimum':-1.5,'exclusiveMaximum':1e30,'multipleOf':0.01},'uniqueItems':true,'maxItems':9}",
                "[0.25,1e20,0e999,{'a':[1]},{'a':[2]}]");
        sample(
                "{'patternProperties':{'^x':{'pattern':'^[a-z]{1,9}(@|\\\\d)','maxLength':9}},'propertyNames':{'minLength':1},'maxProperties':3}",
                "{'x1':'ab@é😀','y':'\\u0041'}");
        sample(
                "{'oneOf':[{'enum':[1,'a',[{'b':2}]]},{'const':true}],'not':{'type':'null'}}",
                "[{'b':2.0}]",
                "1e0");
        sample(
                "{'if':{'required':['a']},'then':{'dependencies':{'a':['b'],'b':{'minProperties':2}}},'else':{'type':'array'}}",
                "{'a':1,'b':2}");
        sample(
                in(
                        DRAFT_4,
                        "{'items':[{'type':'integer','maximum':3,'exclusiveMaximum':true}],'additionalItems':{'$ref':'#'}}"),
                "[2,[1]]");
        sample(
                in(
                        DRAFT_2019,
                        "{'anyOf':[{'properties':{'a':{'$ref':'#'}}},{'properties':{'b':true}}],'unevaluatedProperties':false}"),
                "{'a':{'b':1},'b':2}");
        sample(
                in(
                        DRAFT_2020,
                        "{'allOf':[{'prefixItems':[true]}],'contains':{'type':'string'},'maxContains':2,'unevaluatedItems':false}"),
                "[1,'a']");
        format("date", "2026-01-31");
        format("time", "23:59:60Z");
        format("date-time", "2026-01-31T14:30:00.5+01:00");
        format("email", "till@shop.test");
        format("hostname", "xn--caf-dma.test");
        format("ipv4", "127.0.0.1");
        format("ipv6", "::1");
        format("uuid", "01234567-89ab-cdef-0123-456789abcdef");
        format("uri", "urn:shop:order");
        format("uri-reference", "../a%20b?c#d");
    }

    private void format(String name, String value) {
        sample("{'format':'" + name + "'}", "'" + value + "'");
    }
}
