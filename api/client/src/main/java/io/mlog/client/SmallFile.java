package io.mlog.client;

import io.mlog.protocol.UnicodeText;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A file of settings, certificates or one secret. */
final class SmallFile {
    private static final int MAX_BYTES = 1 << 20;

    private SmallFile() {}

    /** Its text; an {@link IllegalArgumentException} says why there is none. */
    static String text(Path file) {
        return UnicodeText.decodeLeniently(bytes(file));
    }

    static byte[] bytes(Path file) {
        try (InputStream in = new FileInputStream(file.toFile())) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new IllegalArgumentException(
                        file
                                + " is larger than "
                                + MAX_BYTES
                                + " bytes: check that the path is correct");
            }
            return bytes;
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read " + e.getMessage(), e);
        }
    }

    static boolean exists(Path folder, String path) {
        return !path.contains("\0") && Files.exists(folder.resolve(path));
    }

    /** The PEM files that OpenSSL trusts in a directory; empty if there are none. */
    static Optional<String> hashedCertificates(Path directory) {
        return Optional.of(
                        Stream.ofNullable(directory.toFile().list())
                                .flatMap(Stream::of)
                                .filter(name ->
                                        name.matches("\\p{XDigit}{8}\\.\\d+")
                                                && exists(directory, name))
                                .map(name -> text(directory.resolve(name)))
                                .collect(Collectors.joining("\n")))
                .filter(pem -> !pem.isEmpty());
    }

    /** Its first line, which must not be empty, with a warning if other lines have text. */
    static Secret secret(Path file) {
        List<String> lines = text(file).lines().toList();
        if (lines.isEmpty() || lines.get(0).isEmpty()) {
            throw new IllegalArgumentException(
                    "the first line of "
                            + file
                            + " is empty: put the password or token on the first line");
        }
        return new Secret(
                lines.get(0),
                lines.stream().skip(1).allMatch(String::isBlank)
                        ? Optional.empty()
                        : Optional.of(
                                file
                                        + " has more than one line, but only the first is used: remove the other lines"));
    }

    /** A password or token, with a warning about the file that it was read from. */
    record Secret(String text, Optional<String> warning) {
        @Override
        public String toString() {
            return "(secret)";
        }
    }
}
