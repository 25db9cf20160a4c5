package io.mlog.codegen;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.RecordComponentElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.TypeMirror;

/**
 * Describes messages in Markdown, from the declarations that the codecs are generated from. A
 * record that is nested in a message's class is described with that message, and a top-level record
 * by {@link #sharedObjects}. Not thread-safe.
 */
public final class MessageReference {
    private final Declarations declarations;
    private final Map<String, String> forms;
    private final List<TypeElement> shared = new ArrayList<>();

    private enum Detail {
        /** Descriptions, and the defaults and ranges that a sender needs. */
        REQUEST,
        RESPONSE,
        RESPONSE_TYPES
    }

    /**
     * Creates a reference without shared objects.
     *
     * @param forms for each record whose hand-written codec has other fields than the record, the
     *     name of a record that declares those fields
     */
    public MessageReference(Declarations declarations, Map<String, String> forms) {
        this.declarations = declarations;
        this.forms = Map.copyOf(forms);
    }

    /** Describes a request and its response, whose fields have descriptions only on demand. */
    public String message(String name, boolean describeResponse) {
        StringBuilder text = new StringBuilder("### " + name + "\n\n");
        text.append(declarations.summary(declarations.type(name))).append("\n\n");
        List<TypeElement> records = new ArrayList<>();
        int next = 0;
        for (String kind : List.of("Request", "Response")) {
            Detail ofResponse = describeResponse ? Detail.RESPONSE : Detail.RESPONSE_TYPES;
            Detail detail = kind.equals("Request") ? Detail.REQUEST : ofResponse;
            records.add(declarations.type(name + "." + kind));
            for (; next < records.size(); next++) {
                text.append(object(records.get(next), detail, records));
            }
        }
        return text.toString();
    }

    /** Describes the top-level records that the messages have used so far. */
    public String sharedObjects() {
        List<String> objects = new ArrayList<>();
        // Describing a record can add more records to the list.
        for (int i = 0; i < shared.size(); i++) {
            objects.add(object(shared.get(i), Detail.REQUEST, shared));
        }
        return String.join("", objects.stream().sorted().toList());
    }

    /** Describes a record, and adds the nested records that it uses to {@code found}. */
    private String object(TypeElement record, Detail detail, List<TypeElement> found) {
        String formName = forms.get(Values.name(record.asType()));
        TypeElement form = formName == null ? record : declarations.type(formName);
        List<String> fields = new ArrayList<>();
        boolean described = false;
        for (RecordComponentElement component : form.getRecordComponents()) {
            Field field = new Field(component, new Values(List.of()));
            String name = component.getSimpleName().toString();
            Optional<String> description =
                    declarations.param(form, name).filter(_ -> detail != Detail.RESPONSE_TYPES);
            described |= description.isPresent();
            fields.add(
                    "`%s` (%s%s%s)%s"
                            .formatted(
                                    name,
                                    type(component.asType(), found),
                                    detail == Detail.REQUEST ? range(component) : "",
                                    presence(field, detail),
                                    description
                                            .map(text -> ": " + inJsonTerms(text, field))
                                            .orElse("")));
        }
        String list =
                described
                        ? "\n\n- " + String.join("\n- ", fields)
                        : " " + String.join(", ", fields);
        return fields.isEmpty() ? "" : "**%s:**%s\n\n".formatted(record.getSimpleName(), list);
    }

    /** An empty optional in Java is an absent or null field in JSON. */
    private static String inJsonTerms(String text, Field field) {
        String word = field.has("NullIfEmpty") ? "null" : "absent";
        return field.isOptional() ? text.replaceAll("\\bempty\\b", word) : text;
    }

    private String type(TypeMirror type, List<TypeElement> found) {
        return switch (Values.rawName(type)) {
            case "boolean" -> "boolean";
            case "short", "Short" -> "int16";
            case "int", "OptionalInt" -> "int32";
            case "long", "Long", "OptionalLong" -> "int64";
            case "String", "io.mlog.model.TopicId", "io.mlog.model.HostPort" -> "string";
            case "Bytes" -> "bytes";
            case "Map" -> "map";
            case "ListOffsets.At" -> "string or int64";
            case "Optional" -> type(Values.argument(type), found);
            case "List" -> type(Values.argument(type), found) + "[]";
            default -> declared(Values.element(type), found);
        };
    }

    private String declared(TypeElement type, List<TypeElement> found) {
        if (type.getKind() == ElementKind.ENUM) {
            return "string";
        }
        if (type.getKind() != ElementKind.RECORD) {
            throw new InvalidDeclaration(
                    type, "add the JSON type of " + type + " to MessageReference");
        }
        List<TypeElement> home = type.getNestingKind().isNested() ? found : shared;
        if (!home.contains(type)) {
            home.add(type);
        }
        return type.getSimpleName().toString();
    }

    /** Omits a minimum of 0, which is the rule. */
    private static String range(RecordComponentElement component) {
        var between = Field.annotation(component, "Between");
        String min = between.flatMap(found -> Field.attribute(found, "min")).orElse("0");
        return between.flatMap(found -> Field.attribute(found, "max"))
                .map(max -> ", " + min + " to " + max)
                .orElse(min.equals("0") ? "" : ", at least " + min);
    }

    private String presence(Field field, Detail detail) {
        if (field.isOptional()) {
            return field.has("NullIfEmpty") ? ", nullable" : ", optional";
        }
        return field.defaultValue()
                .filter(_ -> detail == Detail.REQUEST || field.has("OmitDefault"))
                .map(expression -> ", default `" + json(expression) + "`")
                .orElse("");
    }

    private String json(String expression) {
        String[] parts = expression.split("\\.");
        return switch (expression) {
            case "List.of()" -> "[]";
            case "Map.of()", "RecordFilter.ALL" -> "{}";
            case "DataFormat.AUTO" -> "\"AUTO\"";
            default ->
                    parts.length == 1
                            ? expression
                            : Declarations.constant(declarations.type(parts[0]), parts[1])
                                    .orElseThrow(() ->
                                            new IllegalArgumentException(
                                                    expression + " is not a constant"));
        };
    }
}
