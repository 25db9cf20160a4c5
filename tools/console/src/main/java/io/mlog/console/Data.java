package io.mlog.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.protocol.Bytes;
import java.nio.CharBuffer;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Bytes for a page: as text when they are UTF-8 without control characters, else in base64. {@code
 * size} is that before they were cut.
 */
record Data(@Nullable String text, @Nullable String base64, int size) {
    /** The heap for converting these bytes. */
    static long heapBytes(@Nullable Bytes bytes) {
        return 100 + (bytes == null ? 0 : 3L * bytes.length());
    }

    static @Nullable Data of(@Nullable Bytes bytes) {
        return bytes == null ? null : of(bytes, bytes.length());
    }

    static @Nullable Data of(@Nullable Bytes bytes, int size) {
        if (bytes == null) {
            return null;
        }
        CharBuffer text = CharBuffer.allocate(bytes.length());
        // A cut may go through a character.
        boolean malformed =
                UTF_8.newDecoder()
                        .decode(bytes.asByteBuffer(), text, bytes.length() == size)
                        .isError();
        return malformed
                        || text.flip()
                                .chars()
                                .anyMatch(each -> each < ' ' && "\t\r\n".indexOf(each) < 0)
                ? new Data(null, Base64.getEncoder().encodeToString(bytes.toByteArray()), size)
                : new Data(text.toString(), null, size);
    }
}
