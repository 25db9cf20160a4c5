package io.mlog.formats.avro;

import static io.mlog.formats.avro.Examples.field;
import static io.mlog.formats.avro.Examples.fromJson;
import static io.mlog.formats.avro.Examples.hex;
import static io.mlog.formats.avro.Examples.json;
import static io.mlog.formats.avro.Examples.parse;
import static io.mlog.formats.avro.Examples.record;
import static io.mlog.formats.avro.Examples.toJson;
import static io.mlog.formats.avro.Examples.validate;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.formats.InvalidValueException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvroRecordsTest {
    private static final AvroSchema ORDER =
            parse(
                    record(
                            "Order",
                            field("id", "'long'"),
                            field(
                                    "items",
                                    "{'type':'array','items':"
                                            + record(
                                                    "Item",
                                                    field("name", "'string'"),
                                                    field("price", "'int'"))
                                            + "}"),
                            field("tags", "{'type':'map','values':'boolean'},'default':{}"),
                            field("note", "['null','string'],'default':null")));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    'long'   | ffffffffffffffffff01 | -9223372036854775808
                    'int'    | feffffff0f           | 2147483647
                    'float'  | cdcccc3d             | 0.1
                    'float'  | 0000c07f             | 'NaN'
                    'double' | 000000000000f0ff     | '-Infinity'
                    'double' | 0000000000000080     | -0.0
                    'string' | 0e0ac3a9f09f9880     | '\\né😀'
                    'bytes'  | 00ff                 | 'AP8='
                    ['bytes'] | 000400ff            | 'AP8='
                    {'type':'fixed','name':'F','size':2} | 00ff | 'AP8='
                    {'type':'bytes','logicalType':'decimal','precision':5,'scale':2} | 04e2 | 12.50
                    {'type':'fixed','name':'F','size':3,'logicalType':'decimal','precision':5,'scale':2} | ffffff | -0.01
                    {'type':'bytes','logicalType':'decimal','precision':2000000000,'scale':2000000000} | 01 | 'AQ=='
                    {'type':'fixed','name':'F','size':16,'logicalType':'uuid'} | 00112233445566778899aabbccddeeff | '00112233-4455-6677-8899-aabbccddeeff'
                    {'type':'int','logicalType':'date'}              | 01   | '1969-12-31'
                    {'type':'int','logicalType':'time-millis'}       | d20f | '00:00:01.001'
                    {'type':'long','logicalType':'time-micros'}      | 01   | -1
                    {'type':'long','logicalType':'timestamp-micros'} | 01   | '1969-12-31T23:59:59.999999Z'
                    {'type':'long','logicalType':'timestamp-nanos'}  | ffffffffffffffffff01 | '1677-09-21T00:12:43.145224192Z'
                    {'type':'long','logicalType':'local-timestamp-millis'} | 00 | '1970-01-01T00:00:00'
                    {'type':'long','logicalType':'unknown'}          | 02   | 1
                    ['int','long']      | 028080808010       | 2147483648
                    ['double','int']    | 0202               | 1
                    ['int','double']    | 02000000000000f03f | 1.0
                    ['float','double']  | 02555555555555d53f | 0.3333333333333333
                    ['double',{'type':'bytes','logicalType':'decimal','precision':9,'scale':1}] | 020806000001 | 10066329.7
                    ['bytes','string']  | 0206616263         | 'abc'
                    ['string',{'type':'map','values':'string'}] | 02020c737472696e67027800 | {'string':'x'}
                    ['string','bytes']  | 000841413d3d       | 'AA=='
                    ['string','bytes']  | 020200             | {'bytes':'AA=='}
                    ['float','double']  | 02000000000000f83f | {'double':1.5}
                    ['int','long']      | 0202               | {'long':1}
                    ['double','string'] | 02064e614e         | {'string':'NaN'}
                    ['string',{'type':'int','logicalType':'date'}] | 0200 | {'int':'1970-01-01'}
                    ['string',{'type':'enum','name':'n.E','symbols':['A']}] | 0200 | {'n.E':'A'}
                    ['string','bytes',{'type':'map','values':'string'}] | 020200 | {'bytes':'AA=='}
                    ['string','bytes',{'type':'map','values':'string'}] | 04020a62797465730841413d3d00 | {'map':{'bytes':'AA=='}}
                    """)
    void bytesAndJsonCorrespond(String type, String bytes, String text) {
        AvroSchema schema = parse(type);
        validate(schema, hex(bytes));
        assertThat(toJson(schema, hex(bytes))).isEqualTo(json(text));
        assertThat(fromJson(schema, text)).isEqualTo(hex(bytes));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    'int'    | 1e3 | 1000
                    ['float','double'] | 16777217 | 1.6777217E7
                    'double' | \uFEFF 2 | 2.0
                    ['null','string'] | {'string':'x'} | 'x'
                    ['null',{'type':'map','values':'int'}] | {'map':{'a':1}} | {'a':1}
                    ['null',{'type':'record','name':'n.A','fields':[]}] | {'n.A':{}} | {}
                    ['null',{'type':'record','name':'n.A','fields':[]}] | {'A':{}} | {}
                    {'type':'bytes','logicalType':'decimal','precision':5,'scale':2} | '1.5' | 1.50
                    {'type':'bytes','logicalType':'decimal','precision':5,'scale':2} | 0e-999999999 | 0.00
                    {'type':'int','logicalType':'date'} | 1 | '1970-01-02'
                    {'type':'long','logicalType':'timestamp-millis'} | '2025-01-31T14:30+01:00' | '2025-01-31T13:30:00Z'
                    """)
    void otherSpellingsAreAccepted(String type, String input, String output) {
        assertThat(toJson(parse(type), fromJson(parse(type), input))).isEqualTo(json(output));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    'int'    | 2147483648    | expected an int, but found 2147483648
                    'long'   | 1.5           | expected a long, but found 1.5
                    'long'   | 1e999999999   | expected a long
                    'long'   | 1e-999999999  | expected a long
                    'long'   | 1e99999999999 | not valid JSON
                    'float'  | 1e39          | expected a float
                    'string' | '\\ud800'     | half of a surrogate pair
                    'string' | ``            | the document is empty
                    'string' | 'a' 'b'       | more text follows the document
                    'string' | ['a'          | not valid JSON
                    'bytes'  | '\\u001b!'    | expected bytes in Base64, but found "?!"
                    ['null','string'] | 7    | expected null or a string, but found 7
                    ['null','string'] | {'string':7} | expected a string, but found 7
                    []       | null          | expected no value
                    {'type':'fixed','name':'F','size':2} | 'AA==' | expected 2 bytes, but found 1
                    {'type':'enum','name':'E','symbols':['A','B']} | 'a' | expected one of [A, B], but found "a"
                    {'type':'string','logicalType':'uuid'} | '1-2-3-4-5' | expected a UUID
                    {'type':'bytes','logicalType':'decimal','precision':5,'scale':2} | 1000 | at most 3 digits before the point and 2 after it
                    {'type':'bytes','logicalType':'decimal','precision':5,'scale':2} | 1.001 | expected a decimal
                    {'type':'bytes','logicalType':'decimal','precision':5,'scale':2} | 1e999999999 | expected a decimal
                    {'type':'bytes','logicalType':'decimal','precision':5,'scale':2} | 1e-999999999 | expected a decimal
                    {'type':'int','logicalType':'date'} | '2025-02-30' | expected a date such as
                    {'type':'int','logicalType':'time-millis'} | '10:00:00.0001' | more precise
                    {'type':'long','logicalType':'timestamp-nanos'} | '3000-01-01T00:00:00Z' | outside the range
                    """)
    void jsonThatDoesNotMatchIsRejected(String type, String input, String cause) {
        assertThatThrownBy(() -> fromJson(parse(type), input))
                .isInstanceOf(InvalidValueException.class)
                .hasMessageContaining(cause);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'items':[]}                 | field 'id': is missing and has no default
                    {'id':1,'itms':[]}           | field 'itms': the record Order has no such field
                    {'id':1,'items':[{'name':'','price':1},{'name':'','price':'x'}]} | field 'items[1].price': expected an int, but found "x"
                    {'id':1,'items':[],'tags':{'a':1}} | field 'tags["a"]': expected true or false, but found 1
                    """)
    void anErrorInJsonNamesTheField(String input, String message) {
        assertThatThrownBy(() -> fromJson(ORDER, input)).hasMessage(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    ``                     | field 'id': the data ends too early
                    ffffffffffffffffff02   | field 'id': the number is too large for a long
                    00 02 0000 02 00 8080808010 | field 'items[1].price': the number is too large for an int
                    00 02 04c080           | field 'items[0].name': the string is not valid UTF-8
                    00 02 06eda080         | field 'items[0].name': the string is not valid UTF-8
                    00 02 02c3a9           | field 'items[0].name': the string is not valid UTF-8
                    00 02 01               | field 'items[0].name': the length is -1, but the data has 0 more bytes
                    00 02 feffffff0f       | field 'items[0].name': the length is 2147483647, but the data has 0 more bytes
                    00 feffffff0f 00       | field 'items': a block declares 2147483647 elements, but the data has 1 more bytes
                    00 ffffffffffffffffff01 00 | field 'items': a block declares 9223372036854775808 elements, but the data has 0 more bytes
                    00 01 06 0000 00 00 00 | field 'items': a block declares 3 bytes, but has 2
                    00 00 02 0261 02       | field 'tags["a"]': a boolean must be 0 or 1, but is 2
                    00 00 00 04            | field 'note': the union index is 2, but must be below 2 and not negative
                    00 00 00 00 00         | 1 byte follows the end of the value
                    """)
    void anErrorInBytesNamesTheField(String bytes, String message) {
        assertThatThrownBy(() -> validate(ORDER, hex(bytes))).hasMessage(message);
        assertThatThrownBy(() -> toJson(ORDER, hex(bytes))).hasMessage(message);
    }

    @Test
    void anErrorNamesTheFieldsOfRecordsThatOnlyWrapAnother() {
        AvroSchema schema =
                parse(
                        record(
                                "A",
                                field("none", "'null'"),
                                field(
                                        "b",
                                        record(
                                                "B",
                                                field("c", record("C", field("d", "'int'")))))));
        assertThatThrownBy(() -> validate(schema, hex("")))
                .hasMessage("field 'b.c.d': the data ends too early");
    }

    @Test
    void blocksMayDeclareTheirSize() {
        assertThat(toJson(parse("{'type':'array','items':'int'}"), hex("03 04 0204 02 06 00")))
                .isEqualTo("[1,2,3]");
    }

    @Test
    void defaultsAreReadAsAvroWritesThem() {
        AvroSchema schema =
                parse(
                        record(
                                "R",
                                field("b", "'bytes','default':'\\u00ff'"),
                                field(
                                        "d",
                                        "{'type':'bytes','logicalType':'decimal','precision':3,'scale':1},'default':'1'"),
                                field("t", "{'type':'int','logicalType':'date'},'default':0"),
                                field("u", "['null','double','int'],'default':1"),
                                field(
                                        "r",
                                        record("Q", field("n", "'int','default':7"))
                                                + ",'default':{'gone':1}")));
        assertThat(toJson(schema, fromJson(schema, "{}")))
                .isEqualTo(json("{'b':'/w==','d':4.9,'t':'1970-01-01','u':1.0,'r':{'n':7}}"));
    }

    @Test
    void aUnionOfRecordsIsDecidedByNamesAndValues() {
        AvroSchema schema =
                parse(
                        "["
                                + record("A", field("id", "'int'"), field("x", "'int','default':0"))
                                + ","
                                + record("B", field("id", "'int'"))
                                + ","
                                + record(
                                        "C",
                                        field("id", "'string'"),
                                        field("y", "'int','default':0"))
                                + "]");
        assertThat(fromJson(schema, "{'x':1,'id':1}")).isEqualTo(hex("00 02 02"));
        assertThat(fromJson(schema, "{'id':1}")).isEqualTo(hex("02 02"));
        assertThat(fromJson(schema, "{'id':''}")).isEqualTo(hex("04 00 00"));
        assertThat(fromJson(schema, "{'A':{'id':1}}")).isEqualTo(hex("00 02 00"));
        assertThatThrownBy(() -> fromJson(schema, "{'id':'','y':1,'z':1}"))
                .hasMessage("field 'z': the record C has no such field");
    }

    @Test
    void recordsWithTheSameFieldsAreAllNamed() {
        String id = field("id", "'int'");
        String at = field("at", "'int'");
        String events =
                String.join(
                        ",",
                        record("shop.Created", id, at),
                        record("shop.Cancelled", at, id),
                        record("shop.Paid", id));
        AvroSchema schema = parse("{'type':'array','items':[" + events + "]}");
        byte[] record = hex("06 000204 020402 0402 00");
        String text =
                "[{'shop.Created':{'id':1,'at':2}},{'shop.Cancelled':{'at':2,'id':1}},{'id':1}]";

        assertThat(toJson(schema, record)).isEqualTo(json(text));
        assertThat(fromJson(schema, text)).isEqualTo(record);
    }

    @Test
    void theKindOfBufferDoesNotMatter() {
        ByteBuffer buffer =
                ByteBuffer.allocateDirect(9)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .put(hex("77 000000000000f03f"))
                        .position(1);
        assertThat(parse("'double'").toJson(buffer, buffer, 3)).asString(UTF_8).isEqualTo("1.0");
    }

    @Test
    void resultsHaveAMaximumSize() {
        AvroSchema schema = parse("['string','bytes']");
        ByteBuffer buffer = ByteBuffer.wrap(hex("00 04 6162"));
        assertThatThrownBy(() -> schema.toJson(buffer, buffer, 3))
                .isInstanceOf(InvalidValueException.class)
                .hasMessage("the JSON is larger than 3 bytes");
        assertThatThrownBy(() -> schema.fromJson("\"ab\"".getBytes(UTF_8), Optional.empty(), 3))
                .isInstanceOf(InvalidValueException.class)
                .hasMessage("the encoded record is larger than 3 bytes");
    }

    @Test
    void validatingAllocatesNothing() {
        ByteBuffer buffer =
                ByteBuffer.wrap(
                        fromJson(
                                ORDER,
                                "{'id':1,'items':[{'name':'crème brûlée','price':300}],'tags':{'a':true},'note':'x'}"));
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        ORDER.validate(buffer, buffer);
        int records = 20_000;
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < records; i++) {
            ORDER.validate(buffer, buffer.rewind());
        }
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(records);
    }
}
