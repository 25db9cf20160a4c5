package io.mlog.embedded.pack;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * What the JDK offered as of Java 17, from the file by which javac knows older releases. Names have
 * slashes. One thread.
 */
final class Java17Api implements Closeable {
    /** In {@code ct.sym} a release is a digit in base 36, and a folder has those that share it. */
    private static final char RELEASE = Character.toUpperCase(Character.forDigit(17, 36));

    private final ZipFile signatures;
    private final Map<String, ZipEntry> entries = new HashMap<>();
    private final Map<String, Type> types = new HashMap<>();

    /**
     * A type of the JDK.
     *
     * @param above its superclass and interfaces
     * @param members name and descriptor of each
     */
    private record Type(List<String> above, Set<String> members) {}

    private Java17Api(ZipFile signatures) {
        this.signatures = signatures;
        for (ZipEntry entry : Collections.list(signatures.entries())) {
            String[] parts = entry.getName().split("/", 3);
            if (parts.length == 3 && parts[0].indexOf(RELEASE) >= 0) {
                entries.put(parts[2].replace(".sig", ""), entry);
            }
        }
    }

    static Java17Api ofThisJdk() throws IOException {
        return new Java17Api(
                new ZipFile(Path.of(System.getProperty("java.home"), "lib", "ct.sym").toFile()));
    }

    /** Whether a type is of the JDK, of whichever release. */
    static boolean isOfJdk(String type) {
        return type.matches("(java|javax|jdk|sun)/.*");
    }

    boolean has(String type) {
        return entries.containsKey(type);
    }

    /** Whether a type has that field or method, itself or from above. */
    boolean has(String type, String name, String descriptor) {
        return withAllAbove(type).stream()
                .anyMatch(each -> type(each).members().contains(name + descriptor));
    }

    /** The type, and after it everything that it extends and implements. */
    List<String> withAllAbove(String type) {
        List<String> all = new ArrayList<>(List.of(type));
        for (int i = 0; i < all.size(); i++) {
            for (String above : type(all.get(i)).above()) {
                if (!all.contains(above)) {
                    all.add(above);
                }
            }
        }
        return all;
    }

    private Type type(String name) {
        Type known = types.get(name);
        if (known == null) {
            known = read(name);
            types.put(name, known);
        }
        return known;
    }

    private Type read(String name) {
        ZipEntry entry = entries.get(name);
        List<String> above = new ArrayList<>();
        Set<String> members = new HashSet<>();
        if (entry != null) {
            try (InputStream in = signatures.getInputStream(entry)) {
                new ClassReader(in.readAllBytes()).accept(new Members(above, members), 0);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            if (!above.contains("java/lang/Object")) {
                above.add("java/lang/Object");
            }
        }
        return new Type(above, members);
    }

    private static final class Members extends ClassVisitor {
        private final List<String> above;
        private final Set<String> members;

        Members(List<String> above, Set<String> members) {
            super(Opcodes.ASM9);
            this.above = above;
            this.members = members;
        }

        @Override
        public void visit(
                int version,
                int access,
                String name,
                @Nullable String signature,
                @Nullable String superName,
                String @Nullable [] interfaces) {
            if (superName != null) {
                above.add(superName);
            }
            if (interfaces != null) {
                above.addAll(List.of(interfaces));
            }
        }

        @Override
        public @Nullable FieldVisitor visitField(
                int access,
                String name,
                String descriptor,
                @Nullable String signature,
                @Nullable Object value) {
            members.add(name + descriptor);
            return null;
        }

        @Override
        public @Nullable MethodVisitor visitMethod(
                int access,
                String name,
                String descriptor,
                @Nullable String signature,
                String @Nullable [] exceptions) {
            members.add(name + descriptor);
            return null;
        }
    }

    @Override
    public void close() throws IOException {
        signatures.close();
    }
}
