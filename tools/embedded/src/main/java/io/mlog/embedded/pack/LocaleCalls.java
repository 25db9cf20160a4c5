package io.mlog.embedded.pack;

import static java.lang.constant.ConstantDescs.CD_String;

import io.mlog.embedded.FixedLocale;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodBuilder;
import java.lang.classfile.MethodElement;
import java.lang.classfile.constantpool.LoadableConstantEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.constantpool.MethodRefEntry;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandleInfo;
import java.util.Set;

/** Redirects calls and method references that use the default locale to {@link FixedLocale}. */
final class LocaleCalls {
    private static final ClassDesc FIXED = ClassDesc.of(FixedLocale.class.getName());

    private static final Set<String> STATIC_METHODS =
            Set.of(
                    "java/util/Locale.getDefault()Ljava/util/Locale;",
                    "java/lang/String.format(Ljava/lang/String;[Ljava/lang/Object;)Ljava/lang/String;");

    private static final Set<String> INSTANCE_METHODS =
            Set.of(
                    "java/lang/String.formatted([Ljava/lang/Object;)Ljava/lang/String;",
                    "java/lang/String.toLowerCase()Ljava/lang/String;",
                    "java/lang/String.toUpperCase()Ljava/lang/String;");

    /** Generating stack maps would need the whole class hierarchy, so they are copied instead. */
    private static final ClassFile FILES = ClassFile.of(ClassFile.StackMapsOption.DROP_STACK_MAPS);

    private LocaleCalls() {}

    /** The class with its calls redirected. */
    static byte[] rewritten(byte[] bytes) {
        var type = FILES.parse(bytes);
        for (var constant : type.constantPool()) {
            if (constant instanceof MethodRefEntry method && usesDefaultLocale(method)) {
                return FILES.transformClass(
                        type, ClassTransform.transformingMethods(LocaleCalls::rewriteMethod));
            }
        }
        return bytes;
    }

    private static void rewriteMethod(MethodBuilder method, MethodElement element) {
        if (element instanceof CodeModel original) {
            method.withCode(code -> {
                original.forEach(instruction -> rewriteInstruction(code, instruction));
                original.findAttribute(Attributes.stackMapTable()).ifPresent(code::with);
            });
        } else {
            method.with(element);
        }
    }

    private static void rewriteInstruction(CodeBuilder code, CodeElement element) {
        switch (element) {
            case InvokeInstruction call when usesDefaultLocale(call.method()) ->
                    code.invokestatic(replacement(code, call.method()));
            case InvokeDynamicInstruction call -> {
                var pool = code.constantPool();
                var bootstrap = call.invokedynamic().bootstrap();
                var arguments =
                        bootstrap.arguments().stream().map(each -> redirected(code, each)).toList();
                code.invokedynamic(
                        pool.invokeDynamicEntry(
                                pool.bsmEntry(bootstrap.bootstrapMethod(), arguments),
                                call.invokedynamic().nameAndType()));
            }
            default -> code.with(element);
        }
    }

    private static LoadableConstantEntry redirected(
            CodeBuilder code, LoadableConstantEntry argument) {
        return argument instanceof MethodHandleEntry handle && usesDefaultLocale(handle.reference())
                ? code.constantPool()
                        .methodHandleEntry(
                                MethodHandleInfo.REF_invokeStatic,
                                replacement(code, handle.reference()))
                : argument;
    }

    private static MethodRefEntry replacement(CodeBuilder code, MemberRefEntry method) {
        MethodTypeDesc type = MethodTypeDesc.ofDescriptor(method.type().stringValue());
        if (INSTANCE_METHODS.contains(signature(method))) {
            type = type.insertParameterTypes(0, CD_String);
        }
        return code.constantPool().methodRefEntry(FIXED, method.name().stringValue(), type);
    }

    private static boolean usesDefaultLocale(MemberRefEntry method) {
        String signature = signature(method);
        return STATIC_METHODS.contains(signature) || INSTANCE_METHODS.contains(signature);
    }

    private static String signature(MemberRefEntry method) {
        return method.owner().asInternalName() + "." + method.name() + method.type();
    }
}
