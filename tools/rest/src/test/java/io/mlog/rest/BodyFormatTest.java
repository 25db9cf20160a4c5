package io.mlog.rest;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.RecordHeader;
import io.mlog.services.http.RequestUri;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BodyFormatTest {
    private static final String NDJSON = "application/x-ndjson";
    private static final String PROXY_JSON = "application/vnd.kafka.json.v2+json";
    private static final String PROXY_BINARY = "application/vnd.kafka.binary.v2+json";

    @Test
    void aBodyIsOneUnchangedValue() {
        String body = "\uFEFFa=1&b=%20\r\n\n";

        assertThat(
                        records(
                                posted(
                                        "key=%00%ff&header=a=b=c&header=d+e=",
                                        "application/x-www-form-urlencoded"),
                                body))
                .containsExactly(
                        new NewRecord(
                                Bytes.of(new byte[] {0, -1}),
                                Bytes.utf8(body),
                                List.of(
                                        new RecordHeader("a", Bytes.utf8("b=c")),
                                        new RecordHeader("d e", Bytes.EMPTY))));
    }

    @Test
    void linesMayHaveAByteOrderMarkCrlfAndBlankLines() {
        assertThat(records(posted("", NDJSON), "\uFEFF{\"a\": 1}\r\n\r\n \n2"))
                .containsExactly(NewRecord.of("{\"a\": 1}"), NewRecord.of("2"));
        assertThat(records(posted("input=LINES", ""), "a b\r\nc\n"))
                .containsExactly(NewRecord.of("a b"), NewRecord.of("c"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"id":1,"ship":{"x":[{"id":2}],"id":"é"}} | é
                    {"ship.id":1.50}                          | 1.50
                    {"ship":{"id":true},"other":{}}           | true
                    """)
    void theKeyFieldIsAPath(String value, String key) {
        assertThat(records(posted("key-field=ship.id", ""), value))
                .containsExactly(NewRecord.of(key, value));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    acks=all             | 1~~{"a"           | line 3: invalid JSON
                    acks=all             | {}{}              | --data-binary
                    key-field=a          | {"a":1}~{"a":{}}  | line 2: the value has no string
                    input=json           | {"valeu":"x"}     | line 1:
                    input=json&key=a     | {"value":"x"}     | remove 'key'
                    key=a&key-field=b    | 1                 | cannot be combined
                    key=a&key=b          | 1                 | more than once
                    kye=a                | 1                 | unknown parameter 'kye'
                    header=a             | 1                 | NAME=VALUE
                    partition=-1         | 1                 | whole number
                    """)
    void invalidInputIsNamed(String query, String lines, String detail) {
        assertThatThrownBy(() -> records(posted(query, NDJSON), lines.replace('~', '\n')))
                .isInstanceOf(Problem.class)
                .hasMessageContaining(detail);
    }

    @Test
    void theNumberOfRecordsIsLimited() {
        assertThatThrownBy(() ->
                        records(
                                posted("input=lines", ""),
                                "1\n".repeat(PostedRecord.MAX_PER_REQUEST + 1)))
                .hasMessageContaining("at most 100000 records");
    }

    @Test
    void restProxyValuesAreCompactJsonOrBase64() {
        String body =
                "{\"value_schema\":null,\"records\":[{\"key\":\"k\",\"value\":{ \"n\": [1.10, 1e400, \"\uD83D\uDE00\"] }},{\"key\":1,\"value\":null,\"partition\":2}]}";

        assertThat(records(new RestProxyBody(PROXY_JSON, OptionalInt.empty()), body))
                .containsExactly(
                        NewRecord.of("\"k\"", "{\"n\":[1.10,1e400,\"\uD83D\uDE00\"]}"),
                        new NewRecord(Bytes.utf8("1"), null, List.of()));
        assertThat(
                        new RestProxyBody(PROXY_JSON, OptionalInt.empty())
                                .parse(Bytes.utf8(body))
                                .getLast()
                                .partition())
                .isEqualTo(OptionalInt.of(2));
        assertThat(
                        records(
                                new RestProxyBody(PROXY_BINARY, OptionalInt.empty()),
                                "{\"records\":[{\"key\":\"YQ==\",\"value\":\"Yg\"}]}"))
                .containsExactly(NewRecord.of("a", "b"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    []                                             | must have the form
                    {"records":[]}                                 | must have the form
                    {"records":[{"value":"YQ=="},{"value":"?"}]}   | record 1: 'value' must be a base64 string
                    {"records":[{"valeu":"YQ=="}]}                 | unknown field 'valeu'
                    {"records":[{}]}                               | neither
                    {"records":[{"key":"YQ==","Value":2}]}         | record 0: unknown field 'Value'
                    {"records":[{"value":"YQ==","value":null}]}    | field 'value' appears twice
                    {"records":[{"timestamp":1764000000}]}         | milliseconds
                    {"records":[{"headers":{"a":"b"}}]}            | record 0: 'headers' must have the form
                    {"records":[{"headers":[{"name":"a"}]}]}       | record 0: 'headers' must have the form
                    {"records":[{"headers":[{"key":"a","value":"abc"}]}]} | record 0: 'headers' must have the form
                    {"records":[{"key":"","timestampMs":1,"headers":[{"key":"a","value":"text"}]}]} | input=json
                    {"records":[{"key":"YQ==","decoded":{"a":1}}]} | are not stored
                    {"records":[{"value":"YQ==","decodedKey":1}]}  | are not stored
                    {"records":[/* none */]}                       | JSON does not allow comments (column 13)
                    {"records":[{"value":"YQ=="}                   | invalid JSON
                    """)
    void anInvalidRestProxyBodyIsNamed(String body, String detail) {
        assertThatThrownBy(
                        () -> records(new RestProxyBody(PROXY_BINARY, OptionalInt.empty()), body))
                .isInstanceOf(Problem.class)
                .hasMessageContaining(detail);
    }

    @Test
    void aRestProxyRecordKeepsItsHeadersAndTimestamp() {
        String body =
                "{\"records\":[{\"value\":\"Yg==\",\"offset\":3,\"timestamp\":1764000000000,\"headers\":[{\"key\":\"h\",\"value\":\"YQ==\"},{\"key\":\"h\",\"value\":null}]}]}";

        assertThat(
                        records(
                                new RestProxyBody(
                                        "application/vnd.kafka.v1+json", OptionalInt.empty()),
                                body))
                .containsExactly(
                        new NewRecord(
                                null,
                                Bytes.utf8("b"),
                                List.of(
                                        new RecordHeader("h", Bytes.utf8("a")),
                                        new RecordHeader("h", null)),
                                OptionalLong.of(1764000000000L)));
    }

    @Test
    void aHeaderNameThatCannotBeStoredIsRejected() {
        String record = "{\"value\":\"v\",\"headers\":[{\"key\":\"\\ud800\",\"value\":null}]}";

        assertThatThrownBy(() -> records(posted("input=json", ""), record))
                .hasMessageContaining("unpaired surrogate");
        assertThatThrownBy(() ->
                        records(
                                new RestProxyBody(PROXY_JSON, OptionalInt.empty()),
                                "{\"records\":[" + record + "]}"))
                .hasMessageContaining("unpaired surrogate");
    }

    @Test
    void restProxyHeadersCountTowardsTheLimit() {
        String body =
                "{\"records\":[{\"headers\":["
                        + "{\"key\":\"\"},".repeat(PostedRecord.MAX_PER_REQUEST);

        assertThatThrownBy(() -> records(new RestProxyBody(PROXY_JSON, OptionalInt.empty()), body))
                .hasMessageContaining("at most 100000 records and headers");
    }

    @Test
    void utf16IsRejectedUnlessTheBodyIsOneValue() {
        Bytes body = Bytes.of("\uFEFF{}\r\n".getBytes(UTF_16LE));

        for (BodyFormat format :
                List.of(
                        posted("input=lines", ""),
                        posted("", NDJSON),
                        new RestProxyBody(PROXY_JSON, OptionalInt.empty()))) {
            assertThatThrownBy(() -> format.parse(body))
                    .hasMessageContaining("encoded in UTF-16LE");
        }
        assertThat(posted("", "").parse(body).getFirst().record().value()).isEqualTo(body);
    }

    private static PostedBody posted(String query, String mediaType) {
        return new PostedBody(new Query(Route.PRODUCE, new RequestUri("?" + query)), mediaType);
    }

    private static List<NewRecord> records(BodyFormat format, String body) {
        List<PostedRecord> records = format.parse(Bytes.utf8(body));
        assertThat(format.maxObjects(Bytes.utf8(body).asByteBuffer()))
                .isGreaterThanOrEqualTo(records.size());
        return records.stream().map(PostedRecord::record).toList();
    }
}
