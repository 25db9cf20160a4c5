package io.mlog.model;

/**
 * Validates topic names by the same rules as Kafka.
 *
 * @hidden For mlog's own modules.
 */
public final class TopicName {
    /**
     * The longest topic name, in characters (file systems allow 255 with the partition's suffix).
     */
    public static final int MAX_LENGTH = 249;

    private TopicName() {}

    /**
     * Returns {@code name} if it is a valid topic name.
     *
     * @throws MlogException INVALID_TOPIC, with the rule that is violated
     */
    public static String check(String name) {
        if (name.isEmpty()) {
            throw new MlogException(ErrorCode.INVALID_TOPIC, "a topic name must not be empty");
        }
        if (name.equals(".") || name.equals("..")) {
            throw new MlogException(
                    ErrorCode.INVALID_TOPIC, "a topic cannot be named '" + name + "'");
        }
        if (name.length() > MAX_LENGTH) {
            throw new MlogException(
                    ErrorCode.INVALID_TOPIC,
                    "a topic name can have at most "
                            + MAX_LENGTH
                            + " characters, but this one has "
                            + name.length());
        }
        for (int i = 0; i < name.length(); i++) {
            if (!allowed(name.charAt(i))) {
                throw new MlogException(
                        ErrorCode.INVALID_TOPIC,
                        "topic name '"
                                + name
                                + "' has an invalid character at index "
                                + i
                                + ": use only a-z A-Z 0-9 . _ -");
            }
        }
        return name;
    }

    private static boolean allowed(char c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || c == '.'
                || c == '_'
                || c == '-';
    }
}
