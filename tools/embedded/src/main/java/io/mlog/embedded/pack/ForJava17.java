package io.mlog.embedded.pack;

import io.mlog.embedded.Java17;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;

/**
 * Rewrites classes that were compiled for a newer Java so that they run on 17: where they call what
 * the JDK lacked then, they call {@link Java17}, which takes the object as first argument. Collects
 * what that has no answer for. One thread.
 */
final class ForJava17 {
    private static final String OURS = Type.getInternalName(Java17.class);

    private static final Map<String, String> TYPES =
            Map.of(
                    "java/lang/MatchException", OURS + "$NoMatch",
                    "java/lang/Thread$Builder", OURS + "$ThreadBuilder",
                    "java/lang/Thread$Builder$OfPlatform", OURS + "$ThreadBuilder",
                    "java/lang/Thread$Builder$OfVirtual", OURS + "$ThreadBuilder",
                    "java/lang/foreign/Arena", OURS + "$Arena",
                    "java/lang/foreign/MemorySegment", OURS + "$Mapping",
                    "java/util/SequencedCollection", "java/util/Collection",
                    "java/util/SequencedMap", "java/util/Map");

    /** There on 17, but not fit for what newer classes ask of them: {@link Java17} says why. */
    private static final Set<String> UNFIT =
            Set.of("java/lang/AutoCloseable", "java/lang/runtime/SwitchBootstraps");

    /** These take whatever arguments a call has. */
    private static final Set<String> POLYMORPHIC =
            Set.of("java/lang/invoke/MethodHandle", "java/lang/invoke/VarHandle");

    private static final Remapper OLDER_TYPES =
            new Remapper(Opcodes.ASM9) {
                @Override
                public String map(String name) {
                    return TYPES.getOrDefault(name, name);
                }
            };

    private final Java17Api api;
    private final Set<String> missing = new TreeSet<>();
    private final Set<String> replacements =
            Arrays.stream(Java17.class.getMethods())
                    .map(ForJava17::nameAndDescriptor)
                    .collect(Collectors.toSet());

    ForJava17(Java17Api api) {
        this.api = api;
    }

    static String nameAndDescriptor(Method method) {
        return method.getName() + Type.getMethodDescriptor(method);
    }

    /** The class for Java 17; the same bytes when it is for that or an older one already. */
    byte[] rewritten(byte[] type) {
        ClassReader reader = new ClassReader(type);
        if (reader.readUnsignedShort(6) <= Opcodes.V17) {
            return type;
        }
        ClassWriter out = new ClassWriter(0);
        reader.accept(new Lowered(new ClassRemapper(out, new Types(reader.getClassName()))), 0);
        return out.toByteArray();
    }

    /**
     * Ends the packing when something has no replacement.
     *
     * @throws IllegalStateException with all of it
     */
    void requireNothingMissing() {
        if (!missing.isEmpty()) {
            throw new IllegalStateException(
                    "mlog-test runs on Java 17, which lacks the following. Add it to %s, or use something older:%n  %s"
                            .formatted(
                                    Java17.class.getName(),
                                    String.join(System.lineSeparator() + "  ", missing)));
        }
    }

    /** What to call in place of a method; empty when Java 17 has it. */
    private Optional<Handle> replacement(String user, Handle called) {
        String owner = OLDER_TYPES.map(called.getOwner());
        if (!Java17Api.isOfJdk(owner)
                || user.startsWith(OURS)
                || POLYMORPHIC.contains(owner)
                || (!UNFIT.contains(owner)
                        && api.has(
                                owner,
                                called.getName(),
                                OLDER_TYPES.mapMethodDesc(called.getDesc())))) {
            return Optional.empty();
        }
        boolean isStatic = called.getTag() == Opcodes.H_INVOKESTATIC;
        for (String type : api.withAllAbove(owner)) {
            String descriptor =
                    isStatic ? called.getDesc() : "(L" + type + ";" + called.getDesc().substring(1);
            if (replacements.contains(called.getName() + OLDER_TYPES.mapMethodDesc(descriptor))) {
                return Optional.of(
                        new Handle(
                                Opcodes.H_INVOKESTATIC, OURS, called.getName(), descriptor, false));
            }
        }
        missing.add(called.getOwner() + "." + called.getName() + called.getDesc() + " in " + user);
        return Optional.empty();
    }

    /** Names of types, everywhere in a class. */
    private final class Types extends Remapper {
        private final String user;

        Types(String user) {
            super(Opcodes.ASM9);
            this.user = user;
        }

        @Override
        public String map(String name) {
            String type = OLDER_TYPES.map(name);
            if (Java17Api.isOfJdk(type) && !api.has(type)) {
                missing.add(type + " in " + user);
            }
            return type;
        }
    }

    private final class Lowered extends ClassVisitor {
        private String user = "";

        Lowered(ClassVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public void visit(
                int version,
                int access,
                String name,
                @Nullable String signature,
                @Nullable String superName,
                String @Nullable [] interfaces) {
            user = name;
            super.visit(Opcodes.V17, access, name, signature, superName, interfaces);
        }

        @Override
        public MethodVisitor visitMethod(
                int access,
                String name,
                String descriptor,
                @Nullable String signature,
                String @Nullable [] exceptions) {
            return new Calls(
                    user, super.visitMethod(access, name, descriptor, signature, exceptions));
        }
    }

    private final class Calls extends MethodVisitor {
        private final String user;

        Calls(String user, MethodVisitor next) {
            super(Opcodes.ASM9, next);
            this.user = user;
        }

        @Override
        public void visitMethodInsn(
                int opcode, String owner, String name, String descriptor, boolean isInterface) {
            int tag =
                    opcode == Opcodes.INVOKESTATIC
                            ? Opcodes.H_INVOKESTATIC
                            : Opcodes.H_INVOKEVIRTUAL;
            replacement(user, new Handle(tag, owner, name, descriptor, isInterface))
                    .ifPresentOrElse(
                            ours ->
                                    super.visitMethodInsn(
                                            Opcodes.INVOKESTATIC,
                                            OURS,
                                            name,
                                            ours.getDesc(),
                                            false),
                            () ->
                                    super.visitMethodInsn(
                                            opcode, owner, name, descriptor, isInterface));
        }

        /** Executors were not closeable; the verifier does not mind, as that is an interface. */
        @Override
        public void visitTypeInsn(int opcode, String type) {
            if (opcode != Opcodes.CHECKCAST || !type.equals("java/lang/AutoCloseable")) {
                super.visitTypeInsn(opcode, type);
            }
        }

        @Override
        public void visitInvokeDynamicInsn(
                String name, String descriptor, Handle bootstrap, Object... arguments) {
            Object[] replaced =
                    Arrays.stream(arguments)
                            .map(argument ->
                                    argument instanceof Handle handle
                                            ? replacement(user, handle).orElse(handle)
                                            : argument)
                            .toArray();
            super.visitInvokeDynamicInsn(
                    name, descriptor, replacement(user, bootstrap).orElse(bootstrap), replaced);
        }
    }
}
