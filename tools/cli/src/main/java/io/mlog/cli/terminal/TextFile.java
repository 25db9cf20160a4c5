package io.mlog.cli.terminal;

import io.mlog.protocol.UnicodeText;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;

/**
 * Reads a text file and unifies its line endings, so that a schema gets the same ID whichever
 * editor saved it.
 *
 * @param content what the file contains, for error messages
 */
public record TextFile(String content, int maxBytes) {
    /** The broker's limit is lower, but applies to UTF-8. */
    public static final TextFile SCHEMA = new TextFile("schema", 4 << 20);

    /** Reads a file or a pipe. */
    public String read(Path file) throws IOException {
        try (InputStream in = new FileInputStream(file.toFile())) {
            return read(in, file.toString());
        } catch (FileNotFoundException e) {
            throw new IOException("cannot read " + e.getMessage(), e);
        }
    }

    /**
     * Reads the whole stream.
     *
     * @param name of the source, for error messages
     * @throws IOException if the bytes are too many, blank or not text
     */
    public String read(InputStream in, String name) throws IOException {
        byte[] bytes = in.readNBytes(maxBytes + 1);
        if (bytes.length > maxBytes) {
            throw new IOException(
                    "%s has more than %d bytes, which is too large for a %s"
                            .formatted(name, maxBytes, content));
        }
        String text = decoded(bytes, name);
        if (text.indexOf('\0') >= 0) {
            throw new IOException(
                    name + " is binary or in UTF-16: save the " + content + " as UTF-8 text");
        }
        if (text.isBlank()) {
            throw new IOException(name + " is empty");
        }
        return text.replace("\r\n", "\n").replace('\r', '\n');
    }

    private String decoded(byte[] bytes, String name) throws IOException {
        try {
            return UnicodeText.decode(bytes);
        } catch (CharacterCodingException e) {
            long validLines =
                    UnicodeText.decodeLeniently(bytes)
                            .lines()
                            .takeWhile(line -> line.indexOf(UnicodeText.INVALID) < 0)
                            .count();
            throw new IOException(
                    "line %d of %s is not valid UTF-8: save the %s as UTF-8"
                            .formatted(validLines + 1, name, content),
                    e);
        }
    }
}
