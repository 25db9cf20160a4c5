package io.mlog.codegen;

import javax.lang.model.element.TypeElement;
import javax.lang.model.type.TypeMirror;

/** Generates the methods that select a message's reader and writer by its {@code type} field. */
final class MessageTable {
    private final Values values;
    private final StringBuilder readers = new StringBuilder();
    private final StringBuilder writeCases = new StringBuilder();

    MessageTable(Values values) {
        this.values = values;
    }

    /**
     * Adds the messages that an interface permits. A message that is not nested in a class, such as
     * {@code ErrorResponse}, has no derived name and is left to hand-written code.
     *
     * @param kind {@code Request} or {@code Response}
     */
    void add(String kind, TypeElement sealed) {
        StringBuilder cases = new StringBuilder();
        for (TypeMirror permitted : sealed.getPermittedSubclasses()) {
            if (Values.element(permitted).getEnclosingElement() instanceof TypeElement outer) {
                String type = outer.getSimpleName() + (kind.equals("Request") ? "" : kind);
                cases.append("case \"%s\" -> %s;\n".formatted(type, add(type, permitted)));
            }
        }
        readers.append(
                """

                /** Returns null if the type is unknown. */
                static Rpc%s%s read%1$s(String type, JsonReader in) throws IOException {
                    return switch (type) {
                %s        default -> null;
                    };
                }
                """
                        .formatted(
                                kind,
                                sealed.getTypeParameters().isEmpty() ? "" : "<?>",
                                cases.toString().indent(8)));
    }

    /** Returns the call of the reader. A message with its own reader also has its own writer. */
    private String add(String type, TypeMirror message) {
        return values.handWrittenRead(message)
                .orElseGet(() -> {
                    RecordCodec codec = values.codecOf(Values.element(message), true);
                    String cast = "(" + Values.name(message) + ") message";
                    writeCases.append("case \"%s\" -> %s;\n".formatted(type, codec.write(cast)));
                    return codec.read();
                });
    }

    String methods() {
        return readers
                + """

                static void writeFields(JsonWriter out, Message message) throws IOException {
                    switch (message.type()) {
                %s        default -> throw new IllegalStateException(message.type() + " has no writer");
                    }
                }
                """
                        .formatted(writeCases.toString().indent(8));
    }
}
