package io.mlog.formats.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.mlog.formats.Import;
import io.mlog.formats.JsonTrees;
import io.mlog.formats.Limits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads a schema and its imports, and resolves their references. A reference can reach only these
 * documents and the standard meta-schemas; nothing is ever fetched. Used once, by one thread.
 */
final class SchemaGraph {
    private static final int MAX_SUBSCHEMAS = 20_000;
    private static final int MAX_IDS = 2_000;
    private static final int MAX_URI_CHARS = 500;
    private static final int MAX_RESOLVED_CHARS = 2_000_000;

    /** The schema or an import, with the resources that it defines or knows by name. */
    private static final class Document {
        final Map<String, Resource> resources = new HashMap<>();
        final Map<String, Resource> importsByName = new HashMap<>();

        /** By the reference that names them in any draft. Filled when a reference needs it. */
        final Map<String, Labelled> labelled = new HashMap<>();

        @Nullable Resource unsearched;
    }

    /** A subschema with a URI of its own, against which the references in it are resolved. */
    private static final class Resource {
        final Document document;
        final String uri;
        final Draft draft;
        final Place place;
        final Map<String, Subschema> anchors = new HashMap<>();
        final Map<String, Subschema> dynamicAnchors = new HashMap<>();

        Resource(Document document, String uri, Draft draft, Place place) {
            this.document = document;
            this.uri = uri;
            this.draft = draft;
            this.place = place;
        }
    }

    private record Labelled(Place place, Resource resource) {}

    private record Reference(Subschema from, Resource base, Place place, boolean isDynamic) {}

    final Patterns patterns = new Patterns();

    private final List<Document> documents = new ArrayList<>();
    private final Map<String, Resource> imported = new HashMap<>();
    private final Map<Subschema, Place> places = new LinkedHashMap<>();
    private final IdentityHashMap<JsonNode, Subschema> byJson = new IdentityHashMap<>();
    private final IdentityHashMap<JsonNode, Resource> resourceByJson = new IdentityHashMap<>();
    private final Map<String, Integer> dynamicAnchorCounts = new HashMap<>();
    private final List<Reference> references = new ArrayList<>();
    private int values;
    private int resolvedChars;
    private int addedEntries;
    private long indexBytes;
    private boolean declaresDraft;

    /** Returns the subschema for the whole of {@code json}. */
    Subschema read(JsonNode json, List<Import> imports) {
        Draft draft = draftOf(new Place("", json), Draft.V7);
        declaresDraft = json.has("$schema");
        for (Import each : imports) {
            JsonNode tree =
                    SchemaText.parse(each.text(), "reference " + Values.quoted(each.name()));
            String name = Uris.withoutFragment(each.name());
            if (name.length() > MAX_URI_CHARS) {
                throw new Place(name, tree).invalid("the name of the reference is too long");
            }
            imported.put(name, addDocument(name, tree, draft));
        }
        Resource root = addDocument("", json, Draft.V7);
        Subschema schema = subschema(root.place, root, 0);
        List<Runnable> dynamicLinks = new ArrayList<>();
        // Resolving a reference can add others.
        for (int i = 0; i < references.size(); i++) {
            Reference reference = references.get(i);
            Subschema target = resolve(reference);
            if (reference.isDynamic()) {
                dynamicLinks.add(() -> linkDynamically(reference, target, root));
            } else {
                reference.from().allOf.add(target);
            }
        }
        dynamicLinks.forEach(Runnable::run);
        new Expansion(places).check();
        addedEntries = Unevaluated.simplify(places.keySet());
        indexBytes = Alternatives.index(places.keySet());
        return schema;
    }

    /** An upper estimate for the graph once all of it is compiled, without the texts in it. */
    long heapBytes() {
        return 1_200L * places.size()
                + 900L * (places.size() + addedEntries + references.size())
                + 300L * values
                + indexBytes
                + patterns.heapBytes();
    }

    /** What the size of the schema adds to the steps that a byte of a record may take. */
    long stepsPerByte() {
        return 2L * values + patterns.stepsPerChar();
    }

    private Resource addDocument(String name, JsonNode json, Draft defaultDraft) {
        Place place = new Place(name, json);
        values += count(json);
        if (values > JsonTrees.MAX_TOKENS) {
            throw place.invalid(
                    "the schema and its references have more than %s JSON values"
                            .formatted(JsonTrees.MAX_TOKENS));
        }
        Document document = new Document();
        documents.add(document);
        Draft draft = draftOf(place, defaultDraft);
        String uri = Uris.resolve(name, Uris.withoutFragment(idOf(place, draft)));
        Resource resource = addResource(document, uri, draft, place);
        document.unsearched = resource;
        imported.forEach((importName, target) -> {
            document.importsByName.put(importName, target);
            document.importsByName.putIfAbsent(Uris.resolve(uri, importName), target);
        });
        subschema(place, resource, 0);
        return resource;
    }

