package io.mlog.embedded.pack;

import io.mlog.embedded.EmbeddedCluster;
import io.mlog.embedded.EmbeddedSecurity;
import io.mlog.embedded.FixedLocale;
import io.mlog.embedded.QuietLogging;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Writes what an {@link EmbeddedCluster} needs of this program's own class path into a folder:
 * {@code PackBroker FOLDER STAMP}, both in the module that is built. Classes get the ending {@code
 * .classdata}, so that those who scan the tests' class path pass them by. Does nothing when the
 * class path is still the one that the file STAMP tells of.
 */
public final class PackBroker {
    /** Binaries of libraries; of the systems that they are for, the common ones are kept. */
    private static final Pattern NATIVE = Pattern.compile(".*\\.(so|dll|dylib|jnilib|a)");

    private static final Pattern KEPT_NATIVE =
            Pattern.compile(
                    "(?i)(.*/)?(linux|darwin|mac|win|windows)/(amd64|x86_64|aarch64|arm64)/.*");

    /** What is for readers of a jar and its tools, not for its classes. */
    private static final Pattern NOT_PACKED =
            Pattern.compile(
                    "META-INF/(MANIFEST\\.MF|INDEX\\.LIST|.*\\.(SF|RSA|DSA)|(maven|native-image|proguard|services|versions)/.*)"
                            + "|module-info\\.class|.*/(README|fuzzer/.*)|.*\\.(class|proto|html|json|md)");

    private static final String LOGGING = "META-INF/services/org.slf4j.spi.SLF4JServiceProvider";

    private final ClassPath classPath;
    private final Path folder;

    private PackBroker(ClassPath classPath, Path folder) {
        this.classPath = classPath;
        this.folder = folder;
    }

    /** Packs the broker, unless the packed classes are current. */
    public static void main(String[] arguments) throws IOException {
        Path folder = Path.of(arguments[0]);
        Path stamp = Path.of(arguments[1]);
        Path ownModule = stamp.getParent();
        List<Path> places =
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                        .map(Path::of)
                        .filter(place -> !place.startsWith(ownModule))
                        .toList();
        String packed = ClassPath.fingerprint(places);
        if (Files.exists(folder) && Files.exists(stamp) && Files.readString(stamp).equals(packed)) {
            return;
        }
        Files.deleteIfExists(stamp);
        remove(folder);
        try (ClassPath classPath = ClassPath.open(places)) {
            new PackBroker(classPath, folder).pack();
        }
        Files.writeString(stamp, packed);
    }

    private static void remove(Path folder) throws IOException {
        if (Files.exists(folder)) {
            try (Stream<Path> old = Files.walk(folder)) {
                for (Path path : old.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
    }

    private void pack() throws IOException {
        Reachable reachable =
                Reachable.from(
                        classPath,
                        EmbeddedCluster.class.getName(),
                        EmbeddedSecurity.class.getName(),
                        QuietLogging.class.getName(),
                        FixedLocale.class.getName());
        for (Map.Entry<String, byte[]> type : reachable.classes().entrySet()) {
            write(type.getKey() + ".classdata", LocaleCalls.rewritten(type.getValue()));
        }
        for (Map.Entry<String, String> service : reachable.services().entrySet()) {
            write(service.getKey(), service.getValue().getBytes(StandardCharsets.UTF_8));
        }
        write(LOGGING, QuietLogging.class.getName().getBytes(StandardCharsets.UTF_8));
        packOtherFiles(reachable.classes().keySet());
    }

    /** The other files of every place that a class was taken from. */
    private void packOtherFiles(Set<String> classes) throws IOException {
        for (ClassPath.Place place : classPath.places()) {
            if (place.names().stream().anyMatch(name -> classes.contains(withoutEnding(name)))) {
                for (String name : place.names()) {
                    if (isPacked(name)) {
                        write(named(place, name), place.read(name));
                    }
                }
            }
        }
    }

    private static String withoutEnding(String name) {
        return name.endsWith(".class") ? name.substring(0, name.length() - 6) : "";
    }

    private static boolean isPacked(String name) {
        return !NOT_PACKED.matcher(name).matches()
                && (!NATIVE.matcher(name).matches() || KEPT_NATIVE.matcher(name).matches());
    }

    /** Licences have the same name in every jar. */
    private static String named(ClassPath.Place place, String name) {
        return name.matches("(META-INF/)?[^/]*(LICENSE|NOTICE|COPYING)[^/]*")
                ? "licenses/" + place.name() + "/" + name.replace("META-INF/", "")
                : name;
    }

    private void write(String name, byte[] content) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.write(file, content);
    }
}
