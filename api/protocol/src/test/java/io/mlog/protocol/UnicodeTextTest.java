package io.mlog.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UnicodeTextTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void theMarkSelectsTheEncodingAndIsNotPartOfTheText(Charset charset) throws IOException {
        for (String text : List.of("", "a", "größer 😀\r\n\uFEFF\uFFFD")) {
            byte[] bytes = ("\uFEFF" + text).getBytes(charset);

            assertThat(UnicodeText.decode(bytes)).isEqualTo(text);
            assertThat(UnicodeText.decodeLeniently(bytes)).isEqualTo(text);
        }
    }

    @Test
    void bytesWithoutMarkAreUtf8() throws IOException {
        assertThat(UnicodeText.decode(new byte[0])).isEmpty();
        assertThat(UnicodeText.decode("für".getBytes(UTF_8))).isEqualTo("für");
        assertThat(UnicodeText.decodeLeniently("für".getBytes(ISO_8859_1))).isEqualTo("f\uFFFDr");
        assertThatThrownBy(() -> UnicodeText.decode("für".getBytes(ISO_8859_1)))
                .isInstanceOf(CharacterCodingException.class);
    }

    @Test
    void onlyTheBytesOfTheSliceCount() {
        byte[] array = "x\uFEFFab".getBytes(UTF_8);

        assertThat(UnicodeText.withoutMark(Bytes.of(array, 1, 4))).isEqualTo(Bytes.utf8("a"));
        assertThat(UnicodeText.withoutMark(Bytes.of(array, 1, 2)).length()).isEqualTo(2);
        assertThat(UnicodeText.declaredCharset(Bytes.of(array, 1, 3))).contains(UTF_8);
        assertThat(UnicodeText.declaredCharset(Bytes.of(array, 1, 2))).isEmpty();
    }
}
