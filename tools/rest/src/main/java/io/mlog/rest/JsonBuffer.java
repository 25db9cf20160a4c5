package io.mlog.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.protocol.Bytes;
import io.mlog.services.text.ByteSearch;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A growing buffer of JSON in UTF-8, which allocates nothing for a number or a stored text. Owned
 * by one thread at a time.
 */
final class JsonBuffer {
    /** The length of the longest escape sequence. */
    static final int ESCAPE_BYTES = 6;

    /** Room for the end of a line, which would otherwise copy a large buffer once more. */
    private static final int SPARE_BYTES = 512;

    private static final int PIECE_CHARS = 1024;

    private byte[] buffer = new byte[0];
    private int size;
    private @Nullable Utf8Check utf8;

    /** Decodes in pieces, so that a large value is not copied. */
    private record Utf8Check(CharsetDecoder decoder, CharBuffer piece) {
        boolean accepts(ByteBuffer bytes) {
            decoder.reset();
            CoderResult result;
            do {
                result = decoder.decode(bytes, piece.clear(), true);
            } while (result.isOverflow());
            return !result.isError();
        }
    }

    int size() {
        return size;
    }

    ByteBuffer view() {
        return ByteBuffer.wrap(buffer, 0, size);
    }

    /** Makes room for this many more bytes. */
    void reserve(int bytes) {
        if (bytes > buffer.length - size) {
            buffer = Arrays.copyOf(buffer, Math.max(size + bytes + SPARE_BYTES, size + size / 2));
        }
    }

    /** Removes all but the first bytes. */
    void truncate(int newSize) {
        size = newSize;
    }

    JsonBuffer raw(byte[] bytes) {
        reserve(bytes.length);
        System.arraycopy(bytes, 0, buffer, size, bytes.length);
        size += bytes.length;
        return this;
    }

    JsonBuffer raw(String json) {
        return raw(json.getBytes(UTF_8));
    }

    JsonBuffer raw(char ascii) {
        reserve(1);
        buffer[size++] = (byte) ascii;
        return this;
    }

    JsonBuffer number(long value) {
        if (value < 0) {
            return raw(Long.toString(value));
        }
        int digits = 1;
        for (long limit = 10; digits < 19 && value >= limit; limit *= 10) {
            digits++;
        }
        reserve(digits);
        long rest = value;
        for (int at = size + digits - 1; at >= size; at--) {
            buffer[at] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        size += digits;
        return this;
    }

    JsonBuffer base64(Bytes bytes) {
        return raw(
                Base64.getEncoder()
                        .encode(ByteBuffer.wrap(bytes.array(), bytes.offset(), bytes.length()))
                        .array());
    }

    /**
     * Appends the content of a string in one pass.
     *
     * @return false if the bytes are not UTF-8; the caller then truncates the buffer
     */
    boolean escaped(Bytes text) {
        byte[] in = text.array();
        int at = text.offset();
        int end = at + text.length();
        long uncheckedBits = ByteSearch.HIGH_BITS;
        while (true) {
            reserve(end - at + ESCAPE_BYTES + Long.BYTES);
            at = copyCommon(in, at, end, uncheckedBits);
            if (at == end) {
                return true;
            }
            if (in[at] < 0 && uncheckedBits != 0) {
                if (!isUtf8(ByteBuffer.wrap(in, at, end - at))) {
                    return false;
                }
                uncheckedBits = 0;
            }
            escape(in[at++]);
        }
    }

    /**
     * Copies text and escapes its quotes and backslashes, while the buffer has room for the rest.
     * Returns the index of the first byte that needs more attention.
     */
    private int copyCommon(byte[] in, int from, int end, long uncheckedBits) {
        byte[] out = buffer;
        int at = from;
        int to = size;
        int spare = out.length - to - (end - at) - Long.BYTES;
        while (at <= end - Long.BYTES) {
            long word = ByteSearch.word(in, at);
            ByteSearch.putWord(out, to, word);
            long special =
                    ByteSearch.equalTo(word, '"')
                            | ByteSearch.equalTo(word, '\\')
                            | ByteSearch.below(word, ' ')
                            | (word & uncheckedBits);
            if (special == 0) {
                at += Long.BYTES;
                to += Long.BYTES;
                continue;
            }
            int plain = ByteSearch.first(special);
            at += plain;
            to += plain;
            if (in[at] < ' ' || --spare < 0) {
                size = to;
                return at;
            }
            out[to++] = '\\';
            out[to++] = in[at++];
        }
        while (at < end && in[at] >= ' ' && in[at] != '"' && in[at] != '\\') {
            out[to++] = in[at++];
        }
        size = to;
        return at;
    }

    private void escape(byte value) {
        switch (value) {
            case '"', '\\' -> raw('\\').raw((char) value);
            case '\n' -> raw('\\').raw('n');
            case '\r' -> raw('\\').raw('r');
            case '\t' -> raw('\\').raw('t');
            default -> {
                if (value < 0) {
                    buffer[size++] = value;
                } else {
                    HexFormat hex = HexFormat.of();
                    raw('\\').raw('u').raw('0').raw('0');
                    raw(hex.toHighHexDigit(value)).raw(hex.toLowHexDigit(value));
                }
            }
        }
    }

    private boolean isUtf8(ByteBuffer bytes) {
        if (utf8 == null) {
            utf8 = new Utf8Check(UTF_8.newDecoder(), CharBuffer.allocate(PIECE_CHARS));
        }
        return utf8.accepts(bytes);
    }
}
