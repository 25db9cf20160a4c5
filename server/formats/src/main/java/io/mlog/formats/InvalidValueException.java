package io.mlog.formats;

/** A key or value does not match its schema. The message names the field. */
public final class InvalidValueException extends RuntimeException {
    private static final int MAX_FIELD_CHARS = 200;
    private static final int MAX_REASON_CHARS = 400;

    private final String field;
    private final String reason;
    private final boolean tooLarge;

    /**
     * Records no stack trace, because the cause is the input.
     *
     * @param field a path such as {@code items[2].price}; empty for the value as a whole
     * @param reason such as {@code expected a string, but found 7}
     */
    public InvalidValueException(String field, String reason) {
        this(field, reason, false);
    }

    private InvalidValueException(String field, String reason, boolean tooLarge) {
        super(null, null, false, false);
        this.tooLarge = tooLarge;
        this.field = shortened(field, MAX_FIELD_CHARS);
        this.reason = shortened(reason, MAX_REASON_CHARS);
    }

    /** The result of a conversion would exceed the size that the caller allows. */
    public static InvalidValueException tooLarge(String reason) {
        return new InvalidValueException("", reason, true);
    }

    public boolean isTooLarge() {
        return tooLarge;
    }

    private static String shortened(String text, int maxChars) {
        return text.length() <= maxChars ? text : text.substring(0, maxChars) + "…";
    }

    /**
     * The same problem, seen from the parent: {@code step} is a name, or an index like {@code [2]}.
     */
    public InvalidValueException within(String step) {
        return new InvalidValueException(
                field.isEmpty() || field.startsWith("[") ? step + field : step + "." + field,
                reason,
                tooLarge);
    }

    public String field() {
        return field;
    }

    @Override
    public String getMessage() {
        return field.isEmpty() ? reason : "field '" + field + "': " + reason;
    }
}
