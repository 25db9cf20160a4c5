package io.mlog.cli.records;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.protocol.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

final class EncodingOptionsTest {
    private final List<String> notices = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void markedTextIsConvertedHoweverItArrives(String charset) throws IOException {
        // In UTF-16, 上 contains the byte of a line feed.
        String wide = "上😀".repeat(20_000);
        byte[] bytes = ("\uFEFFk:" + wide + "\r\n\r\n\uFEFFb:\uFEFF").getBytes(charset);

        for (InputStream in : List.of(new ByteArrayInputStream(bytes), byteByByte(bytes))) {
            assertThat(lines(in)).map(Bytes::utf8).containsExactly("k:" + wide, "", "b:\uFEFF");
        }
        assertThat(notices.getFirst()).contains("converting the input from " + charset);
    }

    @Test
    void theMarkOfUtf8IsNotPartOfTheFirstKey() throws IOException {
        assertThat(lines(byteByByte("\uFEFFa:1\nb:2".getBytes(UTF_8))))
                .map(Bytes::utf8)
                .containsExactly("a:1", "b:2");
        assertThat(notices).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ff", "efbb", "0000000001020d", "fe00", "61e9"})
    void binaryInputIsUnchangedEvenIfItStartsLikeAMark(String hex) throws IOException {
        byte[] line = HexFormat.of().parseHex(hex);

        assertThat(lines(byteByByte(line))).containsExactly(Bytes.of(line));
        assertThat(lines(byteByByte(HexFormat.of().parseHex(hex + "0aefbbbf0a"))))
                .containsExactly(Bytes.of(line), Bytes.utf8("\uFEFF"));
    }

    @Test
    void utf16WithoutAMarkIsUnchanged() throws IOException {
        byte[] bytes = "key:1".getBytes(UTF_16LE);

        assertThat(lines(new ByteArrayInputStream(bytes))).containsExactly(Bytes.of(bytes));
    }

    @ParameterizedTest
    @ValueSource(strings = {"fffe00", "feffd8000041", "efbbbfff"})
    void invalidTextAfterAMarkIsRejectedWithTheOptionThatSendsIt(String hex) throws IOException {
        byte[] line = HexFormat.of().parseHex(hex);

        assertThatThrownBy(() -> lines(byteByByte(line))).hasMessageContaining("or to binary");
        assertThat(lines(byteByByte(line), "--encoding=binary")).containsExactly(Bytes.of(line));
    }

    @Test
    void theEndOfAShortInputIsReadOnlyOnce() throws IOException {
        InputStream terminal =
                new ByteArrayInputStream(new byte[] {'a'}) {
                    private boolean ended;

                    @Override
                    public synchronized int read(byte[] into, int offset, int length) {
                        assertThat(ended).as("a terminal would block").isFalse();
                        ended = available() == 0;
                        return super.read(into, offset, length);
                    }
                };

        assertThat(lines(terminal)).containsExactly(Bytes.utf8("a"));
    }

    @Test
    void theOptionOverridesTheDetection() throws IOException {
        byte[] marked = "\uFEFFa".getBytes(UTF_16LE);

        assertThat(lines(byteByByte(marked), "--encoding=binary"))
                .containsExactly(Bytes.of(marked));
        assertThat(lines(byteByByte(new byte[] {-128}), "--encoding=windows-1252"))
                .containsExactly(Bytes.utf8("€"));
        assertThat(options("--encoding=no such").fault().orElseThrow()).contains("'no such'");
    }

    @Test
    void theLinesBeforeAnInvalidByteAreRead() throws IOException {
        InputStream in = new ByteArrayInputStream(HexFormat.of().parseHex("fffe61000a0000dc0a00"));
        LineReader reader = options().open(in, false, notices::add);

        assertThat(reader.next()).contains(Bytes.utf8("a"));
        assertThatThrownBy(reader::next).hasMessageContaining("not valid UTF-16LE");
        assertThat(reader.nextLine()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\nb", "\uFEFF\nb"})
    void theFirstLineDoesNotWaitForTheSecond(String text) throws IOException {
        InputStream in = byteByByte(text.getBytes(UTF_8));

        assertThat(options().open(in, false, notices::add).next()).contains(Bytes.EMPTY);
        assertThat(in.available()).isOne();
    }

    private List<Bytes> lines(InputStream in, String... arguments) throws IOException {
        LineReader reader = options(arguments).open(in, false, notices::add);
        List<Bytes> lines = new ArrayList<>();
        for (Optional<Bytes> line = reader.next(); line.isPresent(); line = reader.next()) {
            lines.add(line.get());
        }
        return lines;
    }

    private static EncodingOptions options(String... arguments) {
        return CommandLine.populateCommand(new EncodingOptions(), arguments);
    }

    private static InputStream byteByByte(byte[] bytes) {
        return new ByteArrayInputStream(bytes) {
            @Override
            public synchronized int read(byte[] into, int offset, int length) {
                return super.read(into, offset, Math.min(length, 1));
            }
        };
    }
}
