package io.mlog.formats.json;

/** The keywords that limit a number, a length or a count. */
enum Bound {
    MINIMUM("minimum", Types.NUMBER),
    EXCLUSIVE_MINIMUM("exclusiveMinimum", Types.NUMBER),
    MAXIMUM("maximum", Types.NUMBER),
    EXCLUSIVE_MAXIMUM("exclusiveMaximum", Types.NUMBER),
    MIN_LENGTH("minLength", Types.STRING),
    MAX_LENGTH("maxLength", Types.STRING),
    MIN_ITEMS("minItems", Types.ARRAY),
    MAX_ITEMS("maxItems", Types.ARRAY),
    MIN_PROPERTIES("minProperties", Types.OBJECT),
    MAX_PROPERTIES("maxProperties", Types.OBJECT);

    final String keyword;

    /** The types of the values that it limits. */
    final int types;

    Bound(String keyword, int types) {
        this.keyword = keyword;
        this.types = types;
    }

    boolean isLower() {
        return name().contains("MIN");
    }

    boolean isExclusive() {
        return this == EXCLUSIVE_MINIMUM || this == EXCLUSIVE_MAXIMUM;
    }
}
