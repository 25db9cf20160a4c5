package io.mlog.codegen;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.lang.model.element.AnnotationMirror;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeKind;
import javax.lang.model.type.TypeMirror;

/**
 * Generates the expressions that read and write a value of a given type, and collects the records
 * whose codecs those expressions call. Generated code names its reader {@code in} and its writer
 * {@code out}.
 */
final class Values {
    private static final Set<String> NUMBERS = Set.of("short", "int", "long", "Long");
    private static final Pattern IMPORTED =
            Pattern.compile("^(java\\.lang|java\\.util|io\\.mlog\\.protocol)\\.(?=[A-Z])");

    /** The calls of the methods marked {@code @Codec}, by type. */
    private final Map<String, String> readers = new HashMap<>();

    private final Map<String, String> writers = new HashMap<>();
    private final List<RecordCodec> records = new ArrayList<>();

    Values(Collection<ExecutableElement> handWritten) {
        for (ExecutableElement method : handWritten) {
            boolean isWriter = method.getReturnType().getKind() == TypeKind.VOID;
            TypeMirror type =
                    isWriter ? method.getParameters().getLast().asType() : method.getReturnType();
            if ((isWriter ? writers : readers).put(name(type), call(method, isWriter)) != null) {
                throw new InvalidDeclaration(method, name(type) + " has more than one @Codec");
            }
        }
    }

    private static String call(ExecutableElement method, boolean isWriter) {
        if (!method.getModifiers().contains(Modifier.STATIC)) {
            return isWriter
                    ? "out." + method.getSimpleName() + "(%s)"
                    : "in." + method.getSimpleName() + "()";
        }
        String owner = name(Objects.requireNonNull(method.getEnclosingElement()).asType());
        return owner + "." + method.getSimpleName() + (isWriter ? "(out, %s)" : "(in)");
    }

    /** The records that need a generated codec, in the order in which they were found. */
    List<RecordCodec> records() {
        return records;
    }

    RecordCodec codecOf(TypeElement type, boolean isMessage) {
        RecordCodec codec = new RecordCodec(type, isMessage);
        if (!records.contains(codec)) {
            records.add(codec);
        }
        return codec;
    }

    Optional<String> handWrittenRead(TypeMirror type) {
        return Optional.ofNullable(readers.get(name(type)));
    }

    /** An expression that reads a value for the given record component. */
    String read(TypeMirror type, Element component) {
        if (NUMBERS.contains(name(type))) {
            return readNumber(name(type), component);
        }
        if (rawName(type).equals("List")) {
            return "in.list(() -> " + read(argument(type), component) + ")";
        }
        return handWrittenRead(type).orElseGet(() -> nested(type, component).read());
    }

    /** An expression that writes {@code value}. */
    String write(TypeMirror type, String value, Element component) {
        if (NUMBERS.contains(name(type))) {
            return "out.value(" + value + ")";
        }
        if (rawName(type).equals("List")) {
            return "out.list(%s, each -> %s)"
                    .formatted(value, write(argument(type), "each", component));
        }
        String handWritten = writers.get(name(type));
        return handWritten == null
                ? nested(type, component).write(value)
                : handWritten.formatted(value);
    }

    /** Without {@code @Between}, a long may have any value, and other numbers are at least 0. */
    static String readNumber(String type, Element component) {
        Optional<AnnotationMirror> between = Field.annotation(component, "Between");
        Optional<String> min = between.flatMap(found -> Field.attribute(found, "min"));
        Optional<String> max = between.flatMap(found -> Field.attribute(found, "max"));
        return switch (type) {
            case "short" ->
                    "(short) in.int32(%s, %s)"
                            .formatted(min.orElse("0"), max.orElse("Short.MAX_VALUE"));
            case "int" ->
                    "in.int32(%s, %s)".formatted(min.orElse("0"), max.orElse("Integer.MAX_VALUE"));
            default ->
                    between.isEmpty()
                            ? "in.int64()"
                            : "in.int64(%sL, %sL)"
                                    .formatted(
                                            min.orElse("0"),
                                            max.orElse(Long.toString(Long.MAX_VALUE)));
        };
    }

    private RecordCodec nested(TypeMirror type, Element component) {
        if (type.getKind() != TypeKind.DECLARED || element(type).getKind() != ElementKind.RECORD) {
            throw new InvalidDeclaration(
                    component,
                    name(type) + " has no JSON form: add a reader and a writer marked @Codec");
        }
        return codecOf(element(type), false);
    }

    /** The type as generated code names it, without annotations. */
    static String name(TypeMirror type) {
        if (type instanceof DeclaredType declared && !declared.getTypeArguments().isEmpty()) {
            return declared.getTypeArguments().stream()
                    .map(Values::name)
                    .collect(Collectors.joining(", ", rawName(type) + "<", ">"));
        }
        return rawName(type);
    }

    static String rawName(TypeMirror type) {
        return type instanceof DeclaredType
                ? IMPORTED.matcher(element(type).getQualifiedName()).replaceFirst("")
                : type.getKind().name().toLowerCase(Locale.ROOT);
    }

    /** The type inside a list or an optional. */
    static TypeMirror argument(TypeMirror type) {
        return ((DeclaredType) type).getTypeArguments().getFirst();
    }

    static TypeElement element(TypeMirror type) {
        return (TypeElement) ((DeclaredType) type).asElement();
    }
}
