package io.mlog.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.protocol.UnicodeText;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;

/**
 * Converts text to UTF-8, and removes byte order marks from the starts of lines, where concatenated
 * files have them. The text before an invalid byte is returned before the error. Owned by one
 * thread.
 */
final class TextInput extends InputStream {
    private static final int BLOCK_BYTES = 64 << 10;

    private final InputStream in;
    private final CharsetDecoder decoder;
    private final ByteBuffer undecoded = ByteBuffer.allocate(BLOCK_BYTES);
    private final CharBuffer decoded;
    private ByteBuffer converted = ByteBuffer.allocate(0);
    private boolean atLineStart = true;
    private boolean invalid;
    private boolean ended;

    TextInput(InputStream in, Charset charset) {
        this.in = in;
        this.decoder = charset.newDecoder();
        this.decoded =
                CharBuffer.allocate((int) Math.ceil(BLOCK_BYTES * decoder.maxCharsPerByte()));
    }

    @Override
    public int read() throws IOException {
        return fill() ? converted.get() & 0xFF : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length > 0 && !fill()) {
            return -1;
        }
        int count = Math.min(length, converted.remaining());
        converted.get(into, offset, count);
        return count;
    }

    private boolean fill() throws IOException {
        while (!converted.hasRemaining()) {
            if (invalid) {
                throw new CharConversionException(
                        "the input is not valid %s: set --encoding to its encoding, or to binary to send the bytes unchanged"
                                .formatted(decoder.charset()));
            }
            if (ended) {
                return false;
            }
            int count = in.read(undecoded.array(), undecoded.position(), undecoded.remaining());
            ended = count < 0;
            undecoded.position(undecoded.position() + Math.max(0, count)).flip();
            invalid = decoder.decode(undecoded, decoded.clear(), ended).isError();
            undecoded.compact();
            converted = UTF_8.encode(withoutMarks(decoded.flip()));
        }
        return true;
    }

    private CharBuffer withoutMarks(CharBuffer text) {
        int kept = 0;
        for (int i = 0; i < text.limit(); i++) {
            char next = text.get(i);
            if (!atLineStart || next != UnicodeText.MARK) {
                text.put(kept++, next);
            }
            atLineStart = next == '\n';
        }
        return text.limit(kept);
    }
}
