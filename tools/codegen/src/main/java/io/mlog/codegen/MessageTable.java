package io.mlog.codegen;

import java.util.List;
import java.util.Objects;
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
     * Adds all requests or all responses.
     *
     * @param kind {@code Request} or {@code Response}
     */
    void add(String kind, List<TypeElement> messages) {
        boolean isRequest = kind.equals("Request");
        StringBuilder cases = new StringBuilder();
        for (TypeElement message : messages) {
            String type = name(message) + (isRequest ? "" : kind);
            cases.append("case \"%s\" -> %s;\n".formatted(type, add(type, message.asType())));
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
                        .formatted(kind, isRequest ? "<?>" : "", cases.toString().indent(8)));
    }

    /** The name of the class that contains a request and its response. */
    static String name(TypeElement message) {
        return Objects.requireNonNull(message.getEnclosingElement()).getSimpleName().toString();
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
