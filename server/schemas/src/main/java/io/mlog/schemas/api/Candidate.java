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
import org.jspecify.annotations.Nullable;

/** The schema in a request's body. It is parsed only if its text is not known as it is. One use. */
final class Candidate {
    private static final int MAX_EXTRA_CHARS = 64 << 10;

    /** After a migration, finding an equal schema in another subject is not worth a longer wait. */
    private static final long MAX_SEARCH_MS = 500;

    /** Another user's schemas can have equal hashes, and must not make a registration slow. */
    private static final int MAX_SEARCHED_TEXTS = 16;

    /** Older versions are parsed only if they have the same words, or the search would time out. */
    private static final int MAX_PARSED_VERSIONS = 1000;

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
        int frame = given.frameHash();
        int words = given.wordsHash();
        List<Version> alike = new ArrayList<>(versions);
        alike.removeIf(each ->
                !each.schema().type().equals(given.type())
                        || each.schema().hasReferences() == given.references().isEmpty()
                        || (given.hasMetadataOrRules() && each.schema().frameHash() != frame));
        Collections.reverse(alike);
        return alike.stream()
                .filter(each ->
                        each.schema().wordsHash() == words
                                && textOf(each.schema()).text().equals(given.text())
                                && fits(each.schema()))
                .findFirst()
                .or(() -> alike.isEmpty() ? Optional.empty() : otherSpelling(alike, words));
    }

    private Optional<Version> otherSpelling(List<Version> newestFirst, int words) {
        int canonicalWords = given.withText(parsed().canonical()).wordsHash();
        for (int i = 0; i < newestFirst.size(); i++) {
            StoredSchema each = newestFirst.get(i).schema();
            boolean promising =
                    i < MAX_PARSED_VERSIONS
                            || scope.parsed().hasFingerprint(each)
                            || each.wordsHash() == words
                            || each.wordsHash() == canonicalWords;
            if (promising && isSpellingOf(each) && fits(each)) {
                return Optional.of(newestFirst.get(i));
            }
        }
        return Optional.empty();
    }

    private boolean fits(StoredSchema schema) {
        SchemaText other = textOf(schema);
        return given.hasFrameOf(other)
                && (!given.hasMetadataOrRules() || given.hasMetadataAndRulesOf(other));
    }

    /**
     * The ID that this schema has in another subject of the context, or in a soft-deleted version.
     */
    Optional<StoredSchema> known(SchemaText canonical) {
        return scope.state().schemas(canonical.guid()).stream()
                .filter(each -> each.context().equals(subject.context()) && each.has(canonical))
                .findFirst()
                .or(() ->
                        similar(canonical).stream()
                                .limit(MAX_SEARCHED_TEXTS)
                                .filter(this::isSameAs)
                                .findFirst());
    }

    /**
     * The schemas with the same words, and those with the same fingerprint as far as time allows.
     */
    private List<StoredSchema> similar(SchemaText canonical) {
        long untilMs = scope.elapsedMs().getAsLong() + MAX_SEARCH_MS;
        int frame = given.frameHash();
        int givenWords = given.wordsHash();
        int canonicalWords = canonical.wordsHash();
        boolean parses = true;
        List<StoredSchema> similar = new ArrayList<>();
        for (StoredSchema each : scope.state().schemas(subject.context())) {
            if (each.frameHash() != frame) {
                continue;
            }
            boolean hashed = scope.parsed().hasFingerprint(each);
            parses =
                    parses
                            && (hashed
                                    || (scope.parsed().hasSpareTime()
                                            && scope.elapsedMs().getAsLong() < untilMs));
            if ((hashed || parses)
                    ? hasFingerprintOf(each)
                    : each.wordsHash() == givenWords || each.wordsHash() == canonicalWords) {
                similar.add(each);
            }
        }
        return similar;
    }

    boolean isSameAs(StoredSchema schema) {
        SchemaText other = textOf(schema);
        return given.hasFrameOf(other)
                && given.hasMetadataAndRulesOf(other)
                && (given.text().equals(other.text()) || isSpellingOf(schema));
    }

    private SchemaText textOf(StoredSchema schema) {
        scope.requireTimeLeft();
        return scope.parsed().text(schema);
    }

    private boolean isSpellingOf(StoredSchema schema) {
        if (!scope.parsed().hasFingerprint(schema)) {
            parsed();
            scope.beforeStep();
        }
        if (!hasFingerprintOf(schema)) {
            return false;
        }
        scope.requireTimeLeft();
        try {
            ParsedSchema other = scope.parsed().of(schema);
            return parsed().identity().equals(other.identity())
                    || (normalize && parsed().normalized().equals(other.normalized()));
        } catch (RegistryException unusable) {
            return false;
        }
    }

    private boolean hasFingerprintOf(StoredSchema schema) {
        if (fingerprint == null) {
            fingerprint = Fingerprint.of(parsed());
        }
        if (!scope.parsed().hasFingerprint(schema)) {
            scope.requireTimeLeft();
        }
        return scope.parsed().matches(schema, fingerprint, normalize);
    }
}
