package io.mlog.schemas.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.mlog.formats.Limits;
import io.mlog.formats.ParsedSchema;
import io.mlog.schemas.state.Fingerprint;
import io.mlog.schemas.state.RegistryException;
import io.mlog.schemas.state.RegistryException.Code;
import io.mlog.schemas.state.SchemaText;
import io.mlog.schemas.state.StoredSchema;
import io.mlog.schemas.state.Subject;
import io.mlog.schemas.state.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The schema in a request's body. It is parsed only if its text is not known as it is. One use. */
final class Candidate {
    private static final int MAX_EXTRA_CHARS = 64 << 10;

    /** After a migration, finding an equal schema in another subject is not worth a longer wait. */
    private static final long MAX_SEARCH_MS = 500;

    private final Scope scope;
    private final Subject subject;
    private final SchemaText given;
    private final boolean normalize;
    private @Nullable ParsedSchema parsed;
    private @Nullable Fingerprint fingerprint;

    Candidate(Scope scope, Subject subject, JsonNode body) {
        this.scope = scope;
        this.subject = subject;
        SchemaText read = SchemaText.read(body);
        if (read.references().size() > Limits.REFERENCES
                || read.withText("").heapBytes() > MAX_EXTRA_CHARS) {
            throw new RegistryException(
                    Code.TOO_LARGE,
                    "a schema can have up to %d references, and up to %d bytes of references, metadata and rules"
                            .formatted(Limits.REFERENCES, MAX_EXTRA_CHARS));
        }
        this.given = read.withReferences(read.references().stream().map(this::resolved).toList());
        this.normalize =
                scope.request().flag("normalize") || scope.settingsOf(subject).normalizes();
    }

    /** Referencing a version grants reading it, so the caller must be able to read it already. */
    private SchemaText.Reference resolved(SchemaText.Reference reference) {
        Subject target = reference.subjectIn(subject.context());
        scope.permissions().requireSight(target, reference.version());
        int version =
                reference.version() == ApiRequest.LATEST
                        ? scope.state()
                                .latest(target, false)
                                .map(Version::number)
                                .orElse(ApiRequest.LATEST)
                        : reference.version();
        return new SchemaText.Reference(reference.name(), reference.subject(), version);
    }

    SchemaText given() {
        return given;
    }

    ParsedSchema parsed() {
        if (parsed == null) {
            parsed = scope.parsed().ofNew(subject.context(), given);
        }
        return parsed;
    }

    /** What a registration stores. It is parsed again, so that no stored schema exceeds a limit. */
    SchemaText canonical() {
        SchemaText stored =
                given.withText(normalize ? parsed().normalized() : parsed().canonical());
        if (!stored.text().equals(given.text())) {
            scope.parsed().ofNew(subject.context(), stored);
        }
        return stored;
    }

    /**
     * The latest of these versions that has this schema. A serializer that sends no metadata and
     * rules also finds a version that has some.
     */
    Optional<Version> among(List<Version> versions) {
        List<Version> alike = new ArrayList<>(versions);
        alike.removeIf(each ->
                !given.hasFrameOf(each.schema().content())
                        || (given.hasMetadataOrRules()
                                && !given.hasMetadataAndRulesOf(each.schema().content())));
        Collections.reverse(alike);
        return alike.stream()
                .filter(each -> each.schema().content().text().equals(given.text()))
                .findFirst()
                .or(() -> alike.stream().filter(each -> hasTextOf(each.schema())).findFirst());
    }

    /**
     * The ID that this schema has in another subject of the context, or in a soft-deleted version.
     */
    Optional<StoredSchema> known(SchemaText canonical) {
        long untilMs = scope.elapsedMs().getAsLong() + MAX_SEARCH_MS;
        Predicate<StoredSchema> alike =
                each ->
                        each.context().equals(subject.context())
                                && given.hasFrameOf(each.content())
                                && given.hasMetadataAndRulesOf(each.content());
        return scope.state().schemas(canonical.guid()).stream()
                .filter(each -> alike.test(each) && each.content().text().equals(canonical.text()))
                .findFirst()
                .or(() ->
                        scope.state()
                                .schemas()
                                .filter(alike)
                                .filter(each ->
                                        scope.parsed().hasFingerprint(each)
                                                || scope.elapsedMs().getAsLong() < untilMs)
                                .filter(this::hasTextOf)
                                .findFirst());
    }

    boolean isSameAs(StoredSchema schema) {
        SchemaText other = schema.content();
        return given.hasFrameOf(other)
                && given.hasMetadataAndRulesOf(other)
                && (given.text().equals(other.text()) || hasTextOf(schema));
    }

    private boolean hasTextOf(StoredSchema schema) {
        if (fingerprint == null) {
            fingerprint = Fingerprint.of(parsed());
        }
        scope.requireTimeLeft();
        return fingerprint.matches(scope.parsed().fingerprint(schema), normalize);
    }
}
