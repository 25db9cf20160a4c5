package io.mlog.services.keys;

import io.mlog.records.LogRecord;
import java.util.List;

/**
 * One page of a read by key. The next page covers the offsets from {@code fromOffset} up to {@code
 * endOffset}. A page can be empty although more pages follow, because its work is bounded.
 */
public record KeyPage(List<LogRecord> records, long fromOffset, long endOffset) {
    public KeyPage {
        records = List.copyOf(records);
    }

    public boolean isLast() {
        return fromOffset >= endOffset;
    }
}
