package io.mlog.cli.terminal;

import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Reads a text file in UTF-8 or UTF-16. It removes a byte order mark and unifies line endings, so
 * that a schema gets the same ID whichever editor saved it.
 *
 * @param content what the file contains, for error messages
 */
public record TextFile(String content, int maxBytes) {
    /** The broker's limit is lower, but applies to UTF-8. */
    public static final TextFile SCHEMA = new TextFile("schema", 4 << 20);

    private static final String BYTE_ORDER_MARK = "\uFEFF";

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
        String text = decoded(bytes, name).replaceFirst("^" + BYTE_ORDER_MARK, "");
        if (text.indexOf('\0') >= 0) {
            throw new IOException(
                    name + " is binary or in UTF-32: save the " + content + " as UTF-8 text");
        }
        if (text.isBlank()) {
            throw new IOException(name + " is empty");
        }
        return text.replace("\r\n", "\n").replace('\r', '\n');
    }

    private String decoded(byte[] bytes, String name) throws IOException {
        Charset charset = charset(bytes);
        CharBuffer text = CharBuffer.allocate(bytes.length);
        boolean malformed =
                charset.newDecoder().decode(ByteBuffer.wrap(bytes), text, true).isError();
        text.flip();
        if (malformed) {
            long line = 1 + text.chars().filter(each -> each == '\n').count();
            throw new IOException(
                    "line %d of %s is not valid %s: save the %s as UTF-8"
                            .formatted(line, name, charset, content));
        }
        return text.toString();
    }

    /** By the byte order mark, or by the zero that the first ASCII character has in UTF-16. */
    private static Charset charset(byte[] bytes) {
        if (bytes.length < 2) {
            return StandardCharsets.UTF_8;
        }
        if (bytes[1] == 0 || (bytes[0] == (byte) 0xFF && bytes[1] == (byte) 0xFE)) {
            return StandardCharsets.UTF_16LE;
        }
        return bytes[0] == 0 || (bytes[0] == (byte) 0xFE && bytes[1] == (byte) 0xFF)
                ? StandardCharsets.UTF_16BE
                : StandardCharsets.UTF_8;
    }
}
