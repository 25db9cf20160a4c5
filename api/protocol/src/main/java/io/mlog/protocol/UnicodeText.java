package io.mlog.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.Optional;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/**
 * Turns the bytes of files and request bodies into text. They are UTF-8, unless a byte order mark
 * declares UTF-16 or UTF-32. Nothing is guessed from the content. Not for applications.
 *
 * @hidden For mlog's own modules.
 */
public final class UnicodeText {
    /** The byte order mark as a character. */
    public static final char MARK = ByteOrderMark.UTF_BOM;

    /** The length of the longest byte order mark. */
    public static final int MAX_MARK_BYTES = 4;

    /** What {@link #decodeLeniently} returns for invalid bytes. */
    public static final char INVALID = '\uFFFD';

    private static final byte[] UTF_8_MARK = ByteOrderMark.UTF_8.getBytes();

    private UnicodeText() {}

    /** The text without its byte order mark. */
    public static String decode(byte[] bytes) throws CharacterCodingException {
        return withoutMark(charset(bytes).newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
    }

    /** The same for files whose comments may be in any encoding. */
    public static String decodeLeniently(byte[] bytes) {
        return withoutMark(new String(bytes, charset(bytes)));
    }

    private static Charset charset(byte[] bytes) {
        return declaredCharset(Bytes.of(bytes)).orElse(UTF_8);
    }

    /** The encoding of the byte order mark at the start; empty if there is no mark. */
    public static Optional<Charset> declaredCharset(Bytes start) {
        try (BOMInputStream in =
                BOMInputStream.builder()
                        .setInputStream(
                                new ByteArrayInputStream(
                                        start.array(), start.offset(), start.length()))
                        .setByteOrderMarks(
                                ByteOrderMark.UTF_8,
                                ByteOrderMark.UTF_16LE,
                                ByteOrderMark.UTF_16BE,
                                ByteOrderMark.UTF_32LE,
                                ByteOrderMark.UTF_32BE)
                        .get()) {
            return Optional.ofNullable(in.getBOMCharsetName()).map(Charset::forName);
        } catch (IOException e) {
            throw new IllegalStateException("reading from an array cannot fail", e);
        }
    }

    /** For text that a client has decoded, such as a stored schema. */
    public static String withoutMark(String text) {
        return !text.isEmpty() && text.charAt(0) == MARK ? text.substring(1) : text;
    }

    /** For UTF-8 that is parsed or stored without being decoded. Copies nothing. */
    public static Bytes withoutMark(Bytes utf8) {
        int length = UTF_8_MARK.length;
        int start = utf8.offset();
        return utf8.length() >= length
                        && Arrays.equals(utf8.array(), start, start + length, UTF_8_MARK, 0, length)
                ? Bytes.of(utf8.array(), start + length, utf8.length() - length)
                : utf8;
    }
}
