package io.mlog.systemtests.house;

import io.mlog.systemtests.harness.Folders;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Finds the native code for Linux in a directory and its jars, by the ELF header. */
final class NativeLibraries {
    private static final int ELF_MAGIC = 0x7F454C46;
    private static final int MACHINE_AT = 18;
    private static final int HEADER_BYTES = 20;
    private static final Pattern X86_64 = Pattern.compile("x86[_-]64|amd64|x64");
    private static final Pattern ARM64 = Pattern.compile("aarch_?64|arm64");
    private static final Pattern OTHER_SYSTEM = Pattern.compile("(?i)bsd|sunos|android|musl");

    private final Map<String, Set<String>> architectures = new TreeMap<>();

    private NativeLibraries() {}

    /**
     * Returns which of "x86-64" and "arm64" each library exists for. The key is the library's path,
     * with ARCH instead of the architecture, provided that the header has that machine type.
     */
    static Map<String, Set<String>> in(Path directory) throws IOException {
        NativeLibraries found = new NativeLibraries();
        for (Path file : Folders.files(directory)) {
            String name = directory.relativize(file).toString();
            if (name.endsWith(".jar")) {
                found.inspectJar(name, file);
            } else {
                found.inspect(name, Files.newInputStream(file));
            }
        }
        return found.architectures;
    }

    private void inspectJar(String name, Path file) throws IOException {
        try (ZipFile jar = new ZipFile(file.toFile())) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                String path = name + "!" + entry.getName();
                if (path.matches(".*\\.(jar|zip|gz|xz|zst)")) {
                    throw new AssertionError(path + " is an archive that may contain native code");
                }
                if (!path.endsWith(".class")) {
                    inspect(path, jar.getInputStream(entry));
                }
            }
        }
    }

    private void inspect(String path, InputStream content) throws IOException {
        try (content) {
            ByteBuffer header = ByteBuffer.wrap(content.readNBytes(HEADER_BYTES));
            if (header.limit() == HEADER_BYTES
                    && header.getInt(0) == ELF_MAGIC
                    && !OTHER_SYSTEM.matcher(path).find()) {
                switch (Short.reverseBytes(header.getShort(MACHINE_AT))) {
                    case 62 -> add(X86_64.matcher(path).replaceAll("ARCH"), "x86-64");
                    case 183 -> add(ARM64.matcher(path).replaceAll("ARCH"), "arm64");
                    default -> {}
                }
            }
        }
    }

    private void add(String library, String architecture) {
        architectures.computeIfAbsent(library, _ -> new TreeSet<>()).add(architecture);
    }
}
