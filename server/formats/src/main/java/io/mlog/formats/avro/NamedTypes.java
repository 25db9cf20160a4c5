package io.mlog.formats.avro;

import com.fasterxml.jackson.core.JsonParser;
import io.mlog.formats.InvalidSchemaException;
import io.mlog.formats.JsonTrees;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.avro.ParseContext;
import org.apache.avro.Schema;
import org.apache.avro.util.SchemaResolver;
import org.jspecify.annotations.Nullable;

/**
 * The named types that the library's parser has seen. A name that is used before its definition is
 * complete gets a placeholder, which {@link Linker} replaces.
 */
final class NamedTypes extends ParseContext {
    private static final int MAX_PLACEHOLDERS = 10_000;

    /** Avro before 1.12 did not check namespaces, and many connectors put hyphens into them. */
    private static final Pattern NAMESPACE = Pattern.compile("[\\p{L}\\p{N}_.$-]*");

    /**
     * The library's public methods use a static JSON factory, which keeps and interns the names of
     * all properties that it has seen. This method takes our parser.
     */
    private static final Method PARSE = parseMethod();

    private final Map<String, Schema> defined = new HashMap<>();
    private final Map<String, Schema> placeholders = new LinkedHashMap<>();

    /** One object serves all uses of a primitive type without properties. */
    private final Map<String, Schema> primitives = new HashMap<>();

    /** Adds the types of a text. Each name in it must be defined there or in an earlier text. */
    Schema parse(String text) {
        Schema schema;
        try (JsonParser json = JsonTrees.STREAMS.createParser(text)) {
            // The arguments reject trailing text, and leave the placeholders in place.
            schema =
                    (Schema)
                            PARSE.invoke(
                                    new Schema.Parser(this).setValidateDefaults(false),
                                    json,
                                    false,
                                    false);
        } catch (InvocationTargetException e) {
            Throwable cause = e.getTargetException();
            if (cause instanceof Error error) {
                throw error;
            }
            throw new InvalidSchemaException(
                    cause instanceof NumberFormatException
                            ? "the default of a float or double is not a number: " + reason(cause)
                            : reason(cause));
        } catch (IOException | IllegalAccessException e) {
            throw new IllegalStateException("Avro's parser cannot be called", e);
        }
        for (String name : placeholders.keySet()) {
            if (!defined.containsKey(name)) {
                throw new InvalidSchemaException(
                        "the type "
                                + JsonValues.quoted(name)
                                + " is not defined; define it or add a reference to it");
            }
        }
        return schema;
    }

    private static Method parseMethod() {
        try {
            Method parse =
                    Schema.Parser.class.getDeclaredMethod(
                            "parse", JsonParser.class, boolean.class, boolean.class);
            parse.setAccessible(true);
            return parse;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("this version of Avro is not supported", e);
        }
    }

    private static String reason(Throwable failure) {
        return JsonValues.printable(String.valueOf(failure.getMessage()), 300);
    }

    List<Schema> all() {
        return List.copyOf(defined.values());
    }

    /**
     * The first definition of a named type or of a placeholder's name; otherwise the type itself.
     */
    Schema definition(Schema type) {
        if (!isNamed(type)) {
            return type;
        }
        Schema known = defined.get(type.getFullName());
        return known != null
                ? known
                : defined.getOrDefault(SchemaResolver.getUnresolvedSchemaName(type), type);
    }

    static boolean isNamed(Schema type) {
        return switch (type.getType()) {
            case RECORD, ENUM, FIXED -> true;
            default -> false;
        };
    }

    @Override
    public Schema find(String name, @Nullable String namespace) {
        Schema found = primitives.get(name);
        if (found != null) {
            return found;
        }
        found = super.find(name, namespace);
        if (!isNamed(found)) {
            primitives.put(name, found);
            return found;
        }
        if (defined.containsKey(found.getFullName())) {
            return found;
        }
        Schema earlier =
                placeholders.putIfAbsent(SchemaResolver.getUnresolvedSchemaName(found), found);
        if (placeholders.size() > MAX_PLACEHOLDERS) {
            throw new InvalidSchemaException(
                    "more than " + MAX_PLACEHOLDERS + " types are used before they are defined");
        }
        return earlier != null ? earlier : found;
    }

    @Override
    public @Nullable Schema getNamedSchema(String fullName) {
        return defined.get(fullName);
    }

    @Override
    public void put(Schema type) {
        String namespace = type.getNamespace();
        if (namespace != null && !NAMESPACE.matcher(namespace).matches()) {
            throw new InvalidSchemaException(
                    "the namespace " + JsonValues.quoted(namespace) + " has an illegal character");
        }
        if ("org.apache.avro.compiler".equals(namespace)) {
            // A type in the namespace of the placeholders could be taken for one.
            throw new InvalidSchemaException("the namespace " + namespace + " is reserved");
        }
        Schema earlier = defined.putIfAbsent(type.getFullName(), type);
        if (earlier != null && !earlier.equals(type)) {
            throw new InvalidSchemaException(
                    "the type " + type.getFullName() + " has two different definitions");
        }
    }
}
