package io.mlog.console.registry;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A schema, with the field names of the REST API.
 *
 * @param schemaType AVRO, PROTOBUF or JSON
 * @param schema the text
 */
public record Schema(String schemaType, List<Reference> references, String schema) {
    public Schema {
        references = List.copyOf(references);
    }

    /** The type that the extension of a file name stands for. */
    public static Optional<String> typeOfFile(String path) {
        return switch (path.substring(Math.max(0, path.lastIndexOf('.')))
                .toLowerCase(Locale.ROOT)) {
            case ".avsc" -> Optional.of("AVRO");
            case ".proto" -> Optional.of("PROTOBUF");
            case ".json", ".jsonschema" -> Optional.of("JSON");
            default -> Optional.empty();
        };
    }

    /** The version of another subject that a schema uses under {@code name}. */
    public record Reference(String name, String subject, int version) {
        private static final Pattern FORM = Pattern.compile("([^=]+)=(.+):([1-9][0-9]{0,8})");

        /**
         * Reads the form of {@link #toString}. The name and the subject may contain colons.
         *
         * @throws IllegalArgumentException if the text has another form
         */
        public static Reference parse(String text) {
            Matcher parts = FORM.matcher(text);
            if (!parts.matches()) {
                throw new IllegalArgumentException(
                        "'%s' is not NAME=SUBJECT:VERSION with a version number, such as address.proto=address:1"
                                .formatted(text));
            }
            return new Reference(parts.group(1), parts.group(2), Integer.parseInt(parts.group(3)));
        }

        /** As the option {@code --reference} takes it. */
        @Override
        public String toString() {
            return name + "=" + subject + ":" + version;
        }
    }

    /** The differences of the text and of the references from an older schema. */
    public List<LineDiff.Hunk> changesSince(Schema older) {
        return LineDiff.between(older.lines(), lines());
    }

    private List<String> lines() {
        List<String> lines = new ArrayList<>(schema.lines().toList());
        references.forEach(reference -> lines.add("reference " + reference));
        return lines;
    }
}
