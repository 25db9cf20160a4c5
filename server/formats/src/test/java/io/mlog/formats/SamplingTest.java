package io.mlog.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.formats.avro.AvroSchema;
import io.mlog.formats.json.JsonSchema;
import io.mlog.formats.protobuf.ProtobufSchema;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class SamplingTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    ['null','string'] | 'string'
                    {'type':'map','values':{'type':'array','items':'double'}} | {'key':[1.5]}
                    {'type':'long','logicalType':'timestamp-micros'} | '2025-01-31T14:30:00Z'
                    {'type':'bytes','logicalType':'decimal','precision':2,'scale':2} | 0
                    {'type':'record','name':'N','fields':[{'name':'a','type':['N','null']},{'name':'b','type':{'type':'array','items':'N'}},{'name':'c','type':['N','int']}]} | {'a':null,'b':[],'c':1}
                    {'type':'record','name':'N','fields':[{'name':'a','type':'N'}]} | none
                    {'type':'fixed','name':'F','size':2000000000} | none
                    ['null',{'type':'fixed','name':'F','size':2000000000}] | null
                    """)
    void anAvroSampleShowsOptionalValuesAndEndsRecursion(String schema, String expected) {
        assertThat(sample(AvroSchema.parse(schema.replace('\'', '"'), List.of())))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    message M { oneof o { M a = 1; int64 b = 2; string c = 3; } repeated M d = 4; } | {'b':1,'d':[]}
                    message M { map<bool, E> a = 1; required bytes b = 2; } enum E { NO = 0; YES = 1; } | {'a':{'true':'YES'},'b':'Ynl0ZXM='}
                    import "google/protobuf/struct.proto"; message M { optional google.protobuf.Struct a = 1; } | {'a':{'string':'string'}}
                    import "google/protobuf/duration.proto"; message M { repeated google.protobuf.Duration a = 1; } | {'a':['1s']}
                    message M { required M a = 1; } | none
                    """)
    void aProtobufSampleSetsOneMemberOfAOneofAndEndsRecursion(String schema, String expected) {
        assertThat(sample(proto(schema))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'properties':{'a':{'enum':[null,'x']},'b':false,'c':{'default':7}}} | {'a':'x','c':7}
                    {'type':'integer','default':'wrong','exclusiveMinimum':100,'multipleOf':7} | 105
                    {'type':'number','exclusiveMinimum':0,'exclusiveMaximum':1} | 0.5
                    {'type':'integer','maximum':-5} | -5
                    {'type':'string','pattern':'^[A-Z]{2}-[0-9]+$','minLength':6,'maxLength':6} | 'AA-111'
                    {'type':'string','pattern':'^(?=.*[0-9]).{3}$','examples':['ab1']} | 'ab1'
                    {'type':'string','minLength':3,'maxLength':3} | 'axx'
                    {'$schema':'https://json-schema.org/draft/2020-12/schema','format':'date'} | '2025-01-31'
                    {'items':{'type':'integer'},'minItems':3,'uniqueItems':true} | [1,2,3]
                    {'oneOf':[{'type':'null'},{'type':'boolean'}]} | true
                    {'type':'object','properties':{'a':{},'b':{}},'oneOf':[{'required':['a']},{'required':['b']}]} | {'a':'string'}
                    {'type':'object','required':['a'],'if':{'required':['a']},'then':{'required':['b']}} | {'a':'string','b':'string'}
                    {'type':'object','properties':{'next':{'$ref':'#'}}} | {'next':{}}
                    {'type':'object','properties':{'next':{'$ref':'#'}},'required':['next']} | none
                    {'type':'string','minLength':2000000000} | none
                    {'type':'object','minProperties':2000000000} | none
                    {'type':'array','minItems':2000000000} | none
                    false | none
                    """)
    void aJsonSampleSatisfiesTheConstraints(String schema, String expected) {
        assertThat(sample(JsonSchema.parse(schema.replace('\'', '"'), List.of())))
                .isEqualTo(expected);
    }

    @Test
    void aSchemaThatExpandsExponentiallyGetsAShallowSample() {
        StringBuilder schema = new StringBuilder();
        for (int level = 0; level < 20; level++) {
            schema.append("message M").append(level).append(" {");
            for (int field = 1; field <= 10; field++) {
                schema.append("optional M%d f%d = %2$d;".formatted((level + 1) % 20, field));
            }
            schema.append('}');
        }
        assertThat(sample(proto(schema.toString())))
                .startsWith("{'f1':{'f1':{},")
                .hasSizeLessThan(2000);
    }

    @Test
    void aSampleIsOfTheNamedMessage() {
        ParsedSchema schema = proto("message A {} message B { optional bool b = 1; }");

        assertThat(schema.sample(Optional.of("B"))).contains("{\"b\":true}");
        assertThatThrownBy(() -> schema.sample(Optional.of("C"))).hasMessageContaining("named 'C'");
    }

    private static ParsedSchema proto(String declarations) {
        return ProtobufSchema.parse("syntax = \"proto2\";\n" + declarations, List.of());
    }

    private static String sample(ParsedSchema schema) {
        return schema.sample(Optional.empty()).orElse("none").replace('"', '\'');
    }
}
