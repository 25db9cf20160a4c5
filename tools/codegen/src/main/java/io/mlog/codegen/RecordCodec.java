package io.mlog.codegen;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import javax.lang.model.element.Element;
import javax.lang.model.element.TypeElement;

/**
 * Generates the reader and the writer of one record.
 *
 * @param isMessage whether the record's fields share their JSON object with {@code id} and {@code
 *     type}, in which case the caller opens and closes the object
 */
record RecordCodec(TypeElement type, boolean isMessage) {
    /** The generated class that contains the methods. */
    String className() {
        Element top = type;
        while (top.getEnclosingElement() instanceof TypeElement outer) {
            top = outer;
        }
        return top.getSimpleName() + "Json";
    }

    /** An expression that calls the reader. */
    String read() {
        return "%s.read%s(in)".formatted(className(), type.getSimpleName());
    }

    /** An expression that calls the writer. */
    String write(String value) {
        return "%s.write%s(out, %s)".formatted(className(), type.getSimpleName(), value);
    }

    String methods(Values values) {
        List<Field> fields =
                type.getRecordComponents().stream().map(each -> new Field(each, values)).toList();
        String reader =
                """
                %s%sfor (String $name = in.nextField(); $name != null; $name = in.nextField()) {
                    switch ($name) {
                %s        default -> in.skip();
                    }
                }
                return new %s(%s);
                """
                        .formatted(
                                isMessage ? "" : "in.object();\n",
                                join(fields, Field::variable, ""),
                                join(fields, Field::readCase, "").indent(8),
                                Values.name(type.asType()),
                                join(fields, Field::argument, ", "));
        String writer = join(fields, Field::write, "");
        if (!isMessage) {
            writer = "out.beginObject();\n" + writer + "out.endObject();\n";
        }
        return """

        static %s read%s(JsonReader in) throws IOException {
        %s}

        static void write%2$s(JsonWriter out, %1$s value) throws IOException {
        %4$s}
        """
                .formatted(
                        Values.name(type.asType()),
                        type.getSimpleName(),
                        reader.indent(4),
                        writer.indent(4));
    }

    private static String join(List<Field> fields, Function<Field, String> code, String between) {
        return fields.stream().map(code).collect(Collectors.joining(between));
    }
}
