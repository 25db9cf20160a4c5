package io.mlog.schemas.api;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mlog.formats.InvalidValueException;
import io.mlog.model.Operation;
import io.mlog.schemas.state.RegistryException;
import io.mlog.schemas.state.RegistryException.Code;
import io.mlog.schemas.state.StoredSchema;
import io.mlog.schemas.state.Subject;
import io.mlog.schemas.state.Version;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** The routes that find a schema by its ID or GUID. */
record IdRoutes(Scope scope) {
    Outcome schema() {
        return Outcome.lasting(json().of(byId()).toString());
    }

    Outcome text() {
        return Outcome.lasting(json().text(byId()));
    }

    /** The sample is a string, so that its numbers keep their digits in every client. */
    Outcome sample() {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        try {
            scope.parsed()
                    .of(byId())
                    .sample(scope.request().parameter("message"))
                    .ifPresent(json -> body.put("sample", json));
        } catch (InvalidValueException unknownMessage) {
            throw new RegistryException(Code.BAD_REQUEST, unknownMessage.getMessage());
        }
        return Outcome.lasting(body.toString());
    }

    Outcome subjects() {
        return json().names(visibleVersions().map(Version::subject).distinct());
    }

    Outcome versions() {
        return json().list(visibleVersions(), SchemaJson::nameOf);
    }

    Outcome schemaOfGuid() {
        return Outcome.lasting(json().of(byGuid().getFirst()).toString());
    }

    Outcome idsOfGuid() {
        return json().list(
                        byGuid().stream(),
                        each ->
                                JsonNodeFactory.instance
                                        .objectNode()
                                        .put("context", each.context())
                                        .put("id", each.id()));
    }

    private Stream<Version> visibleVersions() {
        StoredSchema schema = byId();
        return scope.state().schemas(schema.context(), schema.id()).stream()
                .flatMap(each -> each.versions().stream())
                .filter(each -> !each.deleted() || scope.request().flag("deleted"))
                .filter(each -> scope.permissions().may(Operation.DESCRIBE, each.subject()))
                .sorted(Comparator.comparing(Version::subject).thenComparingInt(Version::number));
    }

    private StoredSchema byId() {
        String id = scope.request().path().get(2);
        if (!id.matches("[0-9]{1,10}") || Long.parseLong(id) > Integer.MAX_VALUE) {
            throw notFound();
        }
        String named = scope.request().parameter("subject").orElse("");
        Subject hint = Subject.parse(named, scope.request().context());
        boolean anyContext =
                !named.startsWith(":.") && hint.context().equals(Subject.DEFAULT_CONTEXT);
        StoredSchema schema =
                scope.state()
                        .schema(
                                hint.context(),
                                Integer.parseInt(id),
                                each ->
                                        anyContext
                                                ? each.name().equals(hint.name())
                                                : each.equals(hint))
                        .orElseThrow(this::notFound);
        scope.permissions().requireSight(schema);
        return schema;
    }

    private List<StoredSchema> byGuid() {
        List<StoredSchema> all;
        try {
            all = scope.state().schemas(UUID.fromString(scope.request().path().get(2)));
        } catch (IllegalArgumentException malformed) {
            throw notFound();
        }
        if (all.isEmpty()) {
            throw notFound();
        }
        List<StoredSchema> visible = all.stream().filter(scope.permissions()::sees).toList();
        scope.permissions().requireSight((visible.isEmpty() ? all : visible).getFirst());
        return visible;
    }

    private RegistryException notFound() {
        return new RegistryException(
                Code.NO_SCHEMA, "Schema %s not found.".formatted(scope.request().path().get(2)));
    }

    private SchemaJson json() {
        return new SchemaJson(scope);
    }
}
