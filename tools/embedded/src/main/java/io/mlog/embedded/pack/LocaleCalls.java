package io.mlog.embedded.pack;

import io.mlog.embedded.FixedLocale;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Redirects calls and method references that use the default locale to {@link FixedLocale}. */
final class LocaleCalls extends MethodVisitor {
    private static final String FIXED = Type.getInternalName(FixedLocale.class);
    private static final Set<String> OWNERS = Set.of("java/lang/String", "java/util/Locale");
    private static final Set<String> REPLACEMENTS =
            Arrays.stream(FixedLocale.class.getDeclaredMethods())
                    .map(ForJava17::nameAndDescriptor)
                    .collect(Collectors.toSet());

    private LocaleCalls(MethodVisitor next) {
        super(Opcodes.ASM9, next);
    }

    /** The class with its calls redirected. */
    static byte[] rewritten(byte[] type) {
        ClassReader reader = new ClassReader(type);
        ClassWriter out = new ClassWriter(reader, 0);
        reader.accept(
                new ClassVisitor(Opcodes.ASM9, out) {
                    @Override
                    public MethodVisitor visitMethod(
                            int access,
                            String name,
                            String descriptor,
                            @Nullable String signature,
                            String @Nullable [] exceptions) {
                        return new LocaleCalls(
                                super.visitMethod(access, name, descriptor, signature, exceptions));
                    }
                },
                0);
        return out.toByteArray();
    }

    @Override
    public void visitMethodInsn(
            int opcode, String owner, String name, String descriptor, boolean isInterface) {
        int tag = opcode == Opcodes.INVOKESTATIC ? Opcodes.H_INVOKESTATIC : Opcodes.H_INVOKEVIRTUAL;
        Handle target = redirected(new Handle(tag, owner, name, descriptor, isInterface));
        super.visitMethodInsn(
                target.getTag() == Opcodes.H_INVOKESTATIC ? Opcodes.INVOKESTATIC : opcode,
                target.getOwner(),
                name,
                target.getDesc(),
                isInterface);
    }

    @Override
    public void visitInvokeDynamicInsn(
            String name, String descriptor, Handle bootstrap, Object... arguments) {
        Object[] replaced =
                Arrays.stream(arguments)
                        .map(each -> each instanceof Handle handle ? redirected(handle) : each)
                        .toArray();
        super.visitInvokeDynamicInsn(name, descriptor, bootstrap, replaced);
    }

    private static Handle redirected(Handle called) {
        if (!OWNERS.contains(called.getOwner())) {
            return called;
        }
        String descriptor =
                called.getTag() == Opcodes.H_INVOKESTATIC
                        ? called.getDesc()
                        : "(L" + called.getOwner() + ";" + called.getDesc().substring(1);
        return REPLACEMENTS.contains(called.getName() + descriptor)
                ? new Handle(Opcodes.H_INVOKESTATIC, FIXED, called.getName(), descriptor, false)
                : called;
    }
}
