package io.mlog.formats.json;

import io.mlog.formats.Limits;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Rejects a schema that applies too many subschemas to a single value. Subschemas for properties
 * and items do not count, because each use of them takes a part of the record.
 */
final class Expansion {
    private record Size(int subschemas, int depth) {}

    private final Map<Subschema, Place> places;
    private final Map<Subschema, Size> sizes = new HashMap<>();
    private final Set<Subschema> path = new HashSet<>();

    Expansion(Map<Subschema, Place> places) {
        this.places = places;
    }

    void check() {
        places.keySet().forEach(this::measure);
    }

    private Size measure(Subschema schema) {
        Size known = sizes.get(schema);
        if (known != null) {
            return known;
        }
        Place place = Objects.requireNonNull(places.get(schema));
        if (!path.add(schema)) {
            throw place.invalid(
                    "the schema refers to itself without a property or an item in between, so"
                            + " validation would never end");
        }
        requireShallow(path.size(), place);
        int subschemas = 1;
        int depth = 1;
        for (Subschema part : schema.inPlace()) {
            Size size = measure(part);
            subschemas += size.subschemas();
            depth = Math.max(depth, size.depth() + 1);
            if (subschemas > Limits.EXPANDED_NODES) {
                throw place.invalid(
                        "its references expand to more than %s subschemas for one value"
                                .formatted(Limits.EXPANDED_NODES));
            }
        }
        requireShallow(depth, place);
        path.remove(schema);
        Size size = new Size(subschemas, depth);
        sizes.put(schema, size);
        return size;
    }

    private static void requireShallow(int depth, Place place) {
        if (depth > Limits.DEPTH) {
            throw place.invalid(
                    "references and combined schemas are nested more than %s levels deep"
                            .formatted(Limits.DEPTH));
        }
    }
}
