package io.mlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;

/** A file of settings, certificates or one secret. */
final class SmallFile {
    private static final int MAX_BYTES = 1 << 20;

    private SmallFile() {}

    /** Its text; an {@link IllegalArgumentException} says why there is none. */
    static String text(Path file) {
        try (InputStream in = new FileInputStream(file.toFile())) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new IllegalArgumentException(
                        file
                                + " is larger than "
                                + MAX_BYTES
                                + " bytes: check that the path is correct");
            }
            return new String(bytes, UTF_8).replaceFirst("^\uFEFF", "");
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read " + e.getMessage(), e);
        }
    }

    /** Its first line, which must not be empty. */
    static String secret(Path file) {
        return text(file)
                .lines()
                .findFirst()
                .filter(line -> !line.isEmpty())
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "the first line of "
                                        + file
                                        + " is empty: put the password or token on the first line"));
    }
}
