package io.mlog.codegen;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import javax.lang.model.element.AnnotationMirror;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;
import javax.lang.model.util.Elements;

/**
 * Translates the annotations {@code Sent} and {@code Requires} of one request into Java code. In
 * that code, {@code request} is the request and {@code access} is its sender's {@code AccessCheck}.
 */
final class DeclaredRequest {
    private static final String MODEL = "io.mlog.model.";

    private final TypeElement record;
    private final Elements elements;
    private final AnnotationMirror sent;
    private final List<AnnotationMirror> permissions;

    DeclaredRequest(TypeElement record, Elements elements) {
        this.record = record;
        this.elements = elements;
        this.permissions = annotations("Requires.");
        this.sent =
                annotations("Sent").stream()
                        .findFirst()
                        .orElseThrow(() -> invalid("needs @Sent, with its destination and impact"));
    }

    /** The {@code type} field. */
    String name() {
        return MessageTable.name(record);
    }

    /** An expression for the {@code RequestType}. */
    String type() {
        return "new RequestType(name, %s.class, %s.class, Destination.%s, Impact.%s, Sender.%s)"
                .formatted(
                        Values.name(record.asType()),
                        Values.name(Values.argument(record.getInterfaces().getFirst())),
                        value(sent, "to"),
                        value(sent, "impact"),
                        value(sent, "by"));
    }

    /** The statements of the access check; empty if the record has a hand-written check. */
    Optional<String> check() {
        boolean handWritten =
                ElementFilter.methodsIn(record.getEnclosedElements()).stream()
                        .filter(method -> method.getSimpleName().contentEquals("authorize"))
                        .anyMatch(method -> method.getAnnotation(Override.class) != null);
        if (handWritten != permissions.isEmpty()) {
            throw invalid("needs either @Requires annotations or an @Override of authorize");
        }
        return handWritten
                ? Optional.empty()
                : Optional.of(permissions.stream().map(this::check).collect(Collectors.joining()));
    }

    /** An expression for the optional partition, if the request is sent to its leader. */
    Optional<String> partition() {
        if (!value(sent, "to").equals("LEADER")) {
            return Optional.empty();
        }
        String of = "Optional.of(new %sTopicPartition(%s.topic(), %2$s.partition()%s))";
        return Optional.of(
                Values.rawName(component(record, "partition")).equals("OptionalInt")
                        ? "%s.partition().isEmpty() ? Optional.empty() : %s"
                                .formatted(cast(), of.formatted(MODEL, cast(), ".getAsInt()"))
                        : of.formatted(MODEL, cast(), ""));
    }

    /** An expression for the optional group, if the request is sent to its coordinator. */
    Optional<String> group() {
        if (!value(sent, "to").equals("COORDINATOR")) {
            return Optional.empty();
        }
        AnnotationMirror group =
                annotations("Requires.Group").stream()
                        .findFirst()
                        .orElseThrow(() -> invalid("needs @Requires.Group to find a coordinator"));
        return Optional.of("Optional.of(%s.%s())".formatted(cast(), value(group, "field")));
    }

    private String check(AnnotationMirror permission) {
        String operation = MODEL + "Operation." + value(permission, "value");
        String require = "access.require(" + operation + ", " + MODEL + "ResourceType.";
        return switch (Values.name(permission.getAnnotationType())) {
            case "Requires.Nothing" -> "";
            case "Requires.Cluster" -> "access.requireCluster(%s);\n".formatted(operation);
            case "Requires.ClusterOrTopic" ->
                    forEachName(permission, "access.requireClusterOrTopic(" + operation);
            case "Requires.Topic" -> forEachName(permission, require + "TOPIC");
            case "Requires.Group" -> forEachName(permission, require + "GROUP");
            case "Requires.TransactionalId" ->
                    forEachName(permission, require + "TRANSACTIONAL_ID");
            default -> throw invalid("has the unknown permission " + permission);
        };
    }

    /** Completes a call with each name in the permission's field as its last argument. */
    private String forEachName(AnnotationMirror permission, String call) {
        List<String> path = List.of(value(permission, "field").split("\\.", -1));
        return descend(cast(), record.asType(), path, name -> call + ", " + name + ");\n");
    }

    private String descend(
            String value, TypeMirror type, List<String> path, UnaryOperator<String> statement) {
        String kind = Values.rawName(type);
        if (kind.equals("List")) {
            String each = "each" + path.size();
            String body = descend(each, Values.argument(type), path, statement);
            return "for (var %s : %s) {\n%s}\n".formatted(each, value, body.indent(4));
        }
        if (kind.equals("Optional")) {
            String body = descend(value + ".get()", Values.argument(type), path, statement);
            return "if (%s.isPresent()) {\n%s}\n".formatted(value, body.indent(4));
        }
        if (path.isEmpty()) {
            return statement.apply(value);
        }
        return descend(
                value + "." + path.getFirst() + "()",
                component(Values.element(type), path.getFirst()),
                path.subList(1, path.size()),
                statement);
    }

    private TypeMirror component(TypeElement owner, String name) {
        return owner.getRecordComponents().stream()
                .filter(component -> component.getSimpleName().contentEquals(name))
                .findFirst()
                .orElseThrow(() -> invalid("refers to the missing field '" + name + "'"))
                .asType();
    }

    private String cast() {
        return "((%s) request)".formatted(Values.name(record.asType()));
    }

    private List<AnnotationMirror> annotations(String prefix) {
        return record.getAnnotationMirrors().stream()
                .filter(each -> Values.name(each.getAnnotationType()).startsWith(prefix))
                .map(AnnotationMirror.class::cast)
                .toList();
    }

    /** Returns a string, or the name of an enum constant. */
    private String value(AnnotationMirror annotation, String attribute) {
        return elements.getElementValuesWithDefaults(annotation).entrySet().stream()
                .filter(entry -> entry.getKey().getSimpleName().contentEquals(attribute))
                .map(entry -> entry.getValue().getValue().toString())
                .findFirst()
                .orElseThrow(() -> invalid("lacks '" + attribute + "' in " + annotation));
    }

    private InvalidDeclaration invalid(String problem) {
        return new InvalidDeclaration(record, "the request " + name() + " " + problem);
    }
}
