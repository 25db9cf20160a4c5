package io.mlog.records;

import io.mlog.model.Plural;

/**
 * The result of {@link BatchCheck#whole} for a place where a record batch should start. The caller
 * decides whether a problem is a torn tail, corruption, or a client's mistake.
 */
public sealed interface BatchState {
    /** A whole batch v2 with a good checksum starts here. */
    record Whole() implements BatchState {
        static final Whole INSTANCE = new Whole();
    }

    /**
     * The bytes end before the batch does; the existing ones are right.
     *
     * @param neededBytes size of the batch, or of the part of the header that contains that size
     * @param foundBytes number of existing bytes
     */
    record Truncated(long neededBytes, int foundBytes) implements BatchState {}

    /**
     * The length field has an impossible value.
     *
     * @param leastBytes least value of the field
     * @param foundBytes its value
     */
    record BadLength(int leastBytes, int foundBytes) implements BatchState {}

    /** The magic byte is not {@link BatchHeader#MAGIC}. */
    record BadMagic(byte found) implements BatchState {}

    /**
     * The checksum is wrong.
     *
     * @param expected CRC-32C stored in the header, unsigned
     * @param found CRC-32C of the bytes, unsigned
     */
    record BadCrc(long expected, long found) implements BatchState {}

    /** Whether this is {@link Whole}. */
    default boolean isWhole() {
        return this instanceof Whole;
    }

    /** The result as the end of a sentence, with its values. */
    default String describe() {
        return switch (this) {
            case Whole() -> "a complete batch";
            case Truncated(long needed, int found) ->
                    "it is truncated: expected " + Plural.of(needed, "byte") + ", found " + found;
            case BadLength(int least, int found) ->
                    "its length field is " + found + ", below the minimum of " + least;
            case BadMagic(byte found) ->
                    "its magic byte is " + found + ", expected " + BatchHeader.MAGIC;
            case BadCrc(long expected, long found) ->
                    String.format(
                            "its stored checksum is 0x%08x, but the computed checksum is 0x%08x",
                            expected, found);
        };
    }
}
