package io.mlog.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.protocol.Bytes;
import io.mlog.services.text.ByteSearch;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonBufferTest {
    private final JsonBuffer out = new JsonBuffer();

    @Test
    void eachByteIsEscapedOrRejectedAtEachPositionOfAWord() {
        for (int value = 0; value < 256; value++) {
            for (int at = 0; at < 19; at++) {
                byte[] text = new byte[21];
                Arrays.fill(text, (byte) '#');
                text[1 + at] = (byte) value;
                out.truncate(0);

                assertThat(out.escaped(Bytes.of(text, 1, 19))).isEqualTo(value < 128);
                if (value < 128) {
                    assertThat(text())
                            .isEqualTo(
                                    "#".repeat(at) + escaped((char) value) + "#".repeat(18 - at));
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(chars = {'"', '\\', '\n', 1, 'é'})
    void theBufferGrowsForATextOfEscapes(char value) {
        assertThat(out.escaped(Bytes.utf8(String.valueOf(value).repeat(50_000)))).isTrue();
        assertThat(text()).isEqualTo(escaped(value).repeat(50_000));
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                Long.MIN_VALUE,
                -1,
                0,
                9,
                10,
                999_999_999_999_999_999L,
                1_000_000_000_000_000_000L,
                Long.MAX_VALUE
            })
    void aNumberHasItsDigits(long value) {
        out.number(value);
        assertThat(text()).isEqualTo(Long.toString(value));
    }

    @Test
    void lineBreaksAreFoundAndCountedAsByteByByte() {
        Random random = new Random(1);
        byte[] similar = {'\n', '\n' + 1, '\n' - 1, (byte) ('\n' | 0x80), 0, -1};
        for (int run = 0; run < 2000; run++) {
            byte[] bytes = new byte[2 + random.nextInt(40)];
            int count = 0;
            int first = bytes.length - 1;
            for (int i = bytes.length - 1; i >= 0; i--) {
                bytes[i] = similar[random.nextInt(similar.length)];
                if (bytes[i] == '\n' && i > 0 && i < bytes.length - 1) {
                    count++;
                    first = i;
                }
            }

            assertThat(ByteSearch.count(ByteBuffer.wrap(bytes, 1, bytes.length - 2), '\n'))
                    .isEqualTo(count);
            assertThat(ByteSearch.indexOf(bytes, 1, bytes.length - 1, '\n')).isEqualTo(first);
        }
    }

    private static String escaped(char value) {
        int named = "\"\\\n\r\t".indexOf(value);
        if (named >= 0) {
            return "\\" + "\"\\nrt".charAt(named);
        }
        return value < ' ' ? "\\u%04x".formatted((int) value) : String.valueOf(value);
    }

    private String text() {
        return UTF_8.decode(out.view()).toString();
    }
}
