package io.mlog.formats.avro;

import io.mlog.formats.InvalidSchemaException;
import io.mlog.formats.Limits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.avro.util.internal.Accessor;

/**
 * Copies a parsed schema with definitions instead of placeholders, and checks its depth and
 * expanded size. The library's own resolution starts again from each named type, which takes
 * quadratic time, and recurses without a limit.
 */
final class Linker {
    private static final int NO_CYCLE = Integer.MAX_VALUE;

    private final NamedTypes types;
    private final Map<String, Linked> records = new HashMap<>();

    /**
     * @param nodes the size with each use of a named type written out
     * @param height the nesting of records, arrays and maps
     * @param cycleDepth the depth of the outermost enclosing record that the type refers back to
     */
    private record Linked(Schema schema, int nodes, int height, int cycleDepth) {
        static Linked leaf(Schema schema) {
            return new Linked(schema, 1, 0, NO_CYCLE);
        }

        static Linked of(Schema schema, List<Linked> children) {
            long nodes = 1;
            int height = 0;
            int cycleDepth = NO_CYCLE;
            for (Linked child : children) {
                nodes += child.nodes;
                height = Math.max(height, child.height);
                cycleDepth = Math.min(cycleDepth, child.cycleDepth);
            }
            if (nodes > Limits.EXPANDED_NODES) {
                throw new InvalidSchemaException(
                        "the schema has more than "
                                + Limits.EXPANDED_NODES
                                + " types when each use of a named type is written out");
            }
            return new Linked(
                    schema, (int) nodes, schema.isUnion() ? height : height + 1, cycleDepth);
        }
    }

    Linker(NamedTypes types) {
        this.types = types;
    }

    Schema link(Schema parsed) {
        try {
            return link(parsed, 0).schema;
        } catch (AvroRuntimeException e) {
            throw new InvalidSchemaException(
                    JsonValues.printable(String.valueOf(e.getMessage()), 300));
        }
    }

    private Linked link(Schema use, int depth) {
        requireDepth(depth);
        Schema type = types.definition(use);
        Linked linked =
                switch (type.getType()) {
                    case RECORD -> record(type, depth);
                    case ARRAY ->
                            collection(type, type.getElementType(), Schema::createArray, depth);
                    case MAP -> collection(type, type.getValueType(), Schema::createMap, depth);
                    case UNION -> union(type, depth);
                    default -> Linked.leaf(type);
                };
        requireDepth(depth + linked.height);
        return linked;
    }

    private static void requireDepth(int depth) {
        if (depth > Limits.DEPTH) {
            throw new InvalidSchemaException(
                    "the schema is nested more than " + Limits.DEPTH + " levels deep");
        }
    }

    private Linked collection(
            Schema type, Schema element, Function<Schema, Schema> create, int depth) {
        Linked linked = link(element, depth + 1);
        Schema copy = create.apply(linked.schema);
        copy.addAllProps(type);
        return Linked.of(copy, List.of(linked));
    }

    private Linked union(Schema type, int depth) {
        List<Linked> branches = new ArrayList<>();
        for (Schema branch : type.getTypes()) {
            branches.add(link(branch, depth));
        }
        return Linked.of(
                Schema.createUnion(branches.stream().map(Linked::schema).toList()), branches);
    }

    private Linked record(Schema type, int depth) {
        Linked known = records.get(type.getFullName());
        if (known != null) {
            return known;
        }
        Schema copy =
                Schema.createRecord(
                        type.getName(), type.getDoc(), type.getNamespace(), type.isError());
        copy.addAllProps(type);
        type.getAliases().forEach(copy::addAlias);
        records.put(type.getFullName(), new Linked(copy, 1, 0, depth));
        List<Linked> children = new ArrayList<>();
        List<Schema.Field> fields = new ArrayList<>();
        for (Schema.Field field : type.getFields()) {
            children.add(link(field.schema(), depth + 1));
            fields.add(withType(field, children.getLast().schema));
        }
        copy.setFields(fields);
        Linked linked = Linked.of(copy, children);
        if (linked.cycleDepth < depth) {
            // Records that refer to each other count once, or a small syntax tree would be too
            // large.
            records.put(type.getFullName(), new Linked(copy, 1, 0, linked.cycleDepth));
            return linked;
        }
        linked = new Linked(copy, linked.nodes, linked.height, NO_CYCLE);
        records.put(type.getFullName(), linked);
        return linked;
    }

    /** The public constructors of a field would check its default. */
    private static Schema.Field withType(Schema.Field field, Schema type) {
        Schema.Field copy =
                Accessor.createField(
                        field.name(),
                        type,
                        field.doc(),
                        Accessor.defaultValue(field),
                        false,
                        field.order());
        copy.addAllProps(field);
        field.aliases().forEach(copy::addAlias);
        return copy;
    }
}
