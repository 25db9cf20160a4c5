package io.mlog.embedded.pack;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The classes that a program may load: those that a loaded class names, also as a string, and the
 * providers of services that it names.
 *
 * @param classes by their names with slashes
 * @param services the files that name their providers, by path
 */
record Reachable(Map<String, byte[]> classes, Map<String, String> services) {
    /** The way into what a broker in memory and on Java's own sockets never uses. */
    private static final Pattern NEVER_LOADED =
            Pattern.compile(
                    "io/mlog/broker/life/NetworkClusterServices|io/mlog/storage/file/(Linux|Real).*"
                            + "|io/mlog/cluster/net/AesGcmSealing"
                            + "|io/netty/channel/epoll/.*");

    /** The library for lz4 puts the names of its classes together while it runs. */
    private static final Pattern TAKEN_WHOLE = Pattern.compile("(net/jpountz/.*)\\.class");

    private static final Pattern NAME = Pattern.compile("[\\w$]+(\\.[\\w$]+)+");

    /** A type in a descriptor or a generic signature. */
    private static final Pattern TYPE = Pattern.compile("L([\\w$]+(?:/[\\w$]+)+)[;<]");

    static Reachable from(ClassPath classPath, String... roots) throws IOException {
        Reachable found = new Reachable(new TreeMap<>(), new TreeMap<>());
        Deque<String> waiting = new ArrayDeque<>();
        for (String root : roots) {
            waiting.add(root.replace('.', '/'));
        }
        classPath.places().stream()
                .flatMap(place -> place.names().stream())
                .map(TAKEN_WHOLE::matcher)
                .filter(Matcher::matches)
                .forEach(file -> waiting.add(file.group(1)));
        while (!waiting.isEmpty()) {
            String name = waiting.poll();
            if (!found.classes.containsKey(name) && !NEVER_LOADED.matcher(name).matches()) {
                byte[] type = classPath.read(name + ".class").orElse(null);
                if (type != null) {
                    found.classes.put(name, type);
                    addNamed(type, waiting);
                    found.addProviders(name, classPath, waiting);
                }
            }
        }
        return found;
    }

    private static void addNamed(byte[] type, Deque<String> waiting) {
        for (PoolEntry constant : ClassFile.of().parse(type).constantPool()) {
            switch (constant) {
                case ClassEntry named -> waiting.add(named.asInternalName());
                case StringEntry text when NAME.matcher(text.stringValue()).matches() ->
                        waiting.add(text.stringValue().replace('.', '/'));
                case Utf8Entry text ->
                        TYPE.matcher(text).results().forEach(found -> waiting.add(found.group(1)));
                default -> {}
            }
        }
    }

    private void addProviders(String service, ClassPath classPath, Deque<String> waiting)
            throws IOException {
        String file = "META-INF/services/" + service.replace('/', '.');
        List<String> providers =
                classPath.readAll(file).stream()
                        .flatMap(text -> new String(text, StandardCharsets.UTF_8).lines())
                        .map(line -> line.replaceFirst("#.*", "").strip())
                        .filter(line -> !line.isEmpty())
                        .toList();
        if (!providers.isEmpty()) {
            services.put(file, providers.stream().collect(Collectors.joining("\n")));
            providers.forEach(provider -> waiting.add(provider.replace('.', '/')));
        }
    }
}
