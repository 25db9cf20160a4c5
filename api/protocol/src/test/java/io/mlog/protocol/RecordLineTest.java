package io.mlog.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RecordLineTest {
    @Test
    void onlyTheValueIsNeeded() {
        RecordLine expected = new RecordLine(OptionalInt.empty(), NewRecord.of("größer"));
        assertThat(RecordLine.read(Bytes.utf8("{\"value\":\"größer\"}"))).contains(expected);
        assertThat(RecordLine.read(Bytes.utf8("\uFEFF{\"key\":null,\"value\":\"größer\"}\r")))
                .as("with a byte order mark and a CR")
                .contains(expected);
        assertThat(RecordLine.read(Bytes.utf8("{\"value\":null}")))
                .contains(
                        new RecordLine(OptionalInt.empty(), new NewRecord(null, null, List.of())));
    }

    @Test
    void aLineThatTheConsoleOf040DownloadedIsRead() {
        Bytes line =
                Bytes.utf8(
                        "{\"partition\":2,\"offset\":4,\"cells\":[],\"key\":\"k\",\"value\":\"v\"}");
        RecordLine expected = new RecordLine(OptionalInt.of(2), NewRecord.of("k", "v"));

        assertThat(RecordLine.read(line)).contains(expected);
        assertThat(RecordLine.readFromAnyTool(line)).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\r", " \t", "\uFEFF\r"})
    void aBlankLineIsNoRecord(String line) {
        assertThat(RecordLine.read(Bytes.utf8(line))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{}|field 'value' is missing",
                "{\"value\":5}|field 'value' must be a string, not an integer",
                "{\"value\":\"a\",\"valueBase64\":\"YQ==\"}|field 'value' appears twice",
                "{\"valueBase64\":\"!\"}|field 'valueBase64': ",
                "{\"value\":\"\\uD800\"}|field 'value' contains an unpaired surrogate",
                "{\"value\":\"a\",\"payload\":1}|unknown field 'payload'",
                "{\"value\":\"a\",\"partition\":-1}|field 'partition' is -1",
                "{\"value\":\"a\",\"timestampMs\":-2}|field 'timestampMs' is -2",
                "{\"value\":\"a\",\"headers\":[{\"key\":\"h\"}]}|field 'value' is missing",
                "{\"value\":\"a\",\"headers\":[{\"value\":\"h\"}]}|field 'key' is missing",
                "{\"value\":\"a\"|(at byte 12)",
                "{\"value\":\"a\"} {}|unexpected content after the JSON object",
                "[1]|expected a JSON object, not an array",
                "hello|must be in double quotes",
            })
    void whatIsNoRecordIsRefusedWithTheCause(String line, String message) {
        assertThatThrownBy(() -> RecordLine.read(Bytes.utf8(line))).hasMessageContaining(message);
    }

    @Test
    void theFieldsOfDecodingAreIgnoredWhateverTheyContain() {
        List<String> documents =
                List.of(
                        "null",
                        "{\"value\":\"other\",\"key\":[1,{}]}",
                        "[".repeat(300) + "]".repeat(300),
                        "{\"" + "n".repeat(100_000) + "\":1}",
                        "1234567890".repeat(200) + ".5");
        for (String document : documents) {
            String line =
                    "{\"decoded\":%s,\"decodedKey\":%1$s,\"value\":\"a\",\"decodeError\":\"x\",\"decodeKeyError\":\"y\"}"
                            .formatted(document);
            assertThat(RecordLine.read(Bytes.utf8(line)))
                    .contains(new RecordLine(OptionalInt.empty(), NewRecord.of("a")));
        }
        assertThatThrownBy(() -> RecordLine.read(Bytes.utf8("{\"decoded\":{\"a\":1}}")))
                .hasMessageContaining("field 'value' is missing");
        assertThatThrownBy(() -> RecordLine.read(Bytes.utf8("{\"decoded\":" + "[".repeat(100_000))))
                .hasMessageContaining("nesting depth");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'topic':'t','partition':2,'offset':7,'tstype':'create','ts':1000,'broker':1,'headers':['h','é','h',''],'key':'k','payload':'v'}",
                "{'topic':'t','partition':2,'offset':7,'ts':1000,'headers':{'h':'é','h':''},'key':'k','payload':'v'}",
                "{'topic':'t','key':'k','value':'v','headers':[{'key':'h','value':'é'},{'key':'h','value':''}],'timestamp':1000,'partition':2,'offset':7}"
            })
    void kcatAndRpkKeepTheWholeRecord(String object) {
        List<RecordHeader> headers =
                List.of(new RecordHeader("h", Bytes.utf8("é")), new RecordHeader("h", Bytes.EMPTY));

        assertThat(fromAnyTool(object, UTF_8))
                .isEqualTo(
                        new RecordLine(
                                OptionalInt.of(2),
                                new NewRecord(
                                        Bytes.utf8("k"),
                                        Bytes.utf8("v"),
                                        headers,
                                        OptionalLong.of(1000))));
        assertThatThrownBy(() -> RecordLine.read(Bytes.utf8(object.replace('\'', '"'))))
                .hasMessageContaining("unknown field 'topic'");
    }

    @Test
    void kcatsBinaryStringsKeepTheirBytes() {
        assertThat(
                        fromAnyTool(
                                        "{'topic':'t','headers':['Ã©',null],'key':'Ã©','payload':'\\u0000ÿ\\n'}",
                                        ISO_8859_1)
                                .record())
                .isEqualTo(
                        new NewRecord(
                                Bytes.utf8("é"),
                                Bytes.of(new byte[] {0, -1, 10}),
                                List.of(new RecordHeader("é", null))));
    }

    @Test
    void rpkOmitsTheValueOfATombstone() {
        assertThat(
                        fromAnyTool(
                                        "{'topic':'t','key':'\\\\ufffd','timestamp':5,'partition':0,'offset':1}",
                                        UTF_8)
                                .record())
                .isEqualTo(
                        new NewRecord(Bytes.utf8("\\ufffd"), null, List.of(), OptionalLong.of(5)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'topic':'t','key':'k','partition':0,'offset':1}    | 'value' is missing
                    {'key':'k','value_size':3}                          | --meta-only
                    {'payload':null,'payload_error':'no schema'}        | unknown field 'payload_error'
                    {'value':'\\ufffd','timestamp':5,'offset':1}        | kcat -J
                    {'value':'v','timestamp':1764000000}                | name the field 'timestampMs'
                    {'value':'v','payload':'w'}                         | 'value' appears twice
                    {'headers':[],'headers':[]}                         | 'headers' appears twice
                    {'partition':0,'partition':1}                       | 'partition' appears twice
                    {'timestampMs':0,'ts':1}                            | 'timestampMs' appears twice
                    {'headers':[{'key':'a','key':'b'}]}                 | 'key' appears twice
                    {'payload':'v','headers':['h']}                     | not the end of the array
                    {'topic':'t','value':'é'}                           | not valid UTF-8
                    """)
    void anObjectThatWouldLoseDataIsRejected(String object, String message) {
        assertThatThrownBy(() -> fromAnyTool(object, ISO_8859_1)).hasMessageContaining(message);
    }

    private static RecordLine fromAnyTool(String object, Charset charset) {
        return RecordLine.readFromAnyTool(Bytes.of(object.replace('\'', '"').getBytes(charset)))
                .orElseThrow();
    }

    @Test
    void utf16IsNamed() {
        for (String line : List.of("\uFEFF{\"value\":\"a\"}", "{\"value\":\"a\"}")) {
            assertThatThrownBy(() -> RecordLine.read(Bytes.of(line.getBytes(UTF_16LE))))
                    .hasMessageContaining("UTF-16");
        }
    }
}
