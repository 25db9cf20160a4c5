package io.mlog.cli.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * A new ZIP file that only its owner can read. It is deleted unless it is finished. Guarded by its
 * monitor.
 */
final class BundleFile implements AutoCloseable {
    private final Path path;
    private final OutputStream file;
    private final ZipOutputStream zip;
    private boolean finished;

    BundleFile(Path path) throws IOException {
        this.path = path;
        try {
            file =
                    Channels.newOutputStream(
                            Files.newByteChannel(
                                    path,
                                    Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                                    PosixFilePermissions.asFileAttribute(
                                            PosixFilePermissions.fromString("rw-------"))));
        } catch (FileAlreadyExistsException e) {
            throw new IOException(
                    "'%s' already exists: choose another file name".formatted(path), e);
        } catch (NoSuchFileException e) {
            throw new IOException(
                    "the directory of '%s' does not exist: create it first".formatted(path), e);
        }
        zip = new ZipOutputStream(new BufferedOutputStream(file));
    }

    void add(String name, String text) throws IOException {
        add(name, new ByteArrayInputStream(text.getBytes(UTF_8)));
    }

    synchronized void add(String name, InputStream content) throws IOException {
        zip.putNextEntry(new ZipEntry("mlog-support/" + name));
        content.transferTo(zip);
        zip.closeEntry();
    }

    synchronized void finish() throws IOException {
        zip.close();
        finished = true;
    }

    @Override
    public synchronized void close() {
        try (file) {
            if (!finished) {
                Files.deleteIfExists(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
