package io.mlog.embedded.pack;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** The folders and jars of a class path, as Java 25 reads them. One thread. */
final class ClassPath implements Closeable {
    private static final Runtime.Version OLDEST = Runtime.Version.parse("25");

    /** A folder or a jar. */
    interface Place extends Closeable {
        /** Its file's name. */
        String name();

        /** The files in it, by paths with slashes. */
        Set<String> names();

        byte[] read(String name) throws IOException;
    }

    private final List<Place> places;
    private final Map<String, Place> firstWith = new HashMap<>();

    private ClassPath(List<Place> places) {
        this.places = places;
        for (Place place : places) {
            place.names().forEach(name -> firstWith.putIfAbsent(name, place));
        }
    }

    static ClassPath open(List<Path> paths) throws IOException {
        List<Place> places = new ArrayList<>();
        for (Path path : paths) {
            if (Files.exists(path)) {
                places.add(Files.isDirectory(path) ? Folder.of(path) : Jar.of(path.toFile()));
            }
        }
        return new ClassPath(places);
    }

    /** A text that differs when a file of the class path has changed. */
    static String fingerprint(List<Path> paths) throws IOException {
        StringBuilder all = new StringBuilder();
        for (Path path : paths) {
            if (Files.exists(path)) {
                try (Stream<Path> files = Files.walk(path)) {
                    for (Path file : files.sorted().toList()) {
                        all.append(file).append(' ').append(Files.getLastModifiedTime(file));
                        all.append(' ').append(Files.size(file)).append('\n');
                    }
                }
            }
        }
        return all.toString();
    }

    List<Place> places() {
        return places;
    }

    /** The file of that name that a class loader would find. */
    Optional<byte[]> read(String name) throws IOException {
        Place place = firstWith.get(name);
        return place == null ? Optional.empty() : Optional.of(place.read(name));
    }

    /** The files of that name in every place. */
    List<byte[]> readAll(String name) throws IOException {
        List<byte[]> found = new ArrayList<>();
        for (Place place : places) {
            if (place.names().contains(name)) {
                found.add(place.read(name));
            }
        }
        return found;
    }

    @Override
    public void close() throws IOException {
        for (Place place : places) {
            place.close();
        }
    }

    private record Folder(Path root, Set<String> names) implements Place {
        static Folder of(Path root) throws IOException {
            try (Stream<Path> files = Files.walk(root)) {
                return new Folder(
                        root,
                        files.filter(Files::isRegularFile)
                                .map(file -> root.relativize(file).toString())
                                .map(name -> name.replace(File.separatorChar, '/'))
                                .collect(Collectors.toSet()));
            }
        }

        @Override
        public String name() {
            return root.getFileName().toString();
        }

        @Override
        public byte[] read(String name) throws IOException {
            return Files.readAllBytes(root.resolve(name));
        }

        @Override
        public void close() {}
    }

    private record Jar(JarFile file, Set<String> names) implements Place {
        static Jar of(File path) throws IOException {
            JarFile file = new JarFile(path, false, ZipFile.OPEN_READ, OLDEST);
            return new Jar(
                    file,
                    file.versionedStream()
                            .filter(entry -> !entry.isDirectory())
                            .map(ZipEntry::getName)
                            .collect(Collectors.toSet()));
        }

        @Override
        public String name() {
            return Path.of(file.getName()).getFileName().toString();
        }

        @Override
        public byte[] read(String name) throws IOException {
            try (InputStream in = file.getInputStream(file.getJarEntry(name))) {
                return in.readAllBytes();
            }
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
