package io.mlog.partitions.conditions;

import io.mlog.core.metadata.image.KeySettings;
import io.mlog.model.AppendHeaders;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A producer's record, with those of its {@link AppendHeaders} that the topic checks. The buffers
 * are views, as in a {@link LogRecord}.
 *
 * @param key not null if the record has a condition or an ID
 * @param ifOffset an offset, {@link #ABSENT} or {@link #UNCONDITIONAL}
 */
record CheckedRecord(
        @Nullable ByteBuffer key,
        @Nullable ByteBuffer value,
        long ifOffset,
        @Nullable ByteBuffer id) {
    static final long ABSENT = -1;
    static final long UNCONDITIONAL = -2;

    /** Every number with this many digits fits into a long, and no log reaches a longer one. */
    private static final int MAX_DIGITS = 18;

    private static final ByteBuffer ABSENT_BYTES =
            ByteBuffer.wrap(AppendHeaders.ABSENT.getBytes(StandardCharsets.US_ASCII));

    /** The message says what is wrong with the record's headers, and quotes nothing of them. */
    static final class MalformedException extends Exception {
        private static final long serialVersionUID = 1L;

        MalformedException(String reason) {
            super(reason, null, false, false);
        }
    }

    static CheckedRecord of(LogRecord record, KeySettings settings) throws MalformedException {
        RecordHeader condition =
                settings.conditions() ? only(record, AppendHeaders.IF_OFFSET) : null;
        RecordHeader id = settings.deduplicates() ? only(record, AppendHeaders.ID) : null;
        return new CheckedRecord(
                record.key(),
                record.value(),
                condition == null ? UNCONDITIONAL : ifOffset(condition.value()),
                id == null ? null : id(id.value()));
    }

    boolean isConditional() {
        return ifOffset != UNCONDITIONAL;
    }

    /** Other headers do not count, because a retry may have another trace ID, for example. */
    boolean hasContent(@Nullable ByteBuffer otherKey, @Nullable ByteBuffer otherValue) {
        return Objects.equals(key, otherKey) && Objects.equals(value, otherValue);
    }

    private static @Nullable RecordHeader only(LogRecord record, String name)
            throws MalformedException {
        RecordHeader found = null;
        for (RecordHeader header : record.headers()) {
            if (header.key().equals(name)) {
                if (found != null) {
                    throw new MalformedException(
                            "it has the header %s more than once".formatted(name));
                }
                found = header;
            }
        }
        if (found != null && record.key() == null) {
            throw new MalformedException(
                    "it has no key, which the header %s requires".formatted(name));
        }
        return found;
    }

    private static long ifOffset(@Nullable ByteBuffer text) throws MalformedException {
        if (ABSENT_BYTES.equals(text)) {
            return ABSENT;
        }
        if (text == null || !text.hasRemaining() || text.remaining() > MAX_DIGITS) {
            throw malformedCondition();
        }
        long offset = 0;
        for (int at = text.position(); at < text.limit(); at++) {
            int digit = text.get(at) - '0';
            if (digit < 0 || digit > 9) {
                throw malformedCondition();
            }
            offset = offset * 10 + digit;
        }
        return offset;
    }

    private static MalformedException malformedCondition() {
        return new MalformedException(
                "its header %s must be the text '%s' or an offset in decimal digits, such as '17'"
                        .formatted(AppendHeaders.IF_OFFSET, AppendHeaders.ABSENT));
    }

    private static ByteBuffer id(@Nullable ByteBuffer id) throws MalformedException {
        if (id == null || !id.hasRemaining() || id.remaining() > AppendHeaders.MAX_ID_BYTES) {
            throw new MalformedException(
                    "its header %s must have 1 to %d bytes, but has %d"
                            .formatted(
                                    AppendHeaders.ID,
                                    AppendHeaders.MAX_ID_BYTES,
                                    id == null ? 0 : id.remaining()));
        }
        return id;
    }
}
