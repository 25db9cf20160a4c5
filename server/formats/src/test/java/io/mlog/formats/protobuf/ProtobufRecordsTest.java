package io.mlog.formats.protobuf;

import static io.mlog.formats.protobuf.Examples.fromJson;
import static io.mlog.formats.protobuf.Examples.hex;
import static io.mlog.formats.protobuf.Examples.parse;
import static io.mlog.formats.protobuf.Examples.resource;
import static io.mlog.formats.protobuf.Examples.toJson;
import static io.mlog.formats.protobuf.Examples.validate;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.formats.InvalidValueException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProtobufRecordsTest {
    private static final ProtobufSchema ORDER = parse(resource("order.proto"));
    private static final ProtobufSchema LEGACY = parse(resource("legacy.proto"));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{'counts':{'a':0,'':-1},'stops':{'-5':{'city_name':'Orléans\\n'}},'ship':{}}",
                "{'points':0,'rank':0,'deltas':['-9223372036854775808'],'state':'LOST'}",
                "{'weights':[0.1,'NaN','-Infinity'],'state':9,'blob':'/+8=','big_id':'18446744073709551615'}",
                "{'at':'2026-01-31T12:00:00.120Z','took':'-0.000001s','total':'0'}",
                "{'at':{'seconds':'1769860800000'},'took':'3s'}",
                "{'extra':{'a':[1.5,null,'x',true,{'b':{}},[]],'c':null},'gift':true,'price':-0.0}"
            })
    void jsonSurvivesEncodingAndDecoding(String document) {
        String json = document.replace('\'', '"');
        byte[] record = fromJson(ORDER, json);

        validate(ORDER, record);
        assertThat(toJson(ORDER, record)).isEqualTo(json);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"bigId":7,"ship":{"cityName":"x"}}       | {"ship":{"city_name":"x"},"big_id":"7"}
                    {"BLOB":"_-8","state":"ACTIVE"}           | {"state":"OPEN","blob":"/+8="}
                    {"rank":"1e2","price":"2","ship":null}    | {"rank":100,"price":2.0}
                    {"gift":false,"deltas":[],"state":0}      | {}
                    {"at":"2026-01-31T13:00:00+01:00"}        | {"at":"2026-01-31T12:00:00Z"}
                    """)
    void otherSpellingsGiveTheSameBytes(String input, String usual) {
        assertThat(fromJson(ORDER, input)).isEqualTo(fromJson(ORDER, usual));
        assertThat(toJson(ORDER, fromJson(ORDER, input))).isEqualTo(usual);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {"parts":[{},{"ship":{"town":1}}]} | field 'parts[1].ship.town': shop.v1.Order.Ship has no such field
                    {"ship":{"city_name":7}}           | field 'ship.city_name': expected a string, but found 7
                    {"rank":2147483648}                | field 'rank': 2147483648 is out of range for int32
                    {"rank":1.5}                       | field 'rank': expected int32
                    {"rank":1e999999999}               | field 'rank': expected int32
                    {"big_id":-1}                      | out of range for uint64
                    {"weights":[1e39]}                 | field 'weights[0]': 1e39 is out of range for float
                    {"deltas":[null]}                  | field 'deltas[0]': expected sint64, but found null
                    {"state":"GONE"}                   | expected shop.v1.Order.State, but found 'GONE'
                    {"gift":"true"}                    | expected bool
                    {"stops":{"x":{}}}                 | field 'stops.x': expected int64
                    {"card":"a","points":1}            | field 'points': 'card' of the same oneof is set too
                    {"big_id":1,"bigId":2}             | given twice
                    {"blob":"*"}                       | not valid base64
                    {"card":"\\ud800"}                 | unpaired surrogate
                    {"at":"today"}                     | field 'at': expected a timestamp
                    {"took":"5m"}                      | field 'took': expected a duration
                    {"@unknown":"OAE="}                | it contains the declared field 'rank'
                    {"@unknown":"mAY="}                | field '@unknown': the data ends
                    {"total":{"@unknown":"","a":1}}    | field 'total.@unknown': it must be the only key
                    {"total":{"a":1}}                  | field 'total': expected int64, but found an object
                    []                                 | expected an object, but found an array
                    {} {}                              | more text follows
                    {"deltas":[1                       | invalid JSON
                    ` `                                | the JSON is empty
                    """)
    void invalidJsonIsRejectedWithItsField(String json, String message) {
        assertThatThrownBy(() -> fromJson(ORDER, json))
                .isInstanceOf(InvalidValueException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    ``                          | message indexes are missing
                    01                          | message indexes are missing or invalid
                    02 04                       | no message with the index 2
                    00 1801                     | field 'ship': expected shop.v1.Order.Ship, but found a varint
                    00 1a05 0a                  | field 'ship': the length is 5, but only 1 bytes follow
                    00 8a0100 8a0105 1a030a01ff | field 'parts[1].ship.city_name': the string is not valid UTF-8
                    00 2203 eda080              | not valid UTF-8
                    00 2202 c080                | not valid UTF-8
                    00 4a03 000000              | field 'weights': the data ends
                    00 38 ffffffffffffffffffff01 | longer than 10 bytes
                    00 00                       | field number 0 is invalid
                    """)
    void aMalformedRecordIsNeitherValidNorDecoded(String record, String message) {
        assertThatThrownBy(() -> validate(ORDER, hex(record))).hasMessageContaining(message);
        assertThatThrownBy(() -> toJson(ORDER, hex(record))).hasMessageContaining(message);
    }

    @Test
    void anUndeclaredFieldIsInvalidButSurvivesAnEdit() {
        byte[] record = hex("00 3801 980601");

        assertThatThrownBy(() -> validate(ORDER, record))
                .hasMessage("shop.v1.Order has no field with the number 99");
        assertThat(toJson(ORDER, record)).isEqualTo("{\"rank\":1,\"@unknown\":\"mAYB\"}");
        assertThat(fromJson(ORDER, "{\"@unknown\":\"mAYB\",\"gift\":true,\"rank\":2}"))
                .isEqualTo(hex("00 3802 900101 980601"));
    }

    @Test
    void aNumberThatAClosedEnumLacksIsEncodedOnlyAsUnknown() {
        ProtobufSchema schema = parse("enum E { A = 1; } message M { repeated E e = 1; }");
        String json = "{\"e\":[\"A\",{\"@unknown\":2}]}";

        assertThat(toJson(schema, hex("00 0801 0802"))).isEqualTo(json);
        assertThat(fromJson(schema, json)).isEqualTo(hex("00 0801 0802"));
        assertThatThrownBy(() -> fromJson(schema, "{\"e\":[2]}"))
                .hasMessageContaining("expected E");
    }

    @Test
    void aRecordNamesItsMessage() {
        ByteBuffer record = ByteBuffer.wrap(hex("04 00 02 0a0161"));

        assertThat(ORDER.messageName(record, record)).contains("shop.v1.Order.Ship");
    }

    @Test
    void proto2HasRequiredFieldsClosedEnumsAndExtensions() {
        String json =
                "{\"id\":0,\"line\":[{\"text\":\"a\"}],\"colors\":{\"true\":\"GREEN\"},\"[old.remark]\":\"r\"}";
        assertThat(toJson(LEGACY, fromJson(LEGACY, json))).isEqualTo(json);

        validate(LEGACY, hex("00 0801 a80601"));
        assertThatThrownBy(() -> validate(LEGACY, hex("00 0801 4344")))
                .hasMessage("field 'line[0].text': the required field is missing");
        assertThatThrownBy(() -> validate(LEGACY, hex("00 0801 3802")))
                .hasMessageContaining("has no value with the number 2");
        assertThatThrownBy(() -> fromJson(LEGACY, "{}"))
                .hasMessage("field 'id': the required field is missing");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    00 3801 3802                          | {"rank":2}
                    00 1a030a0161 1a00                    | {"ship":{"city_name":"a"}}
                    00 2a030a0161 3002 2a00               | {"pickup":{}}
                    00 4002 42020406 4008                 | {"deltas":["1","2","3","4"]}
                    00 0a050a01611001 0a030a0161 0a00     | {"counts":{"a":0,"":0}}
                    00 900101 900100                      | {}
                    """)
    void laterOccurrencesReplaceOrExtendEarlierOnes(String record, String json) {
        assertThat(toJson(ORDER, hex(record))).isEqualTo(json);
    }

    @Test
    void aMessageIsChosenByNameAndItsIndexesCountMapEntries() {
        assertThat(empty("Order")).isEqualTo(hex("00"));
        assertThat(empty("shop.v1.Note")).isEqualTo(hex("02 02"));
        assertThat(empty("Order.Ship")).isEqualTo(hex("04 00 04"));
        assertThat(empty("Last")).isEqualTo(hex("04 00 08"));
        assertThatThrownBy(() -> empty("Nope"))
                .hasMessageContaining("no message named 'Nope'; use a name such as shop.v1.Order");
    }

    private static byte[] empty(String message) {
        return ORDER.fromJson("{}".getBytes(UTF_8), Optional.of(message), 100);
    }

    @Test
    void indexesAreUnderstoodWithAndWithoutMapEntries() {
        assertThat(toJson(ORDER, hex("04 00 04 0a0161"))).isEqualTo("{\"city_name\":\"a\"}");
        assertThat(toJson(ORDER, hex("04 00 02 0a0161"))).isEqualTo("{\"city_name\":\"a\"}");
        assertThat(toJson(ORDER, hex("04 00 08 0d07000000"))).isEqualTo("{\"z\":7}");
        assertThat(toJson(ORDER, hex("04 00 04 0d07000000"))).isEqualTo("{\"z\":7}");
    }

    @Test
    void indexesCanComeFromAHeaderAndThePayloadFromADirectBuffer() {
        ByteBuffer payload =
                ByteBuffer.allocateDirect(9).put(hex("ffff 0a0161 ff")).position(2).limit(5);

        assertThat(ORDER.toJson(ByteBuffer.wrap(hex("0202")), payload, 100))
                .asString(UTF_8)
                .isEqualTo("{\"text\":\"a\"}");
    }

    @Test
    void resultsAreLimitedToTheByte() {
        byte[] json = "{\"rank\":1}".getBytes(UTF_8);
        ByteBuffer payload = ByteBuffer.wrap(hex("3801"));

        assertThat(ORDER.fromJson(json, Optional.empty(), 3)).hasSize(3);
        assertThatThrownBy(() -> ORDER.fromJson(json, Optional.empty(), 2))
                .hasMessageContaining("exceeds 2 bytes");
        assertThat(ORDER.toJson(ByteBuffer.allocate(1), payload.duplicate(), 10)).isEqualTo(json);
        assertThatThrownBy(() -> ORDER.toJson(ByteBuffer.allocate(1), payload, 9))
                .hasMessage("the JSON exceeds 9 bytes");
    }
}
