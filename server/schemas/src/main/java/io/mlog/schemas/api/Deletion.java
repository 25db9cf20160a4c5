package io.mlog.schemas.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mlog.model.Operation;
import io.mlog.protocol.NewRecord;
import io.mlog.schemas.state.LogKey;
import io.mlog.schemas.state.LogRecords;
import io.mlog.schemas.state.RegistryException;
import io.mlog.schemas.state.RegistryException.Code;
import io.mlog.schemas.state.RegistryState;
import io.mlog.schemas.state.StoredSchema;
import io.mlog.schemas.state.Subject;
import io.mlog.schemas.state.Version;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** {@code DELETE} of a subject or of one version. A hard delete needs a soft one first. One use. */
final class Deletion {
    /** More tombstones take several batches. A mirror's topic may accept only 1 MB in one. */
    private static final int STEP_BYTES = 512 << 10;

    private final Scope scope;
    private final RegistryState state;
    private final Subject subject;
    private final boolean permanent;
    private final List<NewRecord> records = new ArrayList<>();

    Deletion(Scope scope) {
        this.scope = scope;
        this.state = scope.state();
        this.subject = scope.subject(1);
        this.permanent = scope.request().flag("permanent");
        scope.permissions().require(Operation.DELETE, subject);
        scope.settingsOf(subject).requireWritable();
    }

    Outcome ofSubject() {
        List<Version> all = scope.versions(subject, true);
        List<Version> live = state.versions(subject, false);
        if (permanent && !live.isEmpty()) {
            throw new RegistryException(
                    Code.SUBJECT_NOT_SOFT_DELETED,
                    "Subject '%s' is not soft-deleted: delete it without permanent=true first."
                            .formatted(subject));
        }
        if (!permanent && live.isEmpty()) {
            throw new RegistryException(
                    Code.SUBJECT_SOFT_DELETED,
                    "Subject '%s' is already soft-deleted: add permanent=true to delete it permanently."
                            .formatted(subject));
        }
        List<Version> deleted = permanent ? all : live;
        if (!permanent) {
            // Compaction keeps only the latest such record, so it must cover earlier ones.
            records.add(LogRecords.softDelete(subject, all.getLast().number()));
        }
        ArrayNode numbers = JsonNodeFactory.instance.arrayNode();
        deleted.forEach(each -> numbers.add(each.number()));
        return outcome(numbers, deleted, "all versions");
    }

    Outcome ofVersion() {
        int number = scope.request().version(3);
        Version version = scope.version(subject, number, permanent || number != ApiRequest.LATEST);
        if (permanent && !version.deleted()) {
            throw new RegistryException(
                    Code.VERSION_NOT_SOFT_DELETED,
                    "%s is not soft-deleted: delete it without permanent=true first"
                            .formatted(version));
        }
        if (!permanent && version.deleted()) {
            throw new RegistryException(
                    Code.VERSION_SOFT_DELETED,
                    "%s is already soft-deleted: add permanent=true to delete it permanently"
                            .formatted(version));
        }
        if (!permanent) {
            records.add(
                    LogRecords.version(
                            LogKey.of(subject, version.number()),
                            version.schema().id(),
                            version.schema().guids().primary(),
                            scope.parsed().text(version.schema()),
                            true));
        }
        return outcome(
                JsonNodeFactory.instance.numberNode(version.number()),
                List.of(version),
                "version " + version.number());
    }

    private Outcome outcome(JsonNode body, List<Version> deleted, String what) {
        requireUnreferenced(new HashSet<>(deleted));
        int remaining = 0;
        if (permanent) {
            records.add(LogRecords.highestId(state, subject.context()));
            remaining = addTombstones(deleted);
        } else if (deleted.size() == state.versions(subject, false).size()) {
            Stream.of(LogKey.Type.CONFIG, LogKey.Type.MODE)
                    .map(type -> LogKey.of(type, subject))
                    .filter(key -> state.setting(key).isPresent())
                    .forEach(key -> records.addAll(LogRecords.tombstones(state, key)));
        }
        return Outcome.change(
                        body,
                        records,
                        (permanent ? "hard-delete " : "soft-delete ") + what,
                        subject)
                .continuingIf(remaining > 0);
    }

    /** Begins with the newest version, which may reference older ones. Returns how many remain. */
    private int addTombstones(List<Version> deleted) {
        int remaining = deleted.size();
        for (long bytes = 0; remaining > 0 && bytes < STEP_BYTES; remaining--) {
            for (NewRecord each :
                    LogRecords.tombstones(
                            state, LogKey.of(subject, deleted.get(remaining - 1).number()))) {
                records.add(each);
                bytes += each.sizeBytes();
            }
        }
        return remaining;
    }

    /**
     * A soft-deleted schema still decodes records, so it keeps its references from a hard delete.
     */
    private void requireUnreferenced(Set<Version> deleted) {
        for (Version each : deleted) {
            if (state.isReferencedByLeftOut(each.schema())) {
                throw new RegistryException(
                        Code.REFERENCED,
                        "%s is referenced by a schema that is not loaded: delete other subjects first"
                                .formatted(each));
            }
        }
        state.schemas()
                .filter(StoredSchema::hasReferences)
                .forEach(schema -> {
                    Optional<Version> target =
                            state.referencedBy(schema).stream()
                                    .filter(deleted::contains)
                                    .findFirst();
                    if (target.isPresent()
                            && schema.versions().stream()
                                    .anyMatch(each ->
                                            !deleted.contains(each)
                                                    && (permanent || !each.deleted()))) {
                        throw new RegistryException(
                                Code.REFERENCED,
                                "%s is referenced by the schema with ID %d: %s that schema first"
                                        .formatted(
                                                target.get(),
                                                schema.id(),
                                                permanent ? "permanently delete" : "delete"));
                    }
                });
    }

    /** Gives up the lost schemas, and returns the highest lost ID of each context. */
    static Outcome ofLostSchemas(Scope scope) {
        scope.permissions().require(Operation.ALTER_CONFIGS, Subject.GLOBAL);
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        List<NewRecord> records = new ArrayList<>();
        new TreeMap<>(scope.lostIds())
                .forEach((context, id) -> {
                    body.put(context, id);
                    records.add(LogRecords.acceptedLoss(scope.state(), context, id));
                });
        return Outcome.change(body, records, "accept the loss of schemas", Subject.GLOBAL);
    }
}
