package io.mlog.cli.security;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.Map;

/** Files for their owner alone. They are collected first, so that a refusal leaves none behind. */
final class PrivateFiles {
    private final Map<Path, byte[]> contents = new LinkedHashMap<>();

    void add(Path file, String text) {
        add(file, text.getBytes(StandardCharsets.UTF_8));
    }

    void add(Path file, byte[] bytes) {
        contents.put(file, bytes);
    }

    boolean contains(Path file) {
        return contents.containsKey(file);
    }

    /** Writes all, or none when one of them is there. */
    void create() throws IOException {
        for (Path file : contents.keySet()) {
            requireAbsent(file);
        }
        for (Map.Entry<Path, byte[]> file : contents.entrySet()) {
            Files.createDirectories(file.getKey().getParent(), mode("rwx------"));
            fill(Files.createFile(file.getKey(), mode("rw-------")), file.getValue());
        }
    }

    /** Replaces each in one step, and leaves it to the user whose broker reads it. */
    void replace() throws IOException {
        for (Map.Entry<Path, byte[]> entry : contents.entrySet()) {
            Path file = entry.getKey();
            Path next = Files.createTempFile(file.getParent(), ".next", "", mode("rw-------"));
            try {
                fill(next, entry.getValue());
                if (Files.exists(file)) {
                    Files.setOwner(next, Files.getOwner(file));
                }
                Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(next);
            }
        }
    }

    static void requireAbsent(Path file) throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(
                    file
                            + " already exists and is not overwritten: choose another name, or see mlog security --help for how to add brokers and clients or renew certificates");
        }
    }

    private static void fill(Path file, byte[] bytes) throws IOException {
        Files.write(file, bytes, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
    }

    private static FileAttribute<?> mode(String permissions) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
    }
}