    private static int count(JsonNode json) {
        int count = 1;
        for (JsonNode child : json) {
            count += count(child);
        }
        return count;
    }

    private Resource addResource(Document document, String uri, Draft draft, Place place) {
        if (resourceByJson.size() >= MAX_IDS || uri.length() > MAX_URI_CHARS) {
            throw place.invalid(
                    "a schema may have %s IDs of up to %s characters"
                            .formatted(MAX_IDS, MAX_URI_CHARS));
        }
        Resource resource = new Resource(document, uri, draft, place);
        document.resources.putIfAbsent(uri, resource);
        resourceByJson.put(place.json, resource);
        return resource;
    }

    private static Draft draftOf(Place place, Draft inherited) {
        Place declared = place.at("$schema");
        if (!declared.exists()) {
            return inherited;
        }
        return Draft.named(declared.text())
                .orElseThrow(() ->
                        declared.invalid(
                                Values.shown(declared.json)
                                        + " is not supported; use draft 4, 6, 7, 2019-09"
                                        + " or 2020-12"));
    }

    private static String idOf(Place place, Draft draft) {
        Place id = place.at(draft == Draft.V4 ? "id" : "$id");
        return id.exists() ? id.text() : "";
    }

    private Subschema subschema(Place place, Resource parent, int depth) {
        Subschema known = byJson.get(place.json);
        if (known != null) {
            return known;
        }
        place.require(place.json.isObject() || place.json.isBoolean(), "a schema object");
        if (depth > Limits.DEPTH) {
            throw place.invalid("the schema is nested more than " + Limits.DEPTH + " levels deep");
        }
        if (places.size() >= MAX_SUBSCHEMAS) {
            throw place.invalid("the schema has more than " + MAX_SUBSCHEMAS + " subschemas");
        }
        // Up to draft 7, the keywords next to $ref have no effect.
        boolean onlyRef = place.json.has("$ref") && !parent.draft.atLeast(Draft.V2019);
        Resource resource = onlyRef || depth == 0 ? parent : resourceOf(place, parent);
        Subschema schema = new Subschema(resource.dynamicAnchors);
        places.put(schema, place);
        byJson.put(place.json, schema);
        if (place.json.isBoolean()) {
            schema.types = place.flag() ? Types.ALL : 0;
            return schema;
        }
        readAnchorsAndReferences(place, schema, resource);
        new KeywordReader(
                        place,
                        resource.draft,
                        onlyRef ? new Subschema(Map.of()) : schema,
                        patterns,
                        child -> subschema(child, resource, depth + 1))
                .read();
        schema.hasDefault = place.json.has("default");
        // Pydantic names no draft, and means 2020-12, in which formats are only annotations.
        schema.hasLenientFormat = !declaresDraft && !resource.place.json.has("$schema");
        return schema;
    }

    private Resource resourceOf(Place place, Resource parent) {
        String id = Uris.withoutFragment(idOf(place, parent.draft));
        return id.isEmpty()
                ? parent
                : addResource(
                        parent.document,
                        Uris.resolve(parent.uri, id),
                        draftOf(place, parent.draft),
                        place);
    }

    private void readAnchorsAndReferences(Place place, Subschema schema, Resource resource) {
        Draft draft = resource.draft;
        resource.anchors.putIfAbsent(Uris.fragment(idOf(place, draft)), schema);
        if (draft.atLeast(Draft.V2019) && place.json.has("$anchor")) {
            resource.anchors.putIfAbsent(place.at("$anchor").text(), schema);
        }
        if (draft == Draft.V2020 && place.json.has("$dynamicAnchor")) {
            addDynamicAnchor(place.at("$dynamicAnchor").text(), schema, resource);
        }
        if (draft == Draft.V2019 && place.at("$recursiveAnchor").flag()) {
            addDynamicAnchor("", schema, resource);
        }
        if (place.json.has("$ref")) {
            references.add(new Reference(schema, resource, place.at("$ref"), false));
        }
        Place dynamic = place.at(draft == Draft.V2020 ? "$dynamicRef" : "$recursiveRef");
        if (draft.atLeast(Draft.V2019) && dynamic.exists()) {
            references.add(new Reference(schema, resource, dynamic, true));
        }
    }

    private void addDynamicAnchor(String name, Subschema schema, Resource resource) {
        resource.anchors.putIfAbsent(name, schema);
        resource.dynamicAnchors.putIfAbsent(name, schema);
        dynamicAnchorCounts.merge(name, 1, Integer::sum);
    }

