package io.mlog.schemas.state;

import io.mlog.formats.Import;
import io.mlog.formats.Limits;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Collects what one schema references, directly or indirectly. One use. */
final class ReferenceWalk {
    /** More than the texts, metadata and rules of any references that are within the limits. */
    private static final int MAX_READ_BYTES = 6 * Limits.BYTES_WITH_REFERENCES;

    private final RegistryState state;
    private final TextCache texts;
    private final String type;

    /** The first version with a name counts; references that form a cycle end there too. */
    private final Set<String> names = new HashSet<>();

    private final List<Import> imports = new ArrayList<>();

    private long readBytes;

    ReferenceWalk(RegistryState state, TextCache texts, String type) {
        this.texts = texts;
        this.state = state;
        this.type = type;
    }

    /** Each import follows those that it references itself. */
    List<Import> importsOf(String context, SchemaText content) {
        for (SchemaText.Reference reference : content.references()) {
            if (names.add(reference.name())) {
                if (names.size() > Limits.REFERENCES) {
                    throw new RegistryException(
                            RegistryException.Code.TOO_LARGE,
                            "the schema has more than %d references, including indirect ones"
                                    .formatted(Limits.REFERENCES));
                }
                StoredSchema target = target(context, reference);
                readBytes += target.contentBytes();
                if (readBytes > MAX_READ_BYTES) {
                    throw new RegistryException(
                            RegistryException.Code.TOO_LARGE,
                            "the schema with its references exceeds the limit of %d bytes"
                                    .formatted(Limits.BYTES_WITH_REFERENCES));
                }
                SchemaText imported = texts.of(target);
                importsOf(target.context(), imported);
                imports.add(new Import(reference.name(), imported.text()));
            }
        }
        return imports;
    }

    private StoredSchema target(String context, SchemaText.Reference reference) {
        Version version =
                state.version(reference.subjectIn(context), reference.version()).orElse(null);
        if (version == null || !version.schema().type().equals(type)) {
            throw new RegistryException(
                    RegistryException.Code.INVALID_SCHEMA,
                    "invalid schema: the reference '%s' names version %d of subject '%s', which %s"
                            .formatted(
                                    reference.name(),
                                    reference.version(),
                                    reference.subject(),
                                    version == null ? "does not exist" : "is not of type " + type));
        }
        return version.schema();
    }
}
