package io.mlog.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KeyedLineTest {
    @ParameterizedTest
    @ValueSource(
            strings = {"7", "\"a:b\"", " {\"id\": {\"a\": [1]}} ", "{\"a\\\"}:\":1}", "[\"\\\\\"]"})
    void aSeparatorInsideAJsonKeyBelongsToTheKey(String key) {
        Bytes line = Bytes.utf8(key + ":{\"v\":1}");

        NewRecord record =
                KeyedLine.split(line, new byte[] {':'}, KeyedLine.jsonLength(line)).orElseThrow();

        assertThat(record.key()).isEqualTo(Bytes.utf8(key));
        assertThat(record.value()).isEqualTo(Bytes.utf8("{\"v\":1}"));
    }
}
