package io.mlog.cli.schema;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.cli.terminal.TextFile;
import io.mlog.console.registry.Schema;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SchemaTextTest {
    private static final String TEXT = "{\n  \"doc\": \"größer\"\n}\n";

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE"})
    void theTextIsTheSameHoweverAnEditorSavedIt(String charset) throws IOException {
        for (String mark : charset.equals("UTF-8") ? List.of("", "\uFEFF") : List.of("\uFEFF")) {
            for (String ending : List.of("\n", "\r\n", "\r")) {
                String saved = mark + TEXT.replace("\n", ending);
                assertThat(read(saved.getBytes(Charset.forName(charset)))).isEqualTo(TEXT);
            }
        }
    }

    @Test
    void bytesThatAreNotASchemaAreRejectedWithTheCause() {
        assertThatThrownBy(() -> read(TEXT.getBytes(ISO_8859_1)))
                .hasMessage("line 2 of a.avsc is not valid UTF-8: save the schema as UTF-8");
        assertThatThrownBy(() -> read(TEXT.getBytes(Charset.forName("UTF-16LE"))))
                .hasMessageContaining("save the schema as UTF-8");
        assertThatThrownBy(() -> read("{}".getBytes(Charset.forName("UTF-16LE"))))
                .hasMessageContaining("UTF-16");
        assertThatThrownBy(() -> read("\uFEFF\r\n".getBytes(UTF_8))).hasMessage("a.avsc is empty");
        assertThatThrownBy(() -> read(new byte[5 << 20])).hasMessageContaining("too large");
    }

    @Test
    void theNameAndSubjectOfAReferenceMayContainColons() {
        assertThat(new SchemaOptions.ReferenceWord().convert("https://a.test/b.json=:.c:d:12"))
                .isEqualTo(new Schema.Reference("https://a.test/b.json", ":.c:d", 12));
    }

    private static String read(byte[] bytes) throws IOException {
        return TextFile.SCHEMA.read(new ByteArrayInputStream(bytes), "a.avsc");
    }
}
