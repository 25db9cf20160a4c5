package io.mlog.codegen;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.lang.model.element.TypeElement;

/**
 * Generates the methods that select a message's reader and writer by its {@code type} field.
 * Requests and responses have separate methods, because HotSpot compiles no method of more than
 * 8,000 bytes.
 */
final class MessageTable {
    private final Values values;
    private final StringBuilder methods = new StringBuilder();

    MessageTable(Values values) {
        this.values = values;
    }

    /**
     * Adds all requests or all responses. A message with its own reader also has its own writer.
     *
     * @param kind {@code Request} or {@code Response}
     */
    void add(String kind, List<TypeElement> messages) {
        boolean isRequest = kind.equals("Request");
        StringBuilder readers = new StringBuilder();
        StringBuilder writers = new StringBuilder();
        for (TypeElement message : messages) {
            String label = "case \"%s%s\" -> ".formatted(name(message), isRequest ? "" : kind);
            Optional<String> handWritten = values.handWrittenRead(message.asType());
            if (handWritten.isPresent()) {
                readers.append(label + handWritten.get() + ";\n");
            } else {
                RecordCodec codec = values.codecOf(message, true);
                String cast = "(" + Values.name(message.asType()) + ") message";
                readers.append(label + codec.read() + ";\n");
                writers.append(label + codec.write(cast) + ";\n");
            }
        }
        methods.append(
                """

                /** Returns null if the type is unknown. */
                static Rpc%s%s read%1$s(String type, JsonReader in) throws IOException {
                    return switch (type) {
                %3$s        default -> null;
                    };
                }

                static void write%1$s(JsonWriter out, Message message) throws IOException {
                    switch (message.type()) {
                %4$s        default -> throw new IllegalStateException(message.type() + " has no writer");
                    }
                }
                """
                        .formatted(
                                kind,
                                isRequest ? "<?>" : "",
                                readers.toString().indent(8),
                                writers.toString().indent(8)));
    }

    /** The name of the class that contains a request and its response. */
    static String name(TypeElement message) {
        return Objects.requireNonNull(message.getEnclosingElement()).getSimpleName().toString();
    }

    String methods() {
        return methods.toString();
    }
}
