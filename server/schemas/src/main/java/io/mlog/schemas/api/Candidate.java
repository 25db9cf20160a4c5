package io.mlog.schemas.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.mlog.formats.Limits;
import io.mlog.formats.ParsedSchema;
import io.mlog.schemas.state.DataContract;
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

    /** Another user's schemas can have equal hashes, and must not make a registration slow. */
    private static final int MAX_SEARCHED_TEXTS = 16;

    /** Older versions are parsed only if they have the same words, or the search would time out. */
    private static final int MAX_PARSED_VERSIONS = 1000;

    private final Scope scope;
    private final Subject subject;
    private final SchemaText given;
    private final boolean omitsMetadata;
    private final boolean omitsRules;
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
        this.omitsMetadata = !body.hasNonNull("metadata");
        this.omitsRules = !body.hasNonNull("ruleSet");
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
     * rules also finds a version that has some. The closest kind of match wins, so that a schema
     * keeps its ID in a subject that has it in several forms.
     */
    Optional<Version> among(List<Version> versions) {
        List<Version> newestFirst = new ArrayList<>(versions);
        newestFirst.removeIf(each -> !each.schema().type().equals(given.type()));
        Collections.reverse(newestFirst);
        return withSameReferences(newestFirst, true)
                .or(() ->
                        given.hasMetadataOrRules()
                                ? withSameReferences(newestFirst, false)
                                : Optional.empty())
                .or(() -> withReferencesWrittenOut(newestFirst));
    }

    /**
     * @param exact whether given metadata and rules must be complete, and spelled as they are
     *     stored
     */
    private Optional<Version> withSameReferences(List<Version> newestFirst, boolean exact) {
        int frame = given.frameHash();
        int words = given.wordsHash();
        List<Version> alike = new ArrayList<>(newestFirst);
        alike.removeIf(each -> each.schema().hasReferences() == given.references().isEmpty());
        if (given.hasMetadataOrRules()) {
            alike.removeIf(each ->
                    exact
                            ? each.schema().frameHash() != frame
                            : !each.schema().mayHaveMetadataOrRules());
        }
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
        List<Version> withOtherEntries = new ArrayList<>();
        for (int i = 0; i < newestFirst.size(); i++) {
            StoredSchema each = newestFirst.get(i).schema();
            boolean promising =
                    i < MAX_PARSED_VERSIONS
                            || scope.parsed().hasFingerprint(each)
                            || each.wordsHash() == words
                            || each.wordsHash() == canonicalWords;
            if (promising && isSpellingOf(each) && fits(each)) {
                if (!differsInMapEntries(each)) {
                    return Optional.of(newestFirst.get(i));
                }
                withOtherEntries.add(newestFirst.get(i));
            }
        }
        return withOtherEntries.stream().findFirst();
    }

    /**
     * Whether a registration may return the ID of this equal schema. A Java producer counts its
     * explicit map entries in the message indexes, so the text that consumers get must have them
     * too.
     */
    boolean mayShareIdWith(StoredSchema schema) {
        return !differsInMapEntries(schema)
                || parsed().explicitMapEntries().isEmpty()
                || scope.settingsOf(subject).mode() != EffectiveSettings.Mode.READWRITE;
    }

    private boolean differsInMapEntries(StoredSchema schema) {
        return scope.cluster().separatesMapEntries()
                && given.type().equals(SchemaText.PROTOBUF)
                && !given.text().equals(textOf(schema).text())
                && !parsed().explicitMapEntries()
                        .equals(scope.parsed().of(schema).explicitMapEntries());
    }

    private boolean fits(StoredSchema schema) {
        SchemaText other = textOf(schema);
        return given.hasFrameOf(other) && acceptsContractOf(other);
    }

    /** A part that the request omits may have been inherited. */
    private boolean acceptsContractOf(SchemaText other) {
        if (!given.hasMetadataOrRules()) {
            return true;
        }
        DataContract wanted = DataContract.of(given);
        DataContract stored = DataContract.of(other);
        return (omitsMetadata || wanted.metadata().equals(stored.metadata()))
                && (omitsRules || wanted.ruleSet().equals(stored.ruleSet()));
    }

    /** Java's Avro serializer takes the schema from the record, which knows no references. */
    private Optional<Version> withReferencesWrittenOut(List<Version> newestFirst) {
        if (!given.type().equals(SchemaText.AVRO) || !given.references().isEmpty()) {
            return Optional.empty();
        }
        return newestFirst.stream()
                .filter(each -> each.schema().hasReferences())
                .limit(MAX_PARSED_VERSIONS)
                .filter(each ->
                        isResolvedFormOf(each.schema()) && acceptsContractOf(textOf(each.schema())))
                .findFirst();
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
                                .filter(this::mayShareIdWith)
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
                    ? hasFingerprintOf(each, normalize)
                    : each.wordsHash() == givenWords || each.wordsHash() == canonicalWords) {
                similar.add(each);
            }
        }
        return similar;
    }

    /** The subject's latest soft-deleted version with this schema, metadata and rules. */
    Optional<Version> softDeleted() {
        int frame = given.frameHash();
        List<Version> newestFirst = new ArrayList<>(scope.state().versions(subject, true));
        newestFirst.removeIf(each -> !each.deleted() || each.schema().frameHash() != frame);
        Collections.reverse(newestFirst);
        return withSameReferences(newestFirst, true);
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
        return matches(
                schema,
                normalize,
                other ->
                        parsed().identity().equals(other.identity())
                                || (normalize
                                        && parsed().normalizedIdentity()
                                                .equals(other.normalizedIdentity())));
    }

    private boolean isResolvedFormOf(StoredSchema schema) {
        return matches(
                schema,
                true,
                other -> other.resolved(true).equals(Optional.of(parsed().normalized())));
    }

    /** Runs the comparison only if the fingerprints match. */
    private boolean matches(
            StoredSchema schema, boolean normalized, Predicate<ParsedSchema> comparison) {
        if (!scope.parsed().hasFingerprint(schema)) {
            parsed();
            scope.beforeStep();
        }
        if (!hasFingerprintOf(schema, normalized)) {
            return false;
        }
        scope.requireTimeLeft();
        try {
            return comparison.test(scope.parsed().of(schema));
        } catch (RegistryException unusable) {
            return false;
        }
    }

    private boolean hasFingerprintOf(StoredSchema schema, boolean normalized) {
        if (fingerprint == null) {
            fingerprint = Fingerprint.of(parsed());
        }
        if (!scope.parsed().hasFingerprint(schema)) {
            scope.requireTimeLeft();
        }
        return scope.parsed().matches(schema, fingerprint, normalized);
    }
}
