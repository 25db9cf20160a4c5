package io.mlog.formats;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the size, depth and recursion of one attempt to build a sample value. One thread owns it.
 * The builders return null for a type that has no value within these bounds.
 */
public final class Sampling {
    public static final String TEXT = "string";
    public static final String BASE64 = "Ynl0ZXM=";
    public static final String DATE = "2025-01-31";
    public static final String TIME = "14:30:00";
    public static final String TIMESTAMP = DATE + "T" + TIME + "Z";
    public static final String UUID = "00000000-0000-4000-8000-000000000001";

    private static final int MAX_CHARS = 64 << 10;
    private static final int MAX_DEPTH = 40;

    /** For each attempt, the depth up to which the sample has optional parts. */
    private static final List<Integer> OPTIONAL_DEPTHS = List.of(6, 2, 1, -1);

    private final Set<Object> enclosing = new HashSet<>();
    private final int optionalDepth;
    private long chars;

    private Sampling(int optionalDepth) {
        this.optionalDepth = optionalDepth;
    }

    /** Returns the most detailed sample that is within the bounds and that the schema encodes. */
    public static Optional<String> find(
            ParsedSchema schema,
            Optional<String> message,
            Function<Sampling, @Nullable JsonNode> builder) {
        for (int depth : OPTIONAL_DEPTHS) {
            try {
                JsonNode sample = builder.apply(new Sampling(depth));
                if (sample != null) {
                    String json = sample.toString();
                    schema.fromJson(json.getBytes(UTF_8), message, MAX_CHARS);
                    return Optional.of(json);
                }
            } catch (InvalidValueException tooLargeOrInvalid) {
                // The next attempt has fewer optional parts.
            }
        }
        return Optional.empty();
    }

    /** Whether optional fields and the elements of collections are included at this depth. */
    public boolean includesOptional() {
        return enclosing.size() <= optionalDepth;
    }

    /** Counts a name or a value of this length, also one that is discarded later. */
    public void spend(long length) {
        chars += 4 + length;
        if (chars > MAX_CHARS) {
            throw InvalidValueException.tooLarge("the sample is too large");
        }
    }

    /** Builds a value of a composite type, unless a value of the same type encloses it. */
    public @Nullable JsonNode nested(Object type, Supplier<@Nullable JsonNode> builder) {
        spend(0);
        if (enclosing.size() == MAX_DEPTH || !enclosing.add(type)) {
            return null;
        }
        JsonNode value = builder.get();
        enclosing.remove(type);
        return value;
    }
}
