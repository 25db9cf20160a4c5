package io.mlog.schemas.api;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mlog.model.Operation;
import io.mlog.schemas.state.DataContract;
import io.mlog.schemas.state.Guids;
import io.mlog.schemas.state.LogKey;
import io.mlog.schemas.state.LogRecords;
import io.mlog.schemas.state.RegistryException;
import io.mlog.schemas.state.RegistryException.Code;
import io.mlog.schemas.state.RegistryState;
import io.mlog.schemas.state.SchemaText;
import io.mlog.schemas.state.StoredSchema;
import io.mlog.schemas.state.Subject;
import io.mlog.schemas.state.Version;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** {@code POST /subjects/S/versions}: decides the ID and the version of a schema. One use. */
final class Registration {

    private final Scope scope;
    private final RegistryState state;
    private final Subject subject;
    private final ObjectNode body;
    private final boolean importing;

    /** The version from which omitted fields are inherited. */
    private final Optional<Version> previous;

    private final Candidate candidate;

    /** Not positive if the request has none. */
    private final int givenId;

    private final int givenVersion;

    Registration(Scope scope) {
        this.scope = scope;
        this.state = scope.state();
        this.subject = scope.subject(1);
        scope.permissions().require(Operation.WRITE, subject);
        this.body = scope.request().body();
        this.importing = scope.settingsOf(subject).mode() == EffectiveSettings.Mode.IMPORT;
        this.previous = importing ? Optional.empty() : state.latest(subject, false);
        this.candidate =
                previous.filter(_ -> Inheritance.changesOnlyContract(body))
                        .map(latest -> inheriting(latest, latest.number()))
                        .orElseGet(() -> new Candidate(scope, subject, body));
        this.givenId = body.path("id").asInt();
        this.givenVersion = body.path("version").asInt();
    }

    Outcome decide() {
        List<Version> wanted =
                state.versions(subject, false).stream()
                        .filter(each -> givenVersion <= 0 || each.number() == givenVersion)
                        .filter(each -> !importing || givenId <= 0 || each.schema().id() == givenId)
                        .toList();
        Optional<Version> existing =
                Inheritance.changesOnlyContract(body)
                        ? previous.filter(wanted::contains)
                                .filter(latest -> candidate.isSameAs(latest.schema()))
                        : candidate
                                .among(wanted)
                                .filter(found -> candidate.mayShareIdWith(found.schema()));
        if (existing.isPresent()) {
            return unchanged(existing.get());
        }
        scope.permissions().requireTopicThatAccepts(subject, scope.topics());
        scope.settingsOf(subject).requireWritable();
        requireLiveReferences();
        return importing ? imported() : registered();
    }

    private Outcome unchanged(Version version) {
        StoredSchema schema = version.schema();
        if (givenId > 0 && givenId != schema.id()) {
            throw new RegistryException(
                    Code.ID_DIFFERS,
                    "the schema is registered with ID %d, not %d".formatted(schema.id(), givenId));
        }
        ObjectNode response = response(version.number(), schema, scope.parsed().text(schema));
        return Inheritance.changesOnlyContract(body)
                ? Outcome.of(response)
                : Outcome.lasting(response.toString());
    }

    private void requireLiveReferences() {
        for (SchemaText.Reference each : candidate.given().references()) {
            Optional<Version> deleted =
                    state.version(each.subjectIn(subject.context()), each.version())
                            .filter(Version::deleted);
            if (deleted.isPresent()) {
                throw new RegistryException(
                        Code.INVALID_SCHEMA,
                        "invalid schema: the reference '%s' names %s, which is deleted"
                                .formatted(each.name(), deleted.get()));
            }
        }
    }

    private Outcome registered() {
        if (givenId > 0) {
            throw new RegistryException(
                    Code.NOT_PERMITTED,
                    "subject '%s' is not in mode IMPORT: omit the field 'id', or set that mode with PUT /mode"
                            .formatted(subject));
        }
        int version = nextVersion();
        if (givenVersion > 0 && givenVersion != version) {
            throw new RegistryException(
                    Code.INVALID_SCHEMA,
                    "the next version of subject '%s' is %d, not %d"
                            .formatted(subject, version, givenVersion));
        }
        Candidate complete =
                previous.filter(latest -> latest.schema().mayHaveMetadataOrRules())
                        .filter(latest -> !restoresWithoutContractOf(latest))
                        .map(latest -> inheriting(latest, version))
                        .orElse(candidate);
        SchemaText canonical = complete.canonical();
        requireValidatable();
        new CompatibilityCheck(scope, subject, complete).require();
        Optional<StoredSchema> known = complete.known(canonical);
        if (known.isEmpty()) {}
        return known.isPresent()
                ? change("register", version, known.get())
                : change(
                        "register",
                        version,
                        after(scope.highestId(subject.context()), "ID"),
                        unambiguousGuid(canonical),
                        canonical);
    }

    private Candidate inheriting(Version latest, int version) {
        Inheritance inheritance = new Inheritance(scope.parsed().text(latest.schema()));
        return new Candidate(scope, subject, inheritance.complete(body, version));
    }