    private Subschema resolve(Reference reference) {
        String text = reference.place().text();
        resolvedChars += text.startsWith("#") ? 0 : reference.base().uri.length() + text.length();
        if (resolvedChars > MAX_RESOLVED_CHARS) {
            throw reference.place().invalid("the URIs of the references are too long in total");
        }
        Resource resource = find(reference.base(), Uris.withoutFragment(text));
        if (resource == null) {
            Subschema labelled = labelled(reference.base().document, text);
            if (labelled != null) {
                return labelled;
            }
            throw reference
                    .place()
                    .invalid(
                            Values.quoted(text)
                                    + " is not among the schema's references. mlog never fetches"
                                    + " a schema: register it, and list it in the references");
        }
        String fragment = Uris.fragment(text);
        Subschema target =
                fragment.isEmpty() || fragment.startsWith("/")
                        ? follow(resource, fragment)
                        : resource.anchors.get(fragment);
        if (target == null) {
            target = labelled(resource.document, "#" + fragment);
        }
        if (target == null) {
            throw reference.place().invalid(Values.quoted(text) + " does not exist");
        }
        return target;
    }

    /**
     * The last resort for a reference: an object that has this label under the keyword of another
     * draft. Many schemas use draft 4's {@code id} without naming that draft.
     */
    private @Nullable Subschema labelled(Document document, String label) {
        Resource root = document.unsearched;
        if (root != null) {
            document.unsearched = null;
            collectLabels(root.place, root, false);
        }
        Labelled found = document.labelled.get(label.replaceFirst("#$", ""));
        return found == null ? null : subschema(found.place(), found.resource(), 1);
    }

    private void collectLabels(Place place, Resource outer, boolean hasNames) {
        Resource resource = resourceByJson.getOrDefault(place.json, outer);
        if (place.json.isArray()) {
            place.items().forEach(item -> collectLabels(item, resource, false));
        } else if (place.json.isObject()) {
            for (var member : place.members().entrySet()) {
                String keyword = hasNames ? "" : member.getKey();
                Place value = member.getValue();
                switch (keyword) {
                    case "id", "$id", "$anchor" -> {
                        String label = (keyword.equals("$anchor") ? "#" : "") + value.json.asText();
                        resource.document.labelled.putIfAbsent(
                                label.replaceFirst("#$", ""), new Labelled(place, resource));
                    }
                    case "const", "default", "enum", "examples" -> {}
                    case "properties", "definitions", "$defs" ->
                            collectLabels(value, resource, true);
                    default -> collectLabels(value, resource, false);
                }
            }
        }
    }

    private @Nullable Resource find(Resource base, String address) {
        if (address.isEmpty()) {
            return base;
        }
        String uri = Uris.resolve(base.uri, address);
        Map<String, Resource> named = base.document.importsByName;
        Resource found = base.document.resources.get(uri);
        if (found == null) {
            found = named.getOrDefault(address, named.get(uri));
        }
        for (int i = documents.size() - 1; found == null && i >= 0; i--) {
            found = documents.get(i).resources.get(uri);
        }
        return found != null ? found : addMetaSchema(uri);
    }

    private @Nullable Resource addMetaSchema(String uri) {
        Optional<String> text = Draft.metaSchema(uri);
        if (text.isEmpty()) {
            return null;
        }
        Resource resource = addDocument(uri, SchemaText.parse(text.get(), uri), Draft.V7);
        resource.document.importsByName.clear();
        resource.document.resources.put(uri, resource);
        return resource;
    }

    /** A JSON pointer may also lead into an unknown keyword, which has not been read yet. */
    private @Nullable Subschema follow(Resource start, String pointer) {
        Resource resource = start;
        Place place = start.place;
        String[] steps = pointer.split("/", -1);
        for (int i = 1; i < steps.length; i++) {
            place = place.at(steps[i].replace("~1", "/").replace("~0", "~"));
            if (!place.exists()) {
                return null;
            }
            resource = resourceByJson.getOrDefault(place.json, resource);
        }
        return subschema(place, resource, 1);
    }

    /** Most dynamic references have only one possible target, and become ordinary ones. */
    private void linkDynamically(Reference reference, Subschema target, Resource root) {
        String anchor = Uris.fragment(reference.place().text());
        Subschema outermost = root.dynamicAnchors.get(anchor);
        if (!target.equals(target.dynamicAnchors.get(anchor))
                || dynamicAnchorCounts.getOrDefault(anchor, 0) < 2) {
            reference.from().allOf.add(target);
        } else if (outermost != null) {
            reference.from().allOf.add(outermost);
        } else {
            reference.from().dynamicRef = new Subschema.DynamicRef(anchor, target);
        }
    }
}
