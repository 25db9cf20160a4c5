package io.mlog.formats.avro;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.mlog.formats.InvalidValueException;
import io.mlog.formats.JsonTrees;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;

/** The state of encoding one JSON document. */
final class Encoding {
    /** Twenty steps for each token of the largest document. */
    static final int STEPS = 20 * JsonTrees.MAX_TOKENS;

    /** The cost of catching a JDK exception, which records its stack trace. */
    static final int FAILURE_STEPS = 200;

    private static final int ATTEMPT_STEPS = 20;
    private static final int BYTES_PER_STEP = 16;

    private final BoundedBytes bytes;
    private final Budget budget;
    private final IdentityHashMap<JsonNode, Map<UnionCodec, UnionCodec.Choice>> choices =
            new IdentityHashMap<>();
    private int conversions;
    private int openAttempts;
    private boolean inDefault;

    Encoding(int maxBytes, Budget budget) {
        this.bytes = new BoundedBytes(maxBytes);
        this.budget = budget;
    }

    BoundedBytes bytes() {
        return bytes;
    }

    void spend(int steps) {
        budget.spend(steps);
    }

    void write(Codec codec, JsonNode value, int depth) {
        budget.spend(1 + (value.isTextual() ? value.asText().length() / BYTES_PER_STEP : 0));
        if (!codec.takes(value)) {
            throw JsonValues.expected(codec.expected(), value);
        }
        codec.encode(value, this, depth);
    }

    /** Adds a step to a failure's path. That has a cost, because a union may continue after it. */
    InvalidValueException within(InvalidValueException failure, String step) {
        budget.spend(4);
        return failure.within(step);
    }

    void writeDefault(Codec codec, JsonNode value, int depth) {
        converted(true);
        boolean before = inDefault;
        inDefault = true;
        try {
            write(codec, value, depth);
        } finally {
            inDefault = before;
        }
    }

    /**
     * Whether the value comes from the schema. There, bytes are written as characters, and a
     * logical type as its underlying type.
     */
    boolean inDefault() {
        return inDefault;
    }

    /** Notes whether decoding would give other JSON. A union prefers the branch that keeps it. */
    void converted(boolean differs) {
        addConversions(differs ? 1 : 0);
    }

    void addConversions(int count) {
        if (countsConversions()) {
            conversions += count;
        }
    }

    /** A default takes the first branch that matches, as Avro specifies. */
    boolean countsConversions() {
        return openAttempts > 0 && !inDefault;
    }

    /** Runs an encoding step, discards its bytes, and returns the number of its conversions. */
    int attempt(Runnable step) {
        budget.spend(ATTEMPT_STEPS);
        int size = bytes.size();
        int before = conversions;
        openAttempts++;
        try {
            step.run();
            return conversions - before;
        } finally {
            openAttempts--;
            conversions = before;
            bytes.truncate(size);
        }
    }

    /** What unions have decided for a value, so that nested unions do not multiply attempts. */
    Map<UnionCodec, UnionCodec.Choice> choices(JsonNode value) {
        return choices.computeIfAbsent(value, _ -> new HashMap<>(2));
    }

    void writeLong(long value) {
        long zigzag = (value << 1) ^ (value >> 63);
        for (; (zigzag & ~0x7FL) != 0; zigzag >>>= 7) {
            bytes.write((int) zigzag | 0x80);
        }
        bytes.write((int) zigzag);
    }

    void writeLittleEndian(long bits, int size) {
        for (int i = 0; i < size; i++) {
            bytes.write((int) (bits >>> (8 * i)));
        }
    }

    void writeString(String text) {
        for (int i = 0; i < text.length(); ) {
            int point = text.codePointAt(i);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                throw Binary.invalid("the string has half of a surrogate pair");
            }
            i += Character.charCount(point);
        }
        byte[] encoded = text.getBytes(UTF_8);
        budget.spend(encoded.length / BYTES_PER_STEP);
        writeLong(encoded.length);
        bytes.write(encoded, 0, encoded.length);
    }
}
