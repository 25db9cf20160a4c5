package io.mlog.config;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The bytes of a configuration file as lines of UTF-8. A byte order mark at the start is skipped,
 * and comments may be in any encoding: only what is used has to be readable.
 */
final class ConfigText {
    /** UTF-8's byte order mark, and those of UTF-16, with a character for each byte. */
    private static final String MARK = "\u00EF\u00BB\u00BF";

    private static final List<String> MARKS_OF_UTF_16 = List.of("\u00FF\u00FE", "\u00FE\u00FF");

    private ConfigText() {}

    /**
     * The lines, with empty ones for comments.
     *
     * @throws ConfigRefusedException naming the first line that is not in UTF-8
     */
    static List<String> lines(String name, byte[] file) {
        String bytes = new String(file, StandardCharsets.ISO_8859_1);
        if (MARKS_OF_UTF_16.stream().anyMatch(bytes::startsWith)) {
            throw new ConfigRefusedException(
                    "the configuration file " + name + " is in UTF-16: save it as UTF-8");
        }
        List<String> lines = new ArrayList<>();
        for (String line :
                bytes.substring(bytes.startsWith(MARK) ? MARK.length() : 0).lines().toList()) {
            lines.add(
                    line.stripLeading().startsWith("#")
                            ? ""
                            : decoded(line, lines.size() + 1, name));
        }
        return lines;
    }

    private static String decoded(String line, int number, String name) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(line.getBytes(StandardCharsets.ISO_8859_1)))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new ConfigRefusedException(
                    "line %d of %s is not in UTF-8: save the file as UTF-8"
                            .formatted(number, name));
        }
    }
}
