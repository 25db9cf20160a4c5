package io.mlog.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.protocol.Bytes;
import io.mlog.protocol.UnicodeText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import picocli.CommandLine.Option;

/** The options that say how the input's bytes become lines. */
final class EncodingOptions {
    private static final int LONGEST_LINE_BYTES = 64 << 20;
    private static final int START_BYTES = 8 << 10;

    @Option(
            names = "--crlf",
            description = "Remove the carriage return from lines that end in CRLF.")
    private boolean crlf;

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description =
                    "Encoding of the input, such as UTF-16LE or windows-1252, which is converted to"
                            + " UTF-8. binary sends the bytes unchanged. The default, auto, converts"
                            + " only text that starts with a byte order mark.")
    private String encoding = "auto";

    /** What is wrong with the options; empty when nothing is. */
    Optional<String> fault() {
        return is("auto") || is("binary") || Charset.forName(encoding, null) != null
                ? Optional.empty()
                : Optional.of(
                        "--encoding is '%s', but must be auto, binary, or a name such as UTF-16LE or windows-1252"
                                .formatted(encoding));
    }

    /**
     * Blocks until the encoding is known.
     *
     * @param json whether each line ends with JSON, which a CR is never part of
     */
    LineReader open(InputStream in, boolean json, Consumer<String> notices) throws IOException {
        Optional<Charset> charset = Optional.empty();
        InputStream bytes = in;
        if (is("auto")) {
            ByteBuffer start = ByteBuffer.allocate(START_BYTES);
            boolean ended = readStart(in, start);
            InputStream first = new ByteArrayInputStream(start.array(), 0, start.position());
            // A terminal reports the end of its input only once.
            bytes = ended ? first : new SequenceInputStream(first, in);
            charset = UnicodeText.declaredCharset(Bytes.of(start.array(), 0, start.position()));
            if (charset.isPresent() && !charset.get().equals(UTF_8)) {
                notices.accept(
                        "converting the input from %s to UTF-8; use --encoding binary to send the bytes unchanged"
                                .formatted(charset.get()));
            }
        } else if (!is("binary")) {
            charset = Optional.of(Charset.forName(encoding));
        }
        if (charset.isEmpty()) {
            return new LineReader(bytes, LONGEST_LINE_BYTES, crlf || json);
        }
        return new LineReader(
                new TextInput(bytes, charset.get()),
                LONGEST_LINE_BYTES,
                crlf || json || !charset.get().equals(UTF_8));
    }

    /**
     * Reads enough for a byte order mark, except that a shorter first line does not wait for the
     * second. Returns whether the input has ended.
     */
    private static boolean readStart(InputStream in, ByteBuffer start) throws IOException {
        do {
            int count =
                    in.read(
                            start.array(),
                            start.arrayOffset() + start.position(),
                            start.remaining());
            if (count < 0) {
                return true;
            }
            start.position(start.position() + count);
        } while (start.position() < UnicodeText.MAX_MARK_BYTES && !hasLineEnd(start));
        return false;
    }

    private static boolean hasLineEnd(ByteBuffer start) {
        return IntStream.range(0, start.position()).anyMatch(i -> start.get(i) == '\n');
    }

    private boolean is(String word) {
        return encoding.equalsIgnoreCase(word);
    }
}
