package io.mlog.embedded.pack;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;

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
                            + "|io/netty/channel/epoll/.*|org/objectweb/asm/.*");

    /** The library for lz4 puts the names of its classes together while it runs. */
    private static final Pattern TAKEN_WHOLE = Pattern.compile("(net/jpountz/.*)\\.class");

    private static final Pattern NAME = Pattern.compile("[\\w$]+(\\.[\\w$]+)+");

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
        new ClassReader(type)
                .accept(
                        new ClassRemapper(new Strings(waiting), new Names(waiting)),
                        ClassReader.SKIP_DEBUG);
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

    /** Collects every type that a class names. */
    private static final class Names extends Remapper {
        private final Deque<String> waiting;

        Names(Deque<String> waiting) {
            super(Opcodes.ASM9);
            this.waiting = waiting;
        }

        @Override
        public String map(String name) {
            waiting.add(name);
            return name;
        }
    }

    /** Collects strings that may be the names of classes to load. */
    private static final class Strings extends ClassVisitor {
        private final Deque<String> waiting;

        Strings(Deque<String> waiting) {
            super(Opcodes.ASM9);
            this.waiting = waiting;
        }

        @Override
        public MethodVisitor visitMethod(
                int access,
                String name,
                String descriptor,
                @Nullable String signature,
                String @Nullable [] exceptions) {
            return new MethodVisitor(Opcodes.ASM9) {
                @Override
                public void visitLdcInsn(Object value) {
                    if (value instanceof String text && NAME.matcher(text).matches()) {
                        waiting.add(text.replace('.', '/'));
                    }
                }
            };
        }
    }
}
