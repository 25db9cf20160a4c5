package io.mlog.model;

/**
 * The record headers with which a producer makes an append conditional or deduplicated (decision
 * 58). They stay in the log, so code that writes a stored record again must remove them.
 *
 * @hidden For mlog's own modules.
 */
public final class AppendHeaders {
    /** The offset that the key's last record must have, in decimal, or {@link #ABSENT}. */
    public static final String IF_OFFSET = "mlog.if.offset";

    /** The value of {@link #IF_OFFSET} for a key without a record, or with a tombstone last. */
    public static final String ABSENT = "absent";

    /** The caller's ID of the record. A partition stores each ID once within the topic's window. */
    public static final String ID = "mlog.id";

    /** The largest offset in a condition, which has at most 18 digits. */
    public static final long MAX_OFFSET = 999_999_999_999_999_999L;

    /** The maximum length of an ID. */
    public static final int MAX_ID_BYTES = 256;

    private AppendHeaders() {}

    /** Whether {@code name} is one of these headers. */
    public static boolean contains(String name) {
        return name.equals(IF_OFFSET) || name.equals(ID);
    }
}
