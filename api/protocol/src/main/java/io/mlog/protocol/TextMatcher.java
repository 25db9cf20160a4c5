package io.mlog.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

/**
 * Finds a text in bytes, whatever the case of A to Z. By Knuth, Morris and Pratt, so that no text
 * makes it slow. Immutable.
 */
final class TextMatcher {
    private final byte[] text;

    /** For each length of a partial match: that of its longest end which also begins the text. */
    private final int[] fallback;

    TextMatcher(String wanted) {
        text = wanted.getBytes(UTF_8);
        fallback = new int[text.length + 1];
        for (int i = 0; i < text.length; i++) {
            text[i] = lower(text[i]);
        }
        for (int i = 1; i < text.length; i++) {
            fallback[i + 1] = extend(fallback[i], text[i]);
        }
    }

    boolean isIn(@Nullable Bytes bytes) {
        if (bytes == null) {
            return false;
        }
        byte[] array = bytes.array();
        int end = bytes.offset() + bytes.length();
        int matched = 0;
        for (int i = bytes.offset(); i < end; i++) {
            matched = extend(matched, lower(array[i]));
            if (matched == text.length) {
                return true;
            }
        }
        return false;
    }

    private int extend(int matched, byte next) {
        int length = matched;
        while (length > 0 && text[length] != next) {
            length = fallback[length];
        }
        return text[length] == next ? length + 1 : 0;
    }

    private static byte lower(byte letter) {
        return letter >= 'A' && letter <= 'Z' ? (byte) (letter + 'a' - 'A') : letter;
    }
}