    /**
     * Whether the request undoes a soft delete, and so gets the old ID and inherits nothing. An old
     * producer must not remove the rules of a later version in this way.
     */
    private boolean restoresWithoutContractOf(Version live) {
        return candidate
                .softDeleted()
                .filter(deleted ->
                        deleted.number() > live.number() || predatesInheritance(live.schema()))
                .isPresent();
    }

    /** Whether release 0.2.0 registered the schema with its metadata or rules. */
    private boolean predatesInheritance(StoredSchema schema) {
        SchemaText content = scope.parsed().text(schema);
        return content.hasMetadataOrRules()
                && schema.guids().primary().equals(content.legacyGuid());
    }

    /** Confluent's hash has no separators, so it can be equal for different metadata or rules. */
    private UUID unambiguousGuid(SchemaText content) {
        UUID guid = content.guid();
        List<StoredSchema> holders = state.schemas(guid);
        boolean taken =
                content.hasMetadataOrRules()
                        && !holders.isEmpty()
                        && !DataContract.of(scope.parsed().text(holders.getFirst()))
                                .equals(DataContract.of(content));
        return taken ? content.legacyGuid() : guid;
    }

    private void requireValidatable() {
        Optional<String> obstacle = candidate.parsed().validationObstacle();
        Optional<String> topic =
                Permissions.topicThatAccepts(subject).filter(scope.fullyValidated());
        if (obstacle.isPresent() && topic.isPresent()) {
            throw new RegistryException(
                    Code.INVALID_SCHEMA,
                    "topic %s has schema.validation=full, but this schema cannot be validated: %s; change the schema, or set schema.validation=id"
                            .formatted(topic.get(), obstacle.get()));
        }
    }

    /** The text is stored unchanged, so that its GUID is the one that old records have. */
    private Outcome imported() {
        if (givenId <= 0) {
            throw new RegistryException(
                    Code.NOT_PERMITTED,
                    "subject '%s' is in mode IMPORT: give the field 'id', or set the mode READWRITE with PUT /mode"
                            .formatted(subject));
        }
        // A chosen ID can use up the IDs of all subjects, or change what old records mean.
        scope.permissions().require(Operation.ALTER_CONFIGS, Subject.GLOBAL);
        candidate.parsed();
        int version = givenVersion > 0 ? givenVersion : nextVersion();
        if (state.version(subject, version)
                .filter(each -> each.schema().id() != givenId)
                .isPresent()) {
            throw new RegistryException(
                    Code.NOT_PERMITTED,
                    "version %d of subject '%s' already has another ID"
                            .formatted(version, subject));
        }
        List<StoredSchema> holders = state.schemas(subject.context(), givenId);
        if (holders.isEmpty()) {
            SchemaText given = candidate.given();
            return change("import", version, givenId, given.guid(DataContract.read(body)), given);
        }
        if (!candidate.isSameAs(holders.getFirst())) {
            throw new RegistryException(
                    Code.NOT_PERMITTED,
                    "the ID %d belongs to another schema: import into another context"
                            .formatted(givenId));
        }
        return change("import", version, holders.getFirst());
    }

    private int nextVersion() {
        return after(state.latest(subject, true).map(Version::number).orElse(0), "version");
    }

    private static int after(int highest, String what) {
        if (highest == Integer.MAX_VALUE) {
            throw new RegistryException(
                    Code.NOT_PERMITTED,
                    "the highest possible %s is in use: register in another context"
                            .formatted(what));
        }
        return highest + 1;
    }

    private Outcome change(String verb, int version, int id, UUID guid, SchemaText content) {
        return change(
                verb,
                version,
                new StoredSchema(subject.context(), id, Guids.stated(guid, content), content),
                content);
    }

    private Outcome change(String verb, int version, StoredSchema schema) {
        return change(verb, version, schema, scope.parsed().text(schema));
    }

    private Outcome change(String verb, int version, StoredSchema schema, SchemaText content) {
        LogKey key = LogKey.of(subject, version);
        Runnable claim = scope.capacity().admitVersion(scope.principal(), key, schema);
        return Outcome.change(
                        response(version, schema, content),
                        List.of(
                                LogRecords.version(
                                        key,
                                        schema.id(),
                                        schema.guids().primary(),
                                        content,
                                        false)),
                        "%s version %d with ID %d".formatted(verb, version, schema.id()),
                        subject)
                .using(schema.context(), schema.id())
                .then(claim);
    }

    /**
     * A serializer runs inherited rules only if the response has a schema. The text is the
     * request's, because clients cache it and expect their own form of Protobuf.
     */
    private ObjectNode response(int version, StoredSchema schema, SchemaText content) {
        ObjectNode json =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("id", schema.id())
                        .put("version", version)
                        .put("guid", schema.guids().primary().toString());
        SchemaText given = candidate.given();
        return content.hasMetadataOrRules()
                ? content.withReferences(given.references())
                        .writeProperties(json)
                        .put("schema", given.text())
                : json;
    }
}
